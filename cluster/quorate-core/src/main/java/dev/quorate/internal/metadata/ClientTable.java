package dev.quorate.internal.metadata;

import dev.quorate.metadata.RegistryKey;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The part of the registry that belongs to clients: sessions, claims and timed locks. It has its
/// own quotas, so clients take no space from nodes. Immutable; a change costs O(log n) per claim.
public final class ClientTable {
    /// The table before the first session.
    public static final ClientTable EMPTY =
            new ClientTable(Sessions.NONE, Claims.NONE, Holds.NONE, Quotas.NONE);

    /// Maximum number of sessions.
    public static final int SESSIONS_MAX = 16_384;

    /// Maximum size of all claims and timed locks, in bytes.
    public static final int BYTES_MAX = 8 << 20;

    /// One user gets the quotas divided by this.
    public static final int SHARES = 4;

    static final int OVERHEAD_BYTES = 128;

    private final Sessions sessions;
    private final Claims claims;
    private final Holds holds;
    private final Quotas quotas;

    /// What a user, or all of them, take of the quotas.
    public record Usage(int sessions, long bytes) {
        static final Usage NONE = new Usage(0, 0);

        Usage plus(int moreSessions, long moreBytes) {
            return new Usage(sessions + moreSessions, bytes + moreBytes);
        }

        double part() {
            return Math.max((double) sessions / SESSIONS_MAX, (double) bytes / BYTES_MAX);
        }
    }

    private record SessionEnd(long micros, long session) implements Comparable<SessionEnd> {

        @Override
        public int compareTo(SessionEnd other) {
            int order = Long.compare(micros, other.micros);
            return order != 0 ? order : Long.compare(session, other.session);
        }
    }

    private record ClaimNumber(long session, long number) implements Comparable<ClaimNumber> {

        @Override
        public int compareTo(ClaimNumber other) {
            int order = Long.compare(session, other.session);
            return order != 0 ? order : Long.compare(number, other.number);
        }
    }

    private record QueuePlace(String kind, String name, long token)
            implements Comparable<QueuePlace> {
        static QueuePlace of(ClientClaim claim) {
            return new QueuePlace(claim.kind(), claim.name(), claim.token());
        }

        @Override
        public int compareTo(QueuePlace other) {
            int order = kind.compareTo(other.kind);
            order = order != 0 ? order : name.compareTo(other.name);
            return order != 0 ? order : Long.compare(token, other.token);
        }
    }

    private record Holder(String name, String holder) implements Comparable<Holder> {

        @Override
        public int compareTo(Holder other) {
            int order = name.compareTo(other.name);
            return order != 0 ? order : holder.compareTo(other.holder);
        }
    }

    /// @param age the negated token, so that the newest hold of a name is its first
    private record HoldAge(String name, long age) implements Comparable<HoldAge> {

        @Override
        public int compareTo(HoldAge other) {
            int order = name.compareTo(other.name);
            return order != 0 ? order : Long.compare(age, other.age);
        }
    }

    private record Sessions(
            SortedTable<Long, ClaimSession> byId,
            SortedTable<Long, Long> byNonce,
            SortedTable<SessionEnd, SessionEnd> ends,
            long lastId) {
        static final Sessions NONE =
                new Sessions(SortedTable.empty(), SortedTable.empty(), SortedTable.empty(), 0);

        static SessionEnd endOf(ClaimSession session) {
            return new SessionEnd(session.expiresAtMicros(), session.id());
        }

        /// Most changes of a session leave its end as it is.
        SortedTable<SessionEnd, SessionEnd> endsWith(ClaimSession next) {
            ClaimSession old = byId.get(next.id());
            if (old != null && old.expiresAtMicros() == next.expiresAtMicros()) {
                return ends;
            }
            return (old == null ? ends : ends.without(endOf(old))).with(endOf(next), endOf(next));
        }
    }

    private record Claims(
            SortedTable<ClaimNumber, ClientClaim> byNumber,
            SortedTable<QueuePlace, ClientClaim> byPlace) {
        static final Claims NONE = new Claims(SortedTable.empty(), SortedTable.empty());
    }

    private record HoldEnd(long micros, Holder holder) implements Comparable<HoldEnd> {
        static final HoldEnd FIRST = new HoldEnd(Long.MIN_VALUE, new Holder("", ""));

        static HoldEnd of(TimedHold hold) {
            return new HoldEnd(hold.endsAtMicros(), new Holder(hold.name(), hold.holder()));
        }

        @Override
        public int compareTo(HoldEnd other) {
            int order = Long.compare(micros, other.micros);
            return order != 0 ? order : holder.compareTo(other.holder);
        }
    }

    private record Holds(
            SortedTable<Holder, TimedHold> byHolder,
            SortedTable<HoldAge, TimedHold> byAge,
            SortedTable<HoldEnd, TimedHold> byEnd,
            long forgottenMicros) {
        static final Holds NONE =
                new Holds(SortedTable.empty(), SortedTable.empty(), SortedTable.empty(), 0);

        /// The newest of a name comes first.
        static HoldAge ageOf(TimedHold hold) {
            return new HoldAge(hold.name(), -hold.token());
        }
    }

    private record Quotas(SortedTable<String, Usage> byUser, Usage all) {
        static final Quotas NONE = new Quotas(SortedTable.empty(), Usage.NONE);

        Usage of(String user) {
            return Objects.requireNonNullElse(byUser.get(user), Usage.NONE);
        }

        Quotas plus(String user, int sessions, long bytes) {
            Usage next = of(user).plus(sessions, bytes);
            return new Quotas(
                    next.equals(Usage.NONE) ? byUser.without(user) : byUser.with(user, next),
                    all.plus(sessions, bytes));
        }
    }

    private ClientTable(Sessions sessions, Claims claims, Holds holds, Quotas quotas) {
        this.sessions = sessions;
        this.claims = claims;
        this.holds = holds;
        this.quotas = quotas;
    }

    /// A session; null if there is none. It may have expired.
    public @Nullable ClaimSession session(long id) {
        return sessions.byId.get(id);
    }

    /// The session that was opened with a nonce; null if there is none.
    public @Nullable ClaimSession openedWith(long nonce) {
        Long id = sessions.byNonce.get(nonce);
        return id == null ? null : session(id);
    }

    /// All sessions, by id.
    public List<ClaimSession> sessions() {
        return sessions.byId.values();
    }

    /// The sessions that have expired at a log time, by id.
    public List<ClaimSession> sessionsExpiredAt(long micros) {
        return sessions
                .ends
                .valuesFrom(new SessionEnd(Long.MIN_VALUE, 0), end -> end.micros <= micros)
                .stream()
                .map(end -> Objects.requireNonNull(session(end.session)))
                .sorted(Comparator.comparingLong(ClaimSession::id))
                .toList();
    }

    /// The highest id so far. A missing session up to it has ended.
    public long lastSession() {
        return sessions.lastId;
    }

    /// A claim; null if there is none.
    public @Nullable ClientClaim claim(long session, long number) {
        return claims.byNumber.get(new ClaimNumber(session, number));
    }

    /// The claims of a session, by number.
    public List<ClientClaim> claimsOf(long session) {
        return claims.byNumber.valuesFrom(
                new ClaimNumber(session, Long.MIN_VALUE), claim -> claim.session() == session);
    }

    /// All claims, by session and number.
    public List<ClientClaim> claims() {
        return claims.byNumber.values();
    }

    /// The number of claims.
    public int claimCount() {
        return claims.byNumber.size();
    }

    /// The claims of clients on a name, the oldest first.
    public List<ClientClaim> queue(String kind, String name) {
        return claims.byPlace.valuesFrom(
                new QueuePlace(kind, name, Long.MIN_VALUE), claim -> isOn(claim, kind, name));
    }

    /// The token of the oldest claim of a client on a name; [Long#MAX_VALUE] if there is none.
    public long firstToken(String kind, String name) {
        ClientClaim first = claims.byPlace.ceiling(new QueuePlace(kind, name, Long.MIN_VALUE));
        return first != null && isOn(first, kind, name) ? first.token() : Long.MAX_VALUE;
    }

    private static boolean isOn(ClientClaim claim, String kind, String name) {
        return claim.kind().equals(kind) && claim.name().equals(name);
    }

    /// A holder's timed lock; null if there is none. It may have ended.
    public @Nullable TimedHold hold(String name, String holder) {
        return holds.byHolder.get(new Holder(name, holder));
    }

    /// The newest timed lock of a name; null if there is none. It may have ended.
    public @Nullable TimedHold newestHold(String name) {
        TimedHold hold = holds.byAge.ceiling(new HoldAge(name, Long.MIN_VALUE));
        return hold != null && hold.name().equals(name) ? hold : null;
    }

    /// All timed locks, by name and holder.
    public List<TimedHold> holds() {
        return holds.byHolder.values();
    }

    /// The timed locks that have ended at a log time, by name and holder.
    public List<TimedHold> holdsEndedAt(long micros) {
        return holds.byEnd.valuesFrom(HoldEnd.FIRST, hold -> !hold.isHeld(micros)).stream()
                .sorted(Comparator.comparing(TimedHold::name).thenComparing(TimedHold::holder))
                .toList();
    }

    /// The timed locks that are held at one log time, and have ended at a later one.
    public List<TimedHold> holdsEndingBetween(long heldMicros, long endedMicros) {
        return holds.byEnd.valuesFrom(
                new HoldEnd(heldMicros + 1, HoldEnd.FIRST.holder),
                hold -> !hold.isHeld(endedMicros));
    }

    /// What all users take.
    public Usage usage() {
        return quotas.all;
    }

    /// What one user takes.
    public Usage usage(String user) {
        return quotas.of(user);
    }

    /// The used part of the fullest quota or share, from 0 to 1.
    ///
    /// @param endedMicros timed locks that have ended by then do not count
    double used(long endedMicros) {
        Quotas live = quotas;
        for (TimedHold hold : holdsEndedAt(endedMicros)) {
            live = live.plus(hold.user(), 0, -hold.bytes());
        }
        double fullest = live.all.part();
        for (Usage user : live.byUser.values()) {
            fullest = Math.max(fullest, user.part() * SHARES);
        }
        return Math.min(1, fullest);
    }

    /// A copy with a new or changed session.
    public ClientTable with(ClaimSession session) {
        boolean isNew = session(session.id()) == null;
        return new ClientTable(
                new Sessions(
                        sessions.byId.with(session.id(), session),
                        isNew
                                ? sessions.byNonce.with(session.nonce(), session.id())
                                : sessions.byNonce,
                        sessions.endsWith(session),
                        Math.max(sessions.lastId, session.id())),
                claims,
                holds,
                isNew ? quotas.plus(session.user(), 1, 0) : quotas);
    }

    /// A copy in which the ids up to this one are used.
    public ClientTable withLastSession(long id) {
        return new ClientTable(
                new Sessions(sessions.byId, sessions.byNonce, sessions.ends, id),
                claims,
                holds,
                quotas);
    }

    /// A copy without an existing session and its claims.
    public ClientTable without(ClaimSession session) {
        ClientTable rest = this;
        for (ClientClaim claim : claimsOf(session.id())) {
            rest = rest.without(claim);
        }
        return new ClientTable(
                new Sessions(
                        sessions.byId.without(session.id()),
                        sessions.byNonce.without(session.nonce()),
                        sessions.ends.without(Sessions.endOf(session)),
                        sessions.lastId),
                rest.claims,
                holds,
                rest.quotas.plus(session.user(), -1, 0));
    }

    /// A copy with a new claim of an existing session.
    public ClientTable with(ClientClaim claim) {
        return new ClientTable(
                sessions,
                new Claims(
                        claims.byNumber.with(
                                new ClaimNumber(claim.session(), claim.number()), claim),
                        claims.byPlace.with(QueuePlace.of(claim), claim)),
                holds,
                quotas.plus(userOf(claim), 0, claim.bytes()));
    }

    /// A copy without an existing claim.
    public ClientTable without(ClientClaim claim) {
        return new ClientTable(
                sessions,
                new Claims(
                        claims.byNumber.without(new ClaimNumber(claim.session(), claim.number())),
                        claims.byPlace.without(QueuePlace.of(claim))),
                holds,
                quotas.plus(userOf(claim), 0, -claim.bytes()));
    }

    private String userOf(ClientClaim claim) {
        return Objects.requireNonNull(session(claim.session())).user();
    }

    /// A copy with a new timed lock, or with another end of an existing one.
    public ClientTable with(TimedHold hold) {
        TimedHold old = hold(hold.name(), hold.holder());
        return new ClientTable(
                sessions,
                claims,
                new Holds(
                        holds.byHolder.with(new Holder(hold.name(), hold.holder()), hold),
                        holds.byAge.with(Holds.ageOf(hold), hold),
                        (old == null ? holds.byEnd : holds.byEnd.without(HoldEnd.of(old)))
                                .with(HoldEnd.of(hold), hold),
                        holds.forgottenMicros),
                old == null ? quotas.plus(hold.user(), 0, hold.bytes()) : quotas);
    }

    /// A copy without an existing timed lock.
    public ClientTable without(TimedHold hold) {
        return new ClientTable(
                sessions,
                claims,
                new Holds(
                        holds.byHolder.without(new Holder(hold.name(), hold.holder())),
                        holds.byAge.without(Holds.ageOf(hold)),
                        holds.byEnd.without(HoldEnd.of(hold)),
                        holds.forgottenMicros),
                quotas.plus(hold.user(), 0, -hold.bytes()));
    }

    /// A copy without the record of an ended lock, before its time.
    public ClientTable forgetting(TimedHold ended) {
        return without(ended).withForgotten(Math.max(holds.forgottenMicros, ended.endsAtMicros()));
    }

    /// The latest end of a lock whose record was removed before its time; 0 for none. A request
    /// from before then may be a copy of that lock's.
    public long forgottenMicros() {
        return holds.forgottenMicros;
    }

    /// A copy with another [#forgottenMicros].
    public ClientTable withForgotten(long micros) {
        return new ClientTable(
                sessions,
                claims,
                new Holds(holds.byHolder, holds.byAge, holds.byEnd, micros),
                quotas);
    }

    /// Reports the queues of the claims and timed locks that only one of two tables has.
    public void compare(ClientTable other, Consumer<RegistryKey> differing) {
        claims.byPlace.compare(other.claims.byPlace, claim -> differing.accept(claim.queue()));
        holds.byHolder.compare(other.holds.byHolder, hold -> differing.accept(hold.queue()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        // the other indexes follow from these; tables of different sizes compare at once
        return this == other
                || (other instanceof ClientTable that
                        && sessions.lastId == that.sessions.lastId
                        && holds.forgottenMicros == that.holds.forgottenMicros
                        && claims.byNumber.equals(that.claims.byNumber)
                        && holds.byHolder.equals(that.holds.byHolder)
                        && sessions.byId.equals(that.sessions.byId));
    }

    @Override
    public int hashCode() {
        return Objects.hash(sessions.byId, claims.byNumber, holds.byHolder);
    }
}
