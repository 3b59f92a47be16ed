package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.world.FaultEvent;
import dev.quorate.internal.sim.world.SimClock;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;

/// Injects the faults of a run, at ticks of ten milliseconds, and ends them.
///
/// Each fault has its own random numbers, from the seed and the fault's tick, node and kind. So a
/// fault that is left out does not change the others.
public final class FaultInjector {
    private static final long TICK_NANOS = 10_000_000L;
    private static final double TICKS_PER_SECOND = 100;
    private static final long YEAR_MICROS = 365L * 24 * 3_600_000_000L;

    /// Beyond the timeouts of requests, rounds, sessions, leases, attempts and views.
    private static final List<Integer> STALL_SECONDS = List.of(3, 7, 12, 20, 35, 70, 660);

    private final World world;
    private final SimNetwork network;
    private final List<SimNode> nodes;
    private final long seed;
    private Prng random = new Prng(0);
    private long ticks;
    private long activeSince = -1;

    public FaultInjector(World world, SimNetwork network, List<SimNode> nodes) {
        this.world = world;
        this.network = network;
        this.nodes = nodes;
        seed = world.random.nextLong();
    }

    /// Starts injecting faults until [#end].
    public void begin(Faults faults) {
        world.faults = faults;
        long began = world.nowNanos();
        activeSince = began;
        world.events.after(TICK_NANOS, () -> tick(began));
    }

    /// Sometimes pauses all processes, once in a run. That delays everything that is under way
    /// beyond its timeout, and costs few events.
    ///
    /// @return whether a pause has begun
    public boolean mayStall() {
        if (world.stalledUntilNanos > 0 || !world.strikes(FaultKind.STALL, 1)) {
            return false;
        }
        long nanos = new Prng(seed).pick(STALL_SECONDS) * 1_000_000_000L;
        world.stalledUntilNanos = world.nowNanos() + nanos;
        nodes.stream().filter(SimNode::isUp).forEach(node -> node.faults().pause(nanos));
        return true;
    }

    /// Ends all faults: heals the network, starts every node, resets the disks.
    public void end() {
        activeSince = -1;
        world.faults = Faults.NONE;
        network.heal();
        network.steps.release();
        for (SimNode node : nodes) {
            node.faults().calm();
            if (!node.isUp()) {
                node.start();
            }
        }
    }

    private void tick(long began) {
        if (activeSince != began) {
            return;
        }
        if (world.stallNanos() > 0) {
            world.events.after(world.stallNanos(), () -> tick(began));
            return;
        }
        ticks++;
        for (SimNode node : nodes) {
            if (node.isUp()) {
                injectNodeFaults(node);
            } else {
                restartLater(node);
            }
        }
        if (occurs(FaultKind.PARTITION, 0)) {
            partition();
        }
        if (occurs(FaultKind.CUT, 0)) {
            NodeId from = random.pick(nodes).id();
            NodeId to = random.pick(nodes).id();
            if (!from.equals(to)) {
                network.cut(from, to);
                healLater();
            }
        }
        injectLinkFaults();
        if (occurs(FaultKind.SLOW_DISKS, 0)) {
            long nanos = random.nextLong(1_000_000_000L, 8_000_000_000L);
            List<SimNode> slow = random.nextBoolean() ? nodes : List.of(random.pick(nodes));
            slow.forEach(node -> node.faults().slowDiskFurther(nanos));
        }
        world.events.after(TICK_NANOS, () -> tick(began));
    }

    private void injectLinkFaults() {
        if (occurs(FaultKind.FLAPPING, 0)) {
            NodeId node = random.pick(nodes).id();
            if (random.nextBoolean()) {
                network.delayMessages(node);
            } else {
                network.flap(node, random.nextLong(100_000_000L, 3_000_000_000L));
            }
        }
        if (occurs(FaultKind.PARTIAL_MESH, 0)) {
            if (random.nextBoolean()) {
                network.leaveRing();
            } else {
                network.leaveStar(random.pick(nodes).id());
            }
            healLater();
        }
    }

    /// Crashes the receiver or the sender of a snapshot during its installation.
    private void crashInInstall(SimNode node) {
        List<GroupId> groups = node.storage.snapshots.installing();
        if (!groups.isEmpty() && occurs(FaultKind.CRASH_IN_INSTALL, node.id().value())) {
            NodeId leader = node.status(random.pick(groups)).map(GroupStatus::leader).orElse(null);
            boolean receiver = random.nextBoolean();
            SimNode victim =
                    leader == null || receiver ? node : nodes.get((int) leader.value() - 1);
            victim.crash("while a snapshot is installed");
        }
    }

    private void injectNodeFaults(SimNode node) {
        if (occurs(FaultKind.PAUSE, node.id().value())) {
            node.faults().pause(random.nextLong(10_000_000L, 3_000_000_000L));
        }
        if (occurs(FaultKind.SUSPEND, node.id().value())) {
            node.faults().suspend(random.nextLong(10_000_000L, 3_000_000_000L));
        }
        if (occurs(FaultKind.SLOW_PROCESS, node.id().value())) {
            node.faults().slowProcess(random.nextLong(100_000_000L, 3_000_000_000L));
        }
        if (occurs(FaultKind.SLOW_DISK, node.id().value())) {
            node.faults().slowDisk(random.nextLong(100_000_000L, 2_000_000_000L));
        }
        if (occurs(FaultKind.FULL_DISK, node.id().value())) {
            node.faults().fillDisk(random.nextLong(100_000_000L, 3_000_000_000L));
        }
        if (occurs(FaultKind.FAILED_FORCE, node.id().value())) {
            node.faults().failDisk();
        }
        injectClockFaults(node);
        if (occurs(FaultKind.CRASH, node.id().value())) {
            node.crash("at random");
        }
        crashInInstall(node);
        injectDataLoss(node);
    }

    private void injectClockFaults(SimNode node) {
        if (occurs(FaultKind.CLOCK_JUMP, node.id().value()) && world.mayJump(node.id())) {
            node.faults().jumpClock(random.nextLong(-3_600_000_000L, 3_600_000_000L));
        }
        if (occurs(FaultKind.YEAR_JUMP, node.id().value()) && world.mayJump(node.id())) {
            node.faults().jumpClock(random.nextBoolean() ? YEAR_MICROS : -YEAR_MICROS);
        }
        if (occurs(FaultKind.DRIFT, node.id().value())) {
            // the clamp makes both bounds as frequent as all values between them
            long most = SimClock.DRIFT_PPM_MAX;
            node.faults().drift(Math.clamp(random.nextLong(-2 * most, 2 * most + 1), -most, most));
        }
        if (occurs(FaultKind.WILD_DRIFT, node.id().value())) {
            world.distrustLeases();
            node.faults().drift(random.nextLong(-700_000, 700_000));
        }
    }

    /// Injects data loss, on no more nodes than the run allows.
    private void injectDataLoss(SimNode node) {
        if (!world.mayLoseData(node.id())) {
            return;
        }
        if (occurs(FaultKind.BIT_ROT, node.id().value())) {
            node.faults().flipBit();
        }
        if (occurs(FaultKind.BAD_SECTOR, node.id().value())) {
            node.faults().damageSector();
        }
        if (occurs(FaultKind.LOST_FILE, node.id().value())) {
            node.faults().loseNewestFile();
        }
        if (world.mayLoseState(node.id()) && occurs(FaultKind.LOST_STATE, node.id().value())) {
            node.faults().loseState();
        }
        if (occurs(FaultKind.LYING_FORCE, node.id().value())) {
            node.faults().ignoreForces(random.nextLong(1_000_000L, 1_000_000_000L));
        }
        if (occurs(FaultKind.ROLLBACK, node.id().value())) {
            node.faults().rollBack(random.nextLong(1_000_000L, 10_000_000_000L));
        }
        if (occurs(FaultKind.WIPE, node.id().value())) {
            node.wipe();
        }
    }

    private void restartLater(SimNode node) {
        // half of the crashed nodes restart within a few milliseconds, while old messages still
        // travel
        double perTick =
                node.incarnation() % 2 == 0
                        ? 0.8
                        : TICK_NANOS / (double) Math.max(TICK_NANOS, halfDownNanos());
        // CRASH is not drawn for a node that is down, so its random numbers are free
        if (randomOf(new FaultEvent(ticks, node.id().value(), FaultKind.CRASH)).chance(perTick)) {
            node.start();
        }
    }

    private long halfDownNanos() {
        return world.faults.delays().downMax().toNanos() / 2;
    }

    private void partition() {
        List<NodeId> side = new ArrayList<>();
        for (SimNode node : nodes) {
            if (random.nextBoolean()) {
                side.add(node.id());
            }
        }
        if (!side.isEmpty() && side.size() < nodes.size()) {
            network.partition(side);
            healLater();
        }
    }

    private void healLater() {
        long began = activeSince;
        boolean oneByOne = random.chance(world.faults.of(FaultKind.SWIZZLED_HEAL));
        world.events.after(
                random.nextLong(100_000_000L, 4_000_000_000L),
                () -> {
                    if (activeSince != began) {
                        return;
                    }
                    if (oneByOne) {
                        network.healOneByOne();
                    } else {
                        network.heal();
                    }
                });
    }

    /// Whether a fault occurs now. If so, `random` holds its own random numbers.
    ///
    /// @param node 0 for the network
    private boolean occurs(FaultKind kind, long node) {
        double perSecond = world.faults.of(kind);
        if (perSecond <= 0) {
            return false;
        }
        FaultEvent event = new FaultEvent(ticks, node, kind);
        random = randomOf(event);
        return random.chance(perSecond / TICKS_PER_SECOND) && world.admits(event);
    }

    private Prng randomOf(FaultEvent event) {
        return new Prng(seed + event.number()).fork();
    }
}
