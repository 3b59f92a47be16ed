package dev.quorate.query;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;

/// The states that a query has read. A later read can demand states that are at least as new.
///
/// @param retries requests that were sent because others had not served their vShards
/// @param hedges requests that were sent because others were slow
/// @param scans how the query has read tables of entities
/// @param tookLocks whether writers had to wait while the views of a job were opened at one moment
public record Receipt(
        List<Part> parts, int retries, int hedges, List<TableScan> scans, boolean tookLocks) {
    /// Demands nothing.
    public static final Receipt NONE = new Receipt(List.of(), 0, 0);

    /// What one replica has served.
    ///
    /// @param at the last entry in the state
    /// @param stampMicros log time of that entry; it never decreases for a vShard, also in a move
    /// @param nanos how long the replica took
    public record Part(
            GroupId group,
            VShardSet vshards,
            NodeId replica,
            LogPosition at,
            long stampMicros,
            long nanos) {}

    public Receipt {
        parts = List.copyOf(parts);
        scans = List.copyOf(scans);
    }

    /// The receipt of a query that has scanned no table of entities, and has taken no locks.
    public Receipt(List<Part> parts, int retries, int hedges) {
        this(parts, retries, hedges, List.of(), /* tookLocks= */ false);
    }

    /// Whether the query has read tables of entities, and has scanned none of them completely.
    public boolean usedIndex() {
        return !scans().isEmpty() && scans().stream().noneMatch(one -> one.index().isEmpty());
    }

    /// The same receipt with what is known about its query.
    public Receipt with(List<TableScan> scans, boolean tookLocks) {
        return new Receipt(parts, retries, hedges, scans, tookLocks);
    }

    /// The vShards that were read.
    public VShardSet vshards() {
        return parts.stream().map(Part::vshards).reduce(VShardSet.NONE, VShardSet::union);
    }

    /// The latest log time at which any of these vShards was read; 0 for none.
    public long stampMicrosOf(VShardSet vshards) {
        return parts.stream()
                .filter(part -> !part.vshards().intersection(vshards).isEmpty())
                .mapToLong(Part::stampMicros)
                .max()
                .orElse(0);
    }

    /// Encodes the receipt, for another process, without [#scans] and [#tookLocks].
    public Bytes encode() {
        BytesWriter out = new BytesWriter().i32(retries).i32(hedges).i32(parts.size());
        for (Part part : parts) {
            out.i64(part.group().value()).bytes(part.vshards().bits()).i64(part.replica().value());
            out.i64(part.at().term())
                    .i64(part.at().index())
                    .i64(part.stampMicros())
                    .i64(part.nanos());
        }
        return out.finish();
    }

    /// Decodes what [#encode] wrote.
    ///
    /// @throws IllegalArgumentException if it is something else
    public static Receipt decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        int retries = in.i32();
        int hedges = in.i32();
        List<Part> parts = new ArrayList<>();
        for (int left = in.count(Long.BYTES); left > 0; left--) {
            parts.add(
                    new Part(
                            new GroupId(in.i64()),
                            new VShardSet(in.bytes()),
                            new NodeId(in.i64()),
                            new LogPosition(in.i64(), in.i64()),
                            in.i64(),
                            in.i64()));
        }
        in.end();
        return new Receipt(parts, retries, hedges);
    }
}
