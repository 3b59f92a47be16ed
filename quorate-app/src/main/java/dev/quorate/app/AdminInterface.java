package dev.quorate.app;

import dev.quorate.app.admin.AdminAccess;
import dev.quorate.app.admin.AdminRoutes;
import dev.quorate.app.admin.AdminServer;
import dev.quorate.app.admin.AdminToken;
import dev.quorate.app.admin.AdminUsers;
import dev.quorate.app.admin.BackupsService;
import dev.quorate.app.admin.ChecksService;
import dev.quorate.app.admin.ClusterInfo;
import dev.quorate.app.admin.Diagnostics;
import dev.quorate.app.admin.DiagnosticsDocument;
import dev.quorate.app.admin.GroupsService;
import dev.quorate.app.admin.NodeReport;
import dev.quorate.app.admin.NodesService;
import dev.quorate.app.admin.PlacementService;
import dev.quorate.app.admin.SecurityService;
import dev.quorate.app.admin.SlowLogDocument;
import dev.quorate.app.admin.UpgradeService;
import dev.quorate.app.admin.UsersService;
import dev.quorate.app.admin.VShardsDocument;
import dev.quorate.app.backup.BackupJobs;
import dev.quorate.app.metrics.DiskUsage;
import dev.quorate.app.metrics.MetricsText;
import dev.quorate.app.tracing.SpanCounts;
import dev.quorate.kv.KvServer;
import dev.quorate.node.Quorate;
import dev.quorate.node.coordination.SharedSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The admin interface of a node, also of one that runs inside another program: health checks,
/// status, metrics, and the requests of `quorate status`, `nodes`, `token` and `cert`.
///
/// ```java
/// try (Quorate node = Quorate.start(config, machines);
///         AdminInterface admin = AdminInterface.start(node, directory, address)) {
/// ```
public final class AdminInterface implements AutoCloseable {
    private final AdminServer server;
    private final BackupJobs backups;

    private AdminInterface(AdminServer server, BackupJobs backups) {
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
    public static AdminInterface start(Quorate node, Path directory, InetSocketAddress address)
            throws IOException {
        return start(node, directory, address, null, () -> null, () -> null);
    }

    /// @param secure the listener with TLS for other hosts; null for none
    /// @param redis the node's Redis listener; null while there is none
    /// @param spans numbers of exported traces; null for a node that exports none
    static AdminInterface start(
            Quorate node,
            Path directory,
            InetSocketAddress address,
            AdminServer.@Nullable TlsListener secure,
            Supplier<@Nullable RedisListener> redis,
            Supplier<@Nullable SpanCounts> spans)
            throws IOException {
        long self = node.view().self().value();
        AdminToken token = AdminToken.openOrCreate(directory);
        AdminUsers users = new AdminUsers(new ClusterSettingsStore(node.settings()));
        BackupJobs backups = new BackupJobs(node, ErrorMessages::sentence, directory);
        NodeViews views = new NodeViews(node, directory, backups, redis, spans);
        AdminRoutes routes =
                new AdminRoutes(
                        views,
                        new AdminActions(node),
                        new SecurityService(self, node.security()),
                        new NodesService(self, node.membership()),
                        new GroupsService(node),
                        new PlacementService(node, directory),
                        new BackupsService(backups),
                        new UsersService(users),
                        new UpgradeService(self, Version.current(), node.upgrade()),
                        new ChecksService(node));
        AdminServer server =
                AdminServer.start(address, secure, routes, new AdminAccess(token, users));
        views.url = server.url();
        return new AdminInterface(server, backups);
    }

    /// The address, such as `http://127.0.0.1:8081`.
    public String url() {
        return server.url();
    }

    @Override
    public void close() {
        server.close();
        backups.close();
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
        public void set(String name, String value) {
            settings.set(name, value);
        }

        @Override
        public boolean confirm() {
            return settings.confirm(CONFIRM);
        }
    }

    /// The node's current state.
    private static final class NodeViews implements AdminRoutes.Views {
        private static final Duration DISK_AGE_MAX = Duration.ofSeconds(5);

        private final Quorate node;
        private final Path directory;
        private final BackupJobs backups;
        private final Supplier<@Nullable RedisListener> redis;
        private final Supplier<@Nullable SpanCounts> spans;
        private volatile String url = "";
        private @Nullable DiskUsage disk;
        private long diskNanos;

        NodeViews(
                Quorate node,
                Path directory,
                BackupJobs backups,
                Supplier<@Nullable RedisListener> redis,
                Supplier<@Nullable SpanCounts> spans) {
            this.node = node;
            this.directory = directory;
            this.backups = backups;
            this.redis = redis;
            this.spans = spans;
        }

        @Override
        public NodeReport report() {
            return Reports.of(node, redis.get(), url);
        }

        /// Reads the sizes of all files, so it must not run for each of many requests.
        private synchronized DiskUsage disk() {
            DiskUsage measured = disk;
            if (measured == null || System.nanoTime() - diskNanos > DISK_AGE_MAX.toNanos()) {
                measured = DiskUsage.of(directory);
                disk = measured;
                diskNanos = System.nanoTime();
            }
            return measured;
        }

        @Override
        public ClusterInfo clusterInfo() {
            return Reports.clusterInfo(node, redis.get());
        }

        @Override
        public VShardsDocument vshards() {
            return VShardsDocument.of(node.view(), node.load());
        }

        @Override
        public SlowLogDocument slowLog() {
            RedisListener listener = redis.get();
            KvServer server = listener == null ? null : listener.server();
            return SlowLogDocument.of(
                    node.view().self().value(),
                    server == null ? List.of() : server.slowLog().entries());
        }

        @Override
        public DiagnosticsDocument diagnostics() {
            return Diagnostics.running(node.view().self().value(), directory, Version.current());
        }

        @Override
        public String metrics() {
            return MetricsText.of(
                    Reports.figures(
                            node, redis.get(), spans.get(), disk(), backups.progress().archive()));
        }
    }
}
