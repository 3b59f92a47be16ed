package dev.quorate.internal.sim;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.PlacementConfig;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.sim.cluster.ClusterInspector;
import dev.quorate.internal.sim.cluster.CrashPoint;
import dev.quorate.internal.sim.cluster.FaultInjector;
import dev.quorate.internal.sim.cluster.Invariants;
import dev.quorate.internal.sim.cluster.SimNetwork;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.cluster.SimRoutes;
import dev.quorate.internal.sim.cluster.SimStorage;
import dev.quorate.internal.sim.cluster.SimTicket;
import dev.quorate.internal.sim.operator.MembershipOperator;
import dev.quorate.internal.sim.operator.Operator;
import dev.quorate.internal.sim.operator.ShardOperator;
import dev.quorate.internal.sim.operator.UpgradeOperator;
import dev.quorate.internal.sim.workload.RequestClient;
import dev.quorate.internal.sim.workload.SimWorkload;
import dev.quorate.internal.sim.workload.Workload;
import dev.quorate.internal.sim.world.EventLoop;
import dev.quorate.internal.sim.world.FaultEvent;
import dev.quorate.internal.sim.world.MachineKind;
import dev.quorate.internal.sim.world.SimClock;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// A whole cluster in one thread and in simulated time.
///
/// The seed decides everything that varies, so it identifies one exact run. Invariants are checked
/// after every step. A failed check throws a [Violation] with the command that replays the run.
public final class Simulation {
    /// Maximum number of nodes that can join the founders.
    private static final int JOINERS_MAX = 6;

    final World world;
    final EventLoop loop;
    final SimNetwork network;
    final Invariants invariants;
    private final List<SimNode> nodes = new ArrayList<>();
    final RequestClient requests;
    private final SimWorkload workload;
    private final FaultInjector injector;
    final Operator operator;
    private final ClusterInspector inspector;
    private final MembershipOperator membership;
    private final UpgradeOperator upgrades;
    final ShardOperator shards;
    final RepairOperator repairs;
    final SimTicket ticket;
    int undecided;

    /// Creates the founding nodes without starting them.
    ///
    /// @param scenario name of the run in the replay command
    public Simulation(String scenario, long seed, SimConfig config) {
        this(scenario, seed, config, World.NEW_BUILD);
    }

    /// Creates the founders, with nodes that support only the cluster versions up to `build`.
    public Simulation(String scenario, long seed, SimConfig config, int build) {
        this(scenario, new SeedDraw(seed, Variant.AS_DRAWN, new SimTrace()), config, build);
    }

    Simulation(String scenario, SeedDraw draw, SimConfig config, int build) {
        this(worldOf(scenario, draw, config, build), Workload::new);
    }

    Simulation(World world, SimWorkload.Factory clients) {
        this.world = world;
        SimConfig config = world.config;
        loop = new EventLoop(world);
        network = new SimNetwork(world, config.nodes() + JOINERS_MAX);
        invariants = new Invariants(world, nodes);
        operator = new Operator(world, nodes);
        inspector = new ClusterInspector(world, invariants, nodes);
        requests = new RequestClient(world, invariants, nodes, operator);
        workload = clients.create(world, nodes, inspector, requests);
        ticket = SimTicket.of(world);
        for (int id = 1; id <= config.nodes(); id++) {
            add();
        }
        injector = new FaultInjector(world, network, nodes);
        membership = new MembershipOperator(world, nodes, operator);
        upgrades = new UpgradeOperator(world, nodes, operator);
        shards = new ShardOperator(world, nodes, operator);
        repairs = new RepairOperator(world, nodes, operator, invariants.divergence);
    }

    private static World worldOf(String scenario, SeedDraw draw, SimConfig config, int build) {
        World world =
                new World(
                        scenario,
                        draw.seed,
                        draw.variant,
                        config,
                        draw.trace,
                        MachineKind.REGISTERS);
        world.firstBuild = build;
        return world;
    }

    /// Creates the next node, without starting it.
    SimNode add() {
        NodeId id = new NodeId(nodes.size() + 1L);
        SimNode node = new SimNode(world, id, network, invariants, requests, ticket);
        nodes.add(node);
        network.attach(node);
        return node;
    }

    /// Gives the nodes real links with relays; call it before they start.
    SimRoutes useRelays() {
        return new SimRoutes(world, network, nodes);
    }

    /// Starts all nodes and waits until the cluster is founded and serves.
    public Simulation startAll() {
        nodes.forEach(SimNode::start);
        return settle();
    }

    /// Runs for a span of simulated time.
    public Simulation run(Duration span) {
        loop.run(span);
        return this;
    }

    /// Runs until the condition holds.
    ///
    /// @param what the condition in words, to be read after "waiting for"
    /// @param limit maximum simulated time
    /// @throws Violation.LivenessViolation if the condition does not hold in time
    public Simulation runUntil(String what, BooleanSupplier condition, Duration limit) {
        loop.runUntil(what, condition, limit);
        return this;
    }

    /// Starts the clients.
    public Simulation startClients() {
        workload.start();
        return this;
    }

    /// Replaces the clients' mix of operations, which otherwise follows from the seed.
    public Simulation useProfile(ClientProfile profile) {
        workload.useProfile(profile);
        return this;
    }

    /// Starts to move replicas and leaders at random.
    ///
    /// @param every longest time between two moves
    public Simulation moveReplicas(Duration every) {
        operator.start(every.toNanos());
        return this;
    }

    /// Cancels up to `count` of the replica moves that the cluster makes from now on.
    Simulation cancelMoves(int count) {
        operator.cancelMoves(count);
        return this;
    }

    /// Starts to move vShards between groups at random.
    ///
    /// @param every longest time between two moves
    public Simulation moveShards(Duration every) {
        shards.start(every.toNanos());
        return this;
    }

    /// Stops the clients.
    public Simulation stopClients() {
        workload.stop();
        return this;
    }

    /// Injects faults for a span of simulated time. They last until [#heal].
    public Simulation storm(Faults faults, Duration span) {
        injector.begin(faults);
        Duration half = span.dividedBy(2);
        run(half);
        if (injector.mayStall()) {
            run(Duration.ofNanos(world.stallNanos()));
        }
        run(span.minus(half));
        return this;
    }

    /// Ends all faults: restores the network and starts every node.
    public Simulation heal() {
        world.event(0, "heal");
        injector.end();
        return this;
    }

    /// Ends all faults, waits until every group serves and all replicas are equal, and checks the
    /// histories of the clients.
    public Simulation settle() {
        heal();
        workload.stop();
        operator.stop();
        shards.stop();
        Duration moves = waitLimit().multipliedBy(2);
        Duration arrivals = moves.plus(shards.allowance());
        loop.await("all vShards to arrive", shards::isCompleted, arrivals, shards::unfinished);
        loop.await(
                "every replica to be at its requested place",
                () -> operator.isCompleted(invariants),
                moves,
                () -> operator.unfinished(invariants));
        workload.probe();
        Duration limit = waitLimit();
        loop.await("every group to serve", workload::allServed, limit, workload::unserved);
        loop.await("all replicas to catch up", inspector::converged, limit, inspector::describeLag);
        inspector.requireEqualStates();
        workload.check();
        return this;
    }

    /// Checks that no view outlives its caller: all callers have ended or crashed, so the views
    /// that are open now must be closed after the longest lease. The nodes are paused for that
    /// time, which costs no events.
    void requireViewsToEnd() {
        List<SimNode> running = nodes.stream().filter(SimNode::isUp).toList();
        Supplier<List<HeldViews.View>> open =
                () ->
                        running.stream()
                                .filter(SimNode::isUp)
                                .flatMap(node -> node.lanes().heldViews())
                                .toList();
        List<HeldViews.View> abandoned = open.get();
        if (abandoned.isEmpty()) {
            return;
        }
        Duration lease = Duration.ofNanos(ExportRequest.LEASE_NANOS).plusMinutes(1);
        running.forEach(node -> pause(node.id(), lease));
        run(lease);
        loop.await(
                "abandoned views to be closed",
                () -> Collections.disjoint(abandoned, open.get()),
                waitLimit(),
                () ->
                        open.get().stream()
                                .map(view -> view.getClass().getName())
                                .toList()
                                .toString());
    }

    /// How long a healed cluster may take to converge: depends on its timeouts and on the entries
    /// that lagging replicas need.
    private Duration waitLimit() {
        SimConfig config = world.config;
        long perEntryMicros = config.hasTinyLimits() ? 40_000 : 1_000;
        Duration elections = config.timing().election().multipliedBy(60);
        return elections
                .plusSeconds(world.hasDataLoss() ? SimStorage.DELAYED_STARTS_MAX + 10 : 10)
                .plus(Duration.ofNanos(inspector.backlog() * perEntryMicros * 1_000))
                .plusMillis(config.hasTinyLimits() ? 500L * config.groups() : 0);
    }

    /// Starts a new node with an empty disk and adds it to the cluster.
    ///
    /// @return the new node
    public NodeId join() {
        SimNode node = add();
        node.start();
        membership.join(node.id());
        return node.id();
    }

    /// Removes a node after its replicas have moved away.
    public Simulation leave(NodeId id) {
        membership.leave(id);
        return this;
    }

    /// Removes a node that will not return.
    public Simulation remove(NodeId id) {
        membership.remove(id);
        return this;
    }

    /// Sets the time after which a silent node's replicas are replaced. Applies from each node's
    /// next start.
    public Simulation replaceSilentNodesAfter(Duration after) {
        world.placement = new PlacementConfig(after, world.placement.options());
        return this;
    }

    /// Sets the interval at which replicas are compared, which is seconds by default. Applies from
    /// each node's next start.
    public Simulation compareReplicasEvery(Duration interval) {
        world.checkInterval = interval;
        return this;
    }

    /// Stops a process cleanly.
    public Simulation stop(NodeId id) {
        node(id).stop();
        return this;
    }

    /// Crashes a process at one of its next steps, then restarts it.
    ///
    /// @return counts the steps
    CrashPoint crashPoint(NodeId id, CrashPoint.Step step, long at) {
        CrashPoint crashPoint = new CrashPoint(step, at);
        node(id).crashPoint = crashPoint;
        return crashPoint;
    }

    /// Ends all faults, waits until every requested join and removal is completed and the placement
    /// is final, then does the same as [#settle].
    public Simulation awaitPlacement() {
        heal();
        Duration limit = waitLimit().multipliedBy(2).plusSeconds(60L + 4L * world.config.groups());
        loop.await(
                "all joins and removals to complete",
                () -> membership.isDone(invariants),
                limit,
                () -> membership.unfinished(invariants));
        for (NodeId leaver : membership.leavers()) {
            inspector.requireNoReplicaOn(leaver);
            node(leaver).stopForever("completed");
        }
        return settle();
    }

    /// Crashes a process.
    public Simulation crash(NodeId id) {
        node(id).crash("on request");
        return this;
    }

    /// Starts a process if it is down.
    public Simulation restart(NodeId id) {
        if (!node(id).isUp()) {
            node(id).start();
        }
        return this;
    }

    /// Restarts a node with the build for cluster versions up to `build`.
    public Simulation install(NodeId id, int build) {
        upgrades.install(id, build);
        return this;
    }

    /// Replaces a node's disk by an empty one without a founding ticket.
    public Simulation wipe(NodeId id) {
        node(id).wipe();
        return this;
    }

    /// Asks the group's leader to transfer its leadership.
    public Simulation transfer(GroupId group, NodeId target) {
        operator.transfer(group, target);
        return this;
    }

    /// Moves the group's replicas to these nodes and waits until they are there. A node without a
    /// current replica gets a new one, even if it had one before.
    public Simulation place(GroupId group, NodeId... on) {
        operator.place(group, List.of(on));
        Duration limit = Duration.ofSeconds(60);
        runUntil("a new placement", () -> operator.hasPlacement(group, List.of(on)), limit);
        return runUntil(
                group + " to be on " + List.of(on), () -> operator.isCompleted(invariants), limit);
    }

    /// Makes a disk ignore forces for a while, then cuts the node's power.
    public Simulation ignoreForces(NodeId id, Duration span) {
        node(id).faults().ignoreForces(span.toNanos());
        return this;
    }

    /// Copies a node's directory now and restores the copy after a while.
    public Simulation rollBack(NodeId id, Duration after) {
        node(id).faults().rollBack(after.toNanos());
        return this;
    }

    /// Pauses a process.
    public Simulation pause(NodeId id, Duration span) {
        node(id).faults().pause(span.toNanos());
        return this;
    }

    /// Makes a node's disk slow.
    public Simulation slowDisk(NodeId id, Duration span) {
        node(id).faults().slowDisk(span.toNanos());
        return this;
    }

    /// Makes every fsync of a node take at least `each` for a while. If both are equal, the disk
    /// hangs.
    public Simulation delayForces(NodeId id, Duration each, Duration span) {
        node(id).faults().delayForces(each.toNanos(), span.toNanos());
        return this;
    }

    /// Blocks all state machines of a node for a while, as a flush of their engine that hangs.
    public Simulation hangEngine(NodeId id, Duration span) {
        node(id).faults().hangEngine(span.toNanos());
        return this;
    }

    /// Blocks the port on which a node fetches snapshots, until [#heal].
    public Simulation blockSnapshots(NodeId id) {
        node(id).faults().blockSnapshots();
        return this;
    }

    /// Suspends a machine: only its wall clock runs.
    public Simulation suspend(NodeId id, Duration span) {
        node(id).faults().suspend(span.toNanos());
        return this;
    }

    /// Changes the speed of a node's monotonic clock.
    ///
    /// @param ppm how much too fast, in millionths
    public Simulation drift(NodeId id, long ppm) {
        node(id).faults().drift(ppm);
        return this;
    }

    /// Moves a node's wall clock.
    public Simulation jumpClock(NodeId id, Duration by) {
        node(id).faults().jumpClock(by.toNanos() / 1_000);
        return this;
    }

    /// Fills a node's disk for a while.
    public Simulation fillDisk(NodeId id, Duration span) {
        node(id).faults().fillDisk(span.toNanos());
        return this;
    }

    /// Fills a node's disk for a while, so that it cannot make room by compacting its logs.
    public Simulation fillDiskCompletely(NodeId id, Duration span) {
        node(id).faults().fillDiskCompletely(span.toNanos());
        return this;
    }

    /// Fills a node's journal for a while, and leaves room for its states.
    public Simulation fillJournal(NodeId id, Duration span) {
        node(id).faults().fillJournal(span.toNanos());
        return this;
    }

    /// Flips a random stored bit of a node's journal between two writes. A bit of the last batch is
    /// spared until the journal has recorded that batch's fsync.
    public Simulation flipBit(NodeId id) {
        runUntil(id + "'s journal to be idle", node(id)::isJournalIdle, Duration.ofSeconds(30));
        node(id).faults().flipBit();
        return this;
    }

    /// Makes a sector of a node's journal unreadable.
    public Simulation damageSector(NodeId id) {
        node(id).faults().damageSector();
        return this;
    }

    /// Crashes a node and deletes the newest file of its journal.
    public Simulation loseNewestFile(NodeId id) {
        runUntil(id + "'s journal to be idle", node(id)::isJournalIdle, Duration.ofSeconds(30));
        node(id).faults().loseNewestFile();
        return this;
    }

    /// Cuts all links between these nodes and the others.
    public Simulation partition(NodeId... side) {
        network.partition(List.of(side));
        return this;
    }

    /// Cuts the link in one direction.
    public Simulation cut(NodeId from, NodeId to) {
        network.cut(from, to);
        return this;
    }

    /// Drops the messages of one group from and to a node, and no others.
    public Simulation dropMessages(GroupId group, NodeId id) {
        network.dropMessages(group, id);
        return this;
    }

    /// Sends a replica a forged message of a second leader in its term, so that it halts.
    public Simulation sendForgedHeartbeat(GroupId group, NodeId id) {
        invariants.expectHalt(id, group);
        inspector.sendForgedHeartbeat(group, node(id));
        return run(Duration.ofMillis(1));
    }

    /// Checks that a node with a wiped disk belongs to no cluster (rule R22).
    Simulation requireOutsideCluster(NodeId id) {
        inspector.requireOutsideCluster(node(id));
        return this;
    }

    /// The running node that leads the group in the latest term.
    public Optional<NodeId> leader(GroupId group) {
        return inspector.leader(group);
    }

    /// Whether the group has a leader that has committed an entry in its term.
    public boolean isLed(GroupId group) {
        return inspector.isLed(group);
    }

    /// Whether all running nodes have applied the founding of the cluster.
    public boolean founded() {
        return inspector.founded();
    }

    /// Whether every replica has applied all committed entries.
    public boolean converged() {
        return inspector.converged();
    }

    /// The latest state of group 0 on any running node.
    MetadataView newestView() {
        return Objects.requireNonNull(operator.newestView(), "all nodes are down");
    }

    /// Number of snapshots of a group that the node has fetched.
    long fetched(NodeId id, GroupId group) {
        return node(id).fetcher.count(group);
    }

    /// Prevents all further starts of a node.
    Simulation retire(NodeId id) {
        node(id).stopForever("on request");
        return this;
    }

    /// Whether the group still counts a replica on this node that restarted with less data than it
    /// had acknowledged.
    public boolean countsReplicaWithLoss(GroupId group, NodeId id) {
        return inspector.countsReplicaWithLoss(group, id);
    }

    /// Whether a node can never start again.
    public boolean isRetired(NodeId id) {
        return node(id).isRetired();
    }

    /// Whether the group has a majority of replicas without data loss.
    public boolean canServe(GroupId group) {
        return inspector.canServe(group);
    }

    /// Whether every lost replica has been replaced, in all groups that can serve.
    public boolean hasReplacedLostReplicas() {
        return inspector.hasReplacedLostReplicas();
    }

    /// Index of the last entry of the group that some node treated as committed.
    public long committed(GroupId group) {
        return inspector.committed(group);
    }

    /// Index of the last entry that a node's replica has dropped from its log; 0 if it is down.
    public long compacted(GroupId group, NodeId id) {
        return node(id).status(group).map(status -> status.compacted().index()).orElse(0L);
    }

    /// Number of requests that were answered with a result.
    public long answered() {
        return requests.applied();
    }

    /// Number of requests that were answered in this way.
    public long served(Outcome.Served how) {
        return requests.served(how);
    }

    /// Number of requests that were rejected for this reason and retried.
    public long refused(Outcome.Code why) {
        return requests.refused(why);
    }

    /// The latest log time of an answered write, in microseconds since the epoch.
    public long logTimeMicros() {
        return requests.logTimeMicros();
    }

    /// The correct wall-clock time, in microseconds since the epoch.
    public long trueTimeMicros() {
        return SimClock.trueMicros(world.nowNanos());
    }

    /// Number of messages that the nodes have sent.
    public long messagesSent() {
        return network.sent();
    }

    /// Number of snapshots that replicas have installed.
    public long snapshotsInstalled() {
        return invariants.snapshotsInstalled();
    }

    /// Number of replicas that the group has ever had.
    public long replicasEver(GroupId group) {
        return inspector.replicasEver(group);
    }

    /// The faults that have occurred so far.
    List<FaultEvent> occurred() {
        return List.copyOf(world.occurred);
    }

    /// Hash of all steps with their times; equal for equal runs.
    public long traceHash() {
        return world.trace.hash();
    }

    /// The figures of the run so far.
    public Report report() {
        return Report.of(world, invariants, requests, nodes, undecided);
    }

    SimNode node(NodeId id) {
        return nodes.get((int) id.value() - 1);
    }
}
