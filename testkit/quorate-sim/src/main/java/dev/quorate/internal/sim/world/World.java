package dev.quorate.internal.sim.world;

import dev.quorate.internal.core.PlacementConfig;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimApplication;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.Violation.LivenessViolation;
import dev.quorate.internal.sim.Violation.SafetyViolation;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Shared state of one simulated run: time, random numbers, trace, current faults, and the creation
/// of failure reports.
public final class World {
    /// The oldest build.
    public static final int OLD_BUILD = 1;

    /// The build from which a rolling upgrade begins.
    public static final int PREVIOUS_BUILD = ClusterVersion.OLDEST_SERVED;

    /// Supports one command more than [#OLD_BUILD].
    public static final int NEW_BUILD = ClusterVersion.LATEST;

    public final String scenario;
    public final long seed;
    public final SimConfig config;
    final Variant variant;
    public final EventQueue events = new EventQueue();
    public final SimTrace trace;
    public final MachineKind machines;
    public final Prng random;
    public Faults faults = Faults.NONE;

    /// The build with which all nodes begin.
    public int firstBuild = NEW_BUILD;

    /// Whether the founders prefer the compact layout.
    public boolean prefersCompact;

    /// Whether the cluster is founded as a standby.
    public boolean foundsStandby;

    /// The application that runs beside each node's core; null for the simulator's own clients.
    public @Nullable SimApplication application;

    /// Whether logs were rewritten by a recovery, so that their recorded history no longer holds.
    public boolean isRecovered;

    /// Whether the state machines keep nothing durable themselves, so that the nodes save their
    /// states. Such a run must not wipe or roll back disks.
    public boolean savesStates;

    /// Whether the nodes apply commands differently, so that replicas may differ.
    public boolean programsDiffer;

    /// Placement settings of nodes, from their next start on.
    public PlacementConfig placement = PlacementConfig.DEFAULT;

    /// Interval at which nodes compare the states of replicas, from their next start on.
    public Duration checkInterval = Duration.ofSeconds(3);

    /// Nodes that have lost durable data, or may have.
    private final TreeSet<NodeId> nodesWithLoss = new TreeSet<>();

    private @Nullable NodeId nodeWithStateLoss;

    /// Data losses that no node could detect (rule R25).
    public int undetected;

    /// The cluster version reached so far. Below it, no log contains commands of newer builds.
    public int clusterVersion;

    /// Number of times that a journal found no space.
    public long disksFull;

    /// The faults that have occurred so far.
    public final List<FaultEvent> occurred = new ArrayList<>();

    /// Whether vShards move between groups, so that clients must look for theirs.
    public boolean shardsMove;

    /// How often the run has reached each rare situation.
    public final Map<String, Integer> reached = new TreeMap<>();

    /// The end of a [FaultKind#STALL]; 0 before it.
    public long stalledUntilNanos;

    private final Prng chances;
    private boolean leasesAreTrusted = true;
    private boolean clocksAreWild;

    /// Nodes whose wall clocks have jumped.
    private final TreeSet<NodeId> nodesWithClockJump = new TreeSet<>();

    public World(
            String scenario,
            long seed,
            Variant variant,
            SimConfig config,
            SimTrace trace,
            MachineKind machines) {
        this(scenario, seed, variant, config, trace, machines, 0);
    }

    /// @param salt distinguishes the clusters of one run
    public World(
            String scenario,
            long seed,
            Variant variant,
            SimConfig config,
            SimTrace trace,
            MachineKind machines,
            long salt) {
        this.machines = machines;
        this.scenario = scenario;
        this.seed = seed;
        this.variant = variant;
        this.config = config;
        this.trace = trace;
        this.random = new Prng(seed ^ salt);
        chances = new Prng(seed ^ salt ^ 0xC4A2CEL).fork();
    }

    /// Whether the nodes follow rules H1 and H2. Earlier editions do not, so that their seeds keep
    /// their runs.
    public boolean guardsWrites() {
        return variant.edition() >= 4;
    }

    /// See [Variant#isHarsh].
    public boolean isHarsh() {
        return variant.isHarsh();
    }

    public long nowNanos() {
        return events.nowNanos();
    }

    /// Whether a node may lose data without exceeding the allowed number of such nodes.
    public boolean mayLoseData(NodeId node) {
        return (nodesWithLoss.size() < faults.lossesMax() && nodeWithStateLoss == null)
                || nodesWithLoss.contains(node);
    }

    public void recordLoss(NodeId node) {
        nodesWithLoss.add(node);
    }

    /// Whether a node may lose its state machines. No other node may lose data in the same run:
    /// entries that the log no longer has could then exist on no node.
    public boolean mayLoseState(NodeId node) {
        return nodesWithLoss.stream().allMatch(node::equals);
    }

    public void recordStateLoss(NodeId node) {
        nodeWithStateLoss = node;
        recordLoss(node);
    }

    public boolean hasDataLoss() {
        return !nodesWithLoss.isEmpty();
    }

    public boolean hasLostData(NodeId node) {
        return nodesWithLoss.contains(node);
    }

    /// Records a fault that is about to occur. Returns false if the variant leaves it out.
    public boolean admits(FaultEvent event) {
        return variant.strikes().map(all -> all.contains(event)).orElse(true)
                && occurred.add(event);
    }

    /// Whether a fault occurs at this occasion.
    ///
    /// @param weight the factor for its chance
    public boolean strikes(FaultKind kind, double weight) {
        boolean strikes = faults.of(kind) > 0 && chances.chance(weight * faults.of(kind));
        if (strikes) {
            reach(kind.label());
        }
        return strikes;
    }

    /// Counts a rare situation, so that tests can require it.
    public void reach(String situation) {
        reached.merge(situation, 1, Integer::sum);
    }

    /// The time until all processes continue; 0 outside of a [FaultKind#STALL].
    public long stallNanos() {
        return Math.max(0, stalledUntilNanos - nowNanos());
    }

    /// Sometimes plans that a client abandons the call that it has just begun.
    public void mayAbandon(Runnable abandon) {
        if (strikes(FaultKind.ABANDON, 1)) {
            events.after(chances.nextLong(100_000L << chances.nextInt(12)), abandon);
        }
    }

    /// Stops checking reads by lease: a monotonic clock is beyond the bound that leases allow. All
    /// other answers must stay correct (rule R11).
    public void distrustLeases() {
        leasesAreTrusted = false;
    }

    public boolean leasesAreTrusted() {
        return leasesAreTrusted;
    }

    /// Records a new speed of a monotonic clock.
    public void clockDrifts(long ppm) {
        clocksAreWild |= Math.abs(ppm) > SimClock.DRIFT_PPM_MAX;
    }

    /// Whether a monotonic clock was ever beyond the bound that leases allow.
    public boolean clocksAreWild() {
        return clocksAreWild;
    }

    public void clockJumped(NodeId node) {
        nodesWithClockJump.add(node);
    }

    /// Whether any wall clock has jumped.
    public boolean clocksJumped() {
        return !nodesWithClockJump.isEmpty();
    }

    /// Whether a node's wall clock may jump. With even seeds, only one node's clock does.
    public boolean mayJump(NodeId node) {
        return nodesWithClockJump.isEmpty() || nodesWithClockJump.contains(node) || (seed & 1) == 1;
    }

    /// Rule R14: log time is not ahead while at most one wall clock is wrong. Nodes compare it with
    /// their monotonic clocks, which must be nearly right.
    public void requireLogTime(long stampMicros) {
        long limit = SimClock.trueMicros(nowNanos()) + SimClock.SKEW_MICROS_MAX;
        if (clocksJumped()) {
            // a node whose wall clock jumps in a pause can measure it only with its drifting clock
            limit += stalledUntilNanos / 1_000 * SimClock.DRIFT_PPM_MAX / 1_000_000;
        }
        if (isLogTimeSound() && stampMicros > limit + RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX) {
            throw unsafe("log time is %.3f s ahead".formatted((stampMicros - limit) / 1e6));
        }
    }

    /// Rule R14: while all clocks are right, no write is dated before it was sent.
    public void requireDatedAfter(long sentNanos, long stampMicros) {
        long earlyMicros = SimClock.trueMicros(sentNanos) - stampMicros;
        if (isLogTimeSound()
                && !clocksJumped()
                && earlyMicros
                        > SimClock.SKEW_MICROS_MAX + RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX) {
            throw unsafe("a write is dated %.3f s before it was sent".formatted(earlyMicros / 1e6));
        }
    }

    /// Whether few enough clocks are wrong for log time to follow the correct time.
    public boolean isLogTimeSound() {
        return config.nodes() >= 3 && !clocksAreWild && nodesWithClockJump.size() <= 1;
    }

    public void event(long node, String what) {
        trace.event(nowNanos(), node, what);
    }

    /// Creates the failure for an event that must not happen.
    public SafetyViolation unsafe(String what) {
        return new SafetyViolation(report("Unsafe", what));
    }

    /// Creates the failure for an unexpected exception of the code under test.
    public SafetyViolation unsafe(String what, Throwable cause) {
        return new SafetyViolation(report("Unsafe", what + ": " + cause), cause);
    }

    /// Creates the failure for an event that did not happen in time.
    public LivenessViolation stuck(String what) {
        return new LivenessViolation(report("Stuck", what));
    }

    private String report(String kind, String what) {
        return """
        %s: %s
          at %.6f ms of simulated time, scenario %s, seed 0x%x
          replay: %s
          %s
        Last events:
        %s\
        """
                .formatted(
                        kind,
                        what,
                        nowNanos() / 1e6,
                        scenario,
                        seed,
                        machines.replay(variant, scenario, seed),
                        config,
                        trace.lastLines());
    }
}
