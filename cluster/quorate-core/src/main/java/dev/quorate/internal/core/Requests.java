package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.Request.Kind;
import dev.quorate.internal.core.Request.Stage;
import dev.quorate.internal.raft.Raft;
import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.transaction.LockStatusCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Routes each request to a replica or node that can serve it, and ensures that each gets exactly
/// one answer.
///
/// A request is *parked* while no leader of its group is known, *forwarded* to another node,
/// *gated* behind locks, *evaluating*, *proposed*, or *reading*. A write is reported as not applied
/// only when that is certain; a write that was given to a leader ends as applied, as refused by the
/// log, or as unknown (rule R21).
final class Requests {
    /// Client id of the node's own requests whose answer is not needed.
    static final long NODE_ITSELF = Long.MIN_VALUE;

    /// A write that has waited so long for a lock is refused this long before its deadline. If it
    /// got the lock at the last moment, its outcome would be unknown.
    private static final long LONG_GATED_NANOS = 3_000_000_000L;

    private static final long COMMIT_NANOS = 2_000_000_000;

    private static final int HOPS_MAX = 4;
    private static final long SWEEP_NANOS = 20_000_000;

    private final Turn turn;
    private final GroupDirectory directory;
    private final NodeConfig.NodeLimits limits;
    private final OwnAnswers own;
    private final CommittedWrites committed;
    private final RequestTable table = new RequestTable();
    private final RequestTable byOrigin = new RequestTable(Request::originKey);
    private final ArrayDeque<Request> reroutes = new ArrayDeque<>();
    private final RequestBatcher writes = new RequestBatcher();
    private final RequestBatcher reads = new RequestBatcher();
    private final HeldReplies unsent = new HeldReplies();
    private long lastId;
    private long nextSweepNanos;
    private @Nullable String closed;

    /// @param idsAfter first request id minus one; random, because a peer may still answer a
    ///   request that this node sent before a restart, and that must not match a new one
    /// @param own receives the answers to the node's own requests
    Requests(
            Turn turn,
            GroupDirectory directory,
            NodeConfig.NodeLimits limits,
            long idsAfter,
            OwnAnswers own) {
        this.own = own;
        this.turn = turn;
        this.lastId = idsAfter;
        this.directory = directory;
        this.limits = limits;
        this.committed = new CommittedWrites(turn, directory);
    }

    /// Accepts a new request and routes it.
    ///
    /// @param origin the node that forwarded it; null for a client of this node
    void accept(@Nullable NodeId origin, long clientId, Request.Content content) {
        Request request = admit(origin, clientId, content);
        if (request != null) {
            route(request);
        }
    }

    /// Like [#accept], for a client's request, which may wait for others.
    ///
    /// @param check gives the refusal of an invalid request, and otherwise null
    void acceptInBatch(
            @Nullable NodeId origin,
            long clientId,
            Request.Content content,
            Function<Request, @Nullable Outcome> check) {
        Request request = new Request(++lastId, origin, clientId, content);
        Outcome refusal = check.apply(request);
        if (refusal != null) {
            answer(request, refusal);
        }
        if (refusal != null || admit(request) == null) {
            return;
        }
        boolean needsNoPeer =
                request.kind() == Kind.READ && !(request.level() instanceof ReadLevel.Linearizable);
        if (needsNoPeer
                || request.group().equals(GroupId.METADATA)
                || (request.kind() == Kind.READ ? reads : writes)
                        .startsNow(request, turn.now().nanos())) {
            route(request);
        }
    }

    int missingInBatch(boolean isWrite) {
        return (isWrite ? writes : reads).missing();
    }

    void limitBatches(BatchLimits batches) {
        writes.limit(batches);
        reads.limit(batches);
    }

    /// Routes the requests that have waited enough. Called once, at the end of each turn.
    void startBatches() {
        writes.besides(reads, turn.now().nanos());
        writes.release(turn.now().nanos(), this::route);
        reads.release(turn.now().nanos(), this::route);
    }

    /// An id that no request has.
    long nextId() {
        return ++lastId;
    }

    /// Accepts a new request if there is room for it, else refuses it.
    @Nullable Request admit(@Nullable NodeId origin, long clientId, Request.Content content) {
        return admit(new Request(++lastId, origin, clientId, content));
    }

    private @Nullable Request admit(Request request) {
        if (closed != null) {
            refuse(request, Code.STOPPING, Retry.LATER, null, closed);
            return null;
        }
        // the node's own requests have not passed the other checks
        String tooLarge = RequestCheck.sizeProblem(request.payload());
        if (tooLarge != null) {
            refuse(request, Code.INVALID, Retry.NEVER, null, tooLarge);
            return null;
        }
        if (!table.hasRoomFor(request, limits)) {
            refuse(
                    request,
                    Code.OVERLOADED,
                    Retry.LATER,
                    null,
                    "this node already has %d requests of %d bytes in progress; try again later"
                            .formatted(table.size(), table.payloadBytes()));
            return null;
        }
        if (table.size() == 0) {
            nextSweepNanos = turn.now().nanos() + SWEEP_NANOS;
        }
        table.add(request);
        byOrigin.add(request);
        request.parked(turn.now().nanos());
        return request;
    }

    @Nullable Request find(long id) {
        return table.find(id);
    }

    /// When [#sweep] or [#startBatches] must be called next.
    long nextDeadlineNanos() {
        return table.size() == 0
                ? turn.now().nanos() + NodeCore.FOREVER_NANOS
                : writes.earlierNanos(reads.earlierNanos(nextSweepNanos));
    }

    /// Routes a request, or parks it.
    void route(Request request) {
        GroupReplica group = directory.hosted(request.group());
        NodeId addressee = request.addressee();
        if (addressee != null) {
            forward(request, addressee);
        } else if (group == null) {
            routeElsewhere(request);
        } else if (prefersLeader(request, group)) {
            redirect(request, group.leader());
        } else if (!group.serves(request.kind())) {
            refuse(request, Code.STOPPING, Retry.LATER, null, group.whyStopped());
        } else if (request.kind() == Kind.READ && group.reads().answersAtOnce(request)) {
            directory.touched(group);
        } else if (group.raft().isLeader()) {
            directory.touched(group);
            routeHere(request, group);
        } else if (mayReadHere(request, group)) {
            directory.touched(group);
            group.read(request);
        } else {
            redirect(request, group.leader());
        }
    }

    /// Whether a read goes to the leader whatever its level, because this follower's state machine
    /// cannot answer, or has not caught up since it was opened.
    private static boolean prefersLeader(Request request, GroupReplica group) {
        Raft raft = group.raft();
        return request.kind() == Kind.READ
                && !raft.isLeader()
                && group.leader() != null
                && (!group.serves(Kind.READ)
                        || raft.isApplyStalled()
                        || (!group.hasCaughtUp() && raft.isBehind()))
                && request.mayChangeReplica();
    }

    private void routeHere(Request request, GroupReplica group) {
        if (request.query() instanceof GroupQuery.LockStatus) {
            GroupLocks locks = group.locks();
            Bytes status =
                    LockStatusCodec.encode(
                            locks == null ? null : locks.describe(turn.now().nanos()));
            answer(
                    request,
                    new Outcome.Applied(
                            group.id(), LogPosition.ZERO, 0, Outcome.Served.LOCAL, status));
        } else if (request.kind() == Kind.READ) {
            group.read(request);
        } else if (!group.raft().takesProposals()
                || request.awaitsClock(group, turn)
                || request.catalogIndex() > turn.catalogIndex()
                || request.awaitsMachine(group)) {
            request.parked(turn.now().nanos());
            if (request.catalogIndex() > turn.catalogIndex()
                    && request.catalogIndex() <= directory.metadataIndex()) {
                group.awaitCatalog(request.catalogIndex());
            }
        } else {
            String shortage =
                    turn.admission()
                            .shortage(
                                    request,
                                    (long) limits.rememberedMax() * group.share(),
                                    turn.now().wallMicros());
            if (shortage != null) {
                refuse(request, Code.OVERLOADED, Retry.LATER, null, shortage);
            } else if (request.need() == null && request.transaction() == null) {
                group.propose(request);
            } else {
                proposeWithLocks(request, group);
            }
        }
    }

    private void proposeWithLocks(Request request, GroupReplica group) {
        GroupLocks locks = group.locks();
        if (locks != null) {
            locks.propose(request);
        } else if (group.reads().appliedTerm() == 0) {
            refuse(
                    request,
                    Code.OVERLOADED,
                    Retry.LATER,
                    null,
                    "the state machine of " + group.id() + " is being opened");
        } else {
            refuse(
                    request,
                    Code.UNSUPPORTED,
                    Retry.NEVER,
                    null,
                    "the state machine of "
                            + group.id()
                            + " supports no transactions: it must implement"
                            + " TransactionalStateMachine");
        }
    }

    /// Whether this follower may answer the read after asking its leader for the read index.
    private static boolean mayReadHere(Request request, GroupReplica group) {
        return request.kind() == Kind.READ
                && (request.reach() == Reach.HERE
                        || (request.reach() == Reach.NEAREST
                                && group.isCurrent()
                                && !group.raft().isSlow()))
                && group.leader() != null;
    }

    private void routeElsewhere(Request request) {
        NodeId member = directory.member(request.group());
        NodeId leader = directory.leader(request.group());
        // clients are redirected to a leader only (rule R21); the node itself may ask any member
        NodeId next = leader == null && request.reach() != Reach.REDIRECT ? member : leader;
        if (next != null && !next.equals(request.forwardedTo())) {
            redirect(request, next);
        } else if (directory.mayExist(request.group())) {
            request.parked(turn.now().nanos());
        } else {
            // the vShards of a removed group are in others now
            refuse(
                    request,
                    Code.NO_SUCH_GROUP,
                    directory.wasRemoved(request.group()) ? Retry.LATER : Retry.NEVER,
                    null,
                    "there is no group " + request.group() + " in this cluster");
        }
    }

    private void redirect(Request request, @Nullable NodeId leader) {
        if (leader == null) {
            if (request.stage() != Stage.PARKED) {
                request.parked(turn.now().nanos());
            }
        } else if (request.origin() != null || request.reach() == Reach.REDIRECT) {
            refuse(
                    request,
                    Code.NOT_LEADER,
                    Retry.REDIRECT,
                    leader,
                    leader + " leads " + request.group());
        } else if (request.hops() >= HOPS_MAX) {
            refuse(
                    request,
                    Code.NO_LEADER,
                    Retry.LATER,
                    null,
                    "the nodes do not agree yet on the leader of " + request.group());
        } else {
            forward(request, leader);
        }
    }

    private void forward(Request request, NodeId leader) {
        request.forwarded(leader);
        turn.emit(new NodeEffect.Send(leader, request.toForward(turn.now().nanos())));
    }

    /// Handles the answer of the node to which a request was forwarded.
    void answered(NodeId from, PeerMessage.Answer answer) {
        Request request = table.find(answer.requestId());
        if (request == null || !from.equals(request.forwardedTo())) {
            return;
        }
        if (answer.outcome() instanceof Outcome.Rejected rejected
                && rejected.code() == Code.NOT_LEADER) {
            request.parked(turn.now().nanos());
            NodeId leader = rejected.leader();
            GroupReplica here = directory.hosted(request.group());
            if (here != null && here.raft().isLeader()) {
                reroutes.add(request); // this node was elected while the request was there
            } else if (leader != null && !leader.equals(from)) {
                redirect(request, leader);
            }
        } else {
            answer(request, answer.outcome());
        }
    }

    /// The node to which a write was forwarded reports that it only waits for the state machine.
    void pending(NodeId from, long requestId) {
        Request request = table.find(requestId);
        if (request != null) {
            committed.renewed(from, request);
        }
    }

    /// Whether a request of this node is still open because its deadline was extended.
    boolean isExtended(long clientId) {
        Request request = byOrigin.find(Request.originKey(null, clientId));
        return request != null && request.origin() == null && request.extendedNanos() > 0;
    }

    /// Cancels a request for its client or the node that forwarded it. An entry in the log stays;
    /// anything else is dropped, also on the node to which the request was forwarded.
    ///
    /// @param origin the node that forwarded the request; null for a client of this node
    void cancelled(@Nullable NodeId origin, long clientId) {
        Request request = byOrigin.find(Request.originKey(origin, clientId));
        if (request != null
                && request.clientId() == clientId
                && Objects.equals(origin, request.origin())) {
            cancelForwarded(request);
            forget(request);
        }
    }

    /// A request that was forwarded has not left this node, so it was certainly not applied.
    void notSent(NodeInput.NotSent failure) {
        Request request = table.find(failure.requestId());
        if (request == null || !failure.to().equals(request.forwardedTo())) {
            return;
        }
        if (failure.isLinked()) {
            refuse(
                    request,
                    Code.OVERLOADED,
                    Retry.LATER,
                    null,
                    "the send queue to " + failure.to() + " is full; try again later");
        } else {
            // another node may be elected soon
            request.parked(turn.now().nanos());
        }
    }

    /// The link to a node broke: requests forwarded there may or may not have arrived.
    void linkDown(NodeId peer) {
        table.forEach(request -> {
            if (request.stage() == Stage.FORWARDED && peer.equals(request.forwardedTo())) {
                linkLost(request, peer);
            }
        });
    }

    private void linkLost(Request request, NodeId peer) {
        String detail = "the link to " + peer + " broke while the request was in progress there";
        if (!request.maySendAgain()) {
            answer(request, new Outcome.Unknown(detail));
            return;
        }
        if (request.kind().hasEffect()) {
            request.doubt(detail);
        }
        request.parked(turn.now().nanos());
    }

    /// The link to a node is back: its replies are sent, and requests parked for its groups are
    /// routed again.
    void linkUp(NodeId peer) {
        unsent.take(peer).forEach(reply -> turn.emit(new NodeEffect.Send(peer, reply)));
        table.forEach(request -> {
            if (request.stage() == Stage.PARKED && peer.equals(leaderOf(request.group()))) {
                retry(request);
            }
        });
    }

    /// A replica refused a request.
    void rejected(long requestId, RaftEffect.Reason reason) {
        Request request = table.find(requestId);
        if (request == null) {
            return;
        }
        switch (reason) {
            case OVERLOADED ->
                    refuse(
                            request,
                            Code.OVERLOADED,
                            Retry.LATER,
                            null,
                            request.group() + " has too many uncommitted entries");
            case NOT_LEADER -> {
                if (request.kind().isWrite() || request.kind() == Kind.READ) {
                    retry(request);
                } else {
                    redirect(request);
                }
            }
            case CHANGE_UNDER_WAY ->
                    refuse(
                            request,
                            Code.CHANGE_UNDER_WAY,
                            Retry.LATER,
                            null,
                            "another change of " + request.group() + " is under way");
            case NOT_CAUGHT_UP ->
                    refuse(
                            request,
                            Code.REFUSED,
                            Retry.LATER,
                            null,
                            "a replica that is to vote in "
                                    + request.group()
                                    + " is not a learner that has caught up");
        }
    }

    /// Answers with a redirect to the leader, because this node cannot forward the request.
    void redirect(Request request) {
        NodeId leader = leaderOf(request.group());
        if (leader == null) {
            unserved(
                    request,
                    Code.NO_LEADER,
                    Retry.LATER,
                    "no leader is known for " + request.group());
        } else {
            refuse(
                    request,
                    Code.NOT_LEADER,
                    Retry.REDIRECT,
                    leader,
                    leader + " leads " + request.group());
        }
    }

    private @Nullable NodeId leaderOf(GroupId id) {
        GroupReplica group = directory.hosted(id);
        return group == null ? directory.leader(id) : group.leader();
    }

    /// Routes a request again at the end of the step; it was certainly not applied. Its wait for a
    /// leader restarts, so that a [#sweep] before then does not refuse it.
    void retry(Request request) {
        request.parked(turn.now().nanos());
        reroutes.add(request);
    }

    /// Routes a read again, unless it has ended.
    void repeatRead(long requestId) {
        Request request = table.find(requestId);
        if (request != null && request.stage() == Stage.SETTLED) {
            retry(request);
        }
    }

    /// The leader of a group is known: its parked requests are routed again.
    void leaderKnown(GroupId group) {
        table.forEach(request -> {
            if (request.stage() == Stage.PARKED && request.group().equals(group)) {
                retry(request);
            } else if (request.stage() == Stage.FORWARDED
                    && request.group().equals(group)
                    && request.followsLeader()
                    && !Objects.equals(request.forwardedTo(), leaderOf(group))) {
                // the earlier leader may have died, and its link fails only seconds later
                if (request.kind().hasEffect()) {
                    request.doubt(request.forwardedTo() + " does not lead " + group + " any more");
                }
                retry(request);
            }
        });
    }

    /// This node's clock may be confirmed now: the writes that have waited for that continue.
    void clockChanged() {
        table.forEach(request -> {
            if (request.stage() == Stage.PARKED && request.kind().isWrite()) {
                reroutes.add(request);
            }
        });
    }

    /// The appliers have advanced: the writes that have waited for them continue.
    void catalogChanged() {
        table.forEach(request -> {
            if (request.stage() == Stage.PARKED && request.catalogIndex() > 0) {
                reroutes.add(request);
            }
        });
    }

    /// Routes the requests collected by [#retry] and [#leaderKnown], which are called while a
    /// replica is in the middle of a step.
    void reroute() {
        for (int rounds = reroutes.size(); rounds > 0; rounds--) {
            Request request = reroutes.removeFirst();
            if (table.find(request.id()) != null && request.stage() == Stage.PARKED) {
                route(request);
            }
        }
    }

    boolean mustReroute() {
        return !reroutes.isEmpty();
    }

    /// Answers requests that have waited too long.
    void sweep() {
        long now = turn.now().nanos();
        unsent.expire(now);
        if (table.size() == 0 || now - nextSweepNanos < 0) {
            return;
        }
        nextSweepNanos = now + SWEEP_NANOS;
        table.forEach(request -> sweep(now, request));
    }

    private void sweep(long now, Request request) {
        committed.renewIfDue(request);
        boolean late = now - request.deadlineNanos() >= 0;
        switch (request.stage()) {
            case BATCHED -> {} // it starts within milliseconds
            case PARKED -> {
                boolean isOver = now + forwardMarginNanos(request) - request.deadlineNanos() >= 0;
                if (!isOver && request.awaitsMachine(directory.hosted(request.group()))) {
                    request.parked(now); // this is no wait for a leader
                } else if (isOver || now - request.parkedSinceNanos() >= limits.leaderWaitNanos()) {
                    unserved(
                            request,
                            Code.NO_LEADER,
                            Retry.LATER,
                            request.whyParked(
                                    leaderOf(request.group()),
                                    directory.hosted(request.group()),
                                    turn));
                }
            }
            case GATED -> {
                GroupReplica group = directory.hosted(request.group());
                if (group != null
                        && now + marginNanos(now, request) - request.deadlineNanos() >= 0) {
                    refuse(
                            request,
                            Code.TIMEOUT,
                            Retry.LATER,
                            null,
                            Objects.requireNonNull(group.locks()).obstacleOf(request));
                }
            }
            case EVALUATING -> {
                if (now + forwardMarginNanos(request) - request.deadlineNanos() >= 0) {
                    unserved(
                            request,
                            Code.TIMEOUT,
                            Retry.LATER,
                            "the leader of "
                                    + request.group()
                                    + " has not run the message in time");
                }
            }
            case READING, SETTLED -> {
                if (late) {
                    unserved(
                            request, Code.TIMEOUT, Retry.NOW, "the read was not confirmed in time");
                }
            }
            case FORWARDED, PROPOSED -> {
                if (late) {
                    cancelForwarded(request);
                    expire(request);
                }
            }
        }
    }

    /// How long before its deadline a request at the gate is refused.
    private static long marginNanos(long now, Request request) {
        if (now - request.parkedSinceNanos() >= LONG_GATED_NANOS
                && request.transaction() == null
                && Objects.requireNonNull(request.need()).moving() == null) {
            return COMMIT_NANOS;
        }
        return forwardMarginNanos(request);
    }

    /// A node that has forwarded a request must learn in time that it was not applied.
    private static long forwardMarginNanos(Request request) {
        return request.origin() == null ? 0 : 3 * SWEEP_NANOS;
    }

    /// Refuses a request that may have failed for lack of a quorum.
    private void unserved(Request request, Code code, Retry retry, String why) {
        String quorum = directory.lostQuorum(request.group());
        Outcome.Cause cause = quorum.isEmpty() ? Outcome.Cause.OTHER : Outcome.Cause.NO_QUORUM;
        answer(request, new Outcome.Rejected(code, retry, null, joined(why, quorum), cause));
    }

    private static String joined(String why, String quorum) {
        return quorum.isEmpty() ? why : why + "; " + quorum;
    }

    /// Cancels a forwarded request on the other node, whose clock may be slower.
    private void cancelForwarded(Request request) {
        NodeId worker = request.forwardedTo();
        if (request.stage() == Stage.FORWARDED && worker != null) {
            turn.emit(new NodeEffect.Send(worker, new PeerMessage.Cancel(request.id())));
        }
    }

    private void expire(Request request) {
        if (request.kind().hasEffect()) {
            answer(
                    request,
                    new Outcome.Unknown(
                            joined(request.whyUnknown(), directory.lostQuorum(request.group()))));
        } else {
            unserved(
                    request,
                    Code.TIMEOUT,
                    Retry.NOW,
                    request.forwardedTo() + " did not answer in time");
        }
    }

    /// Answers all requests of a group whose replica has halted or left.
    void failAll(GroupReplica group, String why) {
        table.forEach(request -> {
            if (request.group().equals(group.id())) {
                fail(request, why);
            }
        });
    }

    /// Answers all requests and refuses later ones, because the node has failed.
    void close(String why) {
        closed = why;
        table.forEach(request -> fail(request, why));
    }

    private void fail(Request request, String why) {
        boolean mayBeApplied =
                request.kind().hasEffect()
                        && (request.stage() == Stage.PROPOSED
                                || request.stage() == Stage.FORWARDED);
        if (mayBeApplied) {
            answer(request, new Outcome.Unknown(why));
        } else {
            refuse(request, Code.STOPPING, Retry.LATER, null, why);
        }
    }

    private void refuse(
            Request request, Code code, Retry retry, @Nullable NodeId leader, String sentence) {
        answer(request, new Outcome.Rejected(code, retry, leader, sentence));
    }

    /// Ends a request.
    void answer(Request request, Outcome known) {
        forget(request);
        Outcome outcome = request.withDoubt(known);
        NodeId origin = request.origin();
        if (request.clientId() <= OwnAnswers.ID_MAX && origin == null) {
            own.add(request.clientId(), outcome);
            return;
        }
        if (origin == null) {
            turn.emit(new NodeEffect.Reply(request.clientId(), outcome));
            return;
        }
        PeerMessage.Answer reply = new PeerMessage.Answer(request.clientId(), outcome);
        if (directory.reaches(origin)) {
            turn.emit(new NodeEffect.Send(origin, reply));
        } else {
            unsent.add(origin, reply, request.deadlineNanos());
        }
    }

    private void forget(Request request) {
        request.end();
        table.remove(request);
        byOrigin.remove(request);
        GroupReplica group = directory.hosted(request.group());
        if (group != null) {
            group.forget(request);
        }
    }
}
