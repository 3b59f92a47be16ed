package dev.quorate.internal.coordination;

import static dev.quorate.internal.coordination.CoordinationContext.BACKGROUND_NANOS;
import static dev.quorate.internal.coordination.CoordinationContext.SECOND_NANOS;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.MetadataQuota;
import dev.quorate.internal.metadata.SequenceEntries;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.RestoreState;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Takes numbers of one sequence: one compare-and-set at a time, for all waiting calls together.
/// Numbers whose entry has an unknown outcome are skipped.
///
/// The leader's node would win every race. So a node that keeps losing queues in the registry, and
/// the others delay their entries for the first in that queue.
final class SequenceAllocator {
    private static final int BLOCK = 1_000;
    private static final String TURN = "sequence-turn";
    private static final int CONFLICTS_MAX = 3;
    private static final long YIELD_NANOS = SECOND_NANOS / 2;

    private static final CallResult.Refused FULL =
            new CallResult.Refused(
                    new Outcome.Rejected(
                            Outcome.Code.REFUSED,
                            Outcome.Retry.LATER,
                            /* leader= */ null,
                            "the registry is full: there is no room for this sequence. "
                                    + MetadataQuota.SEQUENCES.remedy(),
                            Outcome.Cause.SEQUENCES_FULL));

    /// Numbers that this node has taken and not given out.
    static final class Block {
        private long last;
        private int left;

        /// [RestoreState#PROGRESS] when they were taken.
        private @Nullable RegistryValue restored;

        /// Finishes a call with the next number, if there is one.
        boolean serve(PendingCall call, MetadataView view) {
            if (!Objects.equals(restored, view.registry().value(RestoreState.PROGRESS))) {
                left = 0; // restored data may use these numbers
            }
            if (left > 0 && !call.isFinished()) {
                call.finish(new CallResult.Done(last - --left));
            }
            return call.isFinished();
        }
    }

    /// A call, and the block that it fills; null if it gets the numbers itself.
    private record Waiter(PendingCall call, long count, @Nullable Block block) {}

    private final CoordinationContext context;
    private final NodeLockSession session;
    private final String name;
    private final List<Waiter> waiters = new ArrayList<>();
    private final List<Waiter> proposed = new ArrayList<>();
    private @Nullable RetriedProposal proposal;
    private @Nullable RegistryClaim turn;
    private long from = -1;
    private @Nullable RegistryValue fromValue;
    private long to;
    private int conflicts;
    private long retryNanos;
    private long yieldUntilNanos = Long.MAX_VALUE;
    private CallResult.Refused failure = PendingCall.TIMED_OUT;

    /// @param name empty for the surrogate keys
    SequenceAllocator(CoordinationContext context, NodeLockSession session, String name) {
        this.context = context;
        this.session = session;
        this.name = name;
    }

    void take(PendingCall call, long count) {
        waiters.add(new Waiter(call, count, /* block= */ null));
    }

    void next(PendingCall call, Block block) {
        waiters.add(new Waiter(call, BLOCK, block));
    }

    /// Does what is due.
    ///
    /// @return whether this object is not needed any more
    boolean advance() {
        if (proposal != null && proposal.advance()) {
            ended(proposal);
            proposal = null;
        }
        for (Waiter waiter : waiters) {
            boolean isServed =
                    waiter.block != null && waiter.block.serve(waiter.call, context.view);
            if (!isServed && context.isDue(waiter.call.untilNanos)) {
                waiter.call.fail(failure);
            }
        }
        waiters.removeIf(waiter -> waiter.call.isFinished());
        if (waiters.isEmpty()) {
            endTurn();
            return true;
        }
        if (proposal == null
                && context.view.founded()
                && (highWater() != from
                        || !Objects.equals(lastValue(), fromValue)
                        || context.isDue(retryNanos))
                && !yields()) {
            propose();
        }
        return false;
    }

    private long highWater() {
        return name.isEmpty()
                ? context.view.surrogateHighWater()
                : IssuedNumbers.last(context.view, name);
    }

    private @Nullable RegistryValue lastValue() {
        return name.isEmpty() ? null : SequenceEntries.lastValue(context.view, name);
    }

    private String queueName() {
        return name.isEmpty() ? "surrogates" : name;
    }

    /// Waits for a limited time only: the first node of the queue may be lost.
    private boolean yields() {
        if (context.queue(TURN, queueName()).isEmpty() || (turn != null && turn.isFirst())) {
            return false;
        }
        yieldUntilNanos = Math.min(yieldUntilNanos, context.nanos + YIELD_NANOS);
        return !context.isDue(yieldUntilNanos);
    }

    private void propose() {
        yieldUntilNanos = Long.MAX_VALUE;
        from = highWater();
        fromValue = lastValue();
        long last = from;
        boolean fillsBlock = false;
        proposed.clear();
        for (Waiter waiter : waiters) {
            if (waiter.count > Long.MAX_VALUE - last) {
                waiter.call.fail(
                        new CallResult.Refused(
                                Outcome.Code.INVALID,
                                Outcome.Retry.NEVER,
                                "sequence %s has fewer than %d numbers left"
                                        .formatted(queueName(), waiter.count)));
                context.wake();
            } else if (waiter.block == null || !fillsBlock) {
                fillsBlock |= waiter.block != null;
                if (waiter.block != null) {
                    waiter.block.restored = context.view.registry().value(RestoreState.PROGRESS);
                }
                last += waiter.count;
                waiter.call.mayHaveEffect = true;
                proposed.add(waiter);
            }
        }
        if (last > from) {
            to = last;
            proposal = new RetriedProposal(context, entry(last));
        }
    }

    private MetadataEntry entry(long last) {
        return name.isEmpty()
                ? new MetadataEntry.SurrogateAlloc(from, last)
                : SequenceEntries.advancing(context.view, name, last);
    }

    private void ended(RetriedProposal ended) {
        if (ended.isApplied()) {
            distribute();
            endTurn();
            return;
        }
        failure = ended.refusal();
        retryNanos = context.nanos + SECOND_NANOS;
        if (!ended.isInDoubt()) {
            // numbers of earlier proposals are skipped, and so are no effect of these calls
            proposed.forEach(waiter -> waiter.call.mayHaveEffect = false);
        }
        if (ended.isRefused()
                && !name.isEmpty()
                && SequenceEntries.isFull(context.view, name, to)) {
            proposed.forEach(waiter -> waiter.call.fail(FULL));
        } else if (ended.isRefused()
                && ++conflicts >= CONFLICTS_MAX
                && (turn == null || turn.state == RegistryClaim.State.ENDED)) {
            turn = session.claim(TURN, queueName(), Bytes.EMPTY, context.nanos + BACKGROUND_NANOS);
        }
    }

    private void distribute() {
        long last = from;
        for (Waiter waiter : proposed) {
            if (waiter.block == null) {
                waiter.call.finish(new CallResult.Done(last + 1));
            } else {
                waiter.block.last = last + BLOCK;
                waiter.block.left = BLOCK;
            }
            last += waiter.count;
        }
    }

    private void endTurn() {
        conflicts = 0;
        if (turn != null) {
            session.end(turn);
            turn = null;
        }
    }
}
