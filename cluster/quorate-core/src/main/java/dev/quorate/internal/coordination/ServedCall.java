package dev.quorate.internal.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.internal.metadata.ClaimRefusal;
import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.metadata.rules.ClientRules;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataView;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// A client's request in a [ClaimServer], with its one reply.
public final class ServedCall {
    /// Time for group 0 to reply, after which the client should ask another node.
    static final long REPLY_NANOS = 2 * CoordinationContext.SECOND_NANOS;

    final String user;

    /// Counts the calls of the server, in the order of their arrival.
    long serial;

    long arrivalNanos;

    /// Whether an entry for this call may be applied, so that it must not be reported as refused.
    boolean mayHaveEffect;

    private final Predicate<String> mayWrite;
    private final Consumer<ClaimReply> receiver;
    private Runnable cleanup = () -> {};
    private boolean isFinished;

    /// Creates a call.
    ///
    /// @param mayWrite whether the user may now write a key such as `lock:report`
    /// @param receiver must not call the server
    public ServedCall(String user, Predicate<String> mayWrite, Consumer<ClaimReply> receiver) {
        this.user = user;
        this.mayWrite = mayWrite;
        this.receiver = receiver;
    }

    /// Ends the call, because its client does not wait any more. An entry may still be applied.
    public void cancel() {
        fail("the command was cancelled");
    }

    boolean isFinished() {
        return isFinished;
    }

    void onFinish(Runnable action) {
        Runnable earlier = cleanup;
        cleanup =
                () -> {
                    earlier.run();
                    action.run();
                };
    }

    /// Replies, unless there was a reply already.
    void finish(ClaimReply reply) {
        if (!isFinished) {
            isFinished = true;
            cleanup.run();
            receiver.accept(reply);
        }
    }

    /// Replies that this node cannot serve the call now.
    void fail(String sentence) {
        finish(
                mayHaveEffect
                        ? new ClaimReply.InDoubt(sentence)
                        : new ClaimReply.Unavailable(sentence));
    }

    /// Replies with the failure of a proposal that has ended without becoming visible.
    void fail(RetriedProposal ended) {
        Outcome.Rejected rejected = ended.refusal().outcome();
        ClaimRefusal cause = ended.isRefused() ? ClaimRefusal.of(rejected) : null;
        // these causes hold for every other copy, too
        boolean isFinal =
                cause == ClaimRefusal.ENDED
                        || cause == ClaimRefusal.RELEASED
                        || cause == ClaimRefusal.NOPERM;
        if (cause != null && (isFinal || !ended.isInDoubt())) {
            finish(new ClaimReply.Refused(cause, CauseWords.claimDetail(rejected)));
        } else {
            mayHaveEffect = ended.mayBeApplied();
            fail(mayHaveEffect ? PendingCall.NO_REPLY : rejected.sentence());
        }
    }

    void refuse(MetadataOutcome.Rejected decision) {
        Outcome.Rejected rejected = decision.outcome();
        ClaimRefusal cause = Objects.requireNonNull(ClaimRefusal.of(rejected));
        finish(new ClaimReply.Refused(cause, CauseWords.claimDetail(rejected)));
    }

    /// Refuses the call if a view proves that its user cannot use a session. A view that lags
    /// proves nothing about a session that it has not seen yet.
    ///
    /// @param isCurrent whether the view has all that was committed when the call arrived
    /// @return whether the call has ended
    boolean refuseSession(MetadataView view, long session, boolean isCurrent) {
        ClientTable table = view.registry().clients();
        MetadataOutcome.Rejected refusal =
                ClientRules.refusal(table, user, session, view.stampMicros());
        if (refusal != null && (isCurrent || session <= table.lastSession())) {
            refuse(refusal);
        }
        return isFinished;
    }

    /// Ends a session for its client if the cluster is closed. Group 0 keeps the claims until it
    /// expires, since this reply may be lost (rule S12).
    ///
    /// @return whether the call has ended
    boolean refuseClosed(MetadataView view) {
        ClosedState closed = ClosedState.endingClaims(view);
        if (closed != null) {
            refuse(ClaimRefusal.ENDED.because("the session has ended: " + closed.refusal()));
        }
        return isFinished;
    }

    /// Like [#refuseClosed] for a session with a claim whose token is too low (rule C16).
    boolean refuseOutdated(MetadataView view, ClientClaim claim) {
        if (QueuedClaim.isExclusive(claim.kind())
                && claim.token() <= IssuedNumbers.lastOutdatedToken(view)) {
            refuse(
                    ClaimRefusal.ENDED.because(
                            "the session has ended: a restore has outdated its fencing tokens"));
        }
        return isFinished;
    }

    /// Refuses the call if its user has lost the right to a claim (rule C5).
    ///
    /// @return whether the call has ended
    boolean refuseRevoked(ClientClaim claim) {
        String key = "lock:" + claim.name();
        if (!mayWrite.test(key)) {
            refuse(ClaimRefusal.NOPERM.because("the user may no longer write " + key));
        }
        return isFinished;
    }

    /// Replies with the time for which a session certainly lasts after the call's arrival (rule
    /// C3).
    void finish(ClaimSession session, RetriedProposal applied) {
        long lifetimeNanos = session.lifetimeMicros() * 1_000;
        Validity until = applied.earliest(session.expiresAtMicros(), lifetimeNanos);
        long remainingNanos = Math.min(until.nanos() - arrivalNanos, lifetimeNanos);
        finish(new ClaimReply.Done(session.id(), remainingNanos / 1_000_000));
    }
}
