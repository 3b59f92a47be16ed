package dev.quorate.internal.tables.store;

import dev.quorate.tables.Table;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;

/// One revision of the declaration of a table, as a vShard stores it.
///
/// @param revision counts from 1, and continues after a drop
/// @param droppedAt the revision of the last drop; 0 for none
public record Declaration(long revision, long droppedAt, Status status, Table table) {
    private static final List<Status> STATUSES = List.of(Status.values());

    /// The order is part of the format: append only.
    public enum Status {
        /// Writes wait until the keys of rows from before cluster version 5 have been checked.
        VERIFYING,
        /// All rows follow the placement.
        PLACED,
        /// Some rows from before cluster version 5 do not, so queries must not rely on it.
        MISPLACED,
        /// A tombstone, which keeps a late command from restoring an earlier revision.
        DROPPED
    }

    /// Stands for a table that was never declared.
    public static Declaration none(String name) {
        return new Declaration(0, 0, Status.DROPPED, new Table(name, List.of(), ""));
    }

    public boolean exists() {
        return status != Status.DROPPED;
    }

    public Declaration next(Status changed, Table declared) {
        return new Declaration(revision + 1, droppedAt, changed, declared);
    }

    public Declaration dropped() {
        return new Declaration(
                revision + 1, revision + 1, Status.DROPPED, none(table.name()).table);
    }

    /// Whether a program with this table may write without a new revision.
    public boolean admits(Table written) {
        return (status == Status.PLACED || status == Status.MISPLACED)
                && TableEvolution.covers(table, written);
    }

    public BytesWriter writeTo(BytesWriter out) {
        return table.writeTo(out.i64(revision).i64(droppedAt).choice(STATUSES, status));
    }

    static Declaration read(BytesReader in) {
        return new Declaration(in.i64(), in.i64(), in.choice(STATUSES), Table.read(in));
    }
}
