package dev.quorate.internal.coordination;

import static dev.quorate.internal.coordination.CoordinationContext.BACKOFF_NANOS;
import static dev.quorate.internal.coordination.CoordinationContext.SECOND_NANOS;

import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This node's session in group 0, and the values that it owns. Renewed only while there are any.
///
/// The session ends here a third of its duration before group 0 may end it. That covers the drift
/// and skew of clocks, and the time to notify the application.
final class NodeLockSession {
    private static final long LASTS_NANOS = 15 * SECOND_NANOS;
    private static final long MARGIN_NANOS = LASTS_NANOS / 3;
    private static final long RENEW_BEFORE_NANOS = 7 * SECOND_NANOS;

    private final CoordinationContext context;
    // in the order of the calls, which becomes the order of the queues
    private final Map<RegistryKey, RegistryClaim> claims = new LinkedHashMap<>();
    private final Set<RegistryClaim> creating = new LinkedHashSet<>();

    /// The owned claims of each queue. They are checked only when it changes.
    private final Map<RegistryKey, Set<RegistryClaim>> owned = new TreeMap<>();

    private final Consumer<RegistryKey> changedQueues;
    private MetadataView seen = MetadataView.EMPTY;
    private final Map<Long, RegistryClaim> holdings = new TreeMap<>();
    private final Map<RegistryKey, RetriedProposal> removals = new TreeMap<>();
    private Validity validity = Validity.NONE;
    private @Nullable RetriedProposal renewal;
    private long retryNanos;
    private long sweepNanos;
    private long outdatedToken;
    private boolean wasUsed;

    /// @param changedQueues gets each queue in which an owned claim may have ended, or become first
    NodeLockSession(CoordinationContext context, Consumer<RegistryKey> changedQueues) {
        this.context = context;
        this.changedQueues = changedQueues;
    }

    /// Begins to create a value.
    RegistryClaim claim(String kind, String name, Bytes content, long untilNanos) {
        String member =
                context.self.node() + "-" + HexFormat.of().toHexDigits(context.random.nextLong());
        RegistryClaim claim =
                new RegistryClaim(
                        context, new RegistryKey(kind, name, member), content, untilNanos);
        claims.put(claim.key, claim);
        creating.add(claim);
        wasUsed = true;
        context.wake();
        return claim;
    }

    /// Passes an owned value to the application as the result of its call.
    void handOver(RegistryClaim claim, PendingCall call) {
        claim.holding = call.id;
        holdings.put(call.id, claim);
        call.finish(new CallResult.Done(claim.token));
    }

    /// The claim of a holding; null if it has ended.
    @Nullable RegistryClaim held(long holding) {
        expire();
        return holdings.get(holding);
    }

    /// Ends a claim, and removes its value in the background.
    void end(RegistryClaim claim) {
        if (claims.remove(claim.key) == null) {
            return;
        }
        if (!creating.remove(claim)) {
            owned.computeIfPresent(
                    claim.queue(), (_, own) -> own.remove(claim) && own.isEmpty() ? null : own);
            changedQueues.accept(claim.queue());
        }
        claim.state = RegistryClaim.State.ENDED;
        if (holdings.remove(claim.holding) != null) {
            context.emit(new CoordinationEffect.Lost(claim.holding));
        }
        if (claim.mayExist()) {
            remove(claim.key);
        }
        context.wake();
    }

    private void remove(RegistryKey key) {
        removals.computeIfAbsent(
                key,
                _ ->
                        new RetriedProposal(
                                context, new RegistryChange.Remove(key, RegistryChange.ANY)));
    }

    void advance() {
        expire(); // first: a late renewal must not revive what has expired
        endExclusiveClaims();
        renew();
        sweep();
        removals.values().removeIf(RetriedProposal::advance);
        boolean hasSession = validity.holds(context);
        checkChangedQueues();
        for (RegistryClaim claim : List.copyOf(creating)) {
            if (!claim.create(hasSession) || isOutdated(claim)) {
                end(claim);
            } else if (claim.state == RegistryClaim.State.OWNED) {
                creating.remove(claim);
                owned.computeIfAbsent(claim.queue(), _ -> new LinkedHashSet<>()).add(claim);
            }
        }
    }

    private void checkChangedQueues() {
        MetadataView before = seen;
        seen = context.view;
        if (!owned.isEmpty()) {
            for (RegistryKey queue : QueuedClaim.changedQueues(before, seen)) {
                for (RegistryClaim claim : List.copyOf(owned.getOrDefault(queue, Set.of()))) {
                    if (!claim.isStillOwned()) {
                        end(claim);
                    }
                }
                changedQueues.accept(queue);
            }
        }
    }

    private void expire() {
        if (!validity.equals(Validity.NONE) && !validity.holds(context)) {
            validity = Validity.NONE;
            claims.values().stream().filter(RegistryClaim::isProposed).toList().forEach(this::end);
        }
    }

    /// Rules S12 and C16. A closed cluster refuses the claims that are still being created.
    private void endExclusiveClaims() {
        if (claims.isEmpty()) {
            return;
        }
        long before = outdatedToken;
        outdatedToken = IssuedNumbers.lastOutdatedToken(context.view);
        boolean isClosed = ClosedState.endingClaims(context.view) != null;
        if (isClosed || outdatedToken != before) {
            owned.entrySet().stream()
                    .filter(queue -> QueuedClaim.isExclusive(queue.getKey().kind()))
                    .flatMap(queue -> queue.getValue().stream())
                    .filter(claim -> isClosed || isOutdated(claim))
                    .toList()
                    .forEach(this::end);
        }
    }

    private boolean isOutdated(RegistryClaim claim) {
        return claim.state == RegistryClaim.State.OWNED
                && claim.token <= outdatedToken
                && QueuedClaim.isExclusive(claim.key.kind());
    }

    private void renew() {
        if (renewal != null && renewal.advance()) {
            if (renewal.isVisible()) {
                long expiresAtMicros = renewal.stampMicros() + LASTS_NANOS / 1_000;
                Validity renewed =
                        renewal.earliest(expiresAtMicros, LASTS_NANOS).plus(-MARGIN_NANOS);
                if (renewed.holds(context)) {
                    validity = validity.orLater(renewed);
                }
            } else if (renewal.isRefused()) {
                refuseNewClaims(renewal.refusal());
            }
            renewal = null;
            retryNanos = context.nanos + BACKOFF_NANOS;
        }
        if (renewal == null
                && !claims.isEmpty()
                && context.isRegistered()
                && context.isDue(Math.max(retryNanos, validity.nanos() - RENEW_BEFORE_NANOS))) {
            renewal =
                    new RetriedProposal(
                            context,
                            new RegistryChange.KeepSession(context.self, LASTS_NANOS / 1_000));
        }
    }

    private void refuseNewClaims(CallResult.Refused refusal) {
        for (RegistryClaim claim : List.copyOf(creating)) {
            claim.failure = refusal;
            end(claim);
        }
    }

    /// Removes values without a claim: their removal has failed, or a late copy has created them
    /// again.
    private void sweep() {
        if (wasUsed
                && context.view.registry().session(context.self.node()) != null
                && context.isDue(sweepNanos)) {
            sweepNanos = context.nanos + SECOND_NANOS;
            context.wakeAt(sweepNanos);
            for (RegistryValue value : context.view.registry().values()) {
                if (context.self.equals(value.owner()) && !claims.containsKey(value.key())) {
                    remove(value.key());
                }
            }
        }
    }

    /// Ends all claims.
    ///
    /// @return the entry that saves other nodes from waiting for the expiry; null if none is needed
    @Nullable MetadataEntry close() {
        List.copyOf(claims.values()).forEach(this::end);
        boolean hasValues = !removals.isEmpty();
        removals.clear();
        renewal = null;
        validity = Validity.NONE;
        wasUsed = false;
        return hasValues
                ? new RegistryChange.EndSession(
                        context.self, RegistryChange.EndSession.Cause.CLOSED)
                : null;
    }
}
