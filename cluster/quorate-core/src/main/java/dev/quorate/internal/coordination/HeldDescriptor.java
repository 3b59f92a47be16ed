package dev.quorate.internal.coordination;

import static dev.quorate.internal.coordination.CoordinationContext.SECOND_NANOS;

import dev.quorate.api.Outcome;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorLease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// The leases of this node's clients on one descriptor. They share one [DescriptorGrant], so most
/// are taken and released in memory. Each has its own validity: a lease that has expired stays
/// lost.
final class HeldDescriptor {
    /// A lease ends this long before its grant.
    private static final long MARGIN_NANOS = 10 * SECOND_NANOS;

    /// The margin for a later version while the grant is being drained. The grant can be renewed
    /// only when the drained leases have ended, so the others must outlast them.
    private static final long LATER_MARGIN_NANOS = 5 * SECOND_NANOS;

    private static final long RENEW_BEFORE_NANOS = 20 * SECOND_NANOS;

    /// Least validity of a new lease: time to renew it.
    private static final long NEW_NANOS_MIN = 4 * SECOND_NANOS;

    private static final class Use {
        final long version;
        Validity validity;
        boolean isDraining;

        Use(long version, Validity validity) {
            this.version = version;
            this.validity = validity;
        }
    }

    /// A call without a lease so far.
    ///
    /// @param after number of the last proposal before the call; only later ones can refuse it
    private record Waiter(PendingCall call, long version, long after) {}

    private final CoordinationContext context;
    private final DescriptorId descriptor;
    private final DescriptorGrant grant;
    private final Map<Long, HeldDescriptor> holdings;
    private final Map<Long, Use> uses = new TreeMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private boolean wasReused;
    private long dueNanos;

    /// @param holdings index of the leases on all descriptors, in which this object keeps its own
    HeldDescriptor(
            CoordinationContext context,
            DescriptorId descriptor,
            Map<Long, HeldDescriptor> holdings) {
        this.context = context;
        this.descriptor = descriptor;
        this.holdings = holdings;
        grant = new DescriptorGrant(context, descriptor);
    }

    void hold(PendingCall call, long version) {
        if (!serve(call, version)) {
            waiters.add(new Waiter(call, version, grant.proposals));
        } else if (!wasReused) {
            wasReused = true;
            dueNanos = 0;
            context.wakeAt(grant.expiry.nanos() - RENEW_BEFORE_NANOS);
        }
    }

    private boolean serve(PendingCall call, long version) {
        Validity validity = validityOf(version);
        if (!isAllowed(version) || !isGranted() || !validity.plus(-NEW_NANOS_MIN).holds(context)) {
            return false;
        }
        uses.put(call.id, new Use(version, validity));
        holdings.put(call.id, this);
        call.finish(PendingCall.DONE);
        return true;
    }

    /// False also after group 0 has dropped the record, as it does for a removed node.
    private boolean isGranted() {
        DescriptorLease recorded = grant.recorded();
        return recorded != null && recorded.isLive(context.view.stampMicros());
    }

    private boolean isAllowed(long version) {
        return version > drained() && version >= grant.lowest();
    }

    private long drained() {
        return context.view.descriptors().refusedUpTo(descriptor, context.logMicros);
    }

    private Validity validityOf(long version) {
        long drained = drained();
        return grant.expiry.plus(
                grant.version <= drained && version > drained
                        ? -LATER_MARGIN_NANOS
                        : -MARGIN_NANOS);
    }

    /// Ends a lease if it has expired.
    void expire(long holding) {
        Use use = uses.get(holding);
        if (use != null && !(use.validity.holds(context) && isGranted())) {
            end(holding);
        }
    }

    long leftNanos(long holding) {
        Validity end = Objects.requireNonNull(uses.get(holding)).validity;
        return Math.min(
                end.nanos() - context.nanos, (end.wallMicros() - context.wallMicros) * 1_000);
    }

    void end(long holding) {
        Use use = uses.remove(holding);
        if (use != null) {
            holdings.remove(holding);
            context.emit(new CoordinationEffect.Lost(holding));
            if (use.isDraining) {
                dueNanos = 0;
                context.wake();
            }
        }
    }

    /// Ends all leases.
    void close() {
        List.copyOf(uses.keySet()).forEach(this::end);
    }

    /// Does what is due.
    ///
    /// @param checksView whether to look at the view even without a reason of its own
    /// @return whether this object is not needed any more
    boolean advance(boolean checksView) {
        boolean hasWork = !grant.isCrowdedOut() && (!waiters.isEmpty() || context.isDue(dueNanos));
        if (!checksView && !grant.isProposing() && !hasWork) {
            return false;
        }
        long othersNanos = context.wakeNanos;
        context.wakeNanos = Long.MAX_VALUE;
        boolean isDone = step();
        dueNanos = context.wakeNanos;
        context.wakeAt(othersNanos);
        return isDone;
    }

    private boolean step() {
        List.copyOf(uses.keySet()).forEach(this::expire);
        DescriptorGrant.Ended ended = grant.advance();
        uses.forEach(this::update);
        waiters.removeIf(waiter ->
                waiter.call.isFinished()
                        || serve(waiter.call, waiter.version)
                        || (ended != null && refuse(waiter, ended)));
        if (!context.isRegistered()) {
            return waiters.isEmpty() && grant.proposals == 0;
        }
        return grant.isFree() && !proposeNext();
    }

    private void update(long holding, Use use) {
        use.validity = use.validity.orLater(validityOf(use.version));
        if (!use.isDraining && use.version <= drained()) {
            use.isDraining = true;
            context.emit(new CoordinationEffect.Draining(holding));
        }
    }

    private boolean refuse(Waiter waiter, DescriptorGrant.Ended ended) {
        if (ended.number() <= waiter.after) {
            return false;
        }
        if (ended.proposal().isRefused() && ended.version() == waiter.version) {
            waiter.call.finish(ended.proposal().refusal());
        } else if (ended.proposal().isVisible() && !isAllowed(waiter.version)) {
            waiter.call.finish(refusal(waiter.version));
        }
        return waiter.call.isFinished();
    }

    private CallResult refusal(long version) {
        return version <= drained()
                ? new CallResult.Refused(
                        Outcome.Code.REFUSED,
                        Outcome.Retry.LATER,
                        "%s drains up to version %d: no lease on version %d"
                                .formatted(descriptor, drained(), version))
                : new CallResult.Refused(
                        Outcome.Code.REFUSED,
                        Outcome.Retry.NOW,
                        "%s holds version %d of %s and cannot go back to %d"
                                .formatted(
                                        context.self.node(), grant.lowest(), descriptor, version));
    }

    /// @return false if nothing is left to do, now or later
    private boolean proposeNext() {
        OptionalLong wanted =
                LongStream.concat(
                                uses.values().stream().mapToLong(use -> use.version),
                                waiters.stream().mapToLong(Waiter::version).filter(this::isAllowed))
                        .min();
        DescriptorLease recorded = grant.recorded();
        boolean blocksDrain = recorded != null && recorded.version() <= drained();
        long version = wanted.orElse(grant.lowest());
        boolean isNeeded = wanted.isPresent() || (wasReused && !blocksDrain);
        boolean isDue =
                blocksDrain
                        || !isGranted()
                        || !grant.expiry.plus(-RENEW_BEFORE_NANOS).holds(context);
        if (isNeeded && isDue && version > drained()) {
            wasReused = false;
            grant.request(version);
        } else if (wanted.isEmpty()
                && recorded != null
                && (blocksDrain || !grant.expiry.plus(-MARGIN_NANOS).holds(context))) {
            wasReused = false;
            grant.release();
        } else if (waiters.stream().anyMatch(waiter -> !isAllowed(waiter.version))) {
            grant.refresh(); // the reason may be outdated

        } else if (wanted.isEmpty() && grant.isInDoubt()) {
            grant.outwaitDoubt();
        } else {
            return wanted.isPresent() || recorded != null;
        }
        return true;
    }
}
