package dev.quorate.bench;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import dev.quorate.types.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Three nodes with entities in this JVM, and their load. It uses only released classes, so that it
/// also runs on the libraries of a baseline.
///
/// Each line of its input is a [Kind] and a number of seconds. It answers with the rate.
public final class EntityLoad {
    /// Begins a line of the output that has a rate.
    static final String RATE = "rate ";

    private static final int GROUPS = 16;
    private static final int KEYS = 10_000;
    private static final int OUTSTANDING = 256;
    private static final int LARGE_KEYS = 100;
    private static final int LARGE_OUTSTANDING = 16;
    private static final int LARGE_BYTES = 100 << 10;

    /// What is measured.
    enum Kind {
        HINCRBY("HINCRBY, without a session"),
        SPREAD("writes to 10,000 entities"),
        HOT("writes to one entity"),
        READ("reads of 10,000 entities"),
        LARGE_CHANGE("small changes of 100 KiB values"),
        LARGE_PUT("new 100 KiB values");

        final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    record Count(long value, String text) {}

    record Add(long amount) implements Write<Long> {}

    record Put(String text) implements Write<Long> {}

    record Get() implements Read<Long> {}

    private static final Entity<Count> COUNTER =
            Entity.of("counter", new Count(0, ""))
                    .onWrite(
                            Add.class,
                            (counter, add) -> {
                                Count old = counter.get();
                                return counter.set(
                                                new Count(old.value() + add.amount(), old.text()))
                                        .value();
                            })
                    .onWrite(
                            Put.class,
                            (counter, put) -> counter.set(new Count(0, put.text())).value())
                    .onRead(Get.class, (counter, _) -> counter.get().value());

    private static final List<String> TEXTS =
            IntStream.range(0, 64).mapToObj(EntityLoad::text).toList();

    private EntityLoad() {}

    private static String text(int seed) {
        byte[] noise = new byte[LARGE_BYTES / 4 * 3];
        new Random(seed).nextBytes(noise);
        return Base64.getEncoder().encodeToString(noise);
    }

    /// Runs until its input ends; the argument is an empty directory.
    public static void main(String[] args) throws IOException, InterruptedException {
        Path directory = Path.of(args[0]);
        List<KvStateMachines> stores =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(node -> KvStateMachines.rocks(directory.resolve("rows-" + node)))
                        .toList();
        try (TestCluster cluster =
                TestCluster.start(
                        directory,
                        GROUPS,
                        Map.of(),
                        node -> Entities.of(COUNTER).beside(stores.get(node - 1)))) {
            for (int key = 0; key < LARGE_KEYS; key++) {
                var _ =
                        cluster.node(1)
                                .entity(COUNTER, "large" + key)
                                .ask(new Put(TEXTS.getFirst()));
            }
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ", -1);
                IO.println(
                        RATE
                                + measure(
                                        cluster,
                                        Kind.valueOf(words[0]),
                                        Duration.ofSeconds(Long.parseLong(words[1]))));
            }
        } finally {
            stores.forEach(KvStateMachines::close);
        }
    }

    private static CompletableFuture<?> send(Quorate node, Kind kind) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String key = "key" + random.nextInt(KEYS);
        String large = "large" + random.nextInt(LARGE_KEYS);
        return switch (kind) {
            case HINCRBY ->
                    node.shards()
                            .write(
                                    Bytes.utf8(key).toByteArray(),
                                    WriteCodec.encode(
                                                    new KvWrite.HashIncrement(
                                                            Bytes.utf8(key),
                                                            Bytes.utf8("value"),
                                                            1),
                                                    node.version())
                                            .toByteArray());
            case SPREAD -> node.entity(COUNTER, key).askAsync(new Add(1));
            case HOT -> node.entity(COUNTER, "hot").askAsync(new Add(1));
            case READ -> node.entity(COUNTER, key).askAsync(new Get());
            case LARGE_CHANGE -> node.entity(COUNTER, large).askAsync(new Add(1));
            case LARGE_PUT ->
                    node.entity(COUNTER, large)
                            .askAsync(new Put(TEXTS.get(random.nextInt(TEXTS.size()))));
        };
    }

    /// Calls per second, through all nodes.
    private static double measure(TestCluster cluster, Kind kind, Duration turn)
            throws InterruptedException {
        int outstanding =
                kind == Kind.LARGE_CHANGE || kind == Kind.LARGE_PUT
                        ? LARGE_OUTSTANDING
                        : OUTSTANDING;
        Semaphore free = new Semaphore(outstanding);
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        long begunNanos = System.nanoTime();
        int sent = 0;
        while (System.nanoTime() - begunNanos < turn.toNanos()) {
            free.acquire();
            var _ =
                    send(cluster.node(1 + sent++ % 3), kind)
                            .whenComplete((_, failure) -> {
                                if (failure != null) {
                                    failures.add(failure);
                                }
                                free.release();
                            });
        }
        free.acquire(outstanding);
        if (!failures.isEmpty()) {
            System.err.println(
                    failures.size()
                            + " "
                            + kind.label
                            + " have failed, and do not count: "
                            + failures.peek());
        }
        return (sent - failures.size()) * 1e9 / (double) (System.nanoTime() - begunNanos);
    }
}
