package dev.quorate.admin;

import dev.quorate.internal.admin.ClientListener;
import dev.quorate.internal.admin.metrics.BoundMeters;
import dev.quorate.internal.admin.metrics.Metrics;
import dev.quorate.internal.admin.metrics.NodeFigures;
import dev.quorate.internal.backups.jobs.ArchiveProgress;
import dev.quorate.node.Quorate;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the `quorate_*` metrics of a node to an application's Micrometer registry. A Prometheus
/// registry shows them under the names of `/metrics`. Needs no [NodeAdmin].
///
/// Counters and gauges are updated each second; timers count from [#bindTo] on. Metrics of the JVM
/// are left to the application. Thread-safe.
public final class NodeMetrics implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMetrics.class);

    /// Gathering them asks all nodes.
    private static final Duration PROBLEMS_AGE = Duration.ofSeconds(15);

    private final Quorate node;
    private final RecentDiskUsage disk;
    private final Tags tags;
    private final Map<MeterRegistry, BoundMeters> bound = new HashMap<>();
    private final ScheduledExecutorService updates =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("quorate-metrics").factory());

    /// Creates the binder.
    ///
    /// @param directory the node's directory
    /// @param tags names and values of further tags; needed if several nodes share a registry
    public NodeMetrics(Quorate node, Path directory, String... tags) {
        this.node = node;
        this.tags = Tags.of(tags);
        disk = new RecentDiskUsage(directory);
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (updates.isShutdown()) {
            throw new IllegalStateException("these metrics are closed: create new ones");
        }
        if (bound.isEmpty()) {
            var _ = updates.scheduleWithFixedDelay(this::update, 1, 1, TimeUnit.SECONDS);
        }
        bound.computeIfAbsent(registry, _ -> new BoundMeters(node, Metrics.OF_NODE, registry, tags))
                .update(figures());
    }

    private NodeFigures figures() {
        return Reports.figures(
                node,
                ClientListener.NONE,
                disk.get(),
                ArchiveProgress.NONE,
                node.internal().health().problems(PROBLEMS_AGE));
    }

    private synchronized void update() {
        try {
            bound.values().forEach(meters -> meters.update(figures()));
        } catch (RuntimeException failure) {
            LOG.warn("Metrics of {} were not updated", node.view().self(), failure);
        }
    }

    /// Removes the meters from their registries.
    @Override
    public synchronized void close() {
        updates.shutdown();
        bound.values().forEach(BoundMeters::close);
        bound.clear();
    }
}
