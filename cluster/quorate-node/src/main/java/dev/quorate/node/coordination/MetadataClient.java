package dev.quorate.node.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.coordination.Coordinator;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.coordination.CallHandle;
import dev.quorate.internal.node.coordination.CoordinatorLoop;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Blocking access to group 0 and the node's [CoordinatorLoop], with one limit for each call.
final class MetadataClient {
    /// The limit unless the caller chooses another: long enough for several elections.
    static final Duration LIMIT = Duration.ofSeconds(25);

    private static final Duration RETRY = Duration.ofMillis(20);
    private static final long WAIT_NANOS_MAX = 1_000_000_000;

    private final GroupZero zero;
    private final CoordinatorLoop loop;
    private final Supplier<Duration> limit;

    MetadataClient(GroupZero zero, NodeBoot self) {
        this(
                zero,
                zero instanceof CoordinatorLoop.Owner owner
                        ? owner.coordinator(self)
                        : new CoordinatorLoop(zero, self),
                () -> LIMIT);
    }

    private MetadataClient(GroupZero zero, CoordinatorLoop loop, Supplier<Duration> limit) {
        this.zero = zero;
        this.loop = loop;
        this.limit = limit;
    }

    /// A client with another limit.
    MetadataClient within(Duration other) {
        if (!other.isPositive()) {
            throw new IllegalArgumentException("a limit must be positive, not " + other);
        }
        return new MetadataClient(zero, loop, () -> other);
    }

    /// A client for a call with several steps: together they have this client's limit, from now on.
    MetadataClient forOneCall() {
        long untilNanos = System.nanoTime() + Coordinator.nanos(limit());
        return new MetadataClient(
                zero, loop, () -> Duration.ofNanos(untilNanos - System.nanoTime()));
    }

    Duration limit() {
        return limit.get();
    }

    MetadataView view() {
        return zero.view();
    }

    /// Waits until [#view] has every change that was made before the call, on any node.
    ///
    /// @return false if group 0 has not confirmed that in time
    boolean confirm(Duration wait) {
        long untilNanos = System.nanoTime() + Coordinator.nanos(wait);
        for (long left = Coordinator.nanos(wait);
                left > 0 && !isStopped() && !Thread.currentThread().isInterrupted();
                left = untilNanos - System.nanoTime()) {
            if (zero.confirmOwnReplica(Duration.ofNanos(Math.min(left, LIMIT.toNanos())))) {
                return true;
            }
            LockSupport.parkNanos(RETRY.toNanos());
        }
        return false;
    }

    /// The view after a linearizable read, for a call whose result depends on it.
    ///
    /// @throws RejectedException if group 0 does not confirm it within this client's limit
    MetadataView current() {
        if (!confirm(limit())) {
            throw new RejectedException(
                    new Outcome.Rejected(
                            Outcome.Code.NO_LEADER,
                            Outcome.Retry.LATER,
                            /* leader= */ null,
                            isStopped()
                                    ? loop.whyStopped()
                                    : "group 0 has not confirmed this node's metadata, so nothing"
                                            + " was changed: retry when a majority of its nodes is"
                                            + " reachable"));
        }
        return view();
    }

    /// The cluster's time, in microseconds since the epoch.
    long nowMicros() {
        return zero.nowMicros();
    }

    /// Applies an entry at most once, and waits until this node's view includes the decision.
    ///
    /// @return an index up to which it is included
    /// @throws RejectedException if it was not applied and never will be
    /// @throws UnknownException if there is no decision in time
    long commit(MetadataEntry entry) {
        return call(new CoordinationCall.Commit(entry)).value();
    }

    /// Begins like [#commit], but continues without its caller, for at least this long.
    CallHandle commitInBackground(MetadataEntry entry, Duration time) {
        return loop.start(
                new CoordinationCall.Commit(entry), Collections.max(List.of(time, limit())));
    }

    /// Runs a call within this client's limit, and throws like [#commit] unless it succeeds.
    CallHandle call(CoordinationCall call) {
        CallHandle handle = loop.start(call, limit());
        long _ = handle.value();
        return handle;
    }

    /// Begins a call that waits for other clients.
    CallHandle begin(CoordinationCall call, Duration wait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return loop.start(call, wait);
    }

    /// Ends the calls and holdings of a scope. What group 0 does not release in time expires.
    void close(CoordinationCall.Scope scope) {
        var _ = loop.start(new CoordinationCall.Close(scope), Coordinator.GRACE).await();
    }

    /// Whether calls of a scope are accepted.
    boolean isOpen(CoordinationCall.Scope scope) {
        return loop.step(coordinator -> coordinator.isOpen(scope));
    }

    /// Whether the node has stopped.
    boolean isStopped() {
        return !loop.whyStopped().isEmpty();
    }

    /// Waits until a view matches.
    ///
    /// @return whether one did before `untilNanos`
    /// @throws UnknownException if the node stops
    boolean await(Predicate<MetadataView> condition, long untilNanos) throws InterruptedException {
        MetadataView view = view();
        while (!condition.test(view)) {
            long leftNanos = untilNanos - System.nanoTime();
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (leftNanos <= 0) {
                return false;
            }
            if (isStopped()) {
                throw new UnknownException(loop.whyStopped());
            }
            view =
                    zero.await(
                            view.index() + 1,
                            Duration.ofNanos(Math.clamp(leftNanos, 1_000_000, WAIT_NANOS_MAX)));
        }
        return true;
    }
}
