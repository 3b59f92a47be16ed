package dev.quorate.internal.entities;

import dev.quorate.api.NotYet;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.boundary.CallDetached;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the handlers of one group on its lane, and ends those that exceed their time (rule E13).
/// The lane owns it, except for [#detach].
final class LaneCalls {
    /// A detached call is abandoned this long before its deadline, so that its caller learns why.
    static final long REPLY_NANOS = 500_000_000;

    private static final long LIMIT_NANOS_MIN = 1_000_000_000;
    private static final long LIMIT_NANOS_MAX = 60_000_000_000L;

    private final Handlers handlers;
    private final DetachedCalls node;
    private final List<Detached> detached = new ArrayList<>();
    private volatile @Nullable Attached current;

    /// Reads and writes have a slice each, so that neither waits for all of the other.
    final TimeSlice ofReads;

    final TimeSlice ofWrites;

    /// A call that has left the lane.
    static final class Detached {
        final LaneCall call;
        private final long startNanos;
        private long limitNanos;
        private volatile boolean hasEnded;
        private volatile @Nullable Object result;
        private @Nullable EntityException timeout;

        private Detached(LaneCall call, long startNanos) {
            this.call = call;
            this.startNanos = startNanos;
        }

        /// Whether it has a result, or will have none.
        boolean isOver() {
            return hasEnded || call.isAbandoned();
        }

        /// Null if it has failed, or was abandoned.
        @Nullable Object result() {
            return call.isAbandoned() ? null : result;
        }

        /// Null unless it has exceeded its time limit.
        @Nullable EntityException timeout() {
            return timeout;
        }
    }

    /// The call that runs, or that was detached and has no view yet.
    private static final class Attached {
        final LaneCall call;
        volatile @Nullable Detached detached;

        Attached(LaneCall call) {
            this.call = call;
        }
    }

    LaneCalls(Handlers handlers, DetachedCalls node) {
        this.handlers = handlers;
        this.node = node;
        ofReads = new TimeSlice(() -> node.clock.getAsLong());
        ofWrites = new TimeSlice(() -> node.clock.getAsLong());
    }

    /// Runs work that reaches the rows only through `call`.
    ///
    /// @throws CallDetached if the lane has continued meanwhile
    <T> T run(LaneCall call, Supplier<T> work) {
        Attached own = new Attached(call);
        current = own;
        T result = null;
        try {
            result = work.get();
            return result;
        } finally {
            end(own, result);
        }
    }

    private void end(Attached own, @Nullable Object result) {
        LaneCall call = own.call;
        if (call.end()) {
            current = null;
            return;
        }
        Detached away = Objects.requireNonNull(own.detached);
        away.result = result;
        node.endings.execute(() -> {
            node.remove(call);
            away.hasEnded = true;
        });
        throw new CallDetached(
                call.isRead && away.result() instanceof Bytes answer ? answer : null);
    }

    /// Executes a read.
    ///
    /// @throws NotYet while the same read of this key is detached: one key must not take many
    ///   threads
    Bytes read(LaneCall call, Supplier<EntityResult> handler) {
        EntityException refusal = node.refusal(call.subject);
        if (refusal != null) {
            return new EntityResult.Failed(refusal).encode();
        }
        if (!detached.isEmpty() && node.has(call.subject)) {
            throw new NotYet();
        }
        if (!node.hasRoomFor(call.subject)) {
            return new EntityResult.Unsupported(DetachedCalls.whyFull(call.subject)).encode();
        }
        ofReads.start();
        try {
            Bytes answer = run(call, () -> handler.get().encode());
            ofReads.count();
            return answer;
        } catch (NotYet waits) {
            ofReads.count();
            throw waits;
        }
    }

    /// Executes a bounded query, in the slice of the reads.
    ///
    /// @return empty while an earlier one of this group is detached
    <T> Optional<T> query(LaneCall call, Supplier<T> reader) {
        if (node.has(call.subject)) {
            return Optional.empty();
        }
        ofReads.start();
        try {
            Optional<T> result = run(call, () -> Optional.of(reader.get()));
            ofReads.count();
            return result;
        } catch (RuntimeException failure) {
            ofReads.count();
            throw failure;
        }
    }

    /// See [dev.quorate.internal.effect.EffectEvaluator#detachCall].
    boolean detach() {
        Attached running = current;
        return running != null && running.call.detach();
    }

    /// Gives a call that was just detached its view.
    ///
    /// @return that call; null for none
    @Nullable Detached resume(long nowNanos) {
        Attached left = current;
        if (left == null) {
            return null;
        }
        current = null;
        (left.call.isRead ? ofReads : ofWrites).exhaust();
        Detached away = new Detached(left.call, nowNanos);
        away.limitNanos =
                nowNanos
                        + Math.clamp(
                                left.call.deadlineNanos - nowNanos - REPLY_NANOS,
                                LIMIT_NANOS_MIN,
                                handlers.context().get().minDeadline().lengthen(LIMIT_NANOS_MAX));
        left.detached = away;
        detached.add(away);
        node.add(left.call);
        var _ = left.call.resume();
        return away;
    }

    /// Abandons the calls whose time is over, and forgets those that have ended.
    void expire(long nowNanos) {
        for (Iterator<Detached> all = detached.iterator(); all.hasNext(); ) {
            Detached away = all.next();
            if (!away.isOver() && nowNanos - away.limitNanos >= 0) {
                abandon(away);
            }
            if (away.isOver()) {
                all.remove();
                if (!away.call.isAbandoned()) {
                    node.returned(away.call.subject, away.startNanos, nowNanos);
                }
            }
        }
    }

    private void abandon(Detached away) {
        LaneCall.Subject subject = away.call.subject;
        away.call.isCutShort = node.needsLonger(subject, away.startNanos, away.limitNanos);
        away.call.abandon();
        if (!away.call.isCutShort) {
            away.timeout =
                    new EntityException(
                            EntityException.Kind.HANDLER_FAILED,
                            "the handler for "
                                    + subject.what()
                                    + " has not returned in time: correct it, or give the call"
                                    + " a longer deadline");
            handlers.report("Timeout in " + subject.what(), subject.name(), away.timeout);
        }
    }

    boolean hasDetached() {
        return !detached.isEmpty();
    }

    /// The machine closes.
    void close() {
        var _ = resume(0);
        detached.forEach(away -> away.call.abandon());
        detached.clear();
    }
}
