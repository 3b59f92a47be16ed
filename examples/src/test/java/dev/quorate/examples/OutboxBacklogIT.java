package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.message.Message;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.NodeStatus;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import dev.quorate.types.GroupId;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Messages pile up while the handler of their targets fails, and drain afterwards. Delayed tasks
/// pile up, and cost nothing until they are due.
///
/// System property: `outbox.items`, a multiple of 20,000. Caches grow with the heap, so give a
/// large run one that they fill early: `-Dsurefire.args=-Xmx400m` for a million.
@Tag("full")
class OutboxBacklogIT {
    private static final int ITEMS = Integer.getInteger("outbox.items", 40_000);
    private static final int SENDERS = 200;
    private static final int PER_WRITE = 50;
    private static final Duration LIMIT = Duration.ofMinutes(20);

    /// The row caches of three nodes may still grow by this much.
    private static final long GROWTH_BYTES_MAX = 64 << 20;

    record Send() implements Write<Long> {}

    record Numbered(long number) implements Write<Long> {}

    record Plan() implements Write<Long> {}

    record PlanSoon() implements Write<String> {}

    record Job() {}

    record Count() implements Read<Long> {}

    @TempDir Path directory;
    private volatile boolean isBroken = true;
    private final Entity<Long> box =
            Entity.of("box", 0L)
                    .onWrite(
                            Send.class,
                            (own, _) -> {
                                for (int i = 1; i <= PER_WRITE; i++) {
                                    own.send("box", "to" + own.key(), new Numbered(own.get() + i));
                                }
                                return own.set(own.get() + PER_WRITE);
                            })
                    .onWrite(
                            Numbered.class,
                            (own, message) -> {
                                if (isBroken) {
                                    throw new IllegalStateException("a bug");
                                }
                                return own.set(
                                        message.number() == own.get() + 1 ? message.number() : -1);
                            })
                    .onWrite(
                            Plan.class,
                            (own, _) -> {
                                IntStream.range(0, PER_WRITE)
                                        .forEach(_ -> own.start(new Job(), Duration.ofDays(1)));
                                return own.set(own.get() + PER_WRITE);
                            })
                    .onWrite(
                            PlanSoon.class, (own, _) -> own.start(new Job(), Duration.ofSeconds(2)))
                    .onRead(Count.class, (own, _) -> own.get());

    private long askAll(Quorate node, String prefix, Message<Long> message) {
        List<CompletableFuture<Long>> replies =
                IntStream.range(0, SENDERS)
                        .mapToObj(key ->
                                node.entity(box, prefix + key)
                                        .withDeadline(Duration.ofMinutes(1))
                                        .askAsync(message))
                        .toList();
        return replies.stream().mapToLong(CompletableFuture::join).sum();
    }

    /// Sends half of the items, and returns the size of the live heap.
    private long sendHalf(Quorate node, Write<Long> write) {
        for (int sent = 0; sent < ITEMS / 2; sent += SENDERS * PER_WRITE) {
            var _ = askAll(node, "", write);
        }
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @Test
    void aBacklogLeavesTheHeapLevelAndDrainsInOrder() {
        try (TestCluster cluster = TestCluster.start(directory, Entities.of(box))) {
            Quorate node = cluster.node(1);
            long halfBytes = sendHalf(node, new Send());
            long fullBytes = sendHalf(node, new Send());
            System.out.printf("heap: %d and %d MiB%n", halfBytes >> 20, fullBytes >> 20);
            assertThat(fullBytes - halfBytes).isLessThan(GROWTH_BYTES_MAX);

            isBroken = false;
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> askAll(node, "to", new Count()) == ITEMS);
        }
    }

    private static List<Long> lastIndexes(Quorate node) {
        return node.status().groups().stream()
                .filter(group -> !group.id().equals(GroupId.METADATA))
                .map(NodeStatus.Group::lastIndex)
                .toList();
    }

    @Test
    void delayedTasksLeaveTheHeapLevelAndTheLogsIdle() {
        try (TestCluster cluster = TestCluster.start(directory, Entities.of(box))) {
            AtomicInteger runs = new AtomicInteger();
            IntStream.rangeClosed(1, 3)
                    .forEach(number ->
                            cluster.node(number)
                                    .register(
                                            Tasks.of()
                                                    .on(
                                                            Job.class,
                                                            (_, _) -> {
                                                                runs.incrementAndGet();
                                                                return null;
                                                            })));
            Quorate node = cluster.node(1);
            long halfBytes = sendHalf(node, new Plan());
            long fullBytes = sendHalf(node, new Plan());
            System.out.printf(
                    "heap with delayed tasks: %d and %d MiB%n", halfBytes >> 20, fullBytes >> 20);
            assertThat(fullBytes - halfBytes).isLessThan(GROWTH_BYTES_MAX);

            AtomicReference<List<Long>> last = new AtomicReference<>(List.of());
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(5))
                    .until(() -> last.getAndSet(lastIndexes(node)).equals(last.get()));
            assertThat(runs).hasValue(0);
            node.entity(box, "soon").ask(new PlanSoon());
            await().atMost(LIMIT).until(() -> runs.get() == 1);
        }
    }
}
