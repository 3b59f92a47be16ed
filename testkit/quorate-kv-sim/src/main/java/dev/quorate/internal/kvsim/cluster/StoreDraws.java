package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.core.NodeConfig;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;

/// Draws clusters and faults for state machines on rows.
public final class StoreDraws {
    /// The vShards that a run uses, unless it names others.
    public static final List<VShardId> VSHARDS = VShardId.all().subList(0, 4);

    /// Faults of clocks and lost data are left to the scenarios of Raft.
    private static final List<FaultKind> LEFT_OUT =
            List.of(FaultKind.CLOCK_JUMP, FaultKind.SUSPEND, FaultKind.LOST_STATE);

    private StoreDraws() {}

    /// Crashes, or all kinds of faults.
    public static Faults drawFaults(Prng random) {
        Faults faults =
                random.pick(
                        List.of(
                                Faults.NONE.with(FaultKind.GONE_BACK, 0.3),
                                Faults.crashes(random),
                                Faults.storm(random)));
        for (FaultKind kind : LEFT_OUT) {
            faults = faults.with(kind, 0);
        }
        return faults.withLossesMax(0);
    }

    /// A cluster of three or four nodes, with room for large requests.
    public static SimConfig calmConfig(Prng random) {
        return config(random, random.pick(List.of(3, 3, 4)), 3, 16_000);
    }

    /// Draws the sizes of a cluster that has this much room for requests.
    public static SimConfig config(Prng random, int nodes, int replicas, long requestBytes) {
        return new SimConfig(
                nodes,
                2 + random.nextInt(2),
                replicas,
                new RaftConfig.Timing(Duration.ofMillis(40), Duration.ofMillis(160)),
                random.chance(0.3)
                        ? RaftConfig.Limits.DEFAULT.withLog(20, 20)
                        : RaftConfig.Limits.DEFAULT,
                new NodeConfig.NodeLimits(
                        4096, 4096, 1 << 20, 1_000, requestBytes, 500_000_000L, 1_000),
                new SimConfig.Shell(
                        256 << 10,
                        256,
                        10_000,
                        Duration.ofMillis(random.pick(List.of(20, 100, 1_000))),
                        Duration.ofMillis(1)),
                new SimConfig.Load(
                        1 + random.nextInt(3),
                        VSHARDS.size(),
                        Duration.ofMillis(random.pick(List.of(40, 100, 200)))));
    }
}
