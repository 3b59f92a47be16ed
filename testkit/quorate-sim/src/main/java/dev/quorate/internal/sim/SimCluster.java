package dev.quorate.internal.sim;

import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.node.SteppedNode;
import dev.quorate.internal.sim.workload.SimWorkload;
import dev.quorate.internal.sim.workload.Workload;
import dev.quorate.internal.sim.world.MachineKind;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.storage.JournalReader;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// One run of an [ApplicationScenario]: access to the processes, disks and time of its
/// [Simulation].
public final class SimCluster {
    /// How far the time of a further cluster may be behind.
    private static final Duration SLICE = Duration.ofMillis(2);

    private final String label;
    private final SeedDraw draw;
    private @Nullable World world;
    private boolean prefersCompact;
    private boolean foundsStandby;

    SimCluster(String label, SeedDraw draw) {
        this.label = label;
        this.draw = draw;
    }

    /// Creates the nodes without starting them. The command line may reduce the given sizes.
    ///
    /// @param seconds duration of [#storm]
    /// @param build the newest cluster version that the nodes support at first
    public void create(
            SimApplication application, SimConfig config, Faults faults, int seconds, int build) {
        SimConfig reduced = draw.shape(config, faults, seconds).config();
        World created =
                new World(
                        label,
                        draw.seed,
                        draw.variant,
                        reduced,
                        draw.trace,
                        new Machines(application),
                        draw.salt);
        created.application = application;
        created.firstBuild = build;
        created.prefersCompact = prefersCompact;
        created.foundsStandby = foundsStandby;
        create(created, Workload::new);
    }

    /// A further cluster of this run, with its own nodes, network and faults. Its time passes with
    /// that of this cluster, so it must be created at once, and must not be run itself.
    public SimCluster another() {
        SimCluster other =
                new SimCluster(
                        label,
                        new SeedDraw(draw.seed, draw.variant, draw.trace, draw.random.nextLong()));
        after(0, () -> accompany(other));
        return other;
    }

    private void accompany(SimCluster other) {
        other.simulation().run(Duration.ofNanos(world().nowNanos() - other.world().nowNanos()));
        after(SLICE.toNanos(), () -> accompany(other));
    }

    /// Lets [#create] found a compact cluster, as far as its nodes allow that.
    public void preferCompact() {
        prefersCompact = true;
    }

    /// Lets [#create] found a standby.
    public void foundStandby() {
        foundsStandby = true;
    }

    /// Creates the nodes of a world, with clients of the simulator.
    void create(World created, SimWorkload.Factory clients) {
        world = created;
        draw.played = new Simulation(created, clients);
    }

    private record Machines(SimApplication application) implements MachineKind {
        @Override
        public StoredMachine create(GroupId group) {
            return application.create(group);
        }

        @Override
        public long snapshotHash(Bytes snapshot) {
            return application.snapshotHash(snapshot);
        }

        @Override
        public int versionOf(Bytes command, int build) {
            return application.versionOf(command);
        }

        @Override
        public boolean keepsOwners() {
            return application.keepsOwners();
        }
    }

    private World world() {
        return Objects.requireNonNull(world, "the nodes are not created yet");
    }

    /// The simulation, for its faults and operators. Its own clients must not be started.
    public Simulation simulation() {
        return Objects.requireNonNull(draw.played, "the nodes are not created yet");
    }

    /// The source of the scenario's random choices.
    public Prng random() {
        return draw.random;
    }

    /// The configuration of the run.
    public SimConfig config() {
        return world().config;
    }

    /// The identity of the cluster.
    public ClusterId id() {
        return simulation().ticket.cluster();
    }

    /// Injects the run's faults for a part of its duration.
    public void storm(double part) {
        Variant.Shape shape = Objects.requireNonNull(draw.drawn());
        simulation()
                .storm(shape.faults(), Duration.ofNanos((long) (shape.storm().toNanos() * part)));
    }

    /// Runs until nothing is missing.
    ///
    /// @param missing what the run still waits for; empty for nothing
    /// @throws Violation.LivenessViolation if something is missing after `limit`
    public void await(String what, Duration limit, Supplier<String> missing) {
        simulation().loop.await(what, () -> missing.get().isEmpty(), limit, missing);
    }

    /// Plans an action outside of all processes.
    public void after(long delayNanos, Runnable action) {
        world().events.after(delayNanos, action);
    }

    /// Plans an action of a process. A crash cancels it, and a pause postpones it.
    public void plan(NodeId node, long delayNanos, Runnable action) {
        simulation().node(node).plan(delayNanos, action);
    }

    /// The clocks of a node.
    public Moment now(NodeId node) {
        return simulation().node(node).now();
    }

    /// Lets the client side of a node use its core's estimates of the cluster's time.
    public void useClusterTime(NodeId id, SteppedNode node) {
        node.useClusterTime(
                simulation().node(id)::clusterMicros, simulation().node(id)::latestMicros);
    }

    /// Gives an input to a node's core. Ids of requests must be positive.
    public void post(NodeId node, NodeInput input) {
        simulation().node(node).post(input);
    }

    /// Sends a frame of a query over the simulated network.
    public void send(NodeId from, NodeId to, PeerMessage.QueryFrame frame) {
        simulation().node(from).send(to, frame);
    }

    /// Proposes an entry to group 0, and ignores the outcome.
    public void propose(NodeId through, MetadataEntry entry) {
        simulation().operator.propose(simulation().node(through), entry);
    }

    /// The latest state of group 0 on any running node; null if all are down.
    public @Nullable MetadataView view() {
        return simulation().operator.newestView();
    }

    /// Whether a node has a link to another one.
    public boolean hasLink(NodeId from, NodeId to) {
        return simulation().network.hasLink(from, to);
    }

    /// Status of a node's replica; empty if the node is down or has none.
    public Optional<GroupStatus> status(NodeId node, GroupId group) {
        return simulation().node(node).status(group);
    }

    /// Whether a running node's machine is behind the applied index of its [#status].
    public boolean hasGoneBack(NodeId node, GroupId group) {
        return simulation().node(node).lanes().hasGoneBack(group);
    }

    /// The machines in a node's storage; may be changed while the node is down.
    public Map<GroupId, StoredMachine> machines(NodeId node) {
        return simulation().node(node).machines();
    }

    /// The state of group 0 that a node has saved; null for none.
    public @Nullable MetadataSnapshot savedMetadata(NodeId node) {
        return simulation().node(node).storage.kept;
    }

    /// Reads the journal of a node that is down.
    public JournalReader readJournal(NodeId node) {
        return JournalReader.of(simulation().node(node).storage.disk.disk());
    }

    /// Opens the journal of a node that is down, for a recovery. Raft's invariants are not checked
    /// afterwards: a recovery gives up committed entries.
    public Journal rewriteJournal(NodeId node) {
        world().isRecovered = true;
        return simulation().node(node).storage.open().journal();
    }

    /// Stops all nodes, and copies their disks. The returned action stops them again, and puts the
    /// copies back; Raft's invariants are not checked afterwards.
    public Runnable snapshotDisks() {
        List<NodeId> all =
                LongStream.rangeClosed(1, config().nodes()).mapToObj(NodeId::new).toList();
        all.forEach(simulation()::crash);
        List<Runnable> copies =
                all.stream().map(id -> simulation().node(id).storage.copy()).toList();
        return () -> {
            all.forEach(simulation()::crash);
            world().isRecovered = true;
            copies.forEach(Runnable::run);
            all.forEach(simulation().network::dropSentBy);
        };
    }

    /// Makes the next batch of a group's state machine on a running node take longer, as a long
    /// command or query does.
    public void prolong(NodeId node, GroupId group, long nanos) {
        simulation().node(node).lanes().prolong(group, nanos);
    }

    /// Prevents all further starts of a node.
    public void retire(NodeId node) {
        simulation().retire(node);
    }

    /// Adds an event to the trace.
    public void event(String what) {
        world().event(0, what);
    }

    /// The failure for something that must not happen.
    public Violation unsafe(String what) {
        return world().unsafe(what);
    }

    /// The failure for an unexpected exception of the code under test.
    public Violation unsafe(String what, Throwable cause) {
        return world().unsafe(what, cause);
    }

    /// The number of the last purge of a running node's journal.
    public long purgedJournal(NodeId node) {
        return simulation().node(node).lanes().purgedJournal();
    }

    /// The disk with a node's journal.
    public SimDisk journalDisk(NodeId node) {
        return simulation().node(node).storage.disk.disk();
    }

    /// Ends a run whose clients have stopped: every view that they have left behind must be closed.
    public void requireViewsToEnd() {
        simulation().requireViewsToEnd();
    }

    /// Whether the run has the faults and clients that edition 2 of the simulator has added.
    public boolean isHarsh() {
        return draw.variant.isHarsh();
    }

    /// Whether the run has what an edition of the simulator has added.
    public boolean hasEdition(int edition) {
        return draw.variant.edition() >= edition;
    }

    /// Whether the seed is one of every so many, for a variation that draws no random number.
    public boolean isOneIn(int seeds) {
        return Math.floorMod(draw.seed, seeds) == seeds - 1;
    }

    /// A build for [#create]: the latest, and for every fifth seed the one before.
    public int drawBuild() {
        return draw.build();
    }

    /// The build with which the nodes have begun.
    public int firstBuild() {
        return world().firstBuild;
    }

    /// Ends all faults, and waits until the cluster uses the latest version.
    public void awaitUpgrade() {
        simulation()
                .heal()
                .runUntil(
                        "the upgrade",
                        () -> world().clusterVersion == ClusterVersion.LATEST,
                        Duration.ofMinutes(1));
    }

    /// Flushes the state machines of a node, if it runs, and opens them from their storage.
    public void reopenMachines(NodeId node) {
        plan(
                node,
                0,
                () -> machines(node).keySet().forEach(simulation().node(node).lanes()::reopen));
    }

    /// Sometimes plans that a client abandons the call that it has just begun.
    public void mayAbandon(Runnable abandon) {
        world().mayAbandon(abandon);
    }

    /// The time until all processes continue; 0 outside of a [FaultKind#STALL].
    public long stallNanos() {
        return world().stallNanos();
    }

    /// Counts a history that was too complex to check, for [Report#undecided]. A search tolerates
    /// few of them, and a fixed seed none.
    public void countUndecided() {
        simulation().undecided++;
    }

    /// Counts a situation for [Report#reached].
    public void reach(String situation, int count) {
        if (count > 0) {
            world().reached.merge(situation, count, Integer::sum);
        }
    }
}
