package dev.quorate.internal.client.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One session of a client in group 0, from its opening to its end. An ended one is never used
/// again (rule C4).
///
/// It ends here a third of its lifetime before group 0 may end it, counted from the sending of the
/// last successful renewal (rule C3). That covers the drift of clocks, and the time that the
/// application needs to stop.
final class ClientLockSession {
    private static final long MILLI = ClientTime.MILLI_NANOS;

    /// A node's batch of renewals takes up to a second.
    private static final long HEDGE_NANOS = 1_500 * MILLI;

    private static final long PAUSE_NANOS_MIN = 100 * MILLI;
    private static final long UNBATCHED_BELOW_MILLIS = 10_000;

    private final ClientCore core;
    private final long lifetimeMillis;
    private final Set<SessionClaim> claims = new LinkedHashSet<>();
    private final List<RetriedCall> renewals = new ArrayList<>();
    private final Map<RetriedCall, Runnable> releases = new LinkedHashMap<>();
    private ClientTimers.Timer nextRenewal = ClientTimers.Timer.NONE;
    private ClientTimers.Timer expiry = ClientTimers.Timer.NONE;
    private @Nullable ClientTime validUntil;
    private long id;
    private long lastNumber;
    private boolean hasEnded;

    ClientLockSession(ClientCore core, long lifetimeMillis) {
        this.core = core;
        this.lifetimeMillis = lifetimeMillis;
        open();
    }

    private void open() {
        ClientCommand command =
                ClientCommand.of(
                        ClientCommand.Kind.SESSION, "Q.SESSION", "OPEN", "TTL", lifetimeMillis);
        renewals.add(core.call(command, lifetimeMillis * MILLI / 2, "", this::opened));
    }

    private void opened(CallEnd end) {
        renewals.clear();
        if (end instanceof CallEnd.Replied reply && reply.code().isEmpty()) {
            id = reply.value().at(0).number();
            extend(reply.sent(), reply.value().at(1).number());
            List.copyOf(claims).forEach(SessionClaim::send);
        } else if (end instanceof CallEnd.NotApplied refusal
                && !refusal.code().equals("TRYAGAIN")) {
            List.copyOf(claims).forEach(claim -> claim.fail(refusal));
            end();
        } else {
            if (end instanceof CallEnd.NotApplied refusal) {
                claims.forEach(claim -> claim.lastFailure = refusal.sentence());
            }
            end();
        }
    }

    long id() {
        return id;
    }

    boolean isOpen() {
        return id != 0 && !hasEnded;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /// Whether its renewals have failed for long: little time is left until its loss, or it cannot
    /// be opened after one.
    boolean isOverdue() {
        return !hasEnded
                && (validUntil == null
                        ? core.wasLost()
                        : validUntil.nanos() - core.timers.nanos() < lifetimeMillis * MILLI / 4);
    }

    long nextNumber() {
        return ++lastNumber;
    }

    void add(SessionClaim claim) {
        claims.add(claim);
    }

    void remove(SessionClaim claim) {
        claims.remove(claim);
    }

    /// Called before every step, so that no late reply finds the session alive.
    void expire() {
        if (validUntil != null && !core.timers.now().isBefore(validUntil)) {
            end();
        }
    }

    private void extend(ClientTime sent, long remainingMillis) {
        ClientTime until = sent.plusMillis(remainingMillis - lifetimeMillis / 3);
        validUntil =
                validUntil == null || until.nanos() - validUntil.nanos() > 0 ? until : validUntil;
        long leftNanos = validUntil.nanos() - core.timers.nanos();
        core.timers.cancel(expiry);
        expiry = core.timers.after(leftNanos, this::end);
        // a renewal may extend almost nothing, and then the next one must not wait
        long pauseNanos = Math.max(PAUSE_NANOS_MIN, leftNanos - lifetimeMillis * MILLI * 7 / 15);
        boolean isUrgent = pauseNanos == PAUSE_NANOS_MIN || lifetimeMillis < UNBATCHED_BELOW_MILLIS;
        planRenewal(pauseNanos, isUrgent);
        expire();
    }

    private void planRenewal(long delayNanos, boolean isUrgent) {
        core.timers.cancel(nextRenewal);
        nextRenewal = core.timers.after(delayNanos, () -> renew(isUrgent));
    }

    /// Earlier renewals stay open, because their node may only be slow.
    private void renew(boolean isUrgent) {
        ClientCommand command =
                isUrgent
                        ? ClientCommand.of(
                                ClientCommand.Kind.SESSION, "Q.SESSION", "RENEW", id, "NOW")
                        : ClientCommand.of(ClientCommand.Kind.SESSION, "Q.SESSION", "RENEW", id);
        String avoided = renewals.isEmpty() ? "" : renewals.getLast().address();
        long hedgeNanos = Math.min(HEDGE_NANOS, lifetimeMillis * MILLI / 10);
        renewals.add(core.call(command, 4 * HEDGE_NANOS, avoided, this::renewed));
        planRenewal(hedgeNanos, /* isUrgent= */ true);
    }

    private void renewed(CallEnd end) {
        if (!(end instanceof CallEnd.Replied reply)) {
            return;
        }
        if (reply.code().isEmpty()) {
            cancelRenewals();
            extend(reply.sent(), reply.value().number());
        } else {
            end();
        }
    }

    private void cancelRenewals() {
        renewals.forEach(RetriedCall::cancel);
        renewals.clear();
    }

    /// Releases a claim. If that fails, the session ends: renewing it would keep a lock that the
    /// application has given up.
    ///
    /// @param done runs when the claim is gone, or will be with the session
    void release(long number, Runnable done) {
        if (!isOpen()) {
            done.run();
            return;
        }
        RetriedCall[] call = new RetriedCall[1];
        call[0] =
                core.call(
                        ClientCommand.of(ClientCommand.Kind.CONTROL, "Q.RELEASE", id, number),
                        lifetimeMillis * MILLI,
                        "",
                        end -> {
                            releases.remove(call[0]);
                            if (!(end instanceof CallEnd.Replied)) {
                                end();
                            }
                            done.run();
                        });
        releases.put(call[0], done);
    }

    /// Reports all claims as lost. Group 0 is not asked to end the session, so that their holders
    /// have the rest of its lifetime to stop.
    void end() {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        if (id != 0) {
            core.sessionLost(
                    id,
                    claims.stream()
                            .filter(SessionClaim::isGiven)
                            .map(SessionClaim::toString)
                            .toList());
        }
        core.timers.cancel(expiry);
        core.timers.cancel(nextRenewal);
        cancelRenewals();
        List.copyOf(claims).forEach(SessionClaim::sessionEnded);
        claims.clear();
        releases.keySet().forEach(RetriedCall::cancel);
        releases.values().forEach(Runnable::run);
        releases.clear();
    }
}
