package dev.quorate.internal.transaction;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.machine.LockedSlots;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Stage;
import dev.quorate.internal.types.Prefixes;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// The rows in which a state machine keeps a [LockTable], in one durable unit with its data (rule
/// R3).
public final class LockRows {
    private static final int GRANT = LockedSlots.ROW_PREFIX.at(1);
    private static final int COMMIT = 2;
    private static final int STAGE = 3;
    private static final int GRANT_ON_KEYS = 4;

    /// Shorter than the names of all other kept rows.
    private static final int NAME_BYTES_MAX = 14;

    private LockRows() {}

    /// Whether a kept row is one of these.
    public static boolean isOne(Bytes name) {
        return name.length() <= NAME_BYTES_MAX
                && !name.isEmpty()
                && name.at(0) == Prefixes.OfEntry.TRANSACTION.code();
    }

    /// Whether a kept row is a grant that holds keys, not whole slots.
    public static boolean isGrantOnKeys(Bytes name) {
        return isOne(name) && name.at(1) == GRANT_ON_KEYS;
    }

    private static BytesWriter name(int kind, long number) {
        return new BytesWriter().u8(Prefixes.OfEntry.TRANSACTION.code()).u8(kind).i64(number);
    }

    /// The name of a grant's row.
    public static Bytes nameOf(Grant grant) {
        return name(grant.locks().isWhole() ? GRANT : GRANT_ON_KEYS, grant.index()).finish();
    }

    /// The name of a stage's row.
    public static Bytes nameOf(Stage stage) {
        return name(STAGE, stage.grant().index()).i32(stage.number()).finish();
    }

    /// The name of an open commit's row.
    public static Bytes nameOf(Commit commit) {
        return name(COMMIT, commit.attempt().id()).finish();
    }

    /// The row of a grant. For whole slots it begins with what [LockedSlots] reads.
    public static Remembered of(Grant grant) {
        BytesWriter out = grant.locks().writeTo(new BytesWriter()).i64(grant.stampMicros());
        return new Remembered(
                nameOf(grant), grant.attempt().writeTo(out).i32(grant.number()).finish());
    }

    /// Decodes the row of a grant.
    public static Grant grantOf(Remembered row) {
        BytesReader in = new BytesReader(row.result());
        LockSet locks = LockSet.read(in, !isGrantOnKeys(row.name()));
        return new Grant(row.name().longAt(2), in.i64(), Attempt.read(in), in.i32(), locks);
    }

    static LockEvent decode(Remembered row) {
        if (row.name().at(1) == GRANT || isGrantOnKeys(row.name())) {
            return new LockEvent.Granted(grantOf(row));
        }
        TransactionEntry entry = TransactionEntry.decode(row.result());
        return entry instanceof Stage stage
                ? new LockEvent.Staged(stage)
                : new LockEvent.Opened((Commit) entry);
    }
}
