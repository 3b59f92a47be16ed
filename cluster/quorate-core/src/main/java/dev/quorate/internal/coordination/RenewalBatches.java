package dev.quorate.internal.coordination;

import dev.quorate.metadata.ClientChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/// Proposes the renewals of all clients of a node together: once per second, or sooner for an
/// urgent one.
final class RenewalBatches {
    private static final long PERIOD_NANOS = CoordinationContext.SECOND_NANOS;
    private static final long URGENT_PERIOD_NANOS = 20_000_000;
    private static final int BATCH_BYTES_MAX = 128 << 10;
    private static final int RENEWAL_BYTES = 24;

    private record Waiting(ServedCall call, long session) {}

    private record Batch(RetriedProposal proposal, List<Waiting> renewals) {}

    private final CoordinationContext context;
    private final ViewConfirmation confirmation;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final List<Batch> batches = new ArrayList<>();
    private long sentNanos = -PERIOD_NANOS;
    private boolean isUrgent;

    RenewalBatches(CoordinationContext context, ViewConfirmation confirmation) {
        this.context = context;
        this.confirmation = confirmation;
    }

    void add(ServedCall call, ClaimRequest.Renew renew) {
        if (!refuse(call, renew.session())) {
            waiting.add(new Waiting(call, renew.session()));
            isUrgent |= renew.isUrgent();
        }
    }

    private boolean refuse(ServedCall call, long session) {
        return call.refuseSession(context.view, session, confirmation.covers(call))
                || call.refuseClosed(context.view)
                || context.view.registry().clients().claimsOf(session).stream()
                        .anyMatch(claim ->
                                call.refuseRevoked(claim)
                                        || call.refuseOutdated(context.view, claim));
    }

    void advance() {
        if (!waiting.isEmpty()
                && context.isDue(sentNanos + (isUrgent ? URGENT_PERIOD_NANOS : PERIOD_NANOS))) {
            sentNanos = context.nanos;
            isUrgent = false;
            while (!waiting.isEmpty()) {
                batches.add(takeBatch());
            }
        }
        batches.removeIf(this::advance);
    }

    private Batch takeBatch() {
        List<Waiting> taken = new ArrayList<>();
        List<ClientChange.Renewal> renewals = new ArrayList<>();
        for (int bytes = 0; bytes < BATCH_BYTES_MAX && !waiting.isEmpty(); ) {
            Waiting next = waiting.remove();
            taken.add(next);
            renewals.add(new ClientChange.Renewal(next.call.user, next.session));
            bytes += RENEWAL_BYTES + 3 * next.call.user.length();
        }
        long untilNanos =
                Math.max(
                        taken.getFirst().call.arrivalNanos + ServedCall.REPLY_NANOS,
                        context.nanos + ServedCall.REPLY_NANOS * 3 / 4);
        return new Batch(
                new RetriedProposal(context, new ClientChange.Renew(renewals), untilNanos), taken);
    }

    private boolean advance(Batch batch) {
        if (!batch.proposal.advance()) {
            return false;
        }
        for (Waiting one : batch.renewals) {
            if (!batch.proposal.isVisible()) {
                one.call.fail(batch.proposal);
                continue;
            }
            confirmation.sawEntryOf(one.call);
            if (!refuse(one.call, one.session)) {
                one.call.finish(
                        Objects.requireNonNull(
                                context.view.registry().clients().session(one.session)),
                        batch.proposal);
            }
        }
        return true;
    }
}
