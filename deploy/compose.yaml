# Three nodes on one machine, to try Quorate out. Build the image first, see the Dockerfile, then:
#   export CLUSTER_SECRET=$(docker run --rm quorate secret)
#   export REDISCLI_AUTH=$(docker run --rm quorate secret)    # the clients' password
#   docker compose -f deploy/compose.yaml up --wait
#   redis-cli -c -p 7001
# Clients without Redis Cluster support use the ports 7000, 7100 and 7200, which are also sentinels.
# The console is at http://127.0.0.1:8081, with this password:
#   docker compose -f deploy/compose.yaml exec n1 cat /var/lib/quorate/admin.token
# `down` keeps the data, `down --volumes` deletes it.
name: quorate

x-settings: &settings
  QUORATE_CLUSTER_NAME: compose
  QUORATE_CLUSTER_SECRET_FILE: /run/secrets/cluster
  QUORATE_CLUSTER_FOUNDERS: n1,n2,n3
  QUORATE_REDIS_LISTEN: 0.0.0.0:6379
  QUORATE_REDIS_PASSWORD_FILE: /run/secrets/password
  QUORATE_ADMIN_LISTEN: 0.0.0.0:8081
  # without it, each node would plan for half of the machine
  QUORATE_MEMORY: 1536MiB

x-node: &node
  image: quorate
  secrets: [cluster, password]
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

# the nodes differ only in their names, volumes and published ports
services:
  n1:
    <<: *node
    hostname: n1
    volumes: ["n1:/var/lib/quorate"]
    environment:
      <<: *settings
      QUORATE_REDIS_ANNOUNCE: 127.0.0.1:7001
      QUORATE_REDIS_PLAIN: 0.0.0.0:7000
    ports: ["127.0.0.1:7001:6379", "127.0.0.1:7000:7000", "127.0.0.1:8081:8081"]
  n2:
    <<: *node
    hostname: n2
    volumes: ["n2:/var/lib/quorate"]
    environment:
      <<: *settings
      QUORATE_REDIS_ANNOUNCE: 127.0.0.1:7002
      QUORATE_REDIS_PLAIN: 0.0.0.0:7100
    ports: ["127.0.0.1:7002:6379", "127.0.0.1:7100:7100"]
  n3:
    <<: *node
    hostname: n3
    volumes: ["n3:/var/lib/quorate"]
    environment:
      <<: *settings
      QUORATE_REDIS_ANNOUNCE: 127.0.0.1:7003
      QUORATE_REDIS_PLAIN: 0.0.0.0:7200
    ports: ["127.0.0.1:7003:6379", "127.0.0.1:7200:7200"]

secrets:
  cluster: {environment: CLUSTER_SECRET}
  password: {environment: REDISCLI_AUTH}

volumes:
  n1:
  n2:
  n3:
