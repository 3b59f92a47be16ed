# Three nodes on one machine, to try Quorate out. Build the image first, see the Dockerfile, then:
#   docker compose -f deploy/compose.yaml up --wait
#   redis-cli -c -p 7001
# Clients without Redis Cluster support use the ports 7000, 7100 and 7200, which are also sentinels.
# The console is at http://127.0.0.1:8081, with this password:
#   docker compose -f deploy/compose.yaml exec n1 cat /var/lib/quorate/cluster/node-1/admin.token
# `down` keeps the data, `down --volumes` deletes it.
name: quorate

x-node: &node
  image: quorate
  depends_on:
    founders: {condition: service_completed_successfully}
  volumes: ["nodes:/var/lib/quorate"]
  stop_grace_period: 60s
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/8081 &&
        printf 'GET /health/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3 &&
        head -n 1 <&3 | grep -q 200
    interval: 5s
    start_period: 60s

services:
  # prepares the directories of all nodes at the first start
  founders:
    image: quorate
    entrypoint: [bash, -ceu]
    command:
      - |
        [ -e /var/lib/quorate/cluster ] || quorate init --dir /var/lib/quorate/cluster \
            --node n1:7400,0.0.0.0:6379,0.0.0.0:8081 \
            --node n2:7400,0.0.0.0:6379,0.0.0.0:8081 \
            --node n3:7400,0.0.0.0:6379,0.0.0.0:8081
    volumes: ["nodes:/var/lib/quorate"]
  # without QUORATE_MEMORY each node would plan for half of the machine
  n1:
    <<: *node
    command: [start, --dir, /var/lib/quorate/cluster/node-1]
    environment: {QUORATE_MEMORY: 1536MiB, QUORATE_REDIS_ANNOUNCE: "127.0.0.1:7001", QUORATE_REDIS_PLAIN: "0.0.0.0:7000"}
    ports: ["127.0.0.1:7001:6379", "127.0.0.1:7000:7000", "127.0.0.1:8081:8081"]
  n2:
    <<: *node
    command: [start, --dir, /var/lib/quorate/cluster/node-2]
    environment: {QUORATE_MEMORY: 1536MiB, QUORATE_REDIS_ANNOUNCE: "127.0.0.1:7002", QUORATE_REDIS_PLAIN: "0.0.0.0:7100"}
    ports: ["127.0.0.1:7002:6379", "127.0.0.1:7100:7100"]
  n3:
    <<: *node
    command: [start, --dir, /var/lib/quorate/cluster/node-3]
    environment: {QUORATE_MEMORY: 1536MiB, QUORATE_REDIS_ANNOUNCE: "127.0.0.1:7003", QUORATE_REDIS_PLAIN: "0.0.0.0:7200"}
    ports: ["127.0.0.1:7003:6379", "127.0.0.1:7200:7200"]

volumes:
  nodes:
