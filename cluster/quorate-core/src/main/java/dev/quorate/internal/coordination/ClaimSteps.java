package dev.quorate.internal.coordination;

import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.types.Bytes;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gets a holding in the registry: a lock, a candidacy or an announcement. If the session ends
/// meanwhile, the call queues again.
final class ClaimSteps implements PendingCall.Steps {
    private final CoordinationContext context;
    private final NodeLockSession session;
    private final PendingCall call;
    private final Supplier<RegistryClaim> claims;
    private final Predicate<RegistryClaim> isGranted;
    private RegistryClaim claim;
    private boolean hasQueuedBefore;

    private ClaimSteps(
            CoordinationContext context,
            NodeLockSession session,
            PendingCall call,
            Supplier<RegistryClaim> claims,
            Predicate<RegistryClaim> isGranted) {
        this.context = context;
        this.session = session;
        this.call = call;
        this.claims = claims;
        this.isGranted = isGranted;
        claim = claims.get();
    }

    static ClaimSteps of(
            CoordinationContext context,
            NodeLockSession session,
            PendingCall call,
            CoordinationCall.Lock lock) {
        long replyNanos =
                Math.max(Coordinator.nanos(lock.replyLimit()), Coordinator.GRACE.toNanos());
        return new ClaimSteps(
                context,
                session,
                call,
                () -> {
                    RegistryClaim claim =
                            session.claim(
                                    ClientClaim.LOCK,
                                    lock.name(),
                                    Bytes.EMPTY,
                                    Math.min(call.replyUntilNanos, context.nanos + replyNanos));
                    claim.isTry = context.nanos >= call.untilNanos;
                    return claim;
                },
                RegistryClaim::isFirst);
    }

    static ClaimSteps of(
            CoordinationContext context,
            NodeLockSession session,
            PendingCall call,
            CoordinationCall.Enlist enlist) {
        return new ClaimSteps(
                context,
                session,
                call,
                () ->
                        session.claim(
                                enlist.kind(), enlist.name(), enlist.content(), call.untilNanos),
                _ -> true);
    }

    @Override
    public boolean advance() {
        if (!call.isFinished()) {
            decide();
        }
        if (call.isFinished() && claim.holding == 0) {
            session.end(claim);
        }
        return call.isFinished();
    }

    @Override
    public @Nullable RegistryKey awaitedQueue() {
        return claim.state == RegistryClaim.State.OWNED ? claim.queue() : null;
    }

    private void decide() {
        call.mayHaveEffect = hasQueuedBefore || claim.mayExist();
        switch (claim.state) {
            case CREATING -> {}
            case OWNED -> {
                if (isGranted.test(claim)) {
                    session.handOver(claim, call);
                } else if (context.isDue(call.untilNanos)) {
                    call.finish(PendingCall.MISSED);
                }
            }
            case ENDED -> {
                if (claim.isMissed()) {
                    call.finish(PendingCall.MISSED);
                } else if (claim.failure != null) {
                    call.fail(claim.failure);
                } else {
                    hasQueuedBefore = call.mayHaveEffect;
                    claim = claims.get();
                }
            }
        }
    }
}
