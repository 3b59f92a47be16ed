package dev.quorate.metadata;

import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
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
}
