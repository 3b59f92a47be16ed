package dev.quorate.internal.listener.handler;

import dev.quorate.internal.listener.client.ClientMemory;
import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.CommandTracer;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.LiveCounters;
import dev.quorate.internal.listener.client.PendingAnswer;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.remote.RemoteCommands;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.HostPort;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.listener.topology.Topology;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.config.AnnouncedAddress;
import dev.quorate.node.ClusterView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shared state of the clients of one listener: cluster, command table and counters. Checks each
/// request, and plans its execution. The store extends it by its commands. Thread-safe.
public class RequestDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);

    private static final Set<String> NEEDS_DATA =
            Set.of(
                    "role",
                    "acl setuser",
                    "acl deluser",
                    "q.session open",
                    "q.keep",
                    "q.write",
                    "q.read",
                    "q.batch",
                    "q.call",
                    "q.changes",
                    "q.claim",
                    "q.try",
                    "q.hold",
                    "q.next",
                    "q.members",
                    "q.getsetting",
                    "q.putsetting",
                    "q.settings");

    private final ServedCluster cluster;
    private final ListenerOptions options;
    private final ClientRegistry clients;
    private final ListenerRole role;
    private final HostPort address;
    private final CommandTable table;
    private final AclCommands aclCommands;
    private final ServerInfo serverInfo;
    private final RemoteCommands remote;
    private volatile Topology topology;
    private volatile String whyClientsLeave = "";

    /// Creates the dispatcher of a listener without the store.
    ///
    /// @param clients shared by all listeners of the server
    /// @param listener with the actual port, where the options may allow any
    public RequestDispatcher(
            ServedCluster cluster,
            ListenerOptions options,
            ClientRegistry clients,
            ListenerOptions.Listener listener) {
        this(cluster, options, clients, listener, ConnectionCommands.TABLE);
    }

    /// Creates a dispatcher with other commands.
    @SuppressWarnings("this-escape") // the topology is asked for by requests only
    protected RequestDispatcher(
            ServedCluster cluster,
            ListenerOptions options,
            ClientRegistry clients,
            ListenerOptions.Listener listener,
            CommandTable table) {
        this.cluster = cluster;
        this.options = options;
        this.clients = clients;
        this.role = listener.role();
        this.table = table;
        HostPort announced = HostPort.parse(options.announced());
        this.address =
                announced == null ? new HostPort(listener.host(), listener.port()) : announced;
        this.aclCommands = new AclCommands(clients, table);
        this.serverInfo = new ServerInfo(clients, listener, cluster::role, System.nanoTime());
        this.remote =
                new RemoteCommands(
                        cluster, clients.remote(), clients.users(), role, this::topology);
        this.topology = topologyOf(cluster.view(), Map.of());
    }

    /// Plans the execution of a request. Refused requests get a plan with an error as the answer.
    public Plan plan(ConnectionContext session, List<Bytes> request) {
        if (isHttp(request.getFirst())) {
            // browsers can be made to send HTTP requests with Redis commands in the body to
            // loopback addresses
            return new Plan.FinalAnswer(new Reply.Failure("ERR this is not an HTTP server"));
        }
        session.begin();
        try {
            CommandDefinition<ListenerCommand> command = table.check(request);
            CommandSpec spec = command.spec();
            session.began(spec.name(), System.nanoTime());
            clients.users().check(session, spec, request);
            requireOpenCluster(spec, request);
            if (hasLargeRequests()) {
                RequestSize.of(request).requireMemory();
            } else {
                RequestSize.of(request).requireSmall();
            }
            return command.handler().plan(this, session, request);
        } catch (RefusedException e) {
            session.transaction().refused(request.getFirst());
            return refusal(session, String.valueOf(e.getMessage()));
        }
    }

    /// A standby or a handed-over cluster refuses all that needs its data, or would lead clients to
    /// it. The error's code is the role.
    private void requireOpenCluster(CommandSpec spec, List<Bytes> request) throws RefusedException {
        ClosedState closed = cluster.closed();
        if (closed != null && needsOpenCluster(spec, request)) {
            throw RefusedException.because(closed.role() + " " + closed.refusal());
        }
    }

    private static boolean needsOpenCluster(CommandSpec spec, List<Bytes> request) {
        String subcommand = request.size() > 1 ? CommandSpec.lower(request.get(1)) : "";
        if (NEEDS_DATA.contains(spec.name())
                || NEEDS_DATA.contains(spec.name() + " " + subcommand)) {
            return true;
        }
        return spec.group() != CommandGroup.QUORATE
                && (spec.group() == CommandGroup.SCRIPTING
                        || spec.has(CommandFlag.WRITE)
                        || spec.has(CommandFlag.READONLY)
                        || spec.has(CommandFlag.PUBSUB)
                        || spec.name().startsWith("sentinel")
                        || !spec.keys(request).isEmpty());
    }

    /// Refuses a request, and with it the transaction that it is part of.
    public Plan refusal(ConnectionContext session, String error) {
        if (session.transaction().isOpen()) {
            session.transaction().abort();
        }
        return new Plan.Answer(new Reply.Failure(error));
    }

    private static boolean isHttp(Bytes name) {
        if (name.length() != 4 && name.length() != 5) {
            return false;
        }
        String text = CommandSpec.lower(name);
        return text.equals("post") || text.equals("host:");
    }

    /// Adds an answered command to the slow log and to the traces, if it belongs there. Commands
    /// that may wait for data do not.
    public void answered(PendingAnswer command, ConnectionContext session, boolean failed) {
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
            clients.slowLog().add(command, spec, nanos, session, group);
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

    /// The session of a new connection, with the addresses of its ends.
    public ConnectionContext newSession(String remote, String local) {
        return new ConnectionContext(
                clients.nextId(), role, clients.users(), remote, local, System.nanoTime());
    }

    /// Applies changes of the cluster that subscribers must learn without a request. To be called
    /// regularly; does not block.
    public void followCluster() {
        ClosedState closed = cluster.closed();
        if (closed != null) {
            clients.evict(
                    role, new ClientRegistry.Eviction(closed.refusal(), /* isForAll= */ false));
        }
        String cause = cluster.whyClientsLeave();
        boolean isNew = whyClientsLeave.isEmpty();
        whyClientsLeave = cause;
        if (!cause.isEmpty()) {
            if (isNew && role == ListenerRole.PLAIN) {
                LOG.warn("Disconnecting the clients of the plain port: {}", cause);
            }
            clients.evict(
                    role,
                    new ClientRegistry.Eviction(
                            cause, /* isForAll= */ isNew && role == ListenerRole.PLAIN));
        }
    }

    /// See [ServedCluster#whyClientsLeave].
    public String whyClientsLeave() {
        return whyClientsLeave;
    }

    /// Whether a connection ends after a request that this node cannot serve. Clients of the other
    /// ports choose their node by the slot map, and would only come back.
    public boolean endsUnservedConnections() {
        return role == ListenerRole.PLAIN && !whyClientsLeave.isEmpty();
    }

    /// Whether requests may exceed a log entry.
    protected boolean hasLargeRequests() {
        return true;
    }

    /// Whether the cluster obeys a [ReplyLimit].
    public boolean hasReplyLimits() {
        return false;
    }

    /// Plans `INFO`.
    protected Plan info(ConnectionContext session, List<String> sections) {
        return new Plan.Answer(renderInfo(sections, ServerInfo.StoreFacts.NONE));
    }

    /// The reply to `INFO`.
    protected final Reply renderInfo(List<String> sections, ServerInfo.StoreFacts store) {
        return serverInfo.render(sections, clients.counters(), topology(), store);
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

    public ListenerOptions options() {
        return options;
    }

    public ListenerRole role() {
        return role;
    }

    public Scheduler scheduler() {
        return cluster.scheduler();
    }

    CommandTable table() {
        return table;
    }

    AclCommands acl() {
        return aclCommands;
    }

    RemoteCommands remote() {
        return remote;
    }

    /// The topology in Redis's terms, recomputed for each new view. Views are immutable and
    /// compared by identity, because comparing their contents would cost as much as recomputing.
    @SuppressWarnings("ReferenceEquality")
    public Topology topology() {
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
