package dev.quorate.admin.backup;

import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.node.Quorate;
import dev.quorate.node.backup.ArchiveClient;
import dev.quorate.types.ClusterFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does this node's part of the cluster's archive and schedule of backups: follows their settings
/// in group 0, and takes the jobs whose directories this node has. Thread-safe.
final class ClusterDuties implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDuties.class);
    private static final long LOOK_MILLIS = 1_000;

    /// Starts the work.
    interface Jobs {
        /// Begins a backup, unless another job runs.
        ///
        /// @return whether it has begun
        boolean backupIfIdle(Path target);

        /// A sentence about a failure.
        String sentence(Throwable failure, String directory);
    }

    private final Quorate node;
    private final Jobs jobs;

    /// Names the directory of this node's own archive, before cluster version 4.
    private final Path ownArchive;

    private final CountDownLatch closing = new CountDownLatch(1);

    // a lock of its own, since changes wait for group 0 and readers must not
    private final Object changing = new Object();
    private volatile @Nullable ChangeArchive archive;
    private @Nullable DirectoryClaim scheduleClaim;
    private String claimedSchedule = "";
    private Instant tried = Instant.EPOCH;
    private String failure = "";

    ClusterDuties(Quorate node, Jobs jobs, Path home) throws IOException {
        this.node = node;
        this.jobs = jobs;
        ownArchive = home.resolve("archive");
        if (Files.exists(ownArchive)) {
            archive =
                    follow(Path.of(Files.readString(ownArchive).strip()), "", /* creates= */ false);
        }
    }

    void start() {
        Thread.ofVirtual().name("quorate-backup-duties").start(this::run);
    }

    /// The archive that this node writes, or would take over; null for none.
    @Nullable ChangeArchive archive() {
        return archive;
    }

    /// The directory of the archive; null if there is none.
    @Nullable Path archiveDirectory() {
        ChangeArchive own = archive;
        return own != null && own.id().isEmpty()
                ? own.backups()
                : node.settings()
                        .get(ArchiveSettings.ARCHIVE)
                        .lines()
                        .findFirst()
                        .map(Path::of)
                        .orElse(null);
    }

    @Nullable BackupSchedule schedule() {
        return BackupSchedule.of(node.settings().get(ArchiveSettings.SCHEDULE));
    }

    private ChangeArchive follow(Path target, String id, boolean creates) {
        return new ChangeArchive(
                node,
                target,
                id,
                creates,
                () -> jobs.backupIfIdle(target),
                thrown -> jobs.sentence(thrown, target.toString()));
    }

    /// Begins the archive, or lets the present one create its directory again.
    void startArchive(Path target) throws IOException {
        synchronized (changing) {
            ChangeArchive present = archive;
            if (ClusterFeature.CLUSTER_ARCHIVE.isIn(node.version())
                    && node.settings().get(ArchiveSettings.ARCHIVE).isEmpty()) {
                share(target, /* creates= */ true);
            } else if (present == null && !ClusterFeature.CLUSTER_ARCHIVE.isIn(node.version())) {
                BackupDirectory.write(ownArchive, target + "\n");
                archive = follow(target, "", /* creates= */ true);
            } else {
                followSetting();
                present = archive;
                if (present != null
                        && (present.progress().isOn()
                                || DirectoryClaim.isOffered(
                                        ChangeArchive.claimFile(target), present.id()))) {
                    present.create();
                } else {
                    // under a new id, so that a node with another disk at this path stops writing
                    share(target, /* creates= */ true);
                }
            }
        }
    }

    private void share(Path target, boolean creates) throws IOException {
        String id = UUID.randomUUID().toString();
        node.settings().set(ArchiveSettings.ARCHIVE, target + "\n" + id);
        endArchive();
        Files.deleteIfExists(ownArchive);
        if (!creates && Files.isDirectory(ChangePosition.directory(target))) {
            DirectoryClaim.offer(ChangeArchive.claimFile(target), id);
        }
        archive = follow(target, id, creates);
    }

    /// Ends the archive for good.
    void stopArchive() throws IOException {
        synchronized (changing) {
            boolean isShared = !node.settings().get(ArchiveSettings.ARCHIVE).isEmpty();
            if (isShared) {
                node.settings().set(ArchiveSettings.ARCHIVE, "");
            }
            Files.deleteIfExists(ownArchive);
            endArchive();
            if (isShared) {
                new ArchiveClient(node).endRecordings();
            }
        }
    }

    private void endArchive() {
        ChangeArchive ending = archive;
        archive = null;
        if (ending != null) {
            ending.close();
        }
    }

    private void run() {
        try {
            do {
                synchronized (changing) {
                    if (closing.getCount() > 0 && node.awaitReady(Duration.ZERO)) {
                        look();
                    }
                }
            } while (!closing.await(LOOK_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void look() {
        try {
            ChangeArchive own = archive;
            if (own != null
                    && own.id().isEmpty()
                    && ClusterFeature.CLUSTER_ARCHIVE.isIn(node.version())
                    && node.settings().get(ArchiveSettings.ARCHIVE).isEmpty()) {
                share(own.backups(), /* creates= */ false);
            }
            followSetting();
            followSchedule();
            failure = "";
        } catch (IOException | RuntimeException later) {
            if (!failure.equals(later.toString())) {
                LOG.warn(
                        "The archive or schedule of backups is not followed: {}", later.toString());
            }
            failure = later.toString();
        }
    }

    private void followSetting() throws IOException {
        List<String> lines = node.settings().get(ArchiveSettings.ARCHIVE).lines().toList();
        String id = lines.size() == 2 ? lines.getLast() : "";
        ChangeArchive present = archive;
        if (!id.equals(present == null ? "" : present.id())) {
            boolean hasStopped = id.isEmpty() && present != null && present.progress().isOn();
            endArchive();
            Files.deleteIfExists(ownArchive);
            archive =
                    id.isEmpty()
                            ? null
                            : follow(Path.of(lines.getFirst()), id, /* creates= */ false);
            if (hasStopped) {
                new ArchiveClient(node).endRecordings(); // its last round may have begun them again
            }
        }
    }

    private void followSchedule() throws IOException {
        BackupSchedule schedule = schedule();
        if (schedule == null || !schedule.id().equals(claimedSchedule)) {
            releaseSchedule();
        }
        if (schedule == null) {
            return;
        }
        if (scheduleClaim == null) {
            scheduleClaim = DirectoryClaim.take(schedule.claimFile(), schedule.id());
            claimedSchedule = schedule.id();
        }
        Instant now = Instant.now();
        if (scheduleClaim != null
                && schedule.isDue(now, schedule.since(), tried)
                && DirectoryClaim.isOffered(schedule.claimFile(), schedule.id())
                && schedule.isDue(now, BackupTargets.latest(schedule.directory()), tried)
                && jobs.backupIfIdle(schedule.directory())) {
            tried = now;
        }
    }

    private void releaseSchedule() throws IOException {
        DirectoryClaim claim = scheduleClaim;
        scheduleClaim = null;
        if (claim != null) {
            claim.close();
        }
    }

    /// Leaves the jobs to other nodes, or to the next start.
    @Override
    public void close() {
        closing.countDown();
        synchronized (changing) {
            endArchive();
            try {
                releaseSchedule();
            } catch (IOException kept) {
                LOG.warn(
                        "The lock of the schedule of backups was not released: {}",
                        kept.toString());
            }
        }
    }
}
