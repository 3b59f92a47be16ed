package dev.quorate.app;

import dev.quorate.internal.admin.metrics.Metric;
import dev.quorate.internal.rows.engine.WriteStalls;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The metrics of RocksDB.
final class EngineMetrics {
    private EngineMetrics() {}

    /// @param properties reads a numeric property of RocksDB
    static List<Metric> of(Function<String, OptionalLong> properties) {
        List<Metric> all = new ArrayList<>(gauges(properties));
        all.add(
                counter(
                        "write_stalls_total",
                        "Periods in which writes waited for RocksDB's flushes or compactions.",
                        () -> properties.apply(WriteStalls.COUNT),
                        1));
        all.add(
                counter(
                        "write_stall_seconds_total",
                        "Time in which writes waited for RocksDB's flushes or compactions.",
                        () -> properties.apply(WriteStalls.MILLIS),
                        1_000));
        return all;
    }

    private static Metric counter(
            String name, String help, Supplier<OptionalLong> property, double divisor) {
        return new Metric(
                "quorate_rocksdb_" + name,
                Metric.Kind.COUNTER,
                List.of(),
                help,
                _ ->
                        property.get().stream()
                                .mapToObj(value -> Metric.Sample.of((double) value / divisor))
                                .toList());
    }

    private static List<Metric> gauges(Function<String, OptionalLong> properties) {
        return Stream.of(
                        List.of(
                                "cache_bytes",
                                "block-cache-usage",
                                "Memory of RocksDB's block cache, with indexes and filters."),
                        List.of(
                                "memtable_bytes",
                                "size-all-mem-tables",
                                "Memory of RocksDB's memtables."),
                        List.of(
                                "index_bytes",
                                "estimate-table-readers-mem",
                                "Memory of RocksDB's open files outside the block cache."),
                        List.of(
                                "pending_compaction_bytes",
                                "estimate-pending-compaction-bytes",
                                "Data that RocksDB still has to compact."),
                        List.of(
                                "blob_bytes",
                                "live-blob-file-size",
                                "Size of RocksDB's blob files, which hold the large values."),
                        List.of(
                                "blob_garbage_bytes",
                                "live-blob-file-garbage-size",
                                "Replaced and removed values that compactions have found in blob"
                                        + " files."),
                        List.of(
                                "writes_stopped",
                                "is-write-stopped",
                                "1 while RocksDB stalls all writes; else 0."))
                .map(row ->
                        new Metric(
                                "quorate_rocksdb_" + row.get(0),
                                Metric.Kind.GAUGE,
                                List.of(),
                                row.get(2),
                                _ ->
                                        properties.apply("rocksdb." + row.get(1)).stream()
                                                .mapToObj(value -> Metric.Sample.of(value))
                                                .toList()))
                .toList();
    }
}
