package dev.quorate.app;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.quorate.app.cluster.HostMachine;
import dev.quorate.app.cluster.MemoryPlan;
import dev.quorate.internal.admin.metrics.Metric;
import dev.quorate.internal.admin.metrics.Metric.Sample;
import dev.quorate.internal.rows.engine.RocksMemory;
import dev.quorate.node.config.QuorateConfig;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The memory of the node in this process, for its log and its metrics.
record NodeMemory(MemoryPlan plan) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMemory.class);

    static NodeMemory of(QuorateConfig config) {
        return new NodeMemory(
                MemoryPlan.withHeap(
                        MemoryPlan.Request.of(config), HostMachine.of(config.directory()), heap()));
    }

    /// The value of `-Xmx`, of which `maxMemory` omits a survivor space.
    private static long heap() {
        try {
            return Long.parseLong(
                    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                            .getVMOption("MaxHeapSize")
                            .getValue());
        } catch (IllegalArgumentException anotherJvm) {
            return Runtime.getRuntime().maxMemory();
        }
    }

    private RocksMemory store() {
        return plan.storeBytes() == 0 ? new RocksMemory(0, 0) : RocksMemory.of(plan.storeBytes());
    }

    void log() {
        LOG.info(
                "Memory: {} MiB, of which heap {} MiB, block cache {} MiB, memtables {} MiB;"
                        + " collectors: {}.",
                plan.totalBytes() >> 20,
                plan.heapBytes() >> 20,
                store().cacheBytes() >> 20,
                store().memtablesBytes() >> 20,
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .map(GarbageCollectorMXBean::getName)
                        .collect(Collectors.joining(", ")));
        if (plan.isExceeded()) {
            LOG.warn(
                    "The heap leaves no room in the node's memory, so the system may kill the node."
                            + " Remove -Xmx from QUORATE_JAVA_OPTS, or raise the setting memory.");
        }
    }

    Metric metric() {
        return new Metric(
                "quorate_memory_limit_bytes",
                Metric.Kind.GAUGE,
                List.of("part"),
                "Sizes that follow from the setting memory: total, and of that heap, block_cache"
                        + " and memtables.",
                _ ->
                        List.of(
                                Sample.of(plan.totalBytes(), "total"),
                                Sample.of(plan.heapBytes(), "heap"),
                                Sample.of(store().cacheBytes(), "block_cache"),
                                Sample.of(store().memtablesBytes(), "memtables")));
    }
}
