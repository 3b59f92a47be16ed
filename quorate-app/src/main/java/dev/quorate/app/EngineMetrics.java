package dev.quorate.app;

import dev.quorate.admin.metrics.Metric;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/// The metrics of RocksDB.
final class EngineMetrics {
    private EngineMetrics() {}

    /// @param properties reads a numeric property of RocksDB
    static List<Metric> of(Function<String, OptionalLong> properties) {
        return Stream.of(
                        List.of(
                                "cache_bytes",
                                "block-cache-usage",
                                "Memory of RocksDB's block cache."),
                        List.of(
                                "memtable_bytes",
                                "size-all-mem-tables",
                                "Memory of RocksDB's memtables."),
                        List.of(
                                "index_bytes",
                                "estimate-table-readers-mem",
                                "Memory of RocksDB's indexes and filters outside the block cache."),
                        List.of(
                                "pending_compaction_bytes",
                                "estimate-pending-compaction-bytes",
                                "Data that RocksDB still has to compact."),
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
