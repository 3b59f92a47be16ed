package dev.quorate.node;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.node.AssembledNode;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.coordination.Appliers;
import dev.quorate.internal.node.coordination.CatalogFeed;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.coordination.ClusterMetadata;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.service.Services;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Configures and starts a node. Replicas with the same [#cluster], [#secret] and [#founders] form
/// one cluster, in whichever order they start. Without these three and `links.listen`, an empty
/// directory becomes a single node without links.
///
/// Settings of the builder override the environment, which overrides `quorate.toml`. Not
/// thread-safe.
public final class QuorateBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(QuorateBuilder.class);

    private final Path directory;
    private final Map<String, String> settings = new TreeMap<>();
    private @Nullable StateMachineFactory machines;
    private @Nullable Procedures procedures;
    private ObservationRegistry observations = ObservationRegistry.NOOP;
    private final List<Appliers.Registration> appliers = new ArrayList<>();

    QuorateBuilder(Path directory) {
        this.directory = directory;
    }

    /// Sets `cluster.name`.
    public QuorateBuilder cluster(String name) {
        return setting(SettingKey.CLUSTER_NAME.key(), name);
    }

    /// Sets `cluster.secret-file`; a relative path begins at the working directory.
    public QuorateBuilder secret(Path file) {
        return setting(SettingKey.CLUSTER_SECRET_FILE.key(), file.toAbsolutePath().toString());
    }

    /// Sets `cluster.founders`: 1, 2, 3 or 5 addresses, as `host` or `host:port`.
    public QuorateBuilder founders(String... addresses) {
        return founders(List.of(addresses));
    }

    /// Sets `cluster.founders` with a list.
    public QuorateBuilder founders(List<String> addresses) {
        return setting(SettingKey.CLUSTER_FOUNDERS.key(), String.join(",", addresses));
    }

    /// Sets any setting by its key in `quorate.toml`, such as `links.listen`.
    public QuorateBuilder setting(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /// Sets several settings.
    public QuorateBuilder settings(Map<String, String> byKey) {
        byKey.forEach(this::setting);
        return this;
    }

    /// Sets what the groups run, such as entities or services. Without it, the node offers only
    /// coordination.
    public QuorateBuilder machines(StateMachineFactory factory) {
        if (machines != null && !machines.equals(factory)) {
            LOG.warn(
                    "Earlier machines of the node in {} are replaced: pass all entities or services"
                            + " in one call of machines()",
                    directory);
        }
        machines = factory;
        return this;
    }

    /// Adds transactions and queries that clients may call: see [Quorate#register(Procedures)]. Of
    /// two with one name, the later one counts.
    public QuorateBuilder procedures(Procedures offered) {
        procedures = procedures == null ? offered : procedures.and(offered);
        return this;
    }

    /// Reports calls, handlers, transactions, procedures, queries, deliveries and tasks to
    /// Micrometer, whose handlers turn them into timers and spans.
    public QuorateBuilder observations(ObservationRegistry registry) {
        observations = registry;
        return this;
    }

    /// Adds a [listener of the catalog][Catalog#listen] that runs from the start on. A replica
    /// applies a write that [requires the catalog][Session#requiring] only after all of these have
    /// passed its index, also when it replays its log. So they must not wait for a data group, or
    /// for the node to be ready. If one fails before that, so does the start.
    ///
    /// @param after the position that it has stored; 0 for none
    public QuorateBuilder applier(Catalog.Listener listener, long after) {
        appliers.add(
                new Appliers.Registration(
                        Appliers.Source.CATALOG, CatalogFeed.applierOf(listener), after));
        return this;
    }

    /// Like [#applier(Catalog.Listener, long)], for [all of group 0][ClusterMetadata#register].
    public QuorateBuilder applier(MetadataApplier applier, long after) {
        appliers.add(new Appliers.Registration(Appliers.Source.METADATA, applier, after));
        return this;
    }

    /// Starts the node, and waits without limit until it is ready. An interrupt cancels the start.
    ///
    /// @throws ConfigRefused if a setting is invalid
    /// @throws StartRefused if the node cannot start, or the thread is interrupted
    public Quorate start() {
        PendingNode pending = begin();
        try {
            return pending.await();
        } catch (StartRefused refused) {
            pending.close();
            // the node may have become ready just after an interrupt
            var _ = pending.ready().thenAccept(Quorate::close);
            throw refused;
        }
    }

    /// Starts the node on another thread, and returns at once.
    ///
    /// @throws ConfigRefused if a setting is invalid
    /// @throws StartRefused if the directory of a single node cannot be prepared
    public PendingNode begin() {
        QuorateConfig config = load();
        StateMachineFactory program = machines == null ? Services.of() : machines;
        if (config.links().listen().isEmpty() && config.formation().cluster() == null) {
            AssembledNode.prepareSingle(config, program);
            config = load();
        } else if (config.formation().cluster() == null
                && config.formation().founders().isEmpty()
                && new NodeDirectory(directory).isBlank()) {
            throw new StartRefused(
                    directory
                            + " belongs to no cluster, and links.listen is set. A member that has"
                            + " lost its directory must not become an empty single node: for a"
                            + " single node, remove links.listen; for a cluster, also of one node,"
                            + " set cluster.name, cluster.secret-file and cluster.founders");
        }
        Procedures offered = procedures;
        ObservationRegistry registry = observations;
        List<Appliers.Registration> given = List.copyOf(appliers);
        return PendingNode.begin(
                config,
                program,
                node -> {
                    node.internal().entityClient().node.observer().reportTo(registry);
                    node.internal().startAppliers(given);
                    if (offered != null) {
                        node.register(offered);
                    }
                });
    }

    QuorateConfig load() {
        return QuorateConfig.load(directory, System.getenv(), settings);
    }
}
