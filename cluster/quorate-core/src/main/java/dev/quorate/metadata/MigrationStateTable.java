package dev.quorate.metadata;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Replica moves in progress, and the outcome of the last ones.
///
/// @param rows moves in progress, in the order of their start
/// @param ended oldest first, at most [#ENDED_MAX]
public record MigrationStateTable(List<Row> rows, List<Ended> ended) {
    /// The cluster version from which on replica moves have checkpoints, one move per group.
    public static final int VERSION = ClusterVersion.V4;

    /// No moves.
    public static final MigrationStateTable EMPTY = new MigrationStateTable(List.of(), List.of());

    /// Maximum number of moves in progress.
    public static final int ROWS_MAX = 1024;

    /// Number of ended moves that are kept; older ones are dropped.
    public static final int ENDED_MAX = 1024;

    /// One move.
    ///
    /// @param origin the move's parameters, from its first checkpoint
    /// @param payload the last checkpoint's bytes, as they were written
    /// @param crc32c CRC32C of exactly these bytes
    /// @param index entry of group 0's log that holds the last checkpoint
    /// @param stampMicros log time of that entry
    /// @param failed whether a checkpoint was damaged: the move can only be aborted
    public record Row(
            UUID id,
            int attempt,
            MigrationPhase phase,
            MigrationPayload.AddLearner origin,
            Bytes payload,
            long crc32c,
            long index,
            long stampMicros,
            boolean failed) {
        public Row {
            GroupInfo.requireNotNegative("attempt", attempt);
            GroupInfo.requireNotNegative("index", index);
            GroupInfo.requireNotNegative("log time", stampMicros);
            if (phase == MigrationPhase.COMPLETE) {
                throw new IllegalArgumentException("a completed move has no row");
            }
            if (failed && !phase.isAbortable()) {
                throw new IllegalArgumentException("a move beyond its cut-over cannot fail");
            }
        }

        /// See [MigrationPayload#vshard()].
        public VShardId vshard() {
            return origin.vshard();
        }

        Row asFailed() {
            return new Row(id, attempt, phase, origin, payload, crc32c, index, stampMicros, true);
        }
    }

    /// An ended move.
    ///
    /// @param completed whether it completed; otherwise it was aborted
    /// @param reason why it was aborted; empty if it completed
    /// @param index entry of group 0's log that ended it
    public record Ended(UUID id, boolean completed, String reason, long index) {
        public Ended {
            GroupInfo.requireNotNegative("index", index);
        }
    }

    public MigrationStateTable {
        rows = List.copyOf(rows);
        ended = List.copyOf(ended);
        if (rows.size() > ROWS_MAX || ended.size() > ENDED_MAX) {
            throw new IllegalArgumentException("too many moves");
        }
        Set<UUID> ids = new HashSet<>();

        for (Row row : rows) {
            if (!ids.add(row.id())) {
                throw new IllegalArgumentException("a move is listed twice: " + row.id());
            }
        }
        for (Ended gone : ended) {
            if (!ids.add(gone.id())) {
                throw new IllegalArgumentException("a move is listed twice: " + gone.id());
            }
        }
    }

    /// The move; null if it is not in progress.
    public @Nullable Row row(UUID id) {
        for (Row row : rows) {
            if (row.id().equals(id)) {
                return row;
            }
        }
        return null;
    }

    /// The move on behalf of the vShard; null for none.
    public @Nullable Row rowOf(VShardId vshard) {
        for (Row row : rows) {
            if (row.vshard().equals(vshard)) {
                return row;
            }
        }
        return null;
    }

    /// The move of a replica of the group; null for none.
    public @Nullable Row rowOf(GroupId group) {
        for (Row row : rows) {
            if (row.origin().group().equals(group)) {
                return row;
            }
        }
        return null;
    }

    /// The outcome of the move; null if it is in progress or ended too long ago.
    public @Nullable Ended endOf(UUID id) {
        for (Ended gone : ended) {
            if (gone.id().equals(id)) {
                return gone;
            }
        }
        return null;
    }

    public MigrationStateTable with(Row row) {
        List<Row> next = new ArrayList<>(rows);
        for (int i = 0; i < next.size(); i++) {
            if (next.get(i).id().equals(row.id())) {
                next.set(i, row);
                return new MigrationStateTable(next, ended);
            }
        }
        next.add(row);
        return new MigrationStateTable(next, ended);
    }

    public MigrationStateTable without(UUID id, Ended end) {
        List<Ended> next = new ArrayList<>(ended);
        if (next.size() == ENDED_MAX) {
            next.removeFirst();
        }
        next.add(end);
        return new MigrationStateTable(
                rows.stream().filter(row -> !row.id().equals(id)).toList(), next);
    }

    /// A copy with the move marked as damaged; unchanged if it is not in progress or past its
    /// cut-over.
    public MigrationStateTable withFailed(UUID id) {
        Row row = row(id);
        return row == null || row.failed() || !row.phase().isAbortable()
                ? this
                : with(row.asFailed());
    }
}
