package dev.quorate.admin;

import dev.quorate.api.ClusterRole;
import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.FeedFilter;
import dev.quorate.internal.admin.BuildVersion;
import dev.quorate.internal.admin.ClientListener;
import dev.quorate.internal.admin.doctor.Examiner;
import dev.quorate.internal.admin.events.EventRecorder;
import dev.quorate.internal.admin.files.FileErrors;
import dev.quorate.internal.admin.http.AdminAccess;
import dev.quorate.internal.admin.http.AdminPeers;
import dev.quorate.internal.admin.http.AdminRoutes;
import dev.quorate.internal.admin.http.AdminServer;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.AdminUsers;
import dev.quorate.internal.admin.http.BackupsService;
import dev.quorate.internal.admin.http.ChecksService;
import dev.quorate.internal.admin.http.ClusterBackupsService;
import dev.quorate.internal.admin.http.ClusterInfo;
import dev.quorate.internal.admin.http.Diagnostics;
import dev.quorate.internal.admin.http.DiagnosticsDocument;
import dev.quorate.internal.admin.http.DoctorService;
import dev.quorate.internal.admin.http.EntitiesService;
import dev.quorate.internal.admin.http.ErasureService;
import dev.quorate.internal.admin.http.EventsService;
import dev.quorate.internal.admin.http.ForwardingService;
import dev.quorate.internal.admin.http.GroupsService;
import dev.quorate.internal.admin.http.HistoryService;
import dev.quorate.internal.admin.http.HttpService;
import dev.quorate.internal.admin.http.LocksService;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.admin.http.NodesService;
import dev.quorate.internal.admin.http.OutboxService;
import dev.quorate.internal.admin.http.PlacementService;
import dev.quorate.internal.admin.http.ProblemsDocument;
import dev.quorate.internal.admin.http.QueriesService;
import dev.quorate.internal.admin.http.RedisUsersService;
import dev.quorate.internal.admin.http.RepairService;
import dev.quorate.internal.admin.http.SecurityService;
import dev.quorate.internal.admin.http.SlowLogDocument;
import dev.quorate.internal.admin.http.StandbyService;
import dev.quorate.internal.admin.http.TransactionsDocument;
import dev.quorate.internal.admin.http.UpgradeService;
import dev.quorate.internal.admin.http.UsersService;
import dev.quorate.internal.admin.http.VShardsDocument;
import dev.quorate.internal.admin.metrics.BoundMeters;
import dev.quorate.internal.admin.metrics.Metrics;
import dev.quorate.internal.admin.metrics.MetricsText;
import dev.quorate.internal.admin.metrics.ResourceUsage;
import dev.quorate.internal.backups.export.ReplicaQueries;
import dev.quorate.internal.backups.feed.ArchiveFeed;
import dev.quorate.internal.backups.jobs.BackupJobs;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.health.ProblemList;
import dev.quorate.internal.node.health.StopVerdict;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.node.Quorate;
import dev.quorate.node.coordination.SharedSettings;
import dev.quorate.types.Bytes;
import io.micrometer.core.instrument.Tags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The admin interface of a node, also of one that runs inside another program: health checks,
/// status, metrics, and the requests of `quorate status`, `nodes`, `token` and `cert`.
///
/// ```java
/// try (Quorate node = Quorate.start(config, machines);
///         NodeAdmin admin = NodeAdmin.start(node, directory, address)) {
/// ```
public final class NodeAdmin implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAdmin.class);

    private final AdminServer server;
    private final BackupJobs backups;
    private final BoundMeters meters;
    private final AdminPeers peers;
    private final HistoryService history;
    private final EventRecorder events;
    private final ArchiveFeed feed;

    private NodeAdmin(
            AdminServer server,
            BackupJobs backups,
            BoundMeters meters,
            AdminPeers peers,
            HistoryService history,
            EventRecorder events,
            ArchiveFeed feed) {
        this.feed = feed;
        this.events = events;
        this.peers = peers;
        this.history = history;
        this.meters = meters;
        this.server = server;
        this.backups = backups;
    }

    /// Starts to listen.
    ///
    /// @param directory the node's directory, for the token that changes require
    /// @param address port 0 takes a free one; requests from other hosts need the node's token,
    ///   except health checks and metrics
    /// @throws IllegalStateException if the address cannot be bound
    /// @throws IOException if the token cannot be written
    public static NodeAdmin start(Quorate node, Path directory, InetSocketAddress address)
            throws IOException {
        NodeAdmin admin = start(node, directory, address, null, ClientListener.NONE);
        String url = admin.url().replaceFirst("//(0\\.0\\.0\\.0|\\[[0:]+]):", "//127.0.0.1:");
        try {
            DurableFiles.replace(
                    new NodeDirectory(directory).adminAddress(),
                    Bytes.utf8(url + "\n"),
                    Readers.ALL);
        } catch (IOException full) {
            LOG.warn("Admin address not recorded, so commands need --admin: {}", full.getMessage());
        }
        return admin;
    }

    /// Starts to listen, for a program with further listeners.
    ///
    /// @param address null for TLS alone
    /// @param secure the listener with TLS for other hosts; null for none
    public static NodeAdmin start(
            Quorate node,
            Path directory,
            @Nullable InetSocketAddress address,
            AdminServer.@Nullable TlsListener secure,
            ClientListener clients)
            throws IOException {
        long self = node.view().self().value();
        AdminToken token = AdminToken.openOrCreate(directory);
        AdminUsers users = new AdminUsers(new ClusterSettingsStore(node.settings()));
        BackupJobs backups = new BackupJobs(node, FileErrors::sentence, directory);
        node.internal()
                .health()
                .host(new AdminFacts(directory, backups, clients, new ResourceUsage()));
        NodeViews views = new NodeViews(node, directory, backups, clients);
        AdminRoutes routes = routesOf(node, directory, views, backups, users);
        AdminPeers peers = new AdminPeers(node);
        HistoryService history = new HistoryService(node, peers);
        DoctorService doctor =
                new DoctorService(
                        node, peers, new Examiner(node.config(), node.internal().linksAddress()));
        doctor.start();
        EventRecorder events = EventRecorder.start(node, directory, BuildVersion.current(), doctor);
        HttpService own =
                rules ->
                        rules.register(
                                routes,
                                history,
                                doctor,
                                new EntitiesService(node),
                                new RepairService(
                                        node,
                                        (user, type) -> events.changing("patched", user, type)),
                                new ErasureService(
                                        node,
                                        (user, type) -> events.changing("erased", user, type)),
                                new OutboxService(node),
                                new LocksService(node),
                                new RedisUsersService(node),
                                new EventsService(self, events::latest, peers),
                                new ClusterBackupsService(node, peers),
                                new StandbyService(node, backups));
        HttpService all = rules -> rules.register(new ForwardingService(node, peers), own);
        AdminAccess access = new AdminAccess(token, users);
        boolean trustsLocal = node.config().text(SettingKey.ADMIN_TRUST_LOCAL).equals("true");
        AdminServer server;
        try {
            server =
                    AdminServer.start(
                            address, secure, all, trustsLocal ? access : access.forOthers());
        } catch (RuntimeException failure) {
            events.close();
            throw failure;
        }
        views.url = server.url();
        views.update(new ProblemList(List.of(), 0, List.of())); // starts the timers
        history.start();
        peers.serve(own);
        return new NodeAdmin(
                server,
                backups,
                views.meters,
                peers,
                history,
                events,
                new ArchiveFeed(
                        node.metadata()::view,
                        new ReplicaQueries(
                                node::group, node.internal().scheduler(), node.view().self())));
    }

    private static AdminRoutes routesOf(
            Quorate node, Path directory, NodeViews views, BackupJobs backups, AdminUsers users) {
        long self = node.view().self().value();
        return new AdminRoutes(
                views,
                new AdminActions(node),
                new SecurityService(self, node.internal().security()),
                new NodesService(self, node.membership()),
                new GroupsService(node),
                new PlacementService(node, directory),
                new BackupsService(backups),
                new UsersService(users),
                new UpgradeService(self, BuildVersion.current(), node.upgrade()),
                new ChecksService(node),
                new QueriesService(node));
    }

    /// The changes of the cluster's keys or entities. The cluster must archive them, in a location
    /// that this node can read.
    ///
    /// Reading throws an [UncheckedIOException] if the archive cannot be read now, and an
    /// [IllegalStateException] if there is none.
    public ChangeFeed changes(FeedFilter filter) {
        return (position, wait) -> {
            try {
                return feed.read(
                        position, filter::accepts, wait, Thread.currentThread()::isInterrupted);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed.getMessage(), failed);
            }
        };
    }

    /// The address, such as `http://127.0.0.1:8081`.
    public String url() {
        return server.url();
    }

    @Override
    public void close() {
        server.close();
        peers.close();
        history.close();
        events.close();
        backups.close();
        meters.close();
    }

    /// The cluster's settings as the store of users.
    private record ClusterSettingsStore(SharedSettings settings) implements AdminUsers.Store {
        /// Longer than an election.
        private static final Duration CONFIRM = Duration.ofSeconds(2);

        @Override
        public SortedMap<String, String> all() {
            return settings.all().now();
        }

        @Override
        public boolean replace(String name, String before, String after) {
            return settings.replace(name, before, after);
        }

        @Override
        public boolean confirm() {
            return settings.confirm(CONFIRM);
        }
    }

    /// The node's current state.
    private static final class NodeViews implements AdminRoutes.Views {

        private final Quorate node;
        private final Path directory;
        private final BackupJobs backups;
        private final ClientListener clients;
        private volatile String url = "";
        private final RecentDiskUsage disk;
        private final BoundMeters meters;

        NodeViews(Quorate node, Path directory, BackupJobs backups, ClientListener clients) {
            this.node = node;
            this.directory = directory;
            this.backups = backups;
            this.clients = clients;
            disk = new RecentDiskUsage(directory);
            meters =
                    new BoundMeters(
                            node,
                            Metrics.all(clients.metrics()),
                            MetricsText.newRegistry(),
                            Tags.empty());
        }

        @Override
        public NodeReport report() {
            return Reports.of(node, clients, url);
        }

        @Override
        public ClusterInfo clusterInfo() {
            return Reports.clusterInfo(node, clients);
        }

        @Override
        public ProblemsDocument problems() {
            return ProblemsDocument.of(
                    node.internal().health().problems(), node.settings().all().now());
        }

        @Override
        public ClusterRole role() {
            return node.role();
        }

        @Override
        public AdminRoutes.SafeToStop safeToStop() {
            StopVerdict verdict = node.internal().health().safeToStop();
            return new AdminRoutes.SafeToStop(
                    verdict.isSafe(),
                    node.view().self().value(),
                    verdict.cause(),
                    verdict.waitingMayHelp());
        }

        @Override
        public VShardsDocument vshards() {
            return VShardsDocument.of(node.view(), node.internal().load());
        }

        @Override
        public TransactionsDocument transactions() {
            return TransactionsDocument.of(node);
        }

        @Override
        public SlowLogDocument slowLog() {
            return new SlowLogDocument(
                    node.view().self().value(),
                    clients.slowCommands(),
                    node.internal().entityClient().node.observer().slowRuns().stream()
                            .map(SlowLogDocument.SlowHandler::of)
                            .toList());
        }

        @Override
        public DiagnosticsDocument diagnostics() {
            return Diagnostics.running(
                    node.view().self().value(), directory, BuildVersion.current());
        }

        @Override
        public String metrics() {
            update(node.internal().health().problems());
            return MetricsText.of(meters);
        }

        synchronized void update(ProblemList problems) {
            meters.update(
                    Reports.figures(
                            node, clients, disk.get(), backups.progress().archive(), problems));
        }
    }
}
