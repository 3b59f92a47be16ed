package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespValue;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A client's place in the queue of a lock or an election, or its announcement. A caller that still
/// waits joins the queue again in the next session; what it was given is lost with the session.
public final class SessionClaim {
    /// One long poll. The next one asks another node, because this one may be cut off.
    private static final long POLL_MILLIS = 3_000;

    private static final long POLL_LIMIT_NANOS = 10 * ClientTime.SECOND_NANOS;

    /// A caller with less time only tries: its place would still be in the queue when it has left.
    private static final long QUEUE_NANOS_MIN = 100 * ClientTime.MILLI_NANOS;

    private static final long TRY_PAUSE_NANOS = 20 * ClientTime.MILLI_NANOS;

    private final ClientCore core;
    private final Spec spec;
    private final Listener listener;
    private final long waitUntilNanos;
    private ClientLockSession session;
    private ClientTimers.Timer deadline = ClientTimers.Timer.NONE;
    private ClientTimers.Timer pause = ClientTimers.Timer.NONE;
    private @Nullable RetriedCall call;
    private long number;
    private long token;
    private boolean isGiven;
    private boolean isFirst;
    private boolean hasEnded;

    /// Whether an earlier attempt of the present command may still arrive.
    private boolean mayBeCopied;

    /// Rights that were given command by command may lack `Q.TRY`.
    private boolean mayTry = true;

    String lastFailure = "";

    /// What a claim is for. The names are part of the protocol.
    public enum Kind {
        /// The caller gets it when it is first.
        LOCK,
        /// The caller gets it when it exists, and is notified when it is first.
        ELECTION,
        /// The caller gets it when it exists.
        SERVICE
    }

    /// What to claim.
    ///
    /// @param waitNanos how long a lock's caller waits for other holders
    /// @param replyNanos how long the cluster may take to queue the claim
    public record Spec(Kind kind, String name, String value, long waitNanos, long replyNanos) {}

    /// Gets exactly one of `given`, `missed` and `failed`; after `given` perhaps `first`, and then
    /// `lost`. A released claim gets no further call.
    public interface Listener {
        void given(long token);

        void first();

        void lost();

        /// Others held the lock all the time.
        void missed();

        void failed(CallEnd.NotApplied cause);
    }

    SessionClaim(ClientCore core, Spec spec, Listener listener) {
        this.core = core;
        this.spec = spec;
        this.listener = listener;
        waitUntilNanos = core.timers.nanos() + spec.waitNanos();
        session = core.session();
    }

    /// Joins the queue in the present session.
    void start() {
        session = core.session();
        session.add(this);
        token = 0;
        number = 0;
        if (deadline.equals(ClientTimers.Timer.NONE)) {
            deadline = core.timers.after(spec.replyNanos(), this::unanswered);
        }
        send();
    }

    void send() {
        if (session.isOpen() && !hasEnded) {
            number = session.nextNumber();
            if (isTry()) {
                ask(ClientCommand.Kind.CONTROL, "", "Q.TRY", session.id(), number, spec.name());
            } else {
                // a lock that is free needs one round trip
                ask(
                        ClientCommand.Kind.CONTROL,
                        "",
                        "Q.CLAIM",
                        session.id(),
                        number,
                        spec.kind(),
                        spec.name(),
                        "VALUE",
                        spec.value(),
                        "TIMEOUT",
                        0);
            }
        }
    }

    private boolean isTry() {
        return spec.kind() == Kind.LOCK && spec.waitNanos() < QUEUE_NANOS_MIN && mayTry;
    }

    /// Another holder has the lock. A late copy of the try must not get it (rule C8).
    private void refused() {
        if (mayBeCopied) {
            session.release(number, () -> {});
        }
        number = 0;
        long leftNanos = waitUntilNanos - core.timers.nanos();
        if (leftNanos > 0) {
            pause = core.timers.after(Math.min(leftNanos, TRY_PAUSE_NANOS), this::send);
        } else {
            miss();
        }
    }

    private long pollMillis() {
        long leftNanos = waitUntilNanos - core.timers.nanos();
        return spec.kind() == Kind.LOCK
                ? Math.max(0, Math.min(POLL_MILLIS, leftNanos / ClientTime.MILLI_NANOS))
                : POLL_MILLIS;
    }

    private void ask(ClientCommand.Kind kind, String avoided, Object... words) {
        mayBeCopied = false;
        ask(ClientCommand.of(kind, words), avoided);
    }

    private void ask(ClientCommand command, String avoided) {
        call = core.call(command, POLL_LIMIT_NANOS, avoided, end -> replied(end, command));
    }

    private void replied(CallEnd end, ClientCommand command) {
        mayBeCopied |= call != null && (call.hadDoubt() || end instanceof CallEnd.NotApplied);
        if (end instanceof CallEnd.NotApplied refusal) {
            lastFailure = refusal.sentence();
            if (refusal.code().equals("TRYAGAIN")) {
                ask(command, "");
            } else if (refusal.code().equals("NOPERM") && command.words().get(0).equals("Q.TRY")) {
                mayTry = false;
                send();
            } else {
                fail(refusal);
            }
        } else if (end instanceof CallEnd.Replied reply) {
            if (reply.value() instanceof RespValue.Nil) {
                refused();
            } else if (reply.code().isEmpty()) {
                queued(reply);
            } else if (reply.code().equals("ENDED")) {
                session.end();
            } else {
                sessionEnded(); // only this claim is gone, with the same consequences
            }
        }
    }

    private void queued(CallEnd.Replied reply) {
        if (token == 0) {
            token = reply.value().at(0).number();
            core.timers.cancel(deadline);
            deadline = ClientTimers.Timer.NONE;
        }
        isFirst = reply.value().at(1).number() == 1;
        if (!isGiven && (isFirst || spec.kind() != Kind.LOCK)) {
            isGiven = true;
            core.timers.cancel(deadline);
            listener.given(token);
        }
        if (isFirst) {
            listener.first();
        } else if (!isGiven && pollMillis() == 0) {
            miss();
        } else if (spec.kind() != Kind.SERVICE) {
            if (!isGiven && deadline.equals(ClientTimers.Timer.NONE)) {
                deadline = core.timers.after(waitUntilNanos - core.timers.nanos(), this::miss);
            }
            ask(
                    ClientCommand.Kind.WAIT,
                    reply.address(),
                    "Q.AWAIT",
                    session.id(),
                    number,
                    "TIMEOUT",
                    POLL_MILLIS);
        }
    }

    private void miss() {
        release(() -> {});
        listener.missed();
    }

    private void unanswered() {
        String cause = lastFailure.isEmpty() ? core.connections.whyNone() : lastFailure;
        fail(
                new CallEnd.NotApplied(
                        "TRYAGAIN", "the cluster has not queued the claim in time: " + cause));
    }

    void fail(CallEnd.NotApplied cause) {
        release(() -> {});
        if (isGiven) {
            core.counters.lostClaims++;
            listener.lost();
        } else {
            listener.failed(cause);
        }
    }

    void sessionEnded() {
        if (hasEnded) {
            return;
        }
        if (isGiven || core.isClosed()) {
            fail(ClientCore.CLOSED);
            return;
        }
        cancelCall();
        session.remove(this);
        if (token != 0) {
            core.timers.cancel(deadline);
            deadline = ClientTimers.Timer.NONE;
        }
        start();
    }

    /// Whether it is certainly the first of its name, at the time of the present step.
    public boolean isFirst() {
        return isFirst && !hasEnded;
    }

    /// Ends the claim.
    ///
    /// @param done runs when the cluster has removed it, or will do so with the session
    public void release(Runnable done) {
        if (hasEnded) {
            done.run();
            return;
        }
        hasEnded = true;
        cancelCall();
        core.timers.cancel(deadline);
        session.remove(this);
        if (number == 0) {
            done.run();
        } else {
            session.release(number, done);
        }
    }

    boolean isGiven() {
        return isGiven;
    }

    @Override
    public String toString() {
        return spec.kind().name().toLowerCase(Locale.ROOT) + " " + spec.name();
    }

    private void cancelCall() {
        core.timers.cancel(pause);
        if (call != null) {
            call.cancel();
        }
    }
}
