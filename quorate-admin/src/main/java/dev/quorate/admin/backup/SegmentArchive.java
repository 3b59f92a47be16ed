package dev.quorate.admin.backup;

import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.node.Quorate;
import dev.quorate.node.WholeState;
import dev.quorate.node.archive.ArchiveDrain;
import dev.quorate.node.archive.ArchiveDriver;
import dev.quorate.node.archive.ArchiveHost;
import dev.quorate.node.archive.ArchivePlan;
import dev.quorate.node.archive.ArchiveSegment;
import dev.quorate.node.archive.ArchiveStatus;
import dev.quorate.node.archive.ArchiveTiming;
import dev.quorate.node.archive.SegmentFolder;
import dev.quorate.node.archive.StoredBackup;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.backup.ReplicaFollower;
import dev.quorate.node.coordination.Subscription;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node's part in the archive from cluster version 5 on: it runs an [ArchiveDriver]. An archive
/// that began at an earlier version continues where its files end.
final class SegmentArchive implements RunningArchive {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentArchive.class);
    private static final long ROUND_BYTES = Math.min(16 << 20, BYTES_MAX / 4);
    private static final long CLOSE_SECONDS_MAX = 3;

    private final Quorate node;
    private final ArchiveHost host;
    private final ArchivePlan plan;
    private final ArchiveDriver driver;
    private final Subscription users;
    private final CountDownLatch closing = new CountDownLatch(1);

    /// When this node was last seen to be no writer, or to have a moment that can be restored.
    private volatile Instant reached = Instant.now();

    /// @param isStarter whether this node was asked to begin the archive
    SegmentArchive(Quorate node, ArchiveHost host, ArchivePlan plan, boolean isStarter) {
        this.node = node;
        this.host = host;
        this.plan = plan;
        driver =
                new ArchiveDriver(
                        host,
                        plan,
                        ArchiveTiming.DEFAULT,
                        new ReplicaFollower.Bounds(
                                BYTES_MAX, REPLICA_WAIT, Long.MAX_VALUE, ROUND_BYTES),
                        isStarter);
        users = node.settings().all().listen((_, _) -> driver.noteUsers());
        driver.start(CLOCK_COMPARED.minus(node.status().uptime()));
        if (!isStarter && plan.target().isPlainDirectory()) {
            Thread.ofVirtual().name("quorate-archive-upgrade").start(this::awaitEarlierWriter);
        }
    }

    private void awaitEarlierWriter() {
        try {
            while (!isUpgraded() && !closing.await(1, TimeUnit.SECONDS)) {
                // another node has the claim, or the directory is not here
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isUpgraded() {
        Path backups = Path.of(plan.target().location());
        try {
            if (!isHere()) {
                try (DirectoryClaim claim =
                        DirectoryClaim.take(ChangeArchive.claimFile(backups), plan.id())) {
                    if (claim != null) {
                        continueFiles(backups);
                    }
                }
            }
            return isHere();
        } catch (IOException | BackupFailed | WholeState.Failed later) {
            LOG.debug("The archive in {} is not upgraded yet", backups, later);
            return false;
        }
    }

    /// Writes a first segment that ends where the files of the earlier version end.
    private void continueFiles(Path backups) throws IOException {
        SegmentFolder segments = host.open(plan.target()).segments();
        String lineage = ArchiveSettings.lineage(host.state().confirmed());
        ChangeWriter.Resumed files = ChangeArchive.resumed(backups, plan.id(), lineage);
        if (files != null) {
            try (ChangeWriter last = files.writer()) {
                last.recordVersion(node.version());
            }
            long micros = files.untilMicros();
            var _ =
                    segments.append(
                            new ArchiveSegment(
                                    new ArchiveSegment.Header(
                                            0,
                                            micros,
                                            plan.id(),
                                            lineage,
                                            host.self().value(),
                                            micros,
                                            List.of()),
                                    List.of(),
                                    List.of()));
        }
        segments.offer(plan.id(), /* creates= */ false);
    }

    @Override
    public ArchivePlan plan() {
        return plan;
    }

    @Override
    public boolean isHere() throws IOException {
        return host.open(plan.target()).segments().isOffered(plan.id());
    }

    @Override
    public void create() {
        driver.create();
    }

    @Override
    public String start() throws IOException {
        return host.open(plan.target()).segments().position(plan.id(), host, ArchiveTiming.DEFAULT);
    }

    @Override
    public void backedUp(StoredBackup complete, String start) {
        if (!plan.target().isBucket()) {
            ChangeArchive.deleteUnused(Path.of(plan.target().location()));
        }
    }

    @Override
    public ArchiveProgress progress() {
        ArchiveStatus status = driver.status();
        if (!status.isWriter()) {
            reached = Instant.now();
            return ArchiveProgress.ofStandby(status.problem());
        }
        boolean isRestorable = status.untilMicros() > 0;
        if (isRestorable) {
            reached = Instant.EPOCH.plus(status.completeMicros(), ChronoUnit.MICROS);
        }
        return ArchiveProgress.of(
                plan.target(),
                isRestorable ? Instant.EPOCH.plus(status.untilMicros(), ChronoUnit.MICROS) : null,
                reached,
                driver.storedBytes(),
                status.problem());
    }

    @Override
    public ArchiveDrain.Result drain(Duration limit) {
        ArchiveDrain.Result result =
                new ArchiveDrain(host, plan, ArchiveTiming.DEFAULT).await(limit);
        ArchiveStatus status = driver.status();
        return result.obstacle().isEmpty() || status.problem().isEmpty()
                ? result
                : new ArchiveDrain.Result(result.untilMicros(), status.problem());
    }

    @Override
    public void close() {
        closing.countDown();
        users.close();
        driver.close();
        if (!driver.ended()
                .copy()
                .completeOnTimeout(false, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
                .join()) {
            LOG.warn("The archive of changes in {} ends without its last round", plan.target());
        }
    }
}
