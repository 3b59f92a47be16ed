package dev.quorate.internal.metadata.rules;

import dev.quorate.internal.metadata.ClaimRefusal;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import java.util.Comparator;
import java.util.List;

/// Rules for timed locks; depend only on the state and log time.
final class TimedLockRules {
    /// A later copy of a request for a timed lock might not find the record of its first copy.
    private static final long UNDER_WAY_MICROS_MAX = TimedHold.KEPT_MICROS / 2;

    private TimedLockRules() {}

    static MetadataOutcome apply(MetadataDraft draft, ClientTable table, ClientChange.Hold hold) {
        return hold.number() == 0 ? hold(draft, table, hold) : keep(draft, table, hold);
    }

    /// No quota applies: the source has admitted these locks.
    static ClientTable adopt(ClientTable table, ClientChange.Adopt adopt) {
        ClientTable next = table;
        for (TimedHold hold : adopt.holds()) {
            for (TimedHold own = next.newestHold(hold.name());
                    own != null;
                    own = next.newestHold(hold.name())) {
                next = next.without(own);
            }
            next = next.with(hold);
        }
        return next;
    }

    /// The table without as many records of ended locks as a new claim or lock needs the room of
    /// (rule C9). The older half goes at once, so that few requests have to search.
    static ClientTable withRoom(MetadataDraft draft, ClientTable table, String user, int bytes) {
        if (!PastFeature.ABANDONED_LOCKS.isIn(draft.version)
                || ClientRules.excess(table, user, bytes) == null) {
            return table;
        }
        boolean isShareFull =
                table.usage(user).bytes() + bytes > ClientTable.BYTES_MAX / ClientTable.SHARES;
        List<TimedHold> ended =
                table.holdsEndedAt(draft.nowMicros).stream()
                        .filter(one -> !isShareFull || one.user().equals(user))
                        .sorted(Comparator.comparingLong(TimedHold::endsAtMicros))
                        .toList();
        ClientTable next = table;
        for (TimedHold one : ended.subList(0, Math.ceilDiv(ended.size(), 2))) {
            next = next.forgetting(one);
        }
        return ended.isEmpty() ? table : withRoom(draft, next, user, bytes);
    }

    /// Records a request that has not arrived yet as ended, if there is room.
    private static MetadataOutcome abandon(
            MetadataDraft draft, ClientTable table, ClientChange.Hold request) {
        TimedHold ended = timed(draft, request, /* token= */ 0);
        ClientTable roomy = withRoom(draft, table, request.user(), ended.bytes());
        return ClientRules.excess(roomy, request.user(), ended.bytes()) == null
                ? ClientRules.store(draft, roomy.with(ended))
                : holdEnded();
    }

    private static MetadataOutcome hold(
            MetadataDraft draft, ClientTable table, ClientChange.Hold hold) {
        TimedHold own = table.hold(hold.name(), hold.holder());
        if (own != null && own.user().equals(hold.user())) {
            return own.isHeld(draft.nowMicros) ? MetadataDraft.APPLIED : holdEnded();
        }
        TimedHold newest = table.newestHold(hold.name());
        // two holders in one batch would have the same token
        if (own != null
                || (newest != null
                        && (newest.isHeld(draft.nowMicros)
                                || newest.token() == ClientRules.token(draft)))) {
            return ClaimRefusal.HELD.because("another holder has the timed lock");
        }
        if (ClusterFeature.ONE_LOCK_PER_NAME.isIn(draft.version)
                && ClientRules.hasClaims(draft.registry, hold.name())) { // C15
            return ClaimRefusal.HELD.because("a session holds the lock");
        }
        if (draft.nowMicros - hold.sentMicros() > UNDER_WAY_MICROS_MAX
                || hold.sentMicros() < table.forgottenMicros()) {
            return ClaimRefusal.LATE.because(
                    "the request was under way for too long, or its node's clock is behind");
        }
        TimedHold next = timed(draft, hold, ClientRules.token(draft));
        ClientTable roomy = withRoom(draft, table, hold.user(), next.bytes());
        Rejected full = ClientRules.excess(roomy, hold.user(), next.bytes());
        return full != null ? full : ClientRules.store(draft, roomy.with(next));
    }

    private static MetadataOutcome keep(
            MetadataDraft draft, ClientTable table, ClientChange.Hold keep) {
        TimedHold own = table.hold(keep.name(), keep.holder());
        if (own == null) {
            boolean abandons =
                    keep.number() == ClientChange.Hold.ABANDON
                            && keep.micros() == 0
                            && PastFeature.ABANDONED_LOCKS.isIn(draft.version);
            return abandons ? abandon(draft, table, keep) : holdEnded();
        }
        if (!own.user().equals(keep.user())) {
            return ClaimRefusal.NOPERM.because("the timed lock belongs to another user");
        }
        if (!own.isHeld(draft.nowMicros)) {
            boolean repeatsRelease = keep.micros() == 0 && keep.number() == own.lastNumber();
            return repeatsRelease ? MetadataDraft.APPLIED : holdEnded();
        }
        return keep.number() <= own.lastNumber()
                ? MetadataDraft.APPLIED
                : ClientRules.store(draft, table.with(timed(draft, keep, own.token())));
    }

    private static TimedHold timed(MetadataDraft draft, ClientChange.Hold hold, long token) {
        long endsAtMicros =
                hold.micros() == 0
                        ? draft.nowMicros
                        : Math.max(draft.nowMicros, hold.sentMicros()) + hold.micros();
        return new TimedHold(
                hold.name(), hold.holder(), hold.user(), token, endsAtMicros, hold.number());
    }

    private static Rejected holdEnded() {
        return ClaimRefusal.ENDED.because("this holder's timed lock has ended");
    }
}
