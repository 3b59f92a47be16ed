package dev.quorate.internal.metadata.rules;

import dev.quorate.internal.metadata.ClaimRefusal;
import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.metadata.UnknownFields;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rules for the sessions and claims of clients (rule C4); depend only on the state and log time.
public final class ClientRules {
    /// Bounds the time for which one entry occupies every node.
    private static final int EXPIRIES_MAX = 2_048;

    private ClientRules() {}

    /// The entry that removes what has expired, if anything has. Its log time also ends a timed
    /// lock for which claims wait. It may be proposed repeatedly.
    ///
    /// @param estimateMicros estimate of log time
    public static List<MetadataEntry> expired(MetadataView view, long estimateMicros) {
        long nowMicros = Math.max(estimateMicros, view.stampMicros());
        ClientTable table = view.registry().clients();
        return !table.sessionsExpiredAt(nowMicros).isEmpty()
                        || !obsoleteHolds(table, nowMicros).isEmpty()
                        || table.holdsEndingBetween(view.stampMicros(), nowMicros).stream()
                                .anyMatch(hold -> hasClaims(view.registry(), hold.name()))
                ? List.of(new ClientChange.Expire(UnknownFields.NONE))
                : List.of();
    }

    /// The entry for a recovery that has lost entries: a client must not go on renewing a session
    /// whose claims are gone.
    public static List<MetadataEntry> afterLoss(MetadataView view) {
        return view.registry().clients().usage().sessions() == 0
                ? List.of()
                : List.of(new ClientChange.EndAll(UnknownFields.NONE));
    }

    static boolean hasClaims(RegistryTable registry, String lock) {
        return QueuedClaim.firstToken(registry, ClientClaim.LOCK, lock) != Long.MAX_VALUE;
    }

    private static boolean hasExpired(ClaimSession session, long nowMicros) {
        return session.expiresAtMicros() <= nowMicros;
    }

    private static List<TimedHold> obsoleteHolds(ClientTable table, long nowMicros) {
        return table.holdsEndedAt(nowMicros - TimedHold.KEPT_MICROS);
    }

    static MetadataOutcome apply(MetadataDraft draft, ClientChange change) {
        ClientTable table = draft.registry.clients();
        return switch (change) {
            case ClientChange.Open open -> open(draft, table, open);
            case ClientChange.Renew renew -> store(draft, renew(table, renew, draft.nowMicros));
            case ClientChange.Close close -> close(draft, table, close);
            case ClientChange.Claim claim -> claim(draft, table, claim);
            case ClientChange.RequireFree free -> requireFree(draft, free);
            case ClientChange.Release release -> release(draft, table, release);
            case ClientChange.Hold hold -> TimedLockRules.apply(draft, table, hold);
            case ClientChange.Adopt adopt -> store(draft, TimedLockRules.adopt(table, adopt));
            case ClientChange.Expire _ -> store(draft, expire(table, draft.nowMicros));
            case ClientChange.EndAll _ -> store(draft, endAll(table));
        };
    }

    static MetadataOutcome store(MetadataDraft draft, ClientTable next) {
        draft.registry = draft.registry.with(next);
        return MetadataDraft.APPLIED;
    }

    static long token(MetadataDraft draft) {
        return IssuedNumbers.token(draft.index, draft.version, draft.settings);
    }

    private static MetadataOutcome open(
            MetadataDraft draft, ClientTable table, ClientChange.Open open) {
        if (table.openedWith(open.nonce()) != null) {
            return MetadataDraft.APPLIED;
        }
        int share = ClientTable.SESSIONS_MAX / ClientTable.SHARES;
        if (table.usage(open.user()).sessions() >= share
                || table.usage().sessions() >= ClientTable.SESSIONS_MAX) {
            return ClaimRefusal.LIMIT.because(
                    "a user has at most %d sessions, and a cluster %d; close some"
                            .formatted(share, ClientTable.SESSIONS_MAX));
        }
        // tokens skip what a recovery has lost, and log time what came after a restored backup
        long id = Math.max(table.lastSession() + 1, token(draft) + draft.nowMicros);
        return store(
                draft,
                table.with(
                        new ClaimSession(id, open.user(), open.nonce(), open.lifetimeMicros(), 0, 0)
                                .renewedAt(draft.nowMicros)));
    }

    private static ClientTable renew(ClientTable table, ClientChange.Renew renew, long nowMicros) {
        ClientTable next = table;
        for (ClientChange.Renewal renewal : renew.renewals()) {
            ClaimSession session = next.session(renewal.session());
            if (session != null && session.user().equals(renewal.user())) {
                next =
                        hasExpired(session, nowMicros)
                                ? next.without(session)
                                : next.with(session.renewedAt(nowMicros));
            }
        }
        return next;
    }

    /// Why a user cannot use a session at a log time; null if it can.
    public static @Nullable Rejected refusal(
            ClientTable table, String user, long id, long nowMicros) {
        ClaimSession session = table.session(id);
        if (session != null && !session.user().equals(user)) {
            return ClaimRefusal.NOPERM.because("session " + id + " belongs to another user");
        }
        return session == null || hasExpired(session, nowMicros)
                ? ClaimRefusal.ENDED.because("session " + id + " has ended; open another one")
                : null;
    }

    /// The refusal of a number that has no claim, and is not above the session's highest.
    public static Rejected released(long number) {
        return ClaimRefusal.RELEASED.because(
                "claim %d was released, or a higher number came first; claim with a new number"
                        .formatted(number));
    }

    /// Why a claim is not a repetition of the one that has its number; null if it is.
    public static @Nullable Rejected mismatch(ClientClaim known, ClientChange.Claim claim) {
        return known.kind().equals(claim.kind()) && known.name().equals(claim.name())
                ? null
                : ClaimRefusal.NUMBER_IN_USE.because(
                        "claim " + claim.number() + " is on another name; use a new number");
    }

    private static MetadataOutcome close(
            MetadataDraft draft, ClientTable table, ClientChange.Close close) {
        ClaimSession session = table.session(close.session());
        if (session == null) {
            return MetadataDraft.APPLIED;
        }
        Rejected refusal = refusal(table, close.user(), close.session(), Long.MIN_VALUE);
        return refusal != null ? refusal : store(draft, table.without(session));
    }

    private static MetadataOutcome claim(
            MetadataDraft draft, ClientTable table, ClientChange.Claim claim) {
        Rejected refusal = refusal(table, claim.user(), claim.session(), draft.nowMicros);
        if (refusal != null) {
            return refusal;
        }
        ClientClaim known = table.claim(claim.session(), claim.number());
        if (known != null) {
            return Objects.requireNonNullElse(mismatch(known, claim), MetadataDraft.APPLIED);
        }
        ClaimSession session = Objects.requireNonNull(table.session(claim.session()));
        if (claim.number() <= session.lastNumber()) {
            return released(claim.number());
        }
        ClientClaim next =
                new ClientClaim(
                        claim.session(),
                        claim.number(),
                        claim.kind(),
                        claim.name(),
                        claim.value(),
                        token(draft),
                        claim.via());
        ClientTable roomy = TimedLockRules.withRoom(draft, table, claim.user(), next.bytes());
        Rejected full = excess(roomy, claim.user(), next.bytes());
        return full != null
                ? full
                : store(draft, roomy.with(session.using(claim.number())).with(next));
    }

    private static MetadataOutcome requireFree(MetadataDraft draft, ClientChange.RequireFree free) {
        RegistryTable registry = draft.registry;
        ClientClaim own = registry.clients().claim(free.session(), free.number());
        long timed = QueuedClaim.timedToken(registry, draft.version, draft.nowMicros, free.name());
        return (timed == Long.MAX_VALUE && !hasClaims(registry, free.name())) || own != null
                ? MetadataDraft.APPLIED
                : ClaimRefusal.HELD.because("another holder has the lock");
    }

    /// The timed locks of nodes have a user's share, whatever the clients take.
    static @Nullable Rejected excess(ClientTable table, String user, int bytes) {
        int share = ClientTable.BYTES_MAX / ClientTable.SHARES;
        if (table.usage(user).bytes() + bytes > share
                || (!user.isEmpty() && table.usage().bytes() + bytes > ClientTable.BYTES_MAX)) {
            return ClaimRefusal.LIMIT.because(
                    "claims and timed locks take at most %d bytes per user, and %d in all; release some"
                            .formatted(share, ClientTable.BYTES_MAX));
        }
        return null;
    }

    private static MetadataOutcome release(
            MetadataDraft draft, ClientTable table, ClientChange.Release release) {
        Rejected refusal = refusal(table, release.user(), release.session(), draft.nowMicros);
        if (refusal != null) {
            return refusal;
        }
        ClaimSession session = Objects.requireNonNull(table.session(release.session()));
        ClientClaim known = table.claim(release.session(), release.number());
        return store(
                draft,
                known != null ? table.without(known) : table.with(session.using(release.number())));
    }

    private static ClientTable expire(ClientTable table, long nowMicros) {
        ClientTable next = table;
        int left = EXPIRIES_MAX;
        for (ClaimSession session : table.sessionsExpiredAt(nowMicros)) {
            if (left-- > 0) {
                next = next.without(session);
            }
        }
        for (TimedHold hold : obsoleteHolds(table, nowMicros)) {
            if (left-- > 0) {
                next = next.without(hold);
            }
        }
        return next;
    }

    private static ClientTable endAll(ClientTable table) {
        ClientTable next = table;
        for (ClaimSession session : table.sessions()) {
            next = next.without(session);
        }
        return next;
    }
}
