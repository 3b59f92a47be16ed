package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Clients that do the same work again and again, while nodes are killed and started. A client may
/// report failures, but no wrong answers, and must be able to work again soon.
final class RepeatedWork implements AutoCloseable {
    private static final int ROUNDS = 3;
    private static final long PAUSE_NANOS = 20_000_000;

    private final Map<String, AtomicInteger> completed = new ConcurrentSkipListMap<>();
    private final Map<String, Exception> lastFailures = new ConcurrentHashMap<>();
    private final Queue<AssertionError> wrongAnswers = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean working = new AtomicBoolean(true);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /// The work of a client.
    interface Round {
        /// Works once, and throws an [AssertionError] for a wrong answer.
        ///
        /// @param prefix of keys that no other round has; all are in one slot
        void work(String prefix) throws Exception;
    }

    void add(String client, Round round) {
        AtomicInteger count = new AtomicInteger();
        completed.put(client, count);
        threads.execute(() -> {
            for (int i = 0; working.get(); i++) {
                try {
                    round.work("{" + client + " " + i + "}");
                    count.incrementAndGet();
                } catch (AssertionError wrong) {
                    wrongAnswers.add(wrong);
                    return;
                } catch (Exception failure) {
                    lastFailures.put(client, failure);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        });
    }

    /// Waits until each client has worked some more times.
    private void awaitRounds(String when) {
        long beganNanos = System.nanoTime();
        Map<String, Integer> before = new ConcurrentSkipListMap<>();
        completed.forEach((client, count) -> before.put(client, count.get()));
        completed.forEach((client, count) -> {
            await(client + " works " + when)
                    .atMost(Clusters.READY)
                    .untilAsserted(() -> {
                        assertThat(wrongAnswers).isEmpty();
                        assertThat(count.get())
                                .as(() -> client + ", last failure: " + lastFailures.get(client))
                                .isGreaterThanOrEqualTo(before.get(client) + ROUNDS);
                    });
            long millis = (System.nanoTime() - beganNanos) / 1_000_000;
            System.err.printf(
                    "RepeatedWork: %s works %s after %d ms; last failure: %s%n",
                    client, when, millis, lastFailures.remove(client));
        });
    }

    /// Kills a node and starts it again. All clients must work before, meanwhile and afterwards.
    ///
    /// @param scripts running clients that are processes of their own
    void continueWithout(ReadyFile.Node node, List<ClientScript> scripts) throws IOException {
        awaitRounds("at first");
        Clusters.kill(node);
        awaitRounds("while a node is down");
        Clusters.restart(node);
        Clusters.awaitReady(node);
        awaitRounds("when it is back");
        for (ClientScript script : scripts) {
            script.finish();
        }
    }

    @Override
    public void close() {
        working.set(false);
        threads.shutdownNow();
    }
}
