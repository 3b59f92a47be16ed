package dev.quorate.internal.kvsim;

import dev.quorate.internal.kvsim.archive.CopiedArchiveRun;
import dev.quorate.internal.kvsim.archive.ReturningSourceRun;
import dev.quorate.internal.kvsim.archive.SimBank;
import dev.quorate.internal.kvsim.archive.StandbyRun;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.types.ClusterVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The scenarios of standbys. Clients transfer money in a source, and one or two further clusters
/// follow its archive in an unreliable bucket. Nodes of all clusters crash, pause and lose their
/// links in every stage.
///
/// A promoted standby must have a state that the source has had. Checks rules S1 to S5, S9, S10 and
/// S13.
public enum StandbyScenario implements CountingScenario {
    /// Operators hand over, cancel and promote at the same time. No write may be lost, and only one
    /// cluster may serve.
    ///
    /// Checks rules S6, S7, S8 and S12.
    STANDBY_HAND_OVER,

    /// A standby is promoted by force, with or without a seal, while the source runs or after its
    /// end.
    STANDBY_FORCED,
    /// A standby follows a replica of the bucket. It seals that replica, or the archive returns to
    /// an earlier state while the standby is within a batch. It must not open.
    ///
    /// Checks rules S4 and S8.
    STANDBY_COPY,

    /// The standby is promoted by force while its source is idle, or down. That source must close
    /// before it serves again, but also start without its archive. A cluster that is founded as a
    /// standby serves no client before it follows.
    ///
    /// Checks rules S14 and S15.
    STANDBY_SEAL;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        SimBank bank = new SimBank(cluster);
        SimConfig config =
                StoreScenario.STORE_CALM
                        .config(bank.random)
                        .withRaftLimits(RaftConfig.Limits.DEFAULT);
        cluster.create(bank, config.resized(3, 2), Faults.NONE, 1, ClusterVersion.LATEST);
        List<SimBank> standbys = new ArrayList<>();
        boolean isSmall = this == STANDBY_COPY || this == STANDBY_SEAL;
        for (int left = !isSmall && bank.random.chance(0.4) ? 2 : 1; left > 0; left--) {
            SimBank standby = new SimBank(cluster.another());
            if (this == STANDBY_SEAL && cluster.hasEdition(4) && cluster.isOneIn(3)) {
                standby.cluster.foundStandby();
            }
            standby.cluster.create(
                    standby,
                    config.resized(
                            standbys.isEmpty() && !isSmall ? 3 : 1, 1 + bank.random.nextInt(3)),
                    Faults.NONE,
                    1,
                    ClusterVersion.LATEST);
            standbys.add(standby);
        }
        try {
            return bank.play(
                    "the standby",
                    switch (this) {
                        case STANDBY_HAND_OVER, STANDBY_FORCED ->
                                new StandbyRun(bank, standbys, this)::play;
                        case STANDBY_COPY -> new CopiedArchiveRun(bank, standbys.getFirst())::play;
                        case STANDBY_SEAL ->
                                new ReturningSourceRun(bank, standbys.getFirst())::play;
                    });
        } finally {
            standbys.forEach(SimBank::close);
        }
    }
}
