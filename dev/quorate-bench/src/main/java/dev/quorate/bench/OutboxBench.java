package dev.quorate.bench;

import dev.quorate.api.NotYet;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.Tasks;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.sim.TestCluster;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The messages and tasks of `quorate bench entities`: three nodes in this JVM.
final class OutboxBench {
    private static final int GROUPS = 16;
    private static final int SAMPLES = 1_500;
    private static final int OUTSTANDING = 256;
    private static final int ROUNDS = 21;
    private static final int RATE_ROUNDS = 9;
    private static final int RATE_KEYS = 300;

    /// The writes of one round fit into an outbox.
    private static final int WRITES = EntityLimits.OUTBOX_ITEMS * 9 / 10;

    private static final Duration LIMIT = Duration.ofMinutes(2);

    /// @param to empty to send nothing
    record Add(String to) implements Write<Long> {}

    record Start() implements Write<String> {}

    record Job() {}

    /// Starts a task whose result adds to its entity.
    record StartCounted() implements Write<String> {}

    record CountedJob() {}

    record SendCounted(String to) implements Write<Boolean> {}

    record Await(long count) implements Read<Long> {}

    private static final Entity<Long> COUNTER =
            Entity.of("counter", 0L)
                    .onWrite(
                            Add.class,
                            (counter, add) -> {
                                if (!add.to().isEmpty()) {
                                    counter.send("counter", add.to(), new Add(""));
                                }
                                return counter.set(counter.get() + 1);
                            })
                    .onWrite(Start.class, (counter, _) -> counter.start(new Job()))
                    .onWrite(StartCounted.class, (counter, _) -> counter.start(new CountedJob()))
                    .onWrite(
                            SendCounted.class,
                            (counter, send) -> {
                                counter.send("counter", send.to(), new Add(""));
                                return true;
                            })
                    .onRead(
                            Await.class,
                            (counter, await) -> {
                                if (counter.get() < await.count()) {
                                    throw new NotYet();
                                }
                                return counter.get();
                            });

    private final Semaphore startedTasks = new Semaphore(0);
    private int keys;

    private OutboxBench() {}

    static void run(Path directory) throws IOException {
        OutboxBench bench = new OutboxBench();
        try (TestCluster cluster =
                TestCluster.start(
                        directory.resolve("replicated"),
                        GROUPS,
                        Map.of(),
                        _ -> Entities.of(COUNTER))) {
            Tasks tasks =
                    Tasks.of()
                            .on(
                                    Job.class,
                                    (_, _) -> {
                                        bench.startedTasks.release();
                                        return null;
                                    })
                            .on(CountedJob.class, (_, _) -> new Add(""));
            IntStream.rangeClosed(1, 3).forEach(node -> cluster.node(node).register(tasks));
            Quorate node = cluster.node(1);
            bench.hotSender(
                    "a hot sender", node, bench::newKey, bench::newKey, /* isDelivered= */ true);
            bench.latencies(node);
            bench.rate("completed tasks", node, _ -> new StartCounted());
            bench.rate("delivered messages", node, key -> new SendCounted("to" + key));
        }
        bench.withTargetDown(directory.resolve("single"));
    }

    private String newKey() {
        return "key" + keys++;
    }

    private static long timed(Runnable call) {
        long begunNanos = System.nanoTime();
        call.run();
        return System.nanoTime() - begunNanos;
    }

    /// Of the later half, after the warm-up.
    private static double median(List<Long> nanos) {
        List<Long> later = nanos.subList(nanos.size() / 2, nanos.size()).stream().sorted().toList();
        return later.get(later.size() / 2);
    }

    /// Each time begins with the call of the write that sends or starts.
    private void latencies(Quorate node) {
        List<Long> writes = new ArrayList<>();
        List<Long> tasks = new ArrayList<>();
        List<Long> messages = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            writes.add(timed(() -> node.entity(COUNTER, newKey()).ask(new Add(""))));
            tasks.add(
                    timed(() -> {
                        node.entity(COUNTER, newKey()).ask(new Start());
                        startedTasks.acquireUninterruptibly();
                    }));
            LockSupport.parkNanos(2 * writes.getLast());
            String target = newKey();
            CompletableFuture<Long> applied = node.entity(COUNTER, target).askAsync(new Await(1));
            LockSupport.parkNanos(writes.getLast());
            messages.add(
                    timed(() -> {
                        node.entity(COUNTER, newKey()).ask(new Add(target));
                        applied.join();
                    }));
            LockSupport.parkNanos(2 * writes.getLast());
        }
        print("a write on an idle cluster", "%.2f ms".formatted(median(writes) / 1e6));
        print(
                "a task has started after",
                "%.1f times that".formatted(median(tasks) / median(writes)));
        print(
                "a message is visible after",
                "%.1f times that".formatted(median(messages) / median(writes)));
    }

    /// Each round writes to new keys, and ends when the handlers of all results or messages have
    /// run.
    private void rate(String label, Quorate node, Function<String, Write<?>> writeOf) {
        List<Long> rounds = new ArrayList<>();
        for (int round = 0; round < RATE_ROUNDS; round++) {
            List<String> senders = Stream.generate(this::newKey).limit(RATE_KEYS).toList();
            rounds.add(
                    timed(() -> {
                        Semaphore free = new Semaphore(OUTSTANDING);
                        for (int i = 0; i < WRITES; i++) {
                            String key = senders.get(i % RATE_KEYS);
                            free.acquireUninterruptibly();
                            var _ =
                                    node.entity(COUNTER, key)
                                            .withDeadline(LIMIT)
                                            .askAsync(writeOf.apply(key))
                                            .whenComplete((_, _) -> free.release());
                        }
                        for (String key : senders) {
                            node.entity(
                                            COUNTER,
                                            writeOf.apply(key) instanceof SendCounted(String to)
                                                    ? to
                                                    : key)
                                    .withDeadline(LIMIT)
                                    .ask(new Await(WRITES / RATE_KEYS));
                        }
                    }));
        }
        print(
                label,
                String.format(
                        Locale.ROOT,
                        "%,7.0f per second, with the writes that create them",
                        WRITES * 1e9 / median(rounds)));
    }

    private static void print(String label, String figure) {
        IO.println("%-32s %s".formatted(label, figure));
    }

    private static void write(Quorate node, String sender, String target) {
        Semaphore free = new Semaphore(OUTSTANDING);
        List<CompletableFuture<Long>> calls = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            free.acquireUninterruptibly();
            calls.add(
                    node.entity(COUNTER, sender)
                            .askAsync(new Add(target))
                            .whenComplete((_, _) -> free.release()));
        }
        calls.forEach(CompletableFuture::join);
    }

    private void hotSender(
            String label,
            Quorate node,
            Supplier<String> senders,
            Supplier<String> targets,
            boolean isDelivered) {
        List<Long> plain = new ArrayList<>();
        List<Long> sending = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            String target = targets.get();
            plain.add(timed(() -> write(node, senders.get(), "")));
            sending.add(timed(() -> write(node, senders.get(), target)));
            if (isDelivered) {
                node.entity(COUNTER, target).withDeadline(LIMIT).ask(new Await(WRITES));
            }
        }
        print(
                label,
                String.format(
                        Locale.ROOT,
                        "%,7.0f per second, %.2f of its rate without messages",
                        WRITES * 1e9 / median(sending),
                        median(plain) / median(sending)));
    }

    /// With one replica for each group, so that a group can be down alone.
    private void withTargetDown(Path directory) throws IOException {
        List<Founders.Founder> founders = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
                founders.add(
                        new Founders.Founder(
                                directory.resolve("node-" + i),
                                "127.0.0.1:" + free.getLocalPort(),
                                "",
                                "",
                                Map.of()));
            }
        }
        Founders.prepare(new Founders.Plan(founders, GROUPS, 1, directory.resolve("ca")));
        IntFunction<Quorate> start =
                number ->
                        Quorate.start(
                                QuorateConfig.load(directory.resolve("node-" + number)),
                                Entities.of(COUNTER));
        try (Quorate first = start.apply(1);
                Quorate _ = start.apply(2)) {
            String target;
            try (Quorate third = start.apply(3)) {
                var _ = first.awaitReady(LIMIT) && third.awaitReady(LIMIT);
                target = keyOn(third);
                first.entity(COUNTER, target).ask(new Add(""));
            }
            hotSender(
                    "the same, with its target down",
                    first,
                    () -> keyOn(first),
                    () -> target,
                    /* isDelivered= */ false);
        }
    }

    private String keyOn(Quorate node) {
        while (true) {
            String key = newKey();
            ClusterView.Group group =
                    node.view().groupOf(KeySlot.vshardOf(Bytes.utf8(key).toByteArray()));
            if (group != null && group.replicas().contains(node.view().self())) {
                return key;
            }
        }
    }
}
