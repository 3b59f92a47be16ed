package dev.quorate.bench;

import dev.quorate.admin.files.FileTree;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.WriteCodec;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/// `quorate bench entities [SECONDS]`: the write of one value of an entity beside `HINCRBY`. Both
/// go through the embedding API of the same three nodes in this JVM, with default settings, in
/// turns.
public final class EntityBench {
    private static final int GROUPS = 16;
    private static final int KEYS = 10_000;
    private static final int OUTSTANDING = 256;
    private static final int ROUNDS = 3;

    private static final Entity<Count> COUNTER =
            Entity.of("counter", new Count(0))
                    .onWrite(
                            Add.class,
                            (counter, add) ->
                                    counter.set(new Count(counter.get().value() + add.amount()))
                                            .value());

    record Count(long value) {}

    record Add(long amount) implements Write<Long> {}

    /// One kind of write, and its rates so far.
    private record Kind(
            String name,
            BiFunction<Quorate, String, CompletableFuture<?>> write,
            List<Double> rates) {
        Kind(String name, BiFunction<Quorate, String, CompletableFuture<?>> write) {
            this(name, write, new ArrayList<>());
        }

        double median() {
            return rates.stream().sorted().toList().get(rates.size() / 2);
        }
    }

    private EntityBench() {}

    /// Runs the benchmark; the argument is the length of a turn.
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length > 1 || (args.length == 1 && !args[0].matches("[1-9]\\d{0,3}"))) {
            System.err.println("usage: quorate bench entities [SECONDS]");
            System.exit(2);
        }
        Path directory = Files.createTempDirectory("quorate-bench");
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
            compare(cluster, Duration.ofSeconds(args.length == 0 ? 5 : Integer.parseInt(args[0])));
        } finally {
            stores.forEach(KvStateMachines::close);
            FileTree.delete(directory);
        }
    }

    private static void compare(TestCluster cluster, Duration turn) throws InterruptedException {
        Kind plain =
                new Kind(
                        "HINCRBY",
                        (node, key) ->
                                node.shards()
                                        .write(
                                                Bytes.utf8(key).toByteArray(),
                                                WriteCodec.encode(
                                                                new KvWrite.HashIncrement(
                                                                        Bytes.utf8(key),
                                                                        Bytes.utf8("value"),
                                                                        1),
                                                                node.version())
                                                        .toByteArray()));
        Kind entity =
                new Kind("entity", (node, key) -> node.entity(COUNTER, key).askAsync(new Add(1)));
        // the negative rounds warm up
        for (int round = -2 * ROUNDS; round < ROUNDS; round++) {
            for (Kind kind : List.of(plain, entity)) {
                double rate = measure(cluster, kind, turn);
                if (round >= 0) {
                    kind.rates().add(rate);
                }
            }
        }
        for (Kind kind : List.of(plain, entity)) {
            IO.println(
                    String.format(
                            Locale.ROOT,
                            "%-8s %,7.0f writes/s (%,.0f to %,.0f), %.0f %% of HINCRBY",
                            kind.name(),
                            kind.median(),
                            Collections.min(kind.rates()),
                            Collections.max(kind.rates()),
                            100 * kind.median() / plain.median()));
        }
    }

    /// Writes per second, through all nodes.
    private static double measure(TestCluster cluster, Kind kind, Duration turn)
            throws InterruptedException {
        Semaphore free = new Semaphore(OUTSTANDING);
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        long begunNanos = System.nanoTime();
        int sent = 0;
        while (System.nanoTime() - begunNanos < turn.toNanos()) {
            free.acquire();
            var _ =
                    kind.write()
                            .apply(
                                    cluster.node(1 + sent++ % 3),
                                    "key" + ThreadLocalRandom.current().nextInt(KEYS))
                            .whenComplete((_, failure) -> {
                                if (failure != null) {
                                    failures.add(failure);
                                }
                                free.release();
                            });
        }
        free.acquire(OUTSTANDING);
        if (!failures.isEmpty()) {
            System.err.println(
                    failures.size()
                            + " writes of "
                            + kind.name()
                            + " have failed, and do not count: "
                            + failures.peek());
        }
        return (sent - failures.size()) * 1e9 / (double) (System.nanoTime() - begunNanos);
    }
}
