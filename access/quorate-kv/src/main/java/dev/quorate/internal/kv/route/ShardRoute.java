package dev.quorate.internal.kv.route;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kv.command.DatabaseSizes;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.NamedScripts;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.GrowingWrites;
import dev.quorate.internal.kv.state.RequestShards;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.kv.transaction.KeyTransactions;
import dev.quorate.internal.kv.transaction.ScriptReach;
import dev.quorate.internal.kv.transaction.SlotRequest;
import dev.quorate.internal.kv.transaction.ViewReads;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.listener.topology.HostPort;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.rows.keyspace.Receivers;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.ClusterView;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.node.WriteTimes;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends writes and queries to the group that owns their slot, or redirects the client to another
/// node.
///
/// Errors after which clients retry automatically (`MOVED`, `TRYAGAIN`, `CLUSTERDOWN`) are returned
/// only if the command certainly was not and will not be applied. Otherwise the answer is
/// `UNKNOWN`, which no client retries (rule R21). Thread-safe.
public final class ShardRoute {
    private static final String NOT_SERVED = "CLUSTERDOWN Hash slot not served";

    public static final Reply DOWN =
            new Reply.Unserved(Reply.Unserved.Cause.UNAVAILABLE, NOT_SERVED);

    /// For how many deadlines a command waits while the cluster is busy. By default that is 65
    /// seconds, which outlasts the longest transaction.
    private static final int BUSY_DEADLINES = 13;

    private final ServedCluster cluster;
    private final Shards shards;
    private final Duration deadline;
    private final Duration busyTime;
    private final ReadLevel reads;
    private final ReadLevel readOnly;
    private final ScriptReach scripts = new ScriptReach();
    private final LiveLeaders leaders = new LiveLeaders();
    private final @Nullable KeyTransactions transactions;
    private final @Nullable ViewReads views;
    private final ForwardedWrites forwarded;
    private final Map<KvQuery, CompletableFuture<Reply>> awaited = new ConcurrentHashMap<>();

    /// Whether clients follow redirections. Otherwise this node forwards their commands.
    private final boolean redirects;

    /// Whether clients see this listener as a replica, to which they send only reads.
    private final boolean isReplica;

    public ShardRoute(
            ServedCluster cluster,
            Shards shards,
            Duration deadline,
            ReadLevel reads,
            ReadLevel readOnly,
            ListenerRole role,
            Receivers receivers) {
        this.cluster = cluster;
        this.shards = shards;
        this.deadline = deadline;
        this.busyTime = deadline.multipliedBy(BUSY_DEADLINES);
        this.reads = reads;
        this.readOnly = readOnly;
        this.isReplica = role == ListenerRole.REPLICA;
        this.redirects = role != ListenerRole.PLAIN;
        this.forwarded = new ForwardedWrites(shards, cluster.scheduler(), deadline);
        TransactionRunner runner = TransactionRunner.of(cluster.shards());
        this.views = runner == null ? null : new ViewReads(cluster, runner);
        this.transactions =
                runner == null
                        ? null
                        : new KeyTransactions(
                                runner,
                                cluster.scheduler(),
                                deadline,
                                scripts,
                                receivers,
                                cluster::version);
    }

    /// Whether the keys of a request may be in several slots.
    public boolean spansSlots() {
        return !redirects;
    }

    /// Whether requests may be transactions.
    public boolean hasTransactions() {
        return transactions != null;
    }

    /// What is known about the scripts that were sent this way.
    public ScriptReach scripts() {
        return scripts;
    }

    /// Whether requests and replies may exceed the small [Limits].
    public boolean hasLargeRequests() {
        return transactions != null;
    }

    /// Whether commands may have a [ReplyLimit].
    public boolean hasReplyLimits() {
        return transactions != null;
    }

    /// How long a command may take while all groups have leaders.
    public Duration busyTime() {
        return busyTime;
    }

    /// The time for the attempt after one that was [Reply.Unserved.Cause#BUSY].
    public Duration longerThan(Duration time) {
        return Duration.ofNanos(Math.min(3 * time.toNanos(), busyTime.toNanos()));
    }

    /// The error of a command that may add data while disks are full; otherwise null.
    public @Nullable Reply growthRefusal(ShardPlan.OnShard plan) {
        String refusal = null;
        if (plan instanceof ShardPlan.Write) {
            refusal = cluster.growthRefusal(KeySlot.vshardOfSlot(plan.slot()));
        } else if (plan instanceof ShardPlan.Across(SlotRequest request)) {
            refusal = cluster.growthRefusal(KeySlot.vshardOfSlot(request.slot()));
            for (VShardId vshard : request.slots().vshards()) {
                refusal = refusal == null ? cluster.growthRefusal(vshard) : refusal;
            }
        }
        return refusal != null && GrowingWrites.includes(plan.step())
                ? new Reply.Failure("OOM command not allowed: " + refusal)
                : null;
    }

    /// Executes a command of any size on the leaders. The future never fails.
    public CompletableFuture<Reply> execute(ShardPlan.OnShard plan) {
        Reply full = growthRefusal(plan);
        return full == null
                ? execute(plan, /* allowReplica= */ false)
                : CompletableFuture.completedFuture(full);
    }

    private CompletableFuture<Reply> execute(ShardPlan.OnShard plan, boolean allowReplica) {
        CompletableFuture<Reply> small =
                send(formOf(plan, allowReplica, ReplyLimit.NONE, deadline), _ -> {}, () -> {});
        return GivingUp.on(
                small,
                small.thenCompose(reply ->
                        reply instanceof Reply.TooLarge && hasLargeRequests()
                                ? send(RequestForm.large(plan, allowReplica), _ -> {}, () -> {})
                                : small));
    }

    /// The form of a small command that is sent alone.
    public RequestForm formOf(
            ShardPlan.OnShard plan, boolean allowReplica, ReplyLimit limit, Duration time) {
        return switch (plan) {
            case ShardPlan.Write(int slot, KvWrite write) ->
                    inSessionIfForwarded(new RequestForm.Entry(slot, write, limit));
            case ShardPlan.Read read -> new RequestForm.Query(read, allowReplica, limit, time);
            case ShardPlan.Across(SlotRequest request) ->
                    new RequestForm.SharedTransaction(List.of(request.within(limit)), time);
        };
    }

    /// Makes a session write of a write to one vShard that another node leads. The leader's own
    /// node needs no session: it finds the outcome of its writes in the log.
    public RequestForm.Write inSessionIfForwarded(RequestForm.InOneLog form) {
        if (!spansSlots()) {
            return form;
        }
        VShardId vshard = KeySlot.vshardOfSlot(form.slot());
        ClusterView view = cluster.view();
        ClusterView.Group group = view.groupOf(vshard);
        return group != null
                        && !view.self().equals(group.leader())
                        && RequestShards.of(form.write()).equals(List.of(vshard))
                ? new RequestForm.SessionWrite(form)
                : form;
    }

    /// Sends a request once. The future never fails.
    ///
    /// @param times receives where the time of an entry went, if that was more than a millisecond
    /// @param published runs before the reply if the request has published a message
    public CompletableFuture<Reply> send(
            RequestForm form, Consumer<WriteTimes> times, Runnable published) {
        return switch (form) {
            case RequestForm.InOneLog entry ->
                    withScripts(
                            entry,
                            write ->
                                    submit(entry, write, /* inSession= */ false, times, published));
            case RequestForm.SessionWrite(var entry) ->
                    withScripts(
                            entry,
                            write -> submit(entry, write, /* inSession= */ true, times, published));
            case RequestForm.SharedTransaction shared ->
                    transact(shared.requests(), shared.time(), published);
            case RequestForm.LargeTransaction(ShardPlan.OnShard plan) ->
                    transactLarge(plan, published);
            case RequestForm.Query query -> readSmall(query);
            case RequestForm.LargeQuery(ShardPlan.Read plan, boolean allowReplica) -> {
                Bytes encoded = QueryCodec.encode(plan.query());
                yield encoded.length() <= Limits.COMMAND_BYTES_MAX
                        ? read(plan.slot(), encoded, allowReplica, longerThan(deadline))
                        : transactLarge(plan, published);
            }
        };
    }

    private CompletableFuture<Reply> transactLarge(ShardPlan.OnShard plan, Runnable published) {
        boolean isAnywhere = plan instanceof ShardPlan.Write(_, KvWrite write) && isMessage(write);
        Reply redirection = isAnywhere ? null : redirection(plan.slot());
        if (redirection != null) {
            return CompletableFuture.completedFuture(redirection);
        }
        if (redirects && StepKeys.hasPatterns(plan.step())) {
            return CompletableFuture.completedFuture(
                    new Reply.Failure("ERR BY and GET options of SORT need the port redis.plain"));
        }
        SlotRequest request =
                plan instanceof ShardPlan.Across(SlotRequest across)
                        ? across
                        : SlotRequest.of(plan.slot(), plan.step());
        return replyOf(
                List.of(request),
                viewReads()
                        .runLarge(
                                request,
                                () ->
                                        Objects.requireNonNull(transactions)
                                                .runLarge(request, published)));
    }

    private CompletableFuture<Reply> transact(
            List<SlotRequest> requests, Duration time, Runnable published) {
        if (transactions == null) {
            return CompletableFuture.completedFuture(
                    new Reply.Failure(
                            "CROSSSLOT keys in several slots need a server that runs in a node"));
        }
        return replyOf(
                requests,
                viewReads().run(requests, time, some -> transactions.run(some, time, published)));
    }

    /// The reads of many keys, if [#hasTransactions].
    public ViewReads viewReads() {
        return Objects.requireNonNull(views);
    }

    private CompletableFuture<Reply> replyOf(
            List<SlotRequest> requests, CompletableFuture<List<Reply>> run) {
        Function<List<Reply>, Reply> join =
                requests.size() == 1 ? List::getFirst : Reply.Sequence::new;
        return GivingUp.on(
                run,
                run.handle((replies, failure) ->
                        failure == null ? join.apply(replies) : failed(requests, failure)));
    }

    private Reply failed(List<SlotRequest> requests, Throwable failure) {
        Throwable cause = KeyTransactions.causeOf(failure);
        if (cause instanceof RejectedException rejected) {
            return refusal(requests.getFirst().slot(), rejected.outcome());
        }
        if (!(cause instanceof UnknownException || cause instanceof CancellationException)) {
            return new Reply.Failure("ERR the transaction has failed, and has no effect: " + cause);
        }
        boolean isRead = requests.stream().map(SlotRequest::step).allMatch(StepKeys::isReadOnly);
        String detail = cause.getMessage();
        return isRead ? readFailed(detail) : unknown(detail);
    }

    public Scheduler scheduler() {
        return cluster.scheduler();
    }

    /// Replicates a write of any size. The future never fails.
    public CompletableFuture<Reply> write(int slot, KvWrite write) {
        return execute(new ShardPlan.Write(slot, write));
    }

    /// Sends scripts by their digests first, and again with their texts if the group lacks one.
    private static CompletableFuture<Reply> withScripts(
            RequestForm.InOneLog entry, Function<KvWrite, CompletableFuture<Reply>> submit) {
        KvWrite write = entry.write();
        if (!NamedScripts.hasTexts(write)) {
            return submit.apply(write);
        }
        return submit.apply(NamedScripts.withoutTexts(write))
                .thenCompose(reply ->
                        reply.equals(NamedScripts.MISSING)
                                ? submit.apply(NamedScripts.withTextsOnce(write))
                                : CompletableFuture.completedFuture(reply));
    }

    private CompletableFuture<Reply> submit(
            RequestForm.InOneLog entry,
            KvWrite write,
            boolean inSession,
            Consumer<WriteTimes> times,
            Runnable published) {
        int slot = entry.slot();
        Bytes command = WriteCodec.encode(write, cluster.version(), entry.limit());
        if (command.length() > Limits.COMMAND_BYTES_MAX) {
            return CompletableFuture.completedFuture(tooLarge(command));
        }
        VShardId vshard = KeySlot.vshardOfSlot(slot);
        ClusterView view = cluster.view();
        boolean isAnywhere = isMessage(write);
        Reply redirection = isAnywhere ? null : redirection(slot, view);
        if (redirection != null) {
            return CompletableFuture.completedFuture(redirection);
        }
        Reach reach = isAnywhere ? Reach.FORWARD : reach(view, vshard);
        Supplier<CompletableFuture<Outcome>> ordinary =
                () -> shards.submit(vshard, command, deadline, reach, times);
        return (inSession ? forwarded.submit(vshard, command, ordinary) : ordinary.get())
                .handle((outcome, failure) -> {
                    if (outcome instanceof Outcome.Applied applied
                            && ReplyCodec.hasPublished(applied.result())) {
                        published.run();
                    }
                    return failure == null
                            ? reply(slot, outcome, false)
                            : unknown(failure.getMessage());
                });
    }

    private Reply tooLarge(Bytes request) {
        return hasLargeRequests()
                ? new Reply.TooLarge(request.length())
                : new Reply.Failure("ERR command exceeds " + Limits.COMMAND_BYTES_MAX + " bytes");
    }

    /// Whether a write is `PUBLISH`, which clients send to any node, or a batch of them.
    public static boolean isMessage(KvWrite write) {
        KvWrite first =
                write instanceof KvWrite.Batch(List<KvWrite> writes) ? writes.getFirst() : write;
        return first instanceof KvWrite.Call(DataCall call) && !DataRequests.specOf(call).hasKeys();
    }

    /// The cluster version.
    public int version() {
        return cluster.version();
    }

    /// Queries the leader, or this node's own replica if that is allowed. The future never fails.
    ///
    /// @param allowReplica whether a replica on this node may answer if it is not the leader
    public CompletableFuture<Reply> read(int slot, KvQuery query, boolean allowReplica) {
        return execute(new ShardPlan.Read(slot, query), allowReplica);
    }

    /// Queries the leader for a reply of limited size; a larger one is [Reply.TooLarge].
    public CompletableFuture<Reply> readWithin(int slot, KvQuery query, ReplyLimit limit) {
        return readSmall(
                new RequestForm.Query(
                        new ShardPlan.Read(slot, query),
                        /* allowReplica= */ false,
                        limit,
                        deadline));
    }

    private CompletableFuture<Reply> readSmall(RequestForm.Query form) {
        KvQuery query = form.plan().query();
        Bytes encoded =
                hasLargeRequests()
                        ? QueryCodec.encodeSmall(query, form.limit())
                        : QueryCodec.encode(query);
        return encoded.length() > Limits.COMMAND_BYTES_MAX
                ? CompletableFuture.completedFuture(tooLarge(encoded))
                : read(form.plan().slot(), encoded, form.allowReplica(), form.time());
    }

    /// The core sends a read to the next leader when it is elected, so `time` only covers lost
    /// messages and slow reads.
    private CompletableFuture<Reply> read(
            int slot, Bytes query, boolean allowReplica, Duration time) {
        VShardId vshard = KeySlot.vshardOfSlot(slot);
        ClusterView view = cluster.view();
        if (allowReplica && replicates(view, vshard)) {
            return ask(slot, query, readOnly, Reach.NEAREST, time);
        }
        if (allowReplica && isReplica) {
            // a replica of one master may lack some of its groups
            return ask(slot, query, reads, Reach.FORWARD, time);
        }
        Reply redirection = redirection(slot, view);
        return redirection == null
                ? ask(slot, query, reads, reach(view, vshard), readTime(view, vshard, time))
                : CompletableFuture.completedFuture(redirection);
    }

    /// No message to this node itself can be lost, so a retry would only repeat the work.
    private Duration readTime(ClusterView view, VShardId vshard, Duration time) {
        ClusterView.Group group = view.groupOf(vshard);
        return group != null && view.self().equals(group.leader()) && leaders.areComplete(view)
                ? longerThan(time)
                : time;
    }

    /// Whether all nodes run queries over many vShards.
    public boolean hasQueries() {
        return cluster.queries() != null;
    }

    /// Counts the keys of some vShards, if [#hasQueries]; see [DatabaseSizes#of]. The future never
    /// fails.
    public CompletableFuture<Reply> count(VShardSet vshards, boolean withExpiring) {
        CompletableFuture<DatabaseSizes> counted =
                Objects.requireNonNull(cluster.queries())
                        .within(deadline)
                        .over(vshards)
                        .level(isReplica ? readOnly : reads)
                        .gatherAsync(KeyCount.OPERATION, withExpiring ? 1L : 0L);
        return GivingUp.on(
                counted,
                counted.handle((keys, failure) ->
                        failure == null ? keys.toReply() : countFailed(failure)));
    }

    private Reply countFailed(Throwable failure) {
        return KeyTransactions.causeOf(failure) instanceof RejectedException rejected
                        && rejected.outcome().code() == Outcome.Code.TIMEOUT
                ? timedOut(rejected.outcome())
                : readFailed(failure.getMessage());
    }

    /// Asks a query that the leader answers later ([dev.quorate.api.NotYet]).
    public CompletableFuture<Reply> await(int slot, KvQuery query, Duration time) {
        ClusterView view = cluster.view();
        Reply redirection = redirection(slot, view);
        return redirection == null
                ? ask(
                        slot,
                        QueryCodec.encode(query),
                        ReadLevel.LINEARIZABLE,
                        reach(view, KeySlot.vshardOfSlot(slot)),
                        time)
                : CompletableFuture.completedFuture(redirection);
    }

    /// Like [#await], but joins an equal query that waits already. A group keeps a query until its
    /// deadline, so a worker on several queues would leave one behind with each job.
    public void awaitShared(int slot, KvQuery query, Duration time, Consumer<Reply> receiver) {
        CompletableFuture<Reply> fresh = new CompletableFuture<>();
        CompletableFuture<Reply> earlier = awaited.putIfAbsent(query, fresh);
        var _ = (earlier == null ? fresh : earlier).thenAccept(receiver);
        if (earlier == null) {
            var _ =
                    await(slot, query, time)
                            .thenAccept(reply -> {
                                awaited.remove(query);
                                fresh.complete(reply);
                            });
        }
    }

    private CompletableFuture<Reply> ask(
            int slot, Bytes query, ReadLevel level, Reach reach, Duration time) {
        CompletableFuture<Outcome> asked =
                shards.ask(KeySlot.vshardOfSlot(slot), query, level, time, reach);
        return GivingUp.on(
                asked,
                asked.handle((outcome, failure) ->
                        failure == null
                                ? reply(slot, outcome, true)
                                : readFailed(failure.getMessage())));
    }

    private Reply reply(int slot, Outcome outcome, boolean read) {
        return switch (outcome) {
            case Outcome.Applied applied -> decode(applied.result());
            case Outcome.Rejected rejected -> refusal(slot, rejected);
            case Outcome.Unknown(String sentence) ->
                    read ? readFailed(sentence) : unknown(sentence);
        };
    }

    private Reply refusal(int slot, Outcome.Rejected rejected) {
        return switch (rejected.code()) {
            case NOT_LEADER -> {
                Reply moved = redirects ? moved(slot, cluster.view(), rejected.leader()) : null;
                yield moved == null ? DOWN : moved;
            }
            case NO_LEADER, NO_SUCH_GROUP, STOPPING -> down(rejected);
            // a request that has waited for a lock names the holder
            case TIMEOUT ->
                    rejected.retry() == Outcome.Retry.LATER || isServed(slot, rejected)
                            ? timedOut(rejected)
                            : down(rejected);
            case OVERLOADED -> tryAgain(Reply.Unserved.Cause.UNAVAILABLE, rejected.sentence());
            case CHANGE_UNDER_WAY -> tryAgain(Reply.Unserved.Cause.PAUSED, rejected.sentence());
            case INVALID, REFUSED, EXPIRED, UNSUPPORTED, QUERY_FAILED ->
                    new Reply.Failure("ERR " + rejected.sentence());
        };
    }

    private boolean isServed(int slot, Outcome.Rejected timeout) {
        ClusterView view = cluster.view();
        return LiveLeaders.has(view, view.groupOf(KeySlot.vshardOfSlot(slot)))
                && timeout.cause() != Outcome.Cause.NO_QUORUM;
    }

    private Reply timedOut(Outcome.Rejected timeout) {
        return tryAgain(
                leaders.areComplete(cluster.view()) && timeout.cause() != Outcome.Cause.NO_QUORUM
                        ? Reply.Unserved.Cause.BUSY
                        : Reply.Unserved.Cause.UNAVAILABLE,
                timeout.sentence());
    }

    /// The reply of Redis, followed by the missing voters if the group has lost its quorum.
    private static Reply down(Outcome.Rejected rejected) {
        String quorum = CauseWords.lostQuorum(rejected);
        return quorum.isEmpty()
                ? DOWN
                : new Reply.Unserved(Reply.Unserved.Cause.UNAVAILABLE, NOT_SERVED + ": " + quorum);
    }

    /// `MOVED` if clients must use another node for a slot, otherwise null.
    public @Nullable Reply redirection(int slot) {
        return redirection(slot, cluster.view());
    }

    /// `MOVED` or `CLUSTERDOWN` if this node cannot serve the slot, otherwise null.
    private @Nullable Reply redirection(int slot, ClusterView view) {
        ClusterView.Group group = view.groupOf(KeySlot.vshardOfSlot(slot));
        if (group == null) {
            return DOWN;
        }
        return redirects ? moved(slot, view, group.leader()) : null;
    }

    private @Nullable Reply moved(int slot, ClusterView view, @Nullable NodeId leader) {
        HostPort address = leader == null ? null : clientAddress(view, leader);
        // even if this node leads: its clients expect masters at another address
        boolean here = view.self().equals(leader) && !isReplica;
        if (address == null || here) {
            return null;
        }
        return new Reply.Unserved(Reply.Unserved.Cause.REDIRECTED, "MOVED " + slot + " " + address);
    }

    /// Clients cannot be redirected to a leader without a Redis listener, so the node forwards the
    /// command.
    private Reach reach(ClusterView view, VShardId vshard) {
        if (!redirects) {
            return Reach.FORWARD;
        }
        ClusterView.Group group = view.groupOf(vshard);
        NodeId leader = group == null ? null : group.leader();
        boolean unreachable =
                leader != null
                        && !leader.equals(view.self())
                        && clientAddress(view, leader) == null;
        return unreachable ? Reach.FORWARD : Reach.REDIRECT;
    }

    private static boolean replicates(ClusterView view, VShardId vshard) {
        ClusterView.Group group = view.groupOf(vshard);
        return group != null && group.replicas().contains(view.self());
    }

    /// Null if a node has none, or announces the same as this one: that would be a redirect loop.
    private static @Nullable HostPort clientAddress(ClusterView view, NodeId id) {
        ClusterView.Node node = view.node(id);
        ClusterView.Node self = id.equals(view.self()) ? null : view.node(view.self());
        return node == null || (self != null && self.client().equals(node.client()))
                ? null
                : HostPort.parse(node.client());
    }

    /// Whether an answer means that the command had no effect and may succeed later.
    public static boolean isTemporary(Reply reply) {
        return reply instanceof Reply.Unserved unserved && unserved.isTemporary();
    }

    private static Reply tryAgain(Reply.Unserved.Cause cause, String detail) {
        return new Reply.Unserved(cause, "TRYAGAIN " + detail);
    }

    public static Reply decode(Bytes result) {
        try {
            return ReplyCodec.decode(result);
        } catch (MalformedBytes e) {
            return new Reply.Failure(
                    "ERR the command was carried out, but its answer is of a version this node does"
                            + " not know: "
                            + e.getMessage());
        }
    }

    private static Reply unknown(@Nullable String detail) {
        return Reply.Unserved.unknown("the outcome of this command is not known: " + detail);
    }

    /// A read has no effects, so the client may always retry it.
    private static Reply readFailed(@Nullable String detail) {
        return tryAgain(Reply.Unserved.Cause.UNAVAILABLE, "the read was not answered: " + detail);
    }
}
