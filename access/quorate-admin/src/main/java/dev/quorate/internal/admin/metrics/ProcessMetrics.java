package dev.quorate.internal.admin.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.quorate.internal.admin.metrics.Metric.Kind;
import dev.quorate.internal.admin.metrics.Metric.Sample;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/// Metrics of the process and of Java, under the names that Prometheus's client libraries use.
final class ProcessMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;

    static final List<Metric> ALL =
            List.of(
                    Metric.gauge(
                            "process_start_time_seconds",
                            "When the process was started, as Unix time.",
                            _ ->
                                    ManagementFactory.getRuntimeMXBean().getStartTime()
                                            / MILLIS_PER_SECOND),
                    system(
                            "process_cpu_seconds_total",
                            Kind.COUNTER,
                            "CPU time of the process.",
                            system -> system.getProcessCpuTime() / 1e9),
                    system(
                            "process_open_fds",
                            Kind.GAUGE,
                            "Open file descriptors.",
                            UnixOperatingSystemMXBean::getOpenFileDescriptorCount),
                    system(
                            "process_max_fds",
                            Kind.GAUGE,
                            "Largest allowed number of open file descriptors.",
                            UnixOperatingSystemMXBean::getMaxFileDescriptorCount),
                    new Metric(
                            "process_resident_memory_bytes",
                            Kind.GAUGE,
                            List.of(),
                            "Resident memory of the process, with that of RocksDB; on Linux only.",
                            _ -> resident()),
                    memory("jvm_memory_used_bytes", "Used memory of Java.", MemoryUsage::getUsed),
                    memory(
                            "jvm_memory_committed_bytes",
                            "Memory that Java has from the system.",
                            MemoryUsage::getCommitted),
                    memory(
                            "jvm_memory_max_bytes",
                            "Limit of Java's memory; -1 without a limit.",
                            MemoryUsage::getMax),
                    new Metric(
                            "jvm_gc_collection_seconds",
                            Kind.SUMMARY,
                            List.of("gc"),
                            "Duration of garbage collections.",
                            _ -> collections()),
                    Metric.gauge(
                            "jvm_threads_current",
                            "Threads of the system; virtual threads do not count.",
                            _ -> ManagementFactory.getThreadMXBean().getThreadCount()));

    private ProcessMetrics() {}

    private static Metric system(
            String name,
            Kind kind,
            String help,
            ToDoubleFunction<UnixOperatingSystemMXBean> value) {
        return new Metric(
                name,
                kind,
                List.of(),
                help,
                _ ->
                        ManagementFactory.getOperatingSystemMXBean()
                                        instanceof UnixOperatingSystemMXBean unix
                                ? List.of(Sample.of(value.applyAsDouble(unix)))
                                : List.of());
    }

    private static Metric memory(String name, String help, ToLongFunction<MemoryUsage> value) {
        return new Metric(
                name,
                Kind.GAUGE,
                List.of("area"),
                help,
                _ -> {
                    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
                    return List.of(
                            Sample.of(value.applyAsLong(memory.getHeapMemoryUsage()), "heap"),
                            Sample.of(
                                    value.applyAsLong(memory.getNonHeapMemoryUsage()), "nonheap"));
                });
    }

    private static List<Sample> resident() {
        long bytes = ResourceUsage.residentBytes();
        return bytes < 0 ? List.of() : List.of(Sample.of(bytes));
    }

    private static List<Sample> collections() {
        List<Sample> samples = new ArrayList<>();
        for (GarbageCollectorMXBean one : ManagementFactory.getGarbageCollectorMXBeans()) {
            List<String> labels = List.of(one.getName());
            double seconds = one.getCollectionTime() / MILLIS_PER_SECOND;
            samples.add(new Sample.Total(labels, one.getCollectionCount(), seconds));
        }
        return samples;
    }
}
