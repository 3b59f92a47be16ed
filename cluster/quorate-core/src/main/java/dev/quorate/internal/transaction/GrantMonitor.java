package dev.quorate.internal.transaction;

import dev.quorate.internal.transaction.TransactionAnswer.Verdict;
import dev.quorate.internal.transaction.TransactionEntry.Abort;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionStatus.Event;
import dev.quorate.internal.transaction.TransactionStatus.State;
import dev.quorate.types.GroupId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// On a leader: ends the grants that their coordinators have abandoned. Time only decides when to
/// ask the home; a write grant ends by its answer alone (rule R27). One instance per term.
public final class GrantMonitor {
    private static final long YIELD_NANOS = 5_000_000;

    /// A node that sends other messages may be slow to reply to probes: it gets this many times
    /// longer.
    private static final int BUSY_FACTOR = 16;

    private static final class Watched {
        final Grant grant;
        final long sinceNanos;
        long probedNanos;
        long heardNanos;
        long yieldNanos;
        long endingNanos;
        State state = State.RUNNING;
        boolean isEnding;

        Watched(Grant grant, long nowNanos) {
            this.grant = grant;
            sinceNanos = nowNanos;
            probedNanos = nowNanos;
            heardNanos = nowNanos;
            yieldNanos = nowNanos;
        }
    }

    private final GroupId group;
    private final TransactionPort port;
    private final long silenceNanos;
    private final Map<Long, Watched> grants = new LinkedHashMap<>();

    /// Continues with the grants of a table.
    ///
    /// @param silenceNanos after which a coordinator that does not reply counts as gone
    public GrantMonitor(GroupId group, LockTable table, TransactionPort port, long silenceNanos) {
        this.group = group;
        this.port = port;
        this.silenceNanos = silenceNanos;
        table.grants().forEach(grant -> changed(new LockEvent.Granted(grant)));
    }

    /// Follows a change of the table.
    public void changed(LockEvent event) {
        if (event instanceof LockEvent.Granted(Grant grant)) {
            grants.put(grant.index(), new Watched(grant, port.nanos()));
        } else if (event instanceof LockEvent.Ended(Grant grant)) {
            grants.remove(grant.index());
        }
    }

    /// See [LockGate.Listener#blocks].
    public void blocks(Grant grant, boolean shouldYield) {
        Watched one = Objects.requireNonNull(grants.get(grant.index()));
        long now = port.nanos();
        if (!grant.attempt().writes()
                && now - one.sinceNanos >= grant.attempt().readMillis() * 1_000_000L) {
            suspect(one);
        }
        if (shouldYield && now - one.yieldNanos >= 0) {
            one.yieldNanos = now + Math.max(YIELD_NANOS, (now - one.sinceNanos) / 8);
            send(one, GrantMessage.Kind.YIELD);
        }
    }

    /// See [LockGate.Listener#sinceNanos].
    public long sinceNanos(Grant grant) {
        return Objects.requireNonNull(grants.get(grant.index())).sinceNanos;
    }

    /// Takes a coordinator's reply to a probe.
    public void replied(GrantMessage reply) {
        Watched one = grants.get(reply.grant().index());
        if (one != null) {
            one.heardNanos = port.nanos();
            if (reply.kind() == GrantMessage.Kind.GONE) {
                suspect(one);
            }
        }
    }

    private void suspect(Watched one) {
        if (one.state == State.RUNNING) {
            one.state = State.IN_DOUBT;
            one.endingNanos = port.nanos();
        }
    }

    /// Probes coordinators, and ends the grants of those that are gone.
    public void tick() {
        long now = port.nanos();
        long probeNanos = port.limits().probeNanos();
        for (Watched one : grants.values()) {
            if (now - one.probedNanos >= probeNanos) {
                probe(one, now);
            }
            if (one.state != State.RUNNING && !one.isEnding && now - one.endingNanos >= 0) {
                end(one);
            }
        }
    }

    private void probe(Watched one, long now) {
        Attempt attempt = one.grant.attempt();
        long quietNanos = port.limits().probeNanos() + silenceNanos;
        if (now - one.probedNanos >= pauseNanos(one)
                || !port.hasHeard(attempt.coordinator(), now - silenceNanos / 2)) {
            one.probedNanos = now;
            // also in doubt: a coordinator that has sent no commit can release without the home
            send(one, GrantMessage.Kind.PROBE);
        }
        int factor = port.hasHeard(attempt.coordinator(), now - quietNanos) ? BUSY_FACTOR : 1;
        if (now - one.heardNanos > factor * quietNanos
                || port.wallMicros() > attempt.limitMicros()) {
            suspect(one);
        }
    }

    /// Grows with the age of a grant, so that questions do not add to an overload.
    private long pauseNanos(Watched one) {
        long probeNanos = port.limits().probeNanos();
        return Math.clamp((port.nanos() - one.sinceNanos) / 2, probeNanos, 8 * probeNanos);
    }

    private void send(Watched one, GrantMessage.Kind kind) {
        port.send(one.grant.attempt().coordinator(), new GrantMessage(kind, one.grant.id(group)));
    }

    private void end(Watched one) {
        Attempt attempt = one.grant.attempt();
        one.isEnding = true;
        one.endingNanos = port.nanos() + pauseNanos(one);
        if (!attempt.writes()) {
            release(one);
            return;
        }
        port.propose(
                port.ownerOf(attempt.home()),
                new Abort(attempt),
                timeoutNanos(one),
                outcome -> {
                    Verdict verdict = TransactionAnswer.verdictOf(outcome);
                    if (verdict == Verdict.OVER) {
                        release(one);
                    } else {
                        one.isEnding = false;
                        one.state = verdict == Verdict.COMMITTED ? State.COMMITTED : State.IN_DOUBT;
                    }
                });
    }

    private void release(Watched one) {
        port.propose(
                group,
                new Finish(one.grant.id(group)),
                timeoutNanos(one),
                outcome -> {
                    one.isEnding = false;
                    if (TransactionAnswer.verdictOf(outcome) == Verdict.DONE) {
                        port.count(Event.ABANDONED, 1);
                    }
                });
    }

    private long timeoutNanos(Watched one) {
        return port.limits().timeoutNanos((port.nanos() - one.sinceNanos) / 4);
    }

    /// The oldest grants.
    public List<TransactionStatus.Holder> describe(long nowNanos) {
        return grants.values().stream()
                .limit(TransactionStatus.LISTED_MAX)
                .map(one ->
                        new TransactionStatus.Holder(
                                one.grant, one.state, nowNanos - one.sinceNanos))
                .toList();
    }
}
