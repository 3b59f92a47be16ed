package dev.quorate.internal.node.transaction;

import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.CoordinatorInput.Begin;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.types.SlotSet;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A transaction to run.
///
/// @param firstSlot one of the locked slots; its group decides
/// @param locks taken before the body runs. Keys only for a workspace that calls
///   [SlotAccess#lockKey]
/// @param firstReads queries of these slots whose replies come with the locks
/// @param workspace creates the copy for a run. Jobs share a run only if they have the same
///   instance of this function, which must last as long as the node
/// @param body may run several times, on a thread that may block
/// @param deadline for all runs together; one attempt has a minute at most
/// @param served the requests that a result answers, for the load figures
/// @param awaitsResult whether it waits beyond the deadline for a state machine that has yet to
///   apply its commit; see [dev.quorate.node.Shards#awaitingResults]
/// @param caller see [Begin#caller]
public record TransactionJob<W extends Workspace, R extends @Nullable Object>(
        Mode mode,
        int firstSlot,
        LockSet locks,
        List<SlotBytes> firstReads,
        Function<SlotAccess, W> workspace,
        Function<W, R> body,
        Duration deadline,
        Function<R, List<ServedRequest>> served,
        boolean awaitsResult,
        long caller) {

    /// A client's request that a job has executed.
    ///
    /// @param bytes its size; 0 if that is not known
    public record ServedRequest(int slot, boolean isWrite, int bytes) {}

    /// How a job gets its slots.
    public enum Mode {
        /// Write locks, shared with other jobs that wait for the same slots.
        SHARED,
        /// Write locks of its own.
        ALONE,
        /// Writes nothing: first without log entries, and with read locks if its slots change
        /// meanwhile.
        READ,
        /// Read locks of its own, for which writers wait 250 ms; twice as long with each retry.
        SNAPSHOT,
        /// Like [#SNAPSHOT], with 3 seconds.
        LONG_SNAPSHOT
    }

    public TransactionJob {
        if (!locks.slots().contains(firstSlot)) {
            throw new IllegalArgumentException("slot " + firstSlot + " is not among " + locks);
        }
    }

    /// A job that is never postponed.
    public TransactionJob(
            Mode mode,
            int firstSlot,
            LockSet locks,
            List<SlotBytes> firstReads,
            Function<SlotAccess, W> workspace,
            Function<W, R> body,
            Duration deadline,
            Function<R, List<ServedRequest>> served,
            boolean awaitsResult) {
        this(
                mode,
                firstSlot,
                locks,
                firstReads,
                workspace,
                body,
                deadline,
                served,
                awaitsResult,
                Begin.IN_ORDER);
    }

    /// A job with whole slots and a fixed deadline that counts as one request to its first slot.
    public TransactionJob(
            Mode mode,
            int firstSlot,
            SlotSet slots,
            List<SlotBytes> firstReads,
            Function<SlotAccess, W> workspace,
            Function<W, R> body,
            Duration deadline) {
        this(
                mode,
                firstSlot,
                LockSet.of(slots),
                firstReads,
                workspace,
                body,
                deadline,
                _ -> List.of(new ServedRequest(firstSlot, mode != Mode.READ, 0)),
                /* awaitsResult= */ false);
    }

    /// The same job, which waits without locks while the node has no CPU or slots for it.
    public TransactionJob<W, R> postponedWith(long turn) {
        return new TransactionJob<>(
                mode,
                firstSlot,
                locks,
                firstReads,
                workspace,
                body,
                deadline,
                served,
                awaitsResult,
                turn);
    }

    /// The first read that saves [SlotAccess#keptResult] a round trip, and reserves room for the
    /// result.
    public static SlotBytes keptResultQuery(SessionKey id, int slot) {
        return new SlotBytes(
                slot, new GroupQuery.Slots(new SlotQuery.KeptResult(id.encode())).encode());
    }
}
