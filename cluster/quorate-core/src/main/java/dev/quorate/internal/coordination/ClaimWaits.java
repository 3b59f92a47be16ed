package dev.quorate.internal.coordination;

import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.metadata.rules.ClientRules;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The calls of a [ClaimServer] that wait for a change of a queue. A new view is compared with the
/// previous one, and only the waits on changed queues are looked at.
final class ClaimWaits {
    /// Rights and the loss of group 0 change no view, so they are checked at this interval.
    static final long CHECK_NANOS = CoordinationContext.SECOND_NANOS / 4;

    /// Versions fit the numbers of JavaScript.
    private static final int VERSION_BITS = 52;

    /// @param claim waits until this is first; null to wait for another version than `version`
    private record Wait(
            ServedCall call,
            RegistryKey queue,
            @Nullable ClientClaim claim,
            long version,
            long untilNanos) {}

    private static final Comparator<Wait> BY_DEADLINE =
            Comparator.comparingLong(Wait::untilNanos).thenComparingLong(wait -> wait.call.serial);

    private final CoordinationContext context;
    private final ViewConfirmation confirmation;
    private final NavigableSet<Wait> all = new TreeSet<>(BY_DEADLINE);
    private final Map<RegistryKey, Set<Wait>> byQueue = new TreeMap<>();
    private MetadataView seen = MetadataView.EMPTY;
    private long checkNanos;

    ClaimWaits(CoordinationContext context, ViewConfirmation confirmation) {
        this.context = context;
        this.confirmation = confirmation;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /// Replies when a claim is first, or the limit has passed.
    void awaitFirst(ServedCall call, long session, long number, Duration limit) {
        ClientClaim claim = find(call, session, number);
        if (claim != null) {
            begin(new Wait(call, claim.queue(), claim, 0, untilNanos(call, limit)));
        } else if (!call.isFinished() && confirmation.covers(call)) {
            call.finish(
                    new ClaimReply.Invalid(
                            "UNKNOWN_CLAIM",
                            "claim " + number + " has not been made; send Q.CLAIM first"));
        } else if (!call.isFinished()) {
            confirmation.await(call, () -> awaitFirst(call, session, number, limit));
        }
    }

    /// A claim; null if the view lacks it. Refuses the call if it is certainly gone.
    @Nullable ClientClaim find(ServedCall call, long session, long number) {
        if (call.refuseSession(context.view, session, confirmation.covers(call))
                || call.refuseClosed(context.view)) {
            return null;
        }
        ClientTable table = context.view.registry().clients();
        ClientClaim claim = table.claim(session, number);
        ClaimSession owner = table.session(session);
        if (claim == null && owner != null && number <= owner.lastNumber()) {
            call.refuse(ClientRules.released(number));
        }
        return claim;
    }

    /// A client that follows a queue must not get an older one than it has had (rule C11).
    void awaitChange(ServedCall call, ClaimRequest.Members members) {
        RegistryKey queue = new RegistryKey(members.kind(), members.name(), "");
        Wait wait =
                new Wait(
                        call,
                        queue,
                        /* claim= */ null,
                        members.knownVersion(),
                        untilNanos(call, members.limit()));
        if (members.knownVersion() == 0) {
            begin(wait);
        } else {
            confirmation.when(call, () -> begin(wait));
        }
    }

    private static long untilNanos(ServedCall call, Duration limit) {
        return call.arrivalNanos + Coordinator.nanos(limit);
    }

    private void begin(Wait wait) {
        check(wait.queue, List.of(wait));
        if (!wait.call.isFinished()) {
            all.add(wait);
            byQueue.computeIfAbsent(wait.queue, _ -> new TreeSet<>(BY_DEADLINE)).add(wait);
            wait.call.onFinish(() -> remove(wait));
        }
    }

    private void remove(Wait wait) {
        if (all.remove(wait)) {
            Set<Wait> others = Objects.requireNonNull(byQueue.get(wait.queue));
            others.remove(wait);
            if (others.isEmpty()) {
                byQueue.remove(wait.queue);
            }
        }
    }

    /// Ends the waits that the present view decides.
    void viewChanged() {
        MetadataView before = seen;
        seen = context.view;
        if (!all.isEmpty()) {
            for (RegistryKey queue : QueuedClaim.changedQueues(before, seen)) {
                Set<Wait> waits = byQueue.get(queue);
                if (waits != null) {
                    check(queue, List.copyOf(waits));
                }
            }
        }
    }

    private void check(RegistryKey queue, List<Wait> waits) {
        long first = firstToken(queue);
        ClaimReply.Queue members = null;
        for (Wait wait : waits) {
            ClientClaim claim = wait.claim;
            if (claim == null) {
                members = members == null ? members(queue) : members;
                if (members.version() != wait.version) {
                    wait.call.finish(members);
                }
            } else if (find(wait.call, claim.session(), claim.number()) != null
                    && claim.token() == first
                    && !wait.call.refuseRevoked(claim)) {
                wait.call.finish(new ClaimReply.Done(claim.token(), 1));
            }
        }
    }

    private long firstToken(RegistryKey queue) {
        return Math.min(
                QueuedClaim.firstToken(context.view.registry(), queue.kind(), queue.name()),
                QueuedClaim.timedToken(context.view, queue.kind(), queue.name()));
    }

    /// The version is a hash of the tokens, so that all nodes give the same one.
    private ClaimReply.Queue members(RegistryKey queue) {
        List<QueuedClaim> claims =
                QueuedClaim.queue(context.view.registry(), queue.kind(), queue.name());
        long hash = 0;
        for (QueuedClaim claim : claims) {
            hash = (hash + claim.token()) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 29;
        }
        return new ClaimReply.Queue(versionOf(hash), claims);
    }

    /// The version of a content with this hash; at least 1.
    static long versionOf(long hash) {
        return 1 + (hash >>> (Long.SIZE - VERSION_BITS));
    }

    void advance() {
        while (!all.isEmpty() && context.isDue(all.first().untilNanos)) {
            Wait wait = all.first();
            remove(wait);
            if (confirmation.covers(wait.call)) {
                timeOut(wait);
            } else {
                confirmation.await(wait.call, () -> timeOut(wait));
            }
        }
        if (!all.isEmpty() && context.isDue(checkNanos)) {
            checkNanos = context.nanos + CHECK_NANOS;
            context.wakeAt(checkNanos);
            for (Wait wait : List.copyOf(all)) {
                if ((wait.claim == null || !wait.call.refuseRevoked(wait.claim))
                        && confirmation.isOverdue(wait.call)) {
                    wait.call.fail(ViewConfirmation.CUT_OFF);
                }
            }
        }
    }

    private void timeOut(Wait wait) {
        check(wait.queue, List.of(wait));
        if (wait.claim == null) {
            wait.call.finish(members(wait.queue));
        } else if (!wait.call.refuseRevoked(wait.claim)) {
            wait.call.finish(new ClaimReply.Done(wait.claim.token(), 0));
        }
    }
}
