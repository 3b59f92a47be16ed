package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.sim.SimCluster;
import java.time.Duration;
import java.util.List;

/// A run in a bucket whose lifecycle rule expires every object, for many intervals of its schedule
/// (rule B6).
public final class ExpiryRun {
    /// More than two intervals of the schedule.
    private static final Duration AGE = Duration.ofMillis(1_500);

    private static final Duration RULE_PERIOD = Duration.ofMillis(20);
    private static final int AGES = 3;

    private final ArchiveRun run;
    private final SimBank bank;
    private final SimCluster cluster;
    private boolean losesPowerAtMark;

    public ExpiryRun(ArchiveRun run) {
        this.run = run;
        bank = run.bank;
        cluster = bank.cluster;
    }

    public void play() {
        run.isEnding = true;
        run.bucket.refusesDeletes = true;
        losesPowerAtMark = bank.random.chance(0.7);
        run.begin();
        run.schedule();
        expire();
        for (int ages = 0; ages < AGES; ages++) {
            run.bucket.failureChance = bank.random.pick(List.of(0.0, 0.02));
            run.bucket.isDown = bank.random.chance(0.2);
            if (run.bucket.isDown) {
                cluster.simulation().run(AGE.plus(RULE_PERIOD));
                bank.count("emptied buckets");
            }
            run.bucket.isDown = false;
            cluster.storm(0.3);
            run.bucket.failureChance = 0;
            cluster.simulation().heal();
            cluster.simulation().run(AGE);
            requireProgress();
        }
        bank.stop();
    }

    /// The writer would create the archive's mark again, so all nodes may restart just then.
    private void expire() {
        for (String path : run.bucket.expire(AGE)) {
            if (losesPowerAtMark && path.startsWith(SegmentFolder.NAME + "/archive-")) {
                losesPowerAtMark = false;
                bank.nodes().forEach(cluster.simulation()::crash);
                cluster.simulation().heal();
                bank.count("restarts without a mark");
            }
        }
        cluster.after(RULE_PERIOD.toNanos(), this::expire);
    }

    private void requireProgress() {
        int before = run.scheduledBackups;
        long nowMicros = cluster.simulation().trueTimeMicros();
        run.await("a scheduled backup", () -> run.scheduledBackups > before ? "" : "there is none");
        run.await(
                "a later moment",
                () -> run.moments.latest(nowMicros) == null ? "the bucket has " + run.moments : "");
    }
}
