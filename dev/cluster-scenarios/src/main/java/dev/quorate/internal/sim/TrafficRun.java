package dev.quorate.internal.sim;

import dev.quorate.internal.sim.cluster.TrafficMeter;
import dev.quorate.internal.sim.cluster.TrafficMeter.Kind;
import dev.quorate.internal.sim.workload.EvenWrites;
import dev.quorate.internal.sim.world.MachineKind;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.wire.FrameType;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;

/// Counts the frames of a cluster without faults, with production timing and failure detectors:
/// first while it is idle, then under writes.
///
/// Keepalives of links and the overhead of QUIC are not simulated.
final class TrafficRun {
    static final int REPLICAS = 3;

    /// The default of the setting `check.interval`.
    private static final Duration CHECK_INTERVAL = Duration.ofHours(24);

    /// Longer than it takes a group to fall asleep.
    private static final Duration QUIET = Duration.ofSeconds(3);

    private static final int QUIET_TRIES = 40;

    /// The event loop's bound against endless loops holds for each call and ignores the load.
    private static final Duration SLICE = Duration.ofMillis(10);

    /// The parameters of a run.
    ///
    /// @param groupsPerNode data groups for each node
    /// @param writesPerNode writes per second through each node
    /// @param seconds length of each count, in simulated time
    record Setup(int nodes, int groupsPerNode, int writesPerNode, int seconds, long seed) {
        int groups() {
            return nodes * groupsPerNode;
        }
    }

    /// One count.
    ///
    /// @param writes number of writes that were answered meanwhile
    /// @param leader of group 0, at the end
    record Count(Setup setup, TrafficMeter sent, long writes, NodeId leader) {}

    /// The result of a run.
    record Counts(Count idle, Count loaded) {}

    private final Setup setup;
    private final World world;
    private final Simulation simulation;

    TrafficRun(Setup setup) {
        this.setup = setup;
        SimConfig config = SimConfig.ordinary(setup.nodes, setup.groups()).withReplicas(REPLICAS);
        world =
                new World(
                        MessagesCommand.NAME,
                        setup.seed,
                        Variant.AS_DRAWN,
                        config,
                        new SimTrace(),
                        new Registers(MessagesCommand.replay(setup)));
        world.firstBuild = World.NEW_BUILD;
        world.checkInterval = CHECK_INTERVAL;
        simulation = new Simulation(world, EvenWrites.perSecond(setup.writesPerNode));
        simulation.network.detectors.enable();
    }

    /// [MachineKind#REGISTERS] with another replay command.
    private record Registers(String command) implements MachineKind {
        @Override
        public StoredMachine create(GroupId group) {
            return REGISTERS.create(group);
        }

        @Override
        public long snapshotHash(Bytes snapshot) {
            return REGISTERS.snapshotHash(snapshot);
        }

        @Override
        public int versionOf(Bytes content, int build) {
            return REGISTERS.versionOf(content, build);
        }

        @Override
        public String replay(Variant variant, String scenario, long seed) {
            return command;
        }
    }

    /// @throws Violation if a check fails, or if the cluster does not come to rest
    Counts play() {
        simulation.startAll();
        awaitQuiet();
        Duration span = Duration.ofSeconds(setup.seconds);
        Count idle = count(span);
        simulation.startClients();
        // groups wake up, and the next load reports cover a whole interval of writes
        run(EvenWrites.REPORT_INTERVAL);
        Count loaded = count(span);
        simulation.settle();
        return new Counts(idle, loaded);
    }

    /// Waits until all data groups sleep, group 0 appends nothing, and no failure detector changes
    /// its view.
    private void awaitQuiet() {
        for (int tries = 0; tries < QUIET_TRIES; tries++) {
            int beliefs = simulation.network.detectors.beliefs().size();
            if (count(QUIET).sent.frames(TrafficRun::isWork) == 0
                    && simulation.network.detectors.beliefs().size() == beliefs) {
                return;
            }
        }
        throw world.stuck("the cluster is not idle after " + QUIET.multipliedBy(QUIET_TRIES));
    }

    private static boolean isWork(Kind kind) {
        return switch (kind.scope()) {
            case DATA -> true;
            case METADATA ->
                    kind.type() != FrameType.HEARTBEAT && kind.type() != FrameType.HEARTBEAT_REPLY;
            case NODE -> kind.type() == FrameType.CHECK;
        };
    }

    private Count count(Duration span) {
        TrafficMeter meter = new TrafficMeter();
        long before = simulation.answered();
        simulation.network.meter = meter;
        run(span);
        simulation.network.meter = null;
        NodeId leader =
                simulation
                        .leader(GroupId.METADATA)
                        .orElseThrow(() -> world.stuck("group 0 has no leader without any fault"));
        return new Count(setup, meter, simulation.answered() - before, leader);
    }

    private void run(Duration span) {
        for (long left = span.dividedBy(SLICE); left > 0; left--) {
            simulation.run(SLICE);
        }
    }
}
