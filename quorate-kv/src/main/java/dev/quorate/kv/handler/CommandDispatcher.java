package dev.quorate.kv.handler;

import dev.quorate.kv.client.ClientMemory;
import dev.quorate.kv.client.ClientRegistry;
import dev.quorate.kv.client.ClientSession;
import dev.quorate.kv.client.CommandTracer;
import dev.quorate.kv.client.KvServerOptions;
import dev.quorate.kv.client.LiveCounters;
import dev.quorate.kv.client.PendingAnswer;
import dev.quorate.kv.client.Users;
import dev.quorate.kv.command.Database;
import dev.quorate.kv.command.DatabaseSizes;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.handler.CommandPlanner.Call;
import dev.quorate.kv.remote.RemoteCommands;
import dev.quorate.kv.request.AccessRules;
import dev.quorate.kv.request.CommandDefinition;
import dev.quorate.kv.request.CommandFlag;
import dev.quorate.kv.request.CommandGroup;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.kv.request.DatabaseNames;
import dev.quorate.kv.request.RefusedException;
import dev.quorate.kv.request.RequestSize;
import dev.quorate.kv.route.HostPort;
import dev.quorate.kv.route.KeyspaceScope;
import dev.quorate.kv.route.ListenerRole;
import dev.quorate.kv.route.Plan;
import dev.quorate.kv.route.ShardRoute;
import dev.quorate.kv.route.Topology;
import dev.quorate.node.Cluster;
import dev.quorate.node.ClusterView;
import dev.quorate.node.config.AnnouncedAddress;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Shared state of the clients of one listener: cluster, command table and counters. Plans the
/// execution of each request. Thread-safe.
public final class CommandDispatcher {
    private static final long INFO_BYTES_MAX = 64 << 10;
    private static final int PLAIN_RETRY_FACTOR = 3;

    private final Cluster cluster;
    private final KvServerOptions options;
    private final HostPort address;
    private final ClientRegistry clients;
    private final ListenerRole role;
    private final CommandTable table = CommandTable.ALL;
    private final DataCommands dataCommands;

    private final ScriptingCommands scripting;
    private final PubSubCommands pubSubCommands;
    private final SentinelCommands sentinel;
    private final AclCommands aclCommands;

    private final ConfigCommands configCommands;

    private final ServerInfo serverInfo;
    private final ShardRoute route;
    private final KeyspaceCommands keyspace;
    private final KeyStatistics statistics;
    private final KeyTransfer keyTransfer;
    private final RemoteCommands remote;
    private final WaitingLines waitingLines = new WaitingLines();
    private volatile Topology topology;

    /// Creates a dispatcher for `cluster`.
    ///
    /// @param clients shared by all listeners of the server
    /// @param listener with the actual port, where the options may allow any
    public CommandDispatcher(
            Cluster cluster,
            KvServerOptions options,
            ClientRegistry clients,
            KvServerOptions.Listener listener) {
        this.cluster = cluster;
        this.options = options;
        this.clients = clients;
        this.role = listener.role();
        HostPort announced = HostPort.parse(options.announced());
        this.address =
                announced == null ? new HostPort(listener.host(), listener.port()) : announced;
        this.dataCommands = new DataCommands();
        this.sentinel = new SentinelCommands(cluster, options, clients.pubSub(), listener);
        this.scripting = new ScriptingCommands(clients.scripts(), this::scope);
        this.aclCommands = new AclCommands(clients, table, cluster::version);

        this.configCommands = new ConfigCommands(options, clients, listener);

        this.serverInfo = new ServerInfo(clients, listener, System.nanoTime());
        this.route =
                new ShardRoute(
                        cluster,
                        cluster.shards().withoutRetries().awaitingResults(),
                        options.deadline(),
                        options.reads(),
                        options.readOnly(),
                        role,
                        clients.pubSub().nodes()::receivers);
        this.pubSubCommands = new PubSubCommands(clients, route);
        this.keyspace = new KeyspaceCommands(this::scope, route, role);
        this.statistics = new KeyStatistics(keyspace, cluster.scheduler());
        // its steps run one after the other, and cannot be retried together
        this.keyTransfer =
                new KeyTransfer(
                        new ShardRoute(
                                cluster,
                                cluster.shards(),
                                options.deadline(),
                                options.reads(),
                                options.readOnly(),
                                role,
                                clients.pubSub().nodes()::receivers),
                        this::valueBytesMax);
        this.remote = new RemoteCommands(cluster, clients.users(), role, this::topology);
        this.topology = topologyOf(cluster.view(), Map.of());
    }

    public ClientRegistry clients() {
        return clients;
    }

    public ClientMemory memory() {
        return clients.memory();
    }

    public LiveCounters liveCounters() {
        return clients.liveCounters();
    }

    public KvServerOptions options() {
        return options;
    }

    /// Longest value that clients may write now, in bytes.
    int valueBytesMax() {
        return route.hasLargeRequests() ? options.valueBytesMax() : options.smallValueBytesMax();
    }

    /// Adds an answered command to the slow log and to the traces, if it belongs there. Commands
    /// that may wait for data do not.
    public void answered(PendingAnswer command, ClientSession session, boolean failed) {
        long nanos = command.tookNanos();
        boolean isSlow = clients.slowLog().isSlow(nanos);
        CommandTracer tracer = options.tracer();
        boolean isTraced = tracer != null && tracer.isSampled();
        if ((!isSlow && !isTraced) || command.isWait()) {
            return;
        }
        CommandSpec spec = table.find(command.request().getFirst());
        if (spec == null || spec.has(CommandFlag.BLOCKING)) {
            return;
        }
        GroupId group = groupOf(spec.keys(command.request()));
        if (isSlow) {
            clients.slowLog()
                    .add(
                            command,
                            CommandTable.ALL.find(command.request().getFirst()),
                            nanos,
                            session,
                            group);
        }
        if (isTraced && tracer != null) {
            tracer.answered(command.trace(session, group, failed));
        }
    }

    /// The group that has all of these keys; null if there is none.
    private @Nullable GroupId groupOf(List<Bytes> keys) {
        ClusterView view = cluster.view();
        GroupId common = null;
        for (Bytes key : keys) {
            ClusterView.Group group = view.groupOf(KeySlot.vshardOf(key.toByteArray()));
            if (group == null || (common != null && !common.equals(group.id()))) {
                return null;
            }
            common = group.id();
        }
        return common;
    }

    /// How long refused commands are repeated. Longer for clients without cluster support, because
    /// they do not repeat commands themselves.
    public long retryNanos(Reply.Unserved refusal) {
        Duration time = options.retryTime();
        if (Reply.Unserved.Cause.BUSY.explains(refusal) && time.isPositive()) {
            return route.busyTime().toNanos();
        }
        boolean isLonger = role == ListenerRole.PLAIN && time.isPositive();
        long nanos = time.multipliedBy(isLonger ? PLAIN_RETRY_FACTOR : 1).toNanos();
        // another node would not help, so the command waits here
        return Reply.Unserved.Cause.PAUSED.explains(refusal)
                ? Math.max(nanos, options.deadline().toNanos())
                : nanos;
    }

    /// The present view of the cluster.
    public ClusterView view() {
        return cluster.view();
    }

    public ListenerRole role() {
        return role;
    }

    public ShardRoute route() {
        return route;
    }

    WaitingLines waitingLines() {
        return waitingLines;
    }

    DataCommands data() {
        return dataCommands;
    }

    ScriptingCommands scripting() {
        return scripting;
    }

    PubSubCommands pubSub() {
        return pubSubCommands;
    }

    SentinelCommands sentinel() {
        return sentinel;
    }

    /// Applies changes of the cluster that subscribers must learn without a request. To be called
    /// regularly; does not block.
    public void followCluster() {
        var _ = clients.eventSetting().refresh();
        if (role == ListenerRole.PLAIN) {
            var _ = sentinel.refresh();
        }
    }

    RemoteCommands remote() {
        return remote;
    }

    AclCommands acl() {
        return aclCommands;
    }

    ConfigCommands config() {
        return configCommands;
    }

    KeyspaceCommands keyspace() {
        return keyspace;
    }

    KeyTransfer keyTransfer() {
        return keyTransfer;
    }

    /// Plans the execution of a request. Refused requests get a plan with an error as the answer.
    public Plan plan(ClientSession session, List<Bytes> request) {
        if (isHttp(request.getFirst())) {
            // browsers can be made to send HTTP requests with Redis commands in the body to
            // loopback addresses
            return new Plan.FinalAnswer(new Reply.Failure("ERR this is not an HTTP server"));
        }
        session.begin();
        try {
            CommandDefinition<CommandPlanner> command = table.check(request);
            CommandSpec spec = command.spec();
            session.began(spec.name(), System.nanoTime());
            if (spec.group() == CommandGroup.QUORATE && !session.user().equals(Users.NONE)) {
                remote.requireVersion();
            }
            clients.users().check(session, spec, request);
            if (route.hasLargeRequests()) {
                RequestSize.of(request).requireMemory();
            } else {
                RequestSize.of(request).requireSmall();
            }
            Database database = session.database();
            Call call =
                    new Call(this, session, spec, DatabaseNames.qualify(database, spec, request));
            if (!database.isFirst()) {
                session.mapReply(reply -> DatabaseNames.unqualify(database, spec, reply));
            }
            if (session.transaction().isOpen()) {
                return inTransaction(command.handler(), call, request);
            }
            if (session.isOnlySubscriber() && !spec.dispatch().isForSubscribers()) {
                throw RefusedException.because(
                        "ERR Can't execute '"
                                + spec.name()
                                + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET"
                                + " are allowed in this context");
            }
            return command.handler().plan(call);
        } catch (RefusedException e) {
            session.transaction().refused(request.getFirst());
            return refusal(session, String.valueOf(e.getMessage()));
        }
    }

    /// Refuses a request, and with it the transaction that it is part of.
    public Plan refusal(ClientSession session, String error) {
        if (session.transaction().isOpen()) {
            session.transaction().abort();
        }
        return new Plan.Answer(new Reply.Failure(error));
    }

    /// The rules of a client's user.
    AccessRules rulesOf(ClientSession session) {
        AccessRules rules = clients.users().find(session.user());
        return rules == null ? AccessRules.NOTHING : rules;
    }

    /// Plans a command between `MULTI` and `EXEC`.
    ///
    /// @param request as the client has sent it
    private Plan inTransaction(CommandPlanner planner, Call call, List<Bytes> request)
            throws RefusedException {
        return switch (call.spec().dispatch().inTransaction()) {
            case QUEUED -> {
                Plan fetching = scripting.queueAfterFetch(call, request);
                yield fetching != null
                        ? fetching
                        : call.transaction()
                                .add(
                                        call.session(),
                                        call.spec(),
                                        request,
                                        queued(planner, call),
                                        route);
            }
            case REFUSED ->
                    throw RefusedException.because(
                            "ERR " + call.spec().name() + " is not allowed in a transaction");
            case CONTROLS -> {
                try {
                    yield planner.plan(call);
                } catch (RefusedException e) {
                    yield new Plan.Answer(new Reply.Failure(String.valueOf(e.getMessage())));
                }
            }
            case DISCARDS -> {
                call.transaction().end();
                yield planner.plan(call);
            }
        };
    }

    /// As in Redis, a command with invalid arguments is queued, and only it fails.
    private static Plan queued(CommandPlanner planner, Call call) throws RefusedException {
        try {
            return planner.plan(call);
        } catch (RefusedException refused) {
            if (refused.isLimit() || refused.denial() != null) {
                throw refused;
            }
            return new Plan.Answer(refused.reply());
        }
    }

    private static boolean isHttp(Bytes name) {
        if (name.length() != 4 && name.length() != 5) {
            return false;
        }
        String text = CommandSpec.lower(name);
        return text.equals("post") || text.equals("host:");
    }

    /// In a transaction, `INFO` has the sizes that the last one outside has found.
    Plan info(Call call) {
        List<String> sections =
                call.request().stream().skip(1).limit(64).map(CommandSpec::lower).toList();
        if (!serverInfo.wantsKeyspace(sections) || call.transaction().isOpen()) {
            return new Plan.Answer(info(sections, statistics.last()));
        }
        return new Plan.Exclusive(
                () -> statistics.count().thenApply(sizes -> info(sections, sizes)),
                INFO_BYTES_MAX,
                true);
    }

    private Reply info(List<String> sections, DatabaseSizes sizes) {
        return serverInfo.render(sections, clients.counters(), topology(), sizes);
    }

    /// The vShards that commands on all keys cover.
    private KeyspaceScope scope() {
        Topology now = topology();
        if (role == ListenerRole.PLAIN) {
            return new KeyspaceScope(now.view(), null);
        }
        Topology.Node self = now.self(role);
        Topology.Node master = role == ListenerRole.REPLICA ? now.masterOf(self) : self;
        return new KeyspaceScope(now.view(), (master == null ? self : master).id());
    }

    /// The topology in Redis's terms, recomputed for each new view. Views are immutable and
    /// compared by identity, because comparing their contents would cost as much as recomputing.
    @SuppressWarnings("ReferenceEquality")
    Topology topology() {
        ClusterView view = cluster.view();
        Topology known = topology;
        if (known.view() != view) {
            known = topologyOf(view, known.owners());
            topology = known;
        }
        return known;
    }

    private Topology topologyOf(ClusterView view, Map<GroupId, NodeId> before) {
        Map<NodeId, String> replicas = cluster.addresses(AnnouncedAddress.REDIS_REPLICA);
        return Topology.of(view, address, before, replicas);
    }
}
