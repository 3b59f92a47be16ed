package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.ArchiveDrain;
import dev.quorate.internal.backups.archive.ArchiveDriver;
import dev.quorate.internal.backups.archive.ArchiveHost;
import dev.quorate.internal.backups.archive.ArchivePlan;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.ArchiveStatus;
import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ReplicaFollower;
import dev.quorate.internal.backups.olddata.ChangeFiles;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.node.Quorate;
import dev.quorate.node.coordination.Subscription;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node's part in the archive: it runs an [ArchiveDriver]. An archive that began at an earlier
/// version continues where its files end.
final class SegmentArchive implements AutoCloseable {
    /// After a start the node compares its clock with others. Until then it may be wrong, and so
    /// would be the times in the archive.
    static final Duration CLOCK_COMPARED = Duration.ofSeconds(5);

    /// How long to wait for a replica that has changes.
    static final Duration REPLICA_WAIT = Duration.ofSeconds(15);

    /// Half of the memory for changes on their way to the archive.
    private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentArchive.class);
    private static final long ROUND_BYTES = Math.min(16 << 20, BYTES_MAX / 4);
    private static final long CLOSE_SECONDS_MAX = 3;

    private final ArchiveHost host;
    private final ArchivePlan plan;
    private final ArchiveDriver driver;
    private final Subscription users;
    private final CountDownLatch closing = new CountDownLatch(1);

    /// When this node was last seen to be no writer, or to have a moment that can be restored.
    private volatile Instant reached = Instant.now();

    /// @param isStarter whether this node was asked to begin the archive
    SegmentArchive(Quorate node, ArchiveHost host, ArchivePlan plan, boolean isStarter) {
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
            Thread.ofVirtual().name("quorate-archive-upgrade").start(this::awaitDirectory);
        }
    }

    private void awaitDirectory() {
        try {
            while (!isUpgraded() && !closing.await(1, TimeUnit.SECONDS)) {
                // the directory is not here
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private ChangeFiles files() {
        return new ChangeFiles(Path.of(plan.target().location()));
    }

    private boolean isUpgraded() {
        try {
            if (!isHere() && files().areOf(plan.id())) {
                continueFiles();
            }
            return isHere();
        } catch (IOException | BackupFailed | BackupCut.Failed later) {
            LOG.debug("The archive in {} is not upgraded yet", plan.target(), later);
            return false;
        }
    }

    /// Writes a first segment that ends where the files of cluster version 4 end. Of several nodes,
    /// one succeeds.
    private void continueFiles() throws IOException {
        SegmentFolder segments = host.open(plan.target()).segments();
        String lineage = ArchiveSettings.lineage(host.state().confirmed());
        OptionalLong end = files().endMicros(lineage);
        if (end.isPresent()) {
            long micros = end.getAsLong();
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

    ArchivePlan plan() {
        return plan;
    }

    /// Whether this node has the archive's directory.
    boolean isHere() throws IOException {
        return host.open(plan.target()).segments().isOffered(plan.id());
    }

    /// Creates the directory again, if it does not exist any more.
    void create() {
        driver.create();
    }

    /// A position before everything that is written from now on; empty while there is none.
    String start() throws IOException {
        return host.open(plan.target()).segments().position(plan.id(), host, ArchiveTiming.DEFAULT);
    }

    /// Waits until changes are recorded.
    ///
    /// @throws BackupFailed if that lasts too long
    void awaitStart() throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (start().isEmpty()) {
            if (System.nanoTime() - endNanos >= 0) {
                throw new BackupFailed(
                        "the archive of changes has not begun yet, and will try again: "
                                + progress().problem());
            }
            SystemScheduler.INSTANCE.sleep(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    /// A backup is complete, so old files of changes may be unused.
    void backedUp() {
        try {
            if (plan.target().isPlainDirectory()) {
                files().deleteUnused(host.open(plan.target()));
            }
        } catch (IOException | BackupFailed kept) {
            LOG.warn("Old changes in {} were not deleted: {}", plan.target(), kept.getMessage());
        }
    }

    ArchiveProgress progress() {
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

    /// See [ArchiveDrain].
    ArchiveDrain.Result drain(Duration limit) {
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
