package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Pipeline;

/// What applications expect of one server holds across the nodes.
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
}
