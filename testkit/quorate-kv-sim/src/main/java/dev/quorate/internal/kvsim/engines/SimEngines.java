package dev.quorate.internal.kvsim.engines;

import dev.quorate.api.Reach;
import dev.quorate.engine.RowEngines;
import dev.quorate.internal.core.CheckedWrites;
import dev.quorate.internal.core.CoreOptions;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.feed.Delivery;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.node.coordination.CatalogFeed;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Session;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An application's engines on a simulated cluster. Each start of a node has a new listener of the
/// catalog, which lags.
public final class SimEngines extends SimProgram {
    private static final int CLIENTS = 4;
    private static final List<Long> LAGS_NANOS =
            List.of(1_000_000L, 5_000_000L, 20_000_000L, 400_000_000L);

    /// What one process runs.
    ///
    /// @param listener the one that these engines use
    public record Program(RowEngines engines, Catalog.Listener listener) {}

    /// For machines that no node runs, as in a recovery.
    public final Program stopped;

    final Set<SimEngineMachine> opened = new LinkedHashSet<>();

    private final Supplier<Program> programs;
    private final Map<NodeId, Running> running = new TreeMap<>();
    private final List<VShardId> used = new ArrayList<>();
    private final Path root;

    /// The node whose applier takes no changes; null for none.
    private @Nullable NodeId stuck;

    private int directories;
    private int clients;

    public SimEngines(SimCluster cluster, Supplier<Program> programs) {
        super(cluster);
        this.programs = programs;
        stopped = programs.get();
        try {
            root = Files.createTempDirectory("quorate-engines-");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// The application in one process.
    private final class Running {
        private final StoreProcess process;
        private final Program program = programs.get();
        private final Session session;
        private MetadataView view = MetadataView.EMPTY;
        private long position;
        private boolean isPlanned;

        Running(StoreProcess process) {
            this.process = process;
            session = new Session(process.node.shards(), process, process::randomId);
        }

        void plan() {
            if (!isPlanned) {
                isPlanned = true;
                process.after(random.nextLong(random.pick(LAGS_NANOS)), this::deliver);
            }
        }

        private void deliver() {
            isPlanned = false;
            if (process.id.equals(stuck)) {
                return;
            }
            if (CatalogFeed.after(position, view) instanceof Delivery.Entries(var entries)) {
                position =
                        CatalogFeed.applierOf(program.listener())
                                .apply(entries.subList(0, 1 + random.nextInt(entries.size())));
                plan();
            }
            process.post(new NodeInput.CatalogApplied(CatalogFeed.reached(position, view)));
        }
    }

    @Override
    public void prepare(StoreProcess process) {
        running.put(process.id, new Running(process));
    }

    @Override
    public void effect(NodeId node, NodeEffect effect) {
        super.effect(node, effect);
        Running own = running.get(node);
        if (own != null && effect instanceof NodeEffect.MetadataApplied applied) {
            own.view = applied.state().view();
            own.plan();
        }
    }

    /// Stops the applier of one node, or with null lets it continue.
    public void stopApplierOf(@Nullable NodeId node) {
        stuck = node;
        running.values().forEach(Running::plan);
    }

    RowEngines enginesOf(NodeId node) {
        return Objects.requireNonNull(running.get(node)).program.engines();
    }

    /// The session of a running process.
    public Session sessionOf(StoreProcess process) {
        return Objects.requireNonNull(running.get(process.id)).session;
    }

    /// Creates and starts the cluster.
    ///
    /// @param seconds of faults
    public void start(int seconds) {
        Faults faults =
                random.pick(
                        List.of(
                                Faults.NONE,
                                Faults.fullDisks(random).withLossesMax(0),
                                StoreDraws.drawFaults(random),
                                StoreDraws.drawFaults(random)));
        cluster.create(
                this,
                StoreDraws.calmConfig(random).withRoomForServices().withLargeSegments(),
                faults,
                seconds,
                ClusterVersion.LATEST);
        settle();
    }

    /// Runs blocking operations of several clients, and moves vShards, until [#stop].
    public void load(Consumer<StoreProcess> operation) {
        repeat(
                Duration.ofMillis(30),
                () -> {
                    if (clients < CLIENTS) {
                        spawn(operation);
                    }
                });
        repeat(Duration.ofMillis(250), new MoveOperator(this)::act);
    }

    /// Starts a blocking operation on any node. It ends if the cluster refuses a call, or does not
    /// answer.
    public void spawn(Consumer<StoreProcess> operation) {
        StoreProcess process = anyProcess();
        if (process != null) {
            clients++;
            process.spawn(() -> {
                try {
                    operation.accept(process);
                } catch (RejectedException | UnknownException failed) {
                    cluster.event(
                            "an operation on " + process.id + " failed: " + failed.getMessage());
                } finally {
                    clients--;
                }
            });
        }
    }

    /// Ends faults and load, and waits until the cluster is at rest.
    public void settle() {
        stop();
        cluster.simulation().heal();
        new ClusterRest(this).await();
    }

    /// Checks that the replicas of each group have equal rows, after [#settle].
    public void requireEqualReplicas() {
        ClusterRest rest = new ClusterRest(this);
        for (GroupInfo group : rest.view().routing().groups()) {
            if (rest.machines(group.id()).stream().map(StoredMachine::stateHash).distinct().count()
                    > 1) {
                throw cluster.unsafe(
                        "the replicas of "
                                + group.id()
                                + " have different rows: a command depends on something else than"
                                + " the rows, its log time, and the catalog that it requires");
            }
        }
    }

    /// Applies an entry to group 0, at most once, and returns its index. Blocks.
    public static long commit(StoreProcess process, MetadataEntry entry) {
        return Outcomes.applied(
                        process.join(
                                process.node
                                        .group(GroupId.METADATA)
                                        .submit(
                                                MetadataCodec.encode(entry),
                                                Shards.DEFAULT_DEADLINE,
                                                Reach.FORWARD)))
                .at()
                .index();
    }

    /// Ends the run. A lane would take an exception for a failure of its machine, and go on.
    public void fail(String what, Throwable cause) {
        cluster.after(
                0,
                () -> {
                    throw cluster.unsafe(what, cause);
                });
    }

    void use(List<VShardId> vshards) {
        if (vshards.size() == 1 && !used.contains(vshards.getFirst())) {
            used.add(vshards.getFirst());
        }
    }

    @Override
    public List<VShardId> vshards() {
        return used.isEmpty() ? super.vshards() : used;
    }

    @Override
    public int inFlight() {
        return clients + operations;
    }

    @Override
    public void receive() {}

    @Override
    public StoredMachine create(GroupId group) {
        return newMachine(group);
    }

    SimEngineMachine newMachine(GroupId group) {
        return new SimEngineMachine(this, group, root.resolve(Integer.toString(++directories)));
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return StoredRows.of(snapshot).hash();
    }

    @Override
    public int versionOf(Bytes command) {
        return stopped.engines().versionOf(command);
    }

    @Override
    public CoreOptions configure(CoreOptions usual) {
        return new CoreOptions(
                usual.mayGrow(),
                usual.commandVersions(),
                new CheckedWrites(ClusterVersion.LATEST, /* hasOwnRouting= */ false),
                usual.checkInterval(),
                usual.checksAfterStart(),
                usual.resultBytes(),
                usual.batches(),
                usual.transactions());
    }

    @Override
    public void close() {
        super.close();
        List.copyOf(opened).forEach(SimEngineMachine::close);
        try {
            DurableFiles.deleteTree(root);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
