package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Served;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.transaction.Age;
import dev.quorate.internal.transaction.LockGate;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.wire.FrameType;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import org.jspecify.annotations.Nullable;

/// A request in progress: its origin, its content and its stage.
final class Request {
    /// What the request waits for.
    enum Stage {
        /// Its batch to fill.
        BATCHED,
        /// A leader to be known.
        PARKED,
        /// The leader's node to answer.
        FORWARDED,
        /// Transactions to release its slots.
        GATED,
        /// Its handler to run on this leader.
        EVALUATING,
        /// Its log entry to be applied on this node.
        PROPOSED,
        /// The read index to be confirmed and applied, then the state machine to answer.
        READING,
        /// Only the answer.
        SETTLED,
    }

    /// What the request is.
    enum Kind {
        /// A command.
        WRITE,
        /// A command that is applied once, however often it is sent.
        SESSION_WRITE,
        /// A query.
        READ,
        /// A change of members.
        CHANGE,
        /// A change of leader.
        TRANSFER;

        /// Whether it may have an effect after it was sent to another node or proposed.
        boolean hasEffect() {
            return this != READ;
        }

        boolean isWrite() {
            return this == WRITE || this == SESSION_WRITE;
        }
    }

    /// The content of a request.
    ///
    /// @param level of a read
    /// @param awaitsResult whether [CommittedWrites] may extend its deadline
    record Content(
            GroupId group,
            Kind kind,
            ReadLevel level,
            Bytes payload,
            Reach reach,
            long deadlineNanos,
            boolean awaitsResult) {
        private static final long FORWARD_MICROS_MAX = 3_600_000_000L;

        /// A request with a fixed deadline.
        Content(
                GroupId group,
                Kind kind,
                ReadLevel level,
                Bytes payload,
                Reach reach,
                long deadlineNanos) {
            this(group, kind, level, payload, reach, deadlineNanos, /* awaitsResult= */ false);
        }

        static Content of(NodeInput.Write write) {
            return new Content(
                    write.group(),
                    Kind.WRITE,
                    ReadLevel.LINEARIZABLE,
                    write.command(),
                    write.reach(),
                    write.deadlineNanos(),
                    write.awaitsResult());
        }

        static Content of(NodeInput.SessionWrite write) {
            return new Content(
                    write.group(),
                    Kind.SESSION_WRITE,
                    ReadLevel.LINEARIZABLE,
                    write.payload(),
                    write.reach(),
                    write.deadlineNanos(),
                    write.awaitsResult());
        }

        static Content of(NodeInput.Read read) {
            return new Content(
                    read.group(),
                    Kind.READ,
                    read.level(),
                    read.query(),
                    read.reach(),
                    read.deadlineNanos());
        }

        static Content of(PeerMessage.Forward forward, long nowNanos) {
            Kind kind =
                    switch (forward.kind()) {
                        case WRITE -> Kind.WRITE;
                        case SESSION_WRITE -> Kind.SESSION_WRITE;
                        case READ -> Kind.READ;
                    };
            long remainingMicros = Math.min(forward.remainingMicros(), FORWARD_MICROS_MAX);
            return new Content(
                    forward.group(),
                    kind,
                    forward.level(),
                    forward.payload(),
                    Reach.REDIRECT,
                    nowNanos + remainingMicros * 1_000,
                    // a sender whose deadline is fixed cancels the write
                    /* awaitsResult= */ kind.isWrite());
        }
    }

    private final long id;
    private final @Nullable NodeId origin;
    private final long clientId;
    private final Content content;
    private final @Nullable GroupEntry entry;
    private final @Nullable GroupQuery query;

    private Stage stage = Stage.PARKED;
    private long parkedSinceNanos;
    private long extendedNanos;
    private @Nullable NodeId forwardedTo;
    private int hops;
    private LogPosition position = LogPosition.ZERO;
    private long stampMicros;
    private Served served;
    private long leaseTerm;
    private boolean leaseRefused;
    private @Nullable String doubt;

    private LockGate.@Nullable Need need;
    private RequestBatcher.@Nullable Batch batch;
    private boolean hasEnded;
    private boolean needsLeader;

    /// @param id unique on this node
    /// @param origin the node that forwarded it; null for a client of this node
    /// @param clientId the id that the sender gave it
    Request(long id, @Nullable NodeId origin, long clientId, Content content) {
        this.id = id;
        this.origin = origin;
        this.clientId = clientId;
        this.content = content;
        entry = content.kind() == Kind.SESSION_WRITE ? GroupEntry.decode(content.payload()) : null;
        query = content.kind() == Kind.READ ? GroupQuery.decode(content.payload()) : null;
        this.served = content.kind() == Kind.READ ? Served.LINEARIZABLE : Served.WRITTEN;
    }

    long id() {
        return id;
    }

    @Nullable NodeId origin() {
        return origin;
    }

    long clientId() {
        return clientId;
    }

    /// Lookup key for cancellation, made of the sender and its id: ids of different senders may be
    /// equal.
    long originKey() {
        return originKey(origin, clientId);
    }

    static long originKey(@Nullable NodeId origin, long clientId) {
        return clientId ^ (origin == null ? 0 : Long.reverse(origin.value()));
    }

    GroupId group() {
        return content.group();
    }

    Kind kind() {
        return content.kind();
    }

    ReadLevel level() {
        return content.level();
    }

    Bytes payload() {
        return content.payload();
    }

    /// The decoded payload of a session write; otherwise null.
    @Nullable GroupEntry entry() {
        return entry;
    }

    /// The decoded payload of a read; otherwise null.
    @Nullable GroupQuery query() {
        return query;
    }

    Reach reach() {
        return needsLeader ? Reach.FORWARD : content.reach();
    }

    /// Whether it is a read that any replica answers after the leader has confirmed it.
    boolean isConfirmedOnNearest() {
        return reach() == Reach.NEAREST
                && (served == Served.LINEARIZABLE || served == Served.LEASE);
    }

    /// A follower could not answer the read at once.
    void moveToLeader() {
        needsLeader = true;
    }

    long deadlineNanos() {
        return content.deadlineNanos() + extendedNanos;
    }

    boolean awaitsResult() {
        return content.awaitsResult();
    }

    /// By how much its deadline was extended.
    long extendedNanos() {
        return extendedNanos;
    }

    void extend(long nanos) {
        extendedNanos += nanos;
    }

    Stage stage() {
        return stage;
    }

    void batched() {
        stage = Stage.BATCHED;
    }

    void startedIn(RequestBatcher.Batch started) {
        batch = started;
    }

    /// It was answered or cancelled.
    void end() {
        leaveBatch();
        hasEnded = true;
    }

    private void leaveBatch() {
        if (batch != null) {
            batch.ended();
            batch = null;
        }
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void parked(long nowNanos) {
        stage = Stage.PARKED;
        forwardedTo = null;
        parkedSinceNanos = nowNanos;
    }

    long parkedSinceNanos() {
        return parkedSinceNanos;
    }

    void forwarded(NodeId to) {
        stage = Stage.FORWARDED;
        forwardedTo = to;
        hops++;
        if (kind() == Kind.READ) {
            leaveBatch(); // it may wait for a change
        }
    }

    /// The message that forwards the request.
    PeerMessage.Forward toForward(long nowNanos) {
        long remainingMicros = Math.max(0, deadlineNanos() - nowNanos) / 1_000;
        return new PeerMessage.Forward(
                id, group(), onTheWire(), level(), remainingMicros, payload());
    }

    /// Whether it may be forwarded again although the first attempt may have arrived.
    boolean maySendAgain() {
        return FrameType.of(onTheWire()).resend() == FrameType.Resend.SAFE;
    }

    /// Whether it is sent to a new leader without waiting for the reply of the earlier one.
    boolean followsLeader() {
        return switch (entry) {
            case null -> kind() == Kind.READ;
            case GroupEntry.SessionWrite _, GroupEntry.Transaction _, GroupEntry.Acknowledge _ ->
                    true;
            case GroupEntry.Move _, GroupEntry.Check _, GroupEntry.Malformed _ -> false;
        };
    }

    private PeerMessage.RequestKind onTheWire() {
        return switch (kind()) {
            case WRITE -> PeerMessage.RequestKind.WRITE;
            case SESSION_WRITE -> PeerMessage.RequestKind.SESSION_WRITE;
            case READ -> PeerMessage.RequestKind.READ;
            case CHANGE, TRANSFER -> throw new IllegalStateException(kind() + " is not forwarded");
        };
    }

    /// Marks the request as possibly applied: from now on only success is certain.
    void doubt(String why) {
        doubt = why;
    }

    /// The outcome to report. A refusal only concerns the last attempt, so after an uncertain one
    /// it becomes [Outcome.Unknown].
    Outcome withDoubt(Outcome outcome) {
        return doubt != null && outcome instanceof Outcome.Rejected last
                ? new Outcome.Unknown(doubt + "; then: " + last.sentence())
                : outcome;
    }

    /// The log time that a transaction, an effect or the hand-over of a vShard gives to an entry; 0
    /// for none.
    static long givenStamp(Entry entry) {
        GroupEntry decoded = GroupEntry.in(entry);
        if (decoded == null || decoded instanceof GroupEntry.SessionWrite) {
            return EffectCommands.revisionAt(
                    entry.payload(), decoded == null ? 0 : SessionCommand.COMMAND_OFFSET);
        }
        long afterMicros = decoded.afterMicros();
        return afterMicros == 0 ? 0 : afterMicros + 1;
    }

    /// The input that proposes it.
    RaftInput.Propose proposal() {
        return entry == null
                ? new RaftInput.Propose(id, Entry.Kind.COMMAND, payload(), 0)
                : new RaftInput.Propose(
                        id, Entry.Kind.SESSION_COMMAND, payload(), entry.afterMicros());
    }

    /// The other node for whose replica a read of this node is meant; null for any replica.
    @Nullable NodeId addressee() {
        return query instanceof RecordedQuery recorded && origin == null && reach() == Reach.FORWARD
                ? recorded.replica()
                : null;
    }

    /// Whether a read may go to the leader in place of the replica that it was sent to.
    boolean mayChangeReplica() {
        return reach() != Reach.HERE && !(query instanceof RecordedQuery);
    }

    /// Why no leader could take it.
    ///
    /// @param here this node's replica of the group; null if there is none
    String whyParked(@Nullable NodeId leader, @Nullable GroupReplica here, Turn turn) {
        if (here != null && here.raft().isLeader() && awaitsClock(here, turn)) {
            return "the leader of "
                    + group()
                    + " has not compared its clock with another node's yet";
        }
        if (here != null && here.raft().isLeader() && catalogIndex() > turn.catalogIndex()) {
            return "the write requires entry %d of the catalog, and the appliers of the leader of %s are at %d: every node needs one from its builder"
                    .formatted(catalogIndex(), group(), turn.catalogIndex());
        }
        if (awaitsMachine(here)) {
            return "the state machine of " + group() + " is being opened";
        }
        if (leader != null && (here == null || !here.raft().isLeader())) {
            return leader + ", which leads " + group() + ", cannot be reached from here";
        }
        return (leader == null ? "no leader is known for " : "another leader is elected for ")
                + group()
                + (here == null || here.applyStopped() == null ? "" : "; " + here.whyStopped());
    }

    /// See [SessionCommand#catalogIndex]. A leader appends no write that it could not apply.
    long catalogIndex() {
        return entry instanceof GroupEntry.SessionWrite write ? write.catalogIndex() : 0;
    }

    /// See [GroupReplica#wasOpened]. The steps of transactions are refused instead.
    boolean awaitsMachine(@Nullable GroupReplica here) {
        return here != null
                && !here.wasOpened()
                && here.raft().isLeader()
                && kind().isWrite()
                && transaction() == null;
    }

    /// Whether the leader would date it before it was sent (rule R14). The only replica of a group
    /// may have no node to compare its clock with.
    boolean awaitsClock(GroupReplica leader, Turn turn) {
        return kind().isWrite()
                && !turn.isClockConfirmed()
                && (origin() != null || clientId() > OwnAnswers.ID_MAX)
                && leader.raft().configuration().voters().size() > 1;
    }

    /// Why its outcome is unknown at its deadline.
    String whyUnknown() {
        if (stage == Stage.FORWARDED) {
            return forwardedTo + " did not answer in time";
        }
        if (extendedNanos > 0) {
            return "the write is in the log at " + position + " but was not applied in time";
        }
        return kind().isWrite()
                ? "the write is in the log at " + position + " but was not committed in time"
                : "the change was begun but did not end in time";
    }

    @Nullable NodeId forwardedTo() {
        return forwardedTo;
    }

    /// Number of times it was forwarded: limits loops between stale hints.
    int hops() {
        return hops;
    }

    void proposed(LogPosition at) {
        stage = Stage.PROPOSED;
        position = at;
    }

    void reading() {
        stage = Stage.READING;
    }

    /// The request has left all queues.
    void settled() {
        stage = Stage.SETTLED;
        leaveBatch();
    }

    /// The entry that carries the write, or the last one that the read includes.
    LogPosition position() {
        return position;
    }

    /// Log time of that entry.
    long stampMicros() {
        return stampMicros;
    }

    void position(LogPosition at, long stamp) {
        position = at;
        stampMicros = stamp;
    }

    /// The answer includes a later entry than the one that the read had to see.
    ///
    /// @param at null if it does not
    void waitedFor(@Nullable LogPosition at, long stamp) {
        if (at != null) {
            position(at, stamp);
        }
    }

    /// The guarantee that the answer carries.
    Served served() {
        return served;
    }

    void served(Served as) {
        served = as;
    }

    // ---- transactions ----

    /// The step of a transaction that it carries; null for none.
    @Nullable TransactionEntry transaction() {
        return entry instanceof GroupEntry.Transaction(TransactionEntry step) ? step : null;
    }

    /// Whether locks are held until it is done. No limit on load refuses it, since waiting requests
    /// could then block their own release (rule R34).
    boolean leadsToRelease() {
        return query instanceof GroupQuery.Slots(SlotQuery.UnderGrant _)
                || (transaction() != null && !(transaction() instanceof TransactionEntry.Lock));
    }

    /// What it waits for at the gate; null if it need not pass the gate.
    LockGate.@Nullable Need need() {
        return need;
    }

    void needs(LockGate.Need slots) {
        need = slots;
    }

    /// Its entry of this log time was not applied, because transactions use some of its slots.
    void metLock(SlotSet slots, long entryMicros) {
        if (need == null) {

            need =
                    new LockGate.Need(
                            slots,
                            new Age(entryMicros, 0),
                            null,
                            entry instanceof GroupEntry.Move ? slots.vshards().getFirst() : null);
        } else if (need.lock() == null && !need.slots().containsAll(slots)) {
            // another run of a transaction's body may use other slots
            need = new LockGate.Need(need.slots().union(slots), need.age(), null, need.moving());
        }
    }

    void gated() {
        stage = Stage.GATED;
    }

    void evaluating() {
        stage = Stage.EVALUATING;
    }

    // ---- reads on a lease ----------------------------------------------------------------------

    /// Whether a leader's lease suffices, without a quorum.
    boolean mayUseLease() {
        return level() instanceof ReadLevel.Lease && !leaseRefused;
    }

    /// The read relies on the lease of the leader of this term.
    void restsOnLease(long term) {
        leaseTerm = term;
    }

    /// The term whose lease must still hold when the answer is ready; 0 for none.
    long leaseTerm() {
        return leaseTerm;
    }

    /// The lease ended during the read: the answer may be stale, and the next attempt asks a
    /// quorum.
    void leaseEnded() {
        leaseTerm = 0;
        leaseRefused = true;
    }
}
