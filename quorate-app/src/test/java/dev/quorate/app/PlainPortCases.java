package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Pipeline;

/// What applications expect of one server holds across the nodes. Needs the packages
/// python3-django-redis and prometheus-redis-exporter.
abstract class PlainPortCases {
    private static final int MESSAGES = 300;

    private static Jedis connect(DevProcess dev, int node) {
        HostAndPort plain = HostAndPort.from(dev.ready().nodes().get(node).plain());
        return new Jedis(plain.getHost(), plain.getPort(), (int) Clusters.READY.toMillis());
    }

    @Test
    void aWorkerFindsWhatWasWrittenBeforeItsJob() {
        DevProcess dev = ClientLibrariesIT.emptyCluster();
        try (Jedis producer = connect(dev, 0);
                Jedis worker = connect(dev, 1)) {
            CompletableFuture<Void> produced =
                    CompletableFuture.runAsync(() -> {
                        try (Pipeline pipeline = producer.pipelined()) {
                            for (int i = 0; i < MESSAGES; i++) {
                                pipeline.set("data" + i, "x");
                                pipeline.rpush("jobs", Integer.toString(i));
                            }
                        }
                    });
            for (int i = 0; i < MESSAGES; i++) {
                assertThat(worker.blpop(0, "jobs")).containsExactly("jobs", Integer.toString(i));
                assertThat(worker.get("data" + i)).isEqualTo("x");
            }
            produced.join();
        }
    }

    @Test
    void messagesReachAnotherNodeInOrderAfterABurst() {
        DevProcess dev = ClientLibrariesIT.emptyCluster();
        List<String> received = new CopyOnWriteArrayList<>();
        JedisPubSub listener =
                new JedisPubSub() {
                    @Override
                    public void onPMessage(String pattern, String channel, String message) {
                        received.add(message);
                        if (received.size() == MESSAGES + 1) {
                            punsubscribe();
                        }
                    }
                };
        try (Jedis publisher = connect(dev, 0);
                Jedis subscriber = connect(dev, 1)) {
            CompletableFuture<Void> listening =
                    CompletableFuture.runAsync(
                            () -> subscriber.psubscribe(listener, "room*"),
                            Thread.ofVirtual()::start);
            await().atMost(Clusters.READY).until(() -> publisher.pubsubNumPat() == 1);
            await().atMost(Clusters.READY).until(listener::isSubscribed);
            try (Pipeline pipeline = publisher.pipelined()) {
                IntStream.range(0, 20).forEach(_ -> pipeline.publish("loud", "x".repeat(100_000)));
            }
            assertThat(publisher.publish("room", "first")).isEqualTo(1);
            try (Pipeline pipeline = publisher.pipelined()) {
                for (int i = 0; i < MESSAGES; i++) {
                    String text = Integer.toString(i);
                    var _ =
                            i % 100 < 80
                                    ? pipeline.publish("room" + i, text)
                                    : pipeline.eval(
                                            "redis.call('publish', 'room', ARGV[1])",
                                            1,
                                            "key" + i,
                                            text);
                }
            }
            listening.orTimeout(Clusters.READY.toSeconds(), TimeUnit.SECONDS).join();
        }
        assertThat(received.subList(1, received.size()))
                .isEqualTo(IntStream.range(0, MESSAGES).mapToObj(Integer::toString).toList());
    }

    @Test
    void aCacheWorksInDatabaseOneWhileANodeIsDown(@TempDir Path directory) throws IOException {
        DevProcess dev = ClientLibrariesIT.emptyCluster();
        ReadyFile.Node down = dev.ready().nodes().getLast();
        ClientScript.install("/django_cache.py", directory.resolve("django_cache.py"));
        Clusters.kill(down);
        try {
            String plain = ClientLibrariesIT.emptyCluster().ready().nodes().getFirst().plain();
            try (ClientScript script =
                    new ClientScript(
                            directory,
                            directory.resolve("errors"),
                            List.of(
                                    "env",
                                    "REDIS_URL=redis://" + plain,
                                    "/usr/bin/python3",
                                    "django_cache.py"))) {
                script.awaitEnd();
            }
        } finally {
            Clusters.restart(down);
            Clusters.awaitReady(down);
        }
    }

    @Test
    void theExporterFindsItsFigures(@TempDir Path directory) throws IOException {
        DevProcess dev = ClientLibrariesIT.emptyCluster();
        try (Jedis client = connect(dev, 0)) {
            client.select(2);
            client.setex("session", 600, "x");
        }
        String address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        try (var _ =
                new ClientScript(
                        directory,
                        directory.resolve("errors"),
                        List.of(
                                "prometheus-redis-exporter",
                                "-web.listen-address",
                                address,
                                "-redis.addr",
                                "redis://" + dev.ready().nodes().getFirst().plain()))) {
            await().atMost(Clusters.READY)
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        try (InputStream in =
                                URI.create("http://" + address + "/metrics").toURL().openStream()) {
                            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                                    .contains(
                                            "redis_up 1",
                                            "redis_db_keys_expiring{db=\"db2\"} 1",
                                            "redis_blocked_clients",
                                            "redis_keyspace_hits_total",
                                            "redis_cpu_user_seconds_total");
                        }
                    });
        }
    }
}
