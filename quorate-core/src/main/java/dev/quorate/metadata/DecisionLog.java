package dev.quorate.metadata;

import dev.quorate.metadata.codec.FieldReader;
import dev.quorate.metadata.codec.FieldWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The last decisions on placement, oldest first. Decisions that move vShards and others have half
/// of the room each, so that neither kind displaces the other.
public record DecisionLog(List<Row> rows) {
    /// No decisions.
    public static final DecisionLog EMPTY = new DecisionLog(List.of());

    /// Number of decisions that are kept.
    public static final int ROWS_MAX = 256;

    /// A decision with its place in the log of group 0, and what has come of it.
    ///
    /// @param arrived number of its vShards that the target owns
    /// @param pauseMicros longest time for which writes to one of them were paused
    public record Row(
            long index, long stampMicros, Decision decision, int arrived, long pauseMicros) {
        public Row(long index, long stampMicros, Decision decision) {
            this(index, stampMicros, decision, 0, 0);
        }

        private boolean movesVShards() {
            return !decision.vshards().isEmpty();
        }
    }

    public DecisionLog {
        rows = List.copyOf(rows);
        if (rows.size() > ROWS_MAX) {
            throw new IllegalArgumentException(rows.size() + " decisions are too many");
        }
    }

    /// Whether one of the kept decisions equals this one.
    public boolean contains(Decision decision) {
        return rows.stream().anyMatch(row -> row.decision.equals(decision));
    }

    public DecisionLog with(Row row) {
        List<Row> next = new ArrayList<>(rows);
        boolean moves = row.movesVShards();
        if (rows.stream().filter(old -> old.movesVShards() == moves).count() >= ROWS_MAX / 2) {
            next.remove(first(moves));
        }
        next.add(row);
        return new DecisionLog(next);
    }

    /// Adds the end of a move to the last decision about it.
    public DecisionLog withArrival(VShardId vshard, GroupId target, long pauseMicros) {
        List<Row> next = new ArrayList<>(rows);
        for (int at = rows.size() - 1; at >= 0; at--) {
            Row row = rows.get(at);
            Decision decision = row.decision;
            if (decision.vshards().contains(vshard)) {
                if (decision.groups().contains(target)) {
                    long longest = Math.max(row.pauseMicros, pauseMicros);
                    next.set(
                            at,
                            new Row(
                                    row.index,
                                    row.stampMicros,
                                    decision,
                                    row.arrived + 1,
                                    longest));
                }
                break;
            }
        }
        return new DecisionLog(next);
    }

    private int first(boolean movesVShards) {
        int at = 0;
        while (rows.get(at).movesVShards() != movesVShards) {
            at++;
        }
        return at;
    }

    // ---- fields --------------------------------------------------------------------------------

    public static FieldWriter write(FieldWriter to, Decision decision) {
        BitSet vshards = new BitSet(VShardId.COUNT);
        decision.vshards().forEach(vshard -> vshards.set(vshard.value()));
        return to.numbers(1, decision.groups().stream().mapToLong(GroupId::value).toArray())
                .numbers(2, vshards.toLongArray())
                .numbers(3, decision.nodes().stream().mapToLong(NodeId::value).toArray())
                .text(4, decision.cause());
    }

    public static Decision read(FieldReader from) {
        List<GroupId> groups = new ArrayList<>();
        for (long group : from.numbers(1)) {
            groups.add(new GroupId(group));
        }
        long[] bits = from.numbers(2);
        if (bits.length > VShardId.COUNT / Long.SIZE
                || (bits.length > 0 && bits[bits.length - 1] == 0)) {
            throw from.malformed("field 2 is not a set of vShards");
        }
        List<VShardId> vshards = BitSet.valueOf(bits).stream().mapToObj(VShardId::new).toList();
        List<NodeId> nodes = new ArrayList<>();
        for (long node : from.numbers(3)) {
            nodes.add(new NodeId(node));
        }
        String cause = from.text(4);
        return new Decision(groups, vshards, nodes, cause, from.unknown());
    }

    public static FieldWriter table(DecisionLog log) {
        List<byte[]> rows = new ArrayList<>();
        for (Row row : log.rows()) {
            rows.add(
                    new FieldWriter()
                            .number(1, row.index())
                            .number(2, row.stampMicros())
                            .message(
                                    3,
                                    write(new FieldWriter(), row.decision())
                                            .unknown(row.decision().unknown()))
                            .number(4, row.arrived())
                            .number(5, row.pauseMicros())
                            .toByteArray());
        }
        return new FieldWriter().sequence(1, rows);
    }

    public static DecisionLog readTable(ByteBuffer encoded) {
        FieldReader from = new FieldReader("decisions", encoded);
        List<Row> rows = new ArrayList<>();
        for (ByteBuffer part : from.sequence(1)) {
            FieldReader row = new FieldReader("decision", part);
            long index = row.number(1);
            long stampMicros = row.number(2);
            Decision decision = read(new FieldReader("content of a decision", row.message(3)));
            int arrived = row.count(4);
            long pauseMicros = row.number(5);
            row.requireAllKnown();
            rows.add(new Row(index, stampMicros, decision, arrived, pauseMicros));
        }
        from.requireAllKnown();
        return new DecisionLog(rows);
    }
}
