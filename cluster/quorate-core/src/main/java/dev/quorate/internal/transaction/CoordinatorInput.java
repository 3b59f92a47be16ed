package dev.quorate.internal.transaction;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.List;

/// What the code that runs bodies tells the [TransactionCoordinator]. Inputs of a run that has
/// ended are ignored.
public sealed interface CoordinatorInput {
    /// A new transaction. Ends with a [CoordinatorEffect.Done].
    ///
    /// @param job rises with each transaction
    /// @param family transactions of one family may share an attempt; [#ALONE] for none
    /// @param readMillis see [Attempt#readMillis()]
    /// @param awaitsResult whether it waits beyond its deadline while its commit is in the log of a
    ///   majority, and only waits for the state machine
    /// @param caller with whose other transactions it waits for a CPU or for many slots;
    ///   [#IN_ORDER] if it is never postponed
    record Begin(
            long job,
            int family,
            int readMillis,
            int firstSlot,
            LockSet locks,
            List<SlotBytes> firstReads,
            long deadlineNanos,
            boolean awaitsResult,
            long caller)
            implements CoordinatorInput {
        /// The caller of transactions that must keep their order.
        public static final long IN_ORDER = 0;

        /// The family of transactions that share nothing.
        public static final int ALONE = 0;

        /// One that is never postponed.
        public Begin(
                long job,
                int family,
                int readMillis,
                int firstSlot,
                LockSet locks,
                List<SlotBytes> firstReads,
                long deadlineNanos,
                boolean awaitsResult) {
            this(
                    job,
                    family,
                    readMillis,
                    firstSlot,
                    locks,
                    firstReads,
                    deadlineNanos,
                    awaitsResult,
                    IN_ORDER);
        }
    }

    /// Its caller does not wait any more.
    record Cancel(long job) implements CoordinatorInput {}

    /// An input of a run.
    sealed interface OfRun extends CoordinatorInput {
        /// Number of the run.
        long run();
    }

    /// The body of a job needs more whole slots. Answered by `Resume` or `Discard`; in a run that
    /// holds keys, always by `Discard`.
    record Extend(long run, long job, SlotSet slots, List<SlotBytes> reads) implements OfRun {}

    /// A body applies a command before the commit. Answered by `Resume` or `Discard`.
    record WriteAhead(long run, int slot, Bytes command, Bytes cleanUp) implements OfRun {}

    /// The first `count` bodies have run; the others wait for another attempt.
    ///
    /// @param timeMicros the latest log time that they have used
    record Ran(long run, int count, List<SlotBytes> writes, List<Result> results, long timeMicros)
            implements OfRun {}

    /// The last of the first `count` bodies takes long, and no further one will begin.
    record Slow(long run, int count) implements OfRun {}

    /// The run has long waited for a CPU. Its locks are released, and its jobs run later.
    record Postpone(long run) implements OfRun {}

    /// The run cannot continue.
    ///
    /// @param divides whether each of its jobs must run alone next time
    record Failed(long run, String why, boolean divides) implements OfRun {}

    /// The result of a request id, kept under the lock of this slot.
    record Result(int slot, Remembered row) {}
}
