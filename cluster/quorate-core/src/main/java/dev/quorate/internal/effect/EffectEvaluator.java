package dev.quorate.internal.effect;

import dev.quorate.types.Bytes;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs the handlers of one group on its leader, against the applied rows and the effects that are
/// not applied yet. It also bounds the handlers of reads on every replica. The group's lane owns
/// it, except for [#detachCall].
public interface EffectEvaluator {

    /// A state machine that may have an evaluator.
    interface Source {
        /// The same instance for as long as the machine is open; null for none.
        @Nullable EffectEvaluator evaluator();
    }

    /// How a replica treats messages.
    ///
    /// @param prefix the first byte of a message
    /// @param markerIndex of its [EffectCommands#MARKER]; 0 if it has not applied one
    /// @param hasHistory whether commands precede the marker, which may be messages
    record Mode(byte prefix, long markerIndex, boolean hasHistory) {}

    /// The mode after the last applied entry.
    Mode mode();

    /// The group does the work of so many: its budgets are that multiple from now on (rule G11).
    /// None of them affects the result of an entry.
    void share(int groups);

    /// Queues work for [#run].
    void submit(EvaluationBatch batch);

    /// Whether [#run] has anything to do, now or later.
    boolean isBusy();

    /// Runs queued messages for the rest of the present slice, and collects the results of detached
    /// calls.
    ///
    /// @param isApplied whether the session write with an encoded key was applied
    /// @throws dev.quorate.internal.boundary.CallDetached after [#detachCall]; the next call
    ///   continues
    List<Evaluation> run(long nowNanos, Predicate<Bytes> isApplied);

    /// Whether the handlers of writes, or those of reads, have used up their slice of the lane's
    /// time. They continue after [#beginSlice] (rule G1).
    boolean hasUsedSlice();

    /// Gives the lane's time to the next callers.
    void beginSlice();

    /// Whether the present slice has time for the handler of a read.
    boolean mayRead();

    /// Whose turn a query uses that runs a handler; null for other queries.
    FairQueue.@Nullable Owner ownerOf(Bytes query);

    /// Precedes each query.
    ///
    /// @param clusterMicros the present time, which a read's handler gets
    void beginQuery(long clusterMicros, long deadlineNanos);

    /// Called every few milliseconds by another thread, while the lane's thread is busy. Detaches a
    /// handler that was running at several of these calls (rule E13). Does not block.
    ///
    /// @return whether another thread may now use the machine, beginning with [#resume]
    boolean detachCall();

    /// Gives a detached handler a view of its rows. Precedes any other use of the machine.
    void resume(long nowNanos);

    /// Whether a detached handler runs, whose end or time limit [#run] must notice.
    boolean hasDetachedCalls();
}
