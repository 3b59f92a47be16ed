package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.ArchiveDrain;
import dev.quorate.internal.backups.archive.ArchiveHost;
import dev.quorate.internal.backups.archive.ArchivePlan;
import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupDriver;
import dev.quorate.internal.backups.archive.BackupSchedule;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.backups.olddata.ChangeFiles;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does this node's part of the cluster's archive and schedule of backups: follows their settings
/// in group 0, and runs them. Thread-safe.
final class ClusterDuties implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDuties.class);
    private static final long LOOK_MILLIS = 1_000;
    private static final Duration LAST_DRAIN = Duration.ofSeconds(3);

    private final Quorate node;
    private final ArchiveHost host;
    private final BackupDriver backups;

    /// A file of cluster versions 2 and 3, in which a node names the directory of its own archive.
    private final Path ownArchive;

    private final CountDownLatch closing = new CountDownLatch(1);

    // a lock of its own, since changes wait for group 0 and readers must not
    private final Object changing = new Object();
    private volatile @Nullable SegmentArchive archive;
    private String failure = "";

    ClusterDuties(Quorate node, ArchiveHost host, Path home) {
        this.node = node;
        this.host = host;
        backups = new BackupDriver(host, ArchiveTiming.DEFAULT);
        ownArchive = home.resolve("archive");
    }

    void start() {
        backups.start();
        Thread.ofVirtual().name("quorate-backup-duties").start(this::run);
    }

    /// The archive that this node writes, or would take over; null for none.
    @Nullable SegmentArchive archive() {
        return archive;
    }

    /// The location of the archive; null if there is none.
    @Nullable TargetAddress archiveTarget() {
        ArchivePlan plan = plan();
        return plan == null ? null : plan.target();
    }

    private @Nullable ArchivePlan plan() {
        return ArchivePlan.in(node.settings().all().now());
    }

    @Nullable BackupSchedule schedule() {
        return BackupSchedule.in(node.settings().all().now());
    }

    /// Why this node cannot take or verify backups; empty if it can, or does not have their
    /// directory.
    String scheduleProblem() {
        return backups.problem();
    }

    /// See [BackupDriver#missingSchedule].
    String missingSchedule() {
        return backups.missingSchedule();
    }

    /// How many backups remain in a location after one that the cluster takes; 0 for all.
    int keepIn(TargetAddress target) {
        BackupSchedule schedule = schedule();
        if (schedule != null && schedule.target().equals(target) && schedule.keep() > 0) {
            return schedule.keep();
        }
        String keep = node.settings().all().now().getOrDefault(ArchiveSettings.KEEP, "");
        return target.equals(archiveTarget()) && keep.matches("\\d{1,9}")
                ? Integer.parseInt(keep)
                : 0;
    }

    /// Begins the archive, or lets the present one create its directory again.
    ///
    /// @param keep for the archive's own backups; 0 leaves that as it is
    void startArchive(TargetAddress target, int keep) throws IOException {
        if (keep > 0) {
            node.settings().set(ArchiveSettings.KEEP, Integer.toString(keep));
        }
        synchronized (changing) {
            SegmentArchive present = archive;
            if (plan() == null) {
                share(target);
            } else {
                followSetting();
                present = archive;
                if (present != null && (present.progress().isOn() || present.isHere())) {
                    present.create();
                } else {
                    // under a new id, so that a node with another disk at this path stops writing
                    share(target);
                }
            }
        }
    }

    private static ArchivePlan newPlan(TargetAddress target) {
        return new ArchivePlan(target, UUID.randomUUID().toString());
    }

    private void share(TargetAddress target) {
        ArchivePlan plan = newPlan(target);
        node.settings().set(ArchiveSettings.ARCHIVE, plan.setting());
        endArchive();
        archive = new SegmentArchive(node, host, plan, /* isStarter= */ true);
    }

    /// Makes this node's own archive that of the cluster, unless there is one.
    private void shareOwnArchive() throws IOException {
        if (plan() == null) {
            Path backups = Path.of(Files.readString(ownArchive).strip());
            ArchivePlan plan = newPlan(TargetAddress.of(backups));
            if (new ChangeFiles(backups).exist()) {
                host.open(plan.target()).segments().offer(plan.id(), /* creates= */ false);
            }
            node.settings().set(ArchiveSettings.ARCHIVE, plan.setting());
        }
        Files.delete(ownArchive);
    }

    /// Ends the archive for good.
    void stopArchive() {
        synchronized (changing) {
            boolean isShared = plan() != null;
            if (isShared) {
                node.settings().set(ArchiveSettings.ARCHIVE, "");
            }
            endArchive();
            if (isShared) {
                host.groups().endRecordings();
                Stream.of(
                                ArchiveSettings.KEEP,
                                ArchiveSettings.RESTORABLE,
                                ArchiveSettings.RISK,
                                ArchiveSettings.HOLES)
                        .filter(name ->
                                !node.settings().all().now().getOrDefault(name, "").isEmpty())
                        .forEach(name -> host.publish(name, ""));
            }
        }
    }

    private void endArchive() {
        SegmentArchive ending = archive;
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
            if (Files.exists(ownArchive)) {
                shareOwnArchive();
            }
            followSetting();
            failure = "";
        } catch (IOException | RuntimeException later) {
            if (!failure.equals(later.toString())) {
                LOG.warn("The archive of changes is not followed: {}", later.toString());
            }
            failure = later.toString();
        }
    }

    private void followSetting() {
        ArchivePlan plan = plan();
        SegmentArchive present = archive;
        if (!(plan == null ? "" : plan.id()).equals(present == null ? "" : present.plan().id())) {
            boolean hasStopped = plan == null && present != null && present.progress().isOn();
            endArchive();
            archive =
                    plan == null
                            ? null
                            : new SegmentArchive(node, host, plan, /* isStarter= */ false);
            if (hasStopped) {
                host.groups().endRecordings(); // its last round may have begun them again
            }
        }
    }

    /// The whole cluster may be stopping. Otherwise the next writer continues without a loss.
    private static void drainBriefly(SegmentArchive own) {
        ArchiveDrain.Result result =
                CompletableFuture.supplyAsync(
                                () -> own.drain(LAST_DRAIN),
                                task ->
                                        Thread.ofVirtual()
                                                .name("quorate-archive-drain")
                                                .start(task))
                        .completeOnTimeout(
                                new ArchiveDrain.Result(0, "the cluster does not reply"),
                                LAST_DRAIN.toMillis() + 500,
                                TimeUnit.MILLISECONDS)
                        .exceptionally(failure -> new ArchiveDrain.Result(0, failure.toString()))
                        .join();
        if (result.obstacle().isEmpty()) {
            LOG.info(
                    "The archive in {} has all writes up to {}",
                    own.plan().target(),
                    result.moment());
        } else {
            LOG.warn(
                    "The writes after {} are not in the archive in {} yet, but on the nodes' disks:"
                            + " {}",
                    Objects.toString(result.moment(), own.progress().until()),
                    own.plan().target(),
                    PrintableText.line(result.obstacle()));
        }
    }

    /// Leaves the jobs to other nodes, or to the next start.
    @Override
    public void close() {
        closing.countDown();
        backups.close();
        SegmentArchive own = archive;
        if (own != null && own.progress().isOn() && node.internal().closed() == null) {
            drainBriefly(own);
        }
        synchronized (changing) {
            endArchive();
        }
    }
}
