package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.Invariants;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.invariant.BoundedReadCheck;
import dev.quorate.internal.sim.operator.Operator;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Sends the operations of clients to nodes, retries them, and reports their outcome. Checks that
/// every request is answered exactly once and in time, and that the answer keeps the requested
/// guarantees.
public final class RequestClient implements SimNode.Clients {
    private static final int ATTEMPTS_MAX = 20;

    /// One operation of a client, including all its attempts.
    interface Request {
        GroupId group();

        /// The command or the query.
        Bytes body();

        /// The requested freshness of a read; null for a write.
        @Nullable ReadLevel level();

        /// The session of a write; null if the write must not be retried after an unknown outcome.
        @Nullable SessionKey session();

        /// The node that gets the first attempt and forwards it to the leader; null for a random
        /// node, which may also redirect it.
        default @Nullable NodeId through() {
            return null;
        }

        /// Reports the result.
        void answered(NodeId by, Outcome.Applied how);

        /// Reports that the operation was given up and has no effect.
        void refused();

        /// Reports that the operation was given up and may still take effect. For a read this is
        /// the same as [#refused].
        void inDoubt();

        /// Offers the rejection of an attempt.
        ///
        /// @return whether the client handles it, so that the operation has ended
        default boolean takesRejection(Outcome.Rejected refusal) {
            return false;
        }
    }

    /// An operation in progress.
    ///
    /// @param mayGiveUp whether the number of attempts is limited
    /// @param deadlineNanos simulated time by which the node must have answered
    /// @param inDoubt whether an earlier attempt may have taken effect
    private record Attempt(
            Request request,
            boolean mayGiveUp,
            long calledNanos,
            long deadlineNanos,
            int number,
            NodeId node,
            GroupId group,
            boolean inDoubt) {
        Attempt again(NodeId to, GroupId owner, long nextDeadlineNanos) {
            return new Attempt(
                    request, mayGiveUp, calledNanos, nextDeadlineNanos, number, to, owner, inDoubt);
        }

        Attempt retried() {
            return new Attempt(
                    request, mayGiveUp, calledNanos, 0, number + 1, node, group, inDoubt);
        }

        Attempt retriedInDoubt() {
            return new Attempt(request, mayGiveUp, calledNanos, 0, number + 1, node, group, true);
        }

        boolean isRead() {
            return request.level() != null;
        }
    }

    private final World world;
    private final List<SimNode> nodes;
    private final Operator operator;
    private final Invariants invariants;
    private final BoundedReadCheck staleness;
    private final SessionWrites sessions;
    private final Prng random;
    private final TreeMap<Long, Attempt> pending = new TreeMap<>();
    private final TreeMap<Long, Attempt> waiting = new TreeMap<>();
    private final TreeMap<Long, Consumer<Outcome>> single = new TreeMap<>();
    private long lastWait;
    private long lastRequest;
    private boolean retriesStopped;
    private final Map<Outcome.Served, Long> served = new EnumMap<>(Outcome.Served.class);
    private final Map<Outcome.Code, Long> refused = new EnumMap<>(Outcome.Code.class);
    private long logTimeMicros;
    private long applied;
    private long rejected;
    private long unknown;

    /// @param nodes all nodes; the caller adds them later
    public RequestClient(
            World world, Invariants invariants, List<SimNode> nodes, Operator operator) {
        this.world = world;
        this.invariants = invariants;
        this.nodes = nodes;
        this.operator = operator;
        random = world.random.fork();
        staleness = new BoundedReadCheck(world);
        sessions = new SessionWrites(world, nodes, () -> ++lastRequest);
    }

    /// Sends an operation with a limited number of attempts.
    void send(Request request) {
        // each way of retrying has checks that the other lacks
        if (request.session() != null
                && world.firstBuild == World.NEW_BUILD
                && (!world.isHarsh() || random.nextBoolean())) {
            sessions.send(request);
        } else {
            begin(request, true);
        }
    }

    /// Sends one request, which is neither retried nor part of a history.
    ///
    /// @param request creates it from its id
    /// @param then not called if the node crashes
    public void sendOnce(NodeId to, LongFunction<NodeInput> request, Consumer<Outcome> then) {
        single.put(++lastRequest, then);
        node(to).post(request.apply(lastRequest));
    }

    /// Sends an operation and retries it until there is an answer.
    void sendUntilAnswered(Request request) {
        begin(request, false);
    }

    private void begin(Request request, boolean mayGiveUp) {
        NodeId through = request.through();
        NodeId to = through != null ? through : random.pick(nodes).id();
        GroupId group = request.group();
        send(new Attempt(request, mayGiveUp, world.nowNanos(), 0, 1, to, group, false), to);
    }

    /// Whether operations end after their current attempt, except those of [#sendUntilAnswered].
    void stopRetries(boolean soon) {
        retriesStopped = soon;
    }

    /// Calls the action for every operation that has no answer and may still take effect.
    void forEachOpen(Consumer<Request> action) {
        sessions.forEachOpen(action);
        pending.values().forEach(attempt -> action.accept(attempt.request));
        waiting.values().forEach(attempt -> action.accept(attempt.request));
    }

    /// The group of a register or list, as some node sees it.
    GroupId groupOf(long number) {
        MetadataView view =
                world.shardsMove ? nodes.get((int) (lastRequest % nodes.size())).view() : null;
        GroupId owner = view == null ? null : view.routing().groupOf(new VShardId((int) number));
        return owner == null ? new GroupId(1 + number % world.config.groups()) : owner;
    }

    /// Whether a read at this level must be linearizable. Reads by lease depend on correct clocks.
    boolean isExact(ReadLevel level) {
        return level instanceof ReadLevel.Linearizable
                || (level instanceof ReadLevel.Lease && world.leasesAreTrusted());
    }

    // ---- requests ------------------------------------------------------------------------------

    /// Sends an attempt to the hinted node, or to a random one.
    private void send(Attempt attempt, @Nullable NodeId hint) {
        NodeId to = hint != null ? hint : random.pick(nodes).id();
        SimNode node = node(to);
        if (!node.isUp()) {
            retryLater(attempt.retried(), 10_000_000L, null);
            return;
        }
        long id = ++lastRequest;
        long timeoutNanos = random.nextLong(200_000_000L, 2_000_000_000L);
        GroupId group = attempt.request.group();
        Attempt sent = attempt.again(to, group, world.nowNanos() + timeoutNanos);
        pending.put(id, sent);
        node.post(input(id, node, sent, node.now().nanos() + timeoutNanos));
        world.events.after(timeoutNanos, () -> requireAnswer(id, to, world.nowNanos()));
        world.mayAbandon(() -> abandon(id));
    }

    private void abandon(long id) {
        Attempt attempt = pending.remove(id);
        if (attempt != null) {
            // the reply may precede the cancellation
            single.put(id, _ -> {});
            node(attempt.node).post(new NodeInput.Cancel(id));
            unknown(attempt);
        }
    }

    private NodeInput input(long id, SimNode node, Attempt attempt, long deadlineNanos) {
        Request request = attempt.request;
        Reach reach =
                request.through() != null || random.chance(0.7) ? Reach.FORWARD : Reach.REDIRECT;
        GroupId group = attempt.group;
        ReadLevel level = request.level();
        if (level != null) {
            Reach readReach = random.chance(0.3) ? Reach.HERE : reach;
            return new NodeInput.Read(id, group, request.body(), level, deadlineNanos, readReach);
        }
        SessionKey session = request.session();
        boolean isNewer = node.storage.build >= World.NEW_BUILD && random.nextBoolean();
        Bytes command = isNewer ? world.machines.inNewerForm(request.body()) : request.body();
        return session == null
                ? new NodeInput.Write(id, group, command, deadlineNanos, reach)
                : new NodeInput.SessionWrite(
                        id,
                        group,
                        new SessionCommand(session, command).encode(),
                        deadlineNanos,
                        reach);
    }

    /// Fails if a request has no answer after its deadline. Allows some time for lanes and pauses.
    private void requireAnswer(long id, NodeId to, long sinceNanos) {
        SimNode node = node(to);
        if (!pending.containsKey(id)) {
            return;
        }
        // a wild clock can run at a third of the normal speed, and the node measures its deadline
        // by it
        long timeoutNanos = world.clocksAreWild() ? 12_000_000_000L : 3_000_000_000L;
        if (node.mayAnswerLate() || world.nowNanos() - sinceNanos < timeoutNanos) {
            long since = node.mayAnswerLate() ? world.nowNanos() : sinceNanos;
            world.events.after(500_000_000L, () -> requireAnswer(id, to, since));
            return;
        }
        throw world.stuck("request " + id + " has no answer: " + pending.get(id));
    }

    // ---- answers -------------------------------------------------------------------------------

    @Override
    public void reply(NodeId node, NodeEffect.Reply reply) {
        if (reply.requestId() < 0) {
            operator.replied(reply.requestId());
            return;
        }
        Consumer<Outcome> then = single.remove(reply.requestId());
        if (then != null) {
            then.accept(reply.outcome());
            return;
        }
        boolean isOfApplication = world.application != null && reply.requestId() > lastRequest;
        if (isOfApplication || sessions.reply(reply.requestId(), reply.outcome())) {
            applied += reply.outcome() instanceof Outcome.Applied ? 1 : 0;
            return;
        }
        Attempt attempt = pending.remove(reply.requestId());
        if (attempt == null) {
            throw world.unsafe(node + " answered request " + reply.requestId() + " twice");
        }
        switch (reply.outcome()) {
            case Outcome.Applied done -> {
                applied++;
                served.merge(done.served(), 1L, Long::sum);
                requireServed(node, attempt, done);
                if (!attempt.isRead()) {
                    GroupId group = attempt.group;
                    world.requireLogTime(done.stampMicros());
                    if (done.served() == Outcome.Served.WRITTEN
                            && !invariants.hadSoleVoter(group, done.at())) {
                        world.requireDatedAfter(attempt.calledNanos, done.stampMicros());
                    }
                    logTimeMicros = Math.max(logTimeMicros, done.stampMicros());
                    invariants.acknowledged(group, done.at());
                    staleness.acknowledged(group, done.at().index(), world.nowNanos());
                }
                attempt.request.answered(node, done);
            }
            case Outcome.Rejected refusal -> rejected(attempt, refusal);
            case Outcome.Unknown _ -> unknown(attempt);
        }
    }

    @Override
    public void crashed(NodeId node) {
        sessions.crashed(node);
        List<Long> lost = new ArrayList<>();
        pending.forEach((id, attempt) -> {
            if (attempt.node.equals(node)) {
                lost.add(id);
            }
        });
        for (long id : lost) {
            Attempt attempt = pending.remove(id);
            if (attempt != null) {
                unknown(attempt);
            }
        }
    }

    /// Checks that the answer keeps the requested guarantees.
    private void requireServed(NodeId node, Attempt attempt, Outcome.Applied done) {
        ReadLevel level = attempt.request.level();
        boolean fits =
                switch (done.served()) {
                    case WRITTEN -> level == null;
                    case REPEATED -> attempt.request.session() != null;
                    case LINEARIZABLE -> level != null;
                    case LEASE -> level instanceof ReadLevel.Lease;
                    case BOUNDED -> level instanceof ReadLevel.Bounded;
                    case LOCAL -> level instanceof ReadLevel.Local;
                };
        if (!fits || !done.group().equals(attempt.group)) {
            throw world.unsafe(
                    node + " answered " + done.served() + " by " + done.group() + " to " + attempt);
        }
        if (done.served() == Outcome.Served.BOUNDED
                && level instanceof ReadLevel.Bounded(long maxMicros)) {
            long must =
                    staleness.requiredIndex(attempt.group, attempt.calledNanos, maxMicros * 1_000);
            if (done.at().index() < must) {
                throw world.unsafe(
                        "%s answered %s from %s, but entry %d was acknowledged before the bound"
                                .formatted(node, attempt, done.at(), must));
            }
        }
    }

    private void rejected(Attempt attempt, Outcome.Rejected refusal) {
        rejected++;
        refused.merge(refusal.code(), 1L, Long::sum);
        if (attempt.request.takesRejection(refusal)) {
            return;
        }
        boolean timeIsOver =
                attempt.request.session() != null
                        && (refusal.code() == Outcome.Code.EXPIRED
                                || refusal.code() == Outcome.Code.INVALID);
        if (timeIsOver) {
            giveUp(attempt);
            return;
        }
        long pauseNanos =
                switch (refusal.retry()) {
                    case NOW, REDIRECT -> 1_000_000L;
                    case LATER -> 20_000_000L;
                    case NEVER ->
                            throw world.unsafe("a valid request was rejected for good: " + refusal);
                };
        retryLater(attempt.retried(), pauseNanos, refusal.leader());
    }

    /// Handles an unknown outcome. A session write can be retried, because it is applied only once,
    /// and a read because it changes nothing.
    private void unknown(Attempt attempt) {
        unknown++;
        boolean isRetriedRead = attempt.isRead() && !attempt.mayGiveUp;
        if (attempt.request.session() != null || isRetriedRead) {
            retryLater(attempt.retriedInDoubt(), 1_000_000L, null);
        } else {
            giveUp(attempt.retriedInDoubt());
        }
    }

    /// Retries after a pause.
    private void retryLater(Attempt attempt, long nanos, @Nullable NodeId hint) {
        long mark = ++lastWait;
        waiting.put(mark, attempt);
        world.events.after(
                nanos,
                () -> {
                    waiting.remove(mark);
                    retry(attempt, hint);
                });
    }

    private void retry(Attempt attempt, @Nullable NodeId hint) {
        if (attempt.mayGiveUp && (attempt.number >= ATTEMPTS_MAX || retriesStopped)) {
            giveUp(attempt);
        } else {
            send(attempt, hint);
        }
    }

    private static void giveUp(Attempt attempt) {
        if (attempt.inDoubt) {
            attempt.request.inDoubt();
        } else {
            attempt.request.refused();
        }
    }

    private SimNode node(NodeId id) {
        return nodes.get((int) id.value() - 1);
    }

    public long served(Outcome.Served how) {
        return served.getOrDefault(how, 0L);
    }

    public long logTimeMicros() {
        return logTimeMicros;
    }

    public long applied() {
        return applied;
    }

    public long rejected() {
        return rejected;
    }

    public long refused(Outcome.Code why) {
        return refused.getOrDefault(why, 0L);
    }

    public long unknown() {
        return unknown;
    }
}
