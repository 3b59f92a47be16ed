package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.client.StoreConnectionContext;
import dev.quorate.internal.kv.command.DatabaseSizes;
import dev.quorate.internal.kv.handler.CommandPlanner.Call;
import dev.quorate.internal.kv.pubsub.Topic;
import dev.quorate.internal.kv.request.DatabaseNames;
import dev.quorate.internal.kv.route.MasterShards;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.handler.RequestDispatcher;
import dev.quorate.internal.listener.handler.ServerInfo;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.rows.keyspace.ExpiredKeys;
import dev.quorate.kv.command.Database;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Shards;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Plans the requests of one listener of the store: adds its commands, databases, transactions and
/// subscriptions. Thread-safe.
public final class CommandDispatcher extends RequestDispatcher {
    private static final long INFO_BYTES_MAX = 64 << 10;
    private static final int PLAIN_RETRY_FACTOR = 3;

    private final ServedCluster cluster;
    private final ListenerOptions options;
    private final StoreClients clients;
    private final ListenerRole role;
    private final DataCommands dataCommands;

    private final ScriptingCommands scripting;
    private final PubSubCommands pubSubCommands;
    private final SentinelCommands sentinel;

    private final ConfigCommands configCommands;

    private final ShardRoute route;
    private final MasterShards masterShards;
    private final KeyspaceCommands keyspace;
    private final KeyStatistics statistics;
    private final KeyTransfer keyTransfer;
    private final WaitingLines waitingLines = new WaitingLines();

    /// Creates a dispatcher for `cluster`.
    ///
    /// @param clients shared by all listeners of the server
    /// @param listener with the actual port, where the options may allow any
    public CommandDispatcher(
            ServedCluster cluster,
            ListenerOptions options,
            StoreClients clients,
            ListenerOptions.Listener listener) {
        super(cluster, options, clients, listener, StoreTable.ALL);
        this.cluster = cluster;
        this.options = options;
        this.clients = clients;
        this.role = listener.role();
        this.dataCommands = new DataCommands();
        this.sentinel = new SentinelCommands(cluster, options, clients.pubSub(), listener);
        this.masterShards = new MasterShards(this::topology, role, cluster.scheduler());
        this.scripting = new ScriptingCommands(clients.scripts(), masterShards::led);

        this.configCommands = new ConfigCommands(options, clients, listener);

        Shards once = cluster.shards().withoutRetries().awaitingResults();
        this.route = newRoute(once, role);
        this.pubSubCommands = new PubSubCommands(clients, route);
        this.keyspace =
                new KeyspaceCommands(
                        masterShards,
                        role == ListenerRole.CLUSTER ? newRoute(once, ListenerRole.PLAIN) : route,
                        role);
        this.statistics = new KeyStatistics(keyspace, cluster.scheduler());
        // its steps run one after the other, and cannot be retried together
        this.keyTransfer = new KeyTransfer(newRoute(cluster.shards(), role), this::valueBytesMax);
    }

    private ShardRoute newRoute(Shards shards, ListenerRole as) {
        return new ShardRoute(
                cluster,
                shards,
                options.deadline(),
                options.reads(),
                options.readOnly(),
                as,
                clients.pubSub().nodes()::receivers);
    }

    @Override
    public StoreClients clients() {
        return clients;
    }

    /// Longest value that clients may write now, in bytes.
    int valueBytesMax() {
        return route.hasLargeRequests() ? options.valueBytesMax() : options.smallValueBytesMax();
    }

    /// How long refused commands are repeated. Longer for clients without cluster support, because
    /// they do not repeat commands themselves.
    public long retryNanos(Reply.Unserved refusal) {
        if (cluster.closed() != null) {
            return 0; // the client's own retry learns the role
        }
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

    @Override
    public void followCluster() {
        super.followCluster();
        masterShards.follow();
        var _ = clients.eventSetting().refresh();
        if (role == ListenerRole.PLAIN) {
            var _ = sentinel.refresh();
        }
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

    @Override
    public StoreConnectionContext newSession(String remote, String local) {
        return new StoreConnectionContext(clients, role(), remote, local, System.nanoTime());
    }

    @Override
    protected boolean hasLargeRequests() {
        return route.hasLargeRequests();
    }

    @Override
    public boolean hasReplyLimits() {
        return route.hasReplyLimits();
    }

    /// Plans a request that the user may execute, within the client's database and transaction.
    Plan plan(
            CommandDefinition<CommandPlanner> command,
            StoreConnectionContext session,
            List<Bytes> request)
            throws RefusedException {
        CommandSpec spec = command.spec();
        Database database = session.database();
        Call call = new Call(this, session, spec, DatabaseNames.qualify(database, spec, request));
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
    }

    /// The rules of a client's user.
    AccessRules rulesOf(StoreConnectionContext session) {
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

    /// In a transaction, `INFO` has the sizes that the last one outside has found.
    @Override
    protected Plan info(ConnectionContext session, List<String> sections) {
        if (!ServerInfo.wantsKeyspace(sections) || session.transaction().isOpen()) {
            return new Plan.Answer(info(sections, statistics.last()));
        }
        return new Plan.Exclusive(
                () -> statistics.count().thenApply(sizes -> info(sections, sizes)),
                INFO_BYTES_MAX,
                true);
    }

    private Reply info(List<String> sections, DatabaseSizes sizes) {
        Map<String, Object> facts = new LinkedHashMap<>();
        keyspace(facts, sizes);
        return renderInfo(
                sections,
                new ServerInfo.StoreFacts(
                        ExpiredKeys.count(),
                        clients.pubSub().names(Topic.CHANNEL).size(),
                        clients.pubSub().names(Topic.PATTERN).size(),
                        facts));
    }

    private static void keyspace(Map<String, Object> facts, DatabaseSizes sizes) {
        for (int number = 0; number < Database.COUNT; number++) {
            Database database = new Database(number);
            if (sizes.keys(database) > 0) {
                facts.put(
                        "db" + number,
                        "keys="
                                + sizes.keys(database)
                                + ",expires="
                                + sizes.expiring(database)
                                + ",avg_ttl=0");
            }
        }
    }
}
