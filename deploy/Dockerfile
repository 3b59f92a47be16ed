# An image of Quorate. From the source tree, after `./build release`:
#   docker build -t quorate -f deploy/Dockerfile target/release
# The node's directory is /var/lib/quorate. An empty one needs the variables QUORATE_CLUSTER_NAME,
# QUORATE_CLUSTER_SECRET_FILE and QUORATE_CLUSTER_FOUNDERS. Clients outside the container need a
# password: QUORATE_REDIS_PASSWORD_FILE.
FROM eclipse-temurin:25-jre
ARG VERSION=0.5.0-SNAPSHOT
ADD quorate-${VERSION}.tar.gz /opt/
RUN ln -s /opt/quorate-${VERSION}/bin/quorate /usr/local/bin/quorate \
    && useradd --uid 10001 --create-home --home-dir /var/lib/quorate quorate
USER 10001
VOLUME /var/lib/quorate
# links and enrolment, snapshots, Redis Cluster, plain Redis, admin
EXPOSE 7400/udp 7400/tcp 17400/udp 6379/tcp 6380/tcp 8081/tcp
ENTRYPOINT ["quorate"]
CMD ["start", "--dir", "/var/lib/quorate"]
