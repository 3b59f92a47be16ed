package dev.quorate.internal.kvsim;

import dev.quorate.internal.kvsim.archive.ArchiveRun;
import dev.quorate.internal.kvsim.archive.ExpiryRun;
import dev.quorate.internal.kvsim.archive.SimBank;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.types.ClusterVersion;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The scenarios of the archive's control loop. Clients transfer money while every node runs the
/// production drivers against an unreliable bucket, a reader follows the change feed, vShards move,
/// and all nodes lose power at once.
///
/// Every write must become restorable, and an intact backup must always remain.
public enum ArchiveScenario implements CountingScenario {
    /// The replicas have room for all changes, so there must be no gap.
    ///
    /// Rule B1: otherwise the schedule would end with its node. Rule B2: otherwise damage would be
    /// found only at the restore.
    ///
    /// Checks rules A1, A2, A6, A8, A11 and A12.
    ARCHIVE,

    /// The replicas have little room, or the archive is replaced. Each gap must be reported.
    ///
    /// Rule A5: otherwise a gap would go unnoticed.
    ARCHIVE_GAPS,
    /// Objects are lost, replaced or added by others, backups are renamed, and all disks return to
    /// a snapshot. Exactly the moments that the cluster reports must be restorable.
    ///
    /// Checks rules A7, A9, A10, B3 and B5.
    ARCHIVE_HISTORIES,

    /// The credentials cannot delete, and a lifecycle rule expires every object. The schedule and
    /// the archive must go on, also after an outage that has emptied the bucket.
    ///
    /// Checks rule B6.
    ARCHIVE_EXPIRY;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        SimBank bank = new SimBank(cluster);
        ArchiveRun run = new ArchiveRun(bank, this);
        Prng random = bank.random;
        SimConfig drawn = StoreScenario.STORE_CALM.config(random);
        // a replica that is new, or has fetched a snapshot, has no recording
        SimConfig config =
                this != ARCHIVE_GAPS
                        ? drawn.resized(3, 2).withRaftLimits(RaftConfig.Limits.DEFAULT)
                        : drawn.resized(drawn.nodes(), 2);
        Faults faults =
                this != ARCHIVE_GAPS
                        ? random.pick(
                                List.of(
                                        Faults.NONE,
                                        Faults.crashes(random),
                                        Faults.partitions(random)))
                        : StoreDraws.drawFaults(random);
        cluster.create(
                bank,
                config,
                faults,
                1,
                this == ARCHIVE_HISTORIES ? ClusterVersion.LATEST : cluster.drawBuild());
        return bank.play(
                "the archive", this == ARCHIVE_EXPIRY ? new ExpiryRun(run)::play : run::play);
    }
}
