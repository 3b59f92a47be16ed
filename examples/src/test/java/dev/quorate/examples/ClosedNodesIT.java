package dev.quorate.examples;

import static org.awaitility.Awaitility.await;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.message.Write;
import dev.quorate.sim.TestCluster;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests and application servers start many nodes in one JVM, each with caches of a share of the
/// heap.
@Tag("full")
@Tag("always")
class ClosedNodesIT {
    record Add() implements Write<Long> {}

    @TempDir Path directory;

    /// Returns a part of the program, which each node holds.
    private WeakReference<Object> runCluster() {
        AtomicLong step = new AtomicLong(1);
        Entity<Long> counter =
                Entity.of("counter", 0L)
                        .onWrite(Add.class, (own, _) -> own.set(own.get() + step.get()));
        try (TestCluster cluster = TestCluster.start(directory, Entities.of(counter))) {
            cluster.node(1).entity(counter, "key").ask(new Add());
        }
        return new WeakReference<>(step);
    }

    @Test
    void closedNodesLeaveTheHeap() {
        WeakReference<Object> program = runCluster();
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    ManagementFactory.getMemoryMXBean().gc();
                    return program.get() == null;
                });
    }
}
