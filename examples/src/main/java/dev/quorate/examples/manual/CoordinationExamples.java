package dev.quorate.examples.manual;

import dev.quorate.metadata.DescriptorId;
import dev.quorate.node.Quorate;
import dev.quorate.node.coordination.Announcement;
import dev.quorate.node.coordination.Candidate;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.coordination.ClusterLock;
import dev.quorate.node.coordination.Coordination;
import dev.quorate.node.coordination.Lease;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// The examples of the section "Coordination" in `docs/embedding.md`.
final class CoordinationExamples {
    private CoordinationExamples() {}

    static void report(Quorate node, LongConsumer writeReport, Runnable cancelReport)
            throws InterruptedException {
        try (ClusterLock lock = node.coordination().lock("nightly report")) {
            var _ = lock.lost().thenRun(cancelReport);
            writeReport.accept(lock.token());
        }
    }

    static void lead(Quorate node, Runnable schedule) throws InterruptedException {
        Coordination cluster = node.coordination();
        try (Announcement _ = cluster.announce("worker", "10.0.0.1:80");
                Candidate self = cluster.campaign("scheduler", "10.0.0.1:80")) {
            Duration limit = Duration.ofMinutes(1);
            if (cluster.awaitBarrier("started", 3, limit) && self.awaitElected(limit)) {
                schedule.run();
            }
        }
    }

    static void migrate(Quorate node, Consumer<Lease> query, Runnable dropColumn)
            throws InterruptedException {
        DescriptorId orders = new DescriptorId(0, "table", "orders");
        try (Lease lease = node.leases().hold(orders, 1)) {
            query.accept(lease);
        }
        if (node.leases().drain(orders, 1, Duration.ofMinutes(1))) {
            dropColumn.run();
        }
    }

    static boolean createTable(Quorate node, long lastChangeIndex) {
        long id = node.sequences().next("tables");
        byte[] ddl = ("create table orders " + id).getBytes(StandardCharsets.UTF_8);
        Catalog catalog = node.catalog().within(Duration.ofSeconds(5));
        return catalog.proposeIf(lastChangeIndex, ddl).isPresent();
    }
}
