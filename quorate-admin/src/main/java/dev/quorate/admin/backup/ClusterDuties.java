package dev.quorate.admin.backup;

import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.node.Quorate;
import dev.quorate.node.archive.ArchiveDrain;
import dev.quorate.node.archive.ArchiveHost;
import dev.quorate.node.archive.ArchivePlan;
import dev.quorate.node.archive.ArchiveTiming;
import dev.quorate.node.archive.BackupDriver;
import dev.quorate.node.archive.BackupSchedule;
import dev.quorate.node.objects.TargetAddress;
import dev.quorate.types.ClusterFeature;
import dev.quorate.types.PrintableText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does this node's part of the cluster's archive and schedule of backups: follows their settings
/// in group 0, and runs what the cluster version needs. Thread-safe.
final class ClusterDuties implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDuties.class);
    private static final long LOOK_MILLIS = 1_000;
    private static final Duration LAST_DRAIN = Duration.ofSeconds(3);

    private final Quorate node;
    private final ArchiveHost host;
    private final BackupDriver backups;

    /// Names the directory of this node's own archive, before cluster version 4.
    private final Path ownArchive;

    private final CountDownLatch closing = new CountDownLatch(1);

    // a lock of its own, since changes wait for group 0 and readers must not
    private final Object changing = new Object();
    private volatile @Nullable RunningArchive archive;
    private String failure = "";

    ClusterDuties(Quorate node, ArchiveHost host, Path home) throws IOException {
        this.node = node;
        this.host = host;
        backups = new BackupDriver(host, ArchiveTiming.DEFAULT);
        ownArchive = home.resolve("archive");
        if (Files.exists(ownArchive)) {
            TargetAddress own = new TargetAddress(Files.readString(ownArchive).strip(), "");
            archive = follow(new ArchivePlan(own, ""), /* creates= */ false);
        }
    }

    void start() {
        backups.start();
        Thread.ofVirtual().name("quorate-backup-duties").start(this::run);
    }

    /// The archive that this node writes, or would take over; null for none.
    @Nullable RunningArchive archive() {
        return archive;
    }

    /// The location of the archive; null if there is none.
    @Nullable TargetAddress archiveTarget() {
        RunningArchive own = archive;
        ArchivePlan plan = own != null && own.plan().id().isEmpty() ? own.plan() : plan();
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

    private boolean hasSegments(ArchivePlan plan) {
        return !plan.id().isEmpty() && ClusterFeature.ARCHIVE_SEGMENTS.isIn(node.version());
    }

    private RunningArchive follow(ArchivePlan plan, boolean creates) {
        TargetAddress target = plan.target();
        return hasSegments(plan)
                ? new SegmentArchive(node, host, plan, creates)
                : new ChangeArchive(
                        node,
                        Path.of(target.location()),
                        plan.id(),
                        creates,
                        () -> host.backUp(target, Duration.ZERO),
                        thrown -> host.explain(thrown, target));
    }

    /// Begins the archive, or lets the present one create its directory again.
    ///
    /// @param keep for the archive's own backups; 0 leaves that as it is
    void startArchive(TargetAddress target, int keep) throws IOException {
        if (keep > 0 && ClusterFeature.CLUSTER_ARCHIVE.isIn(node.version())) {
            node.settings().set(ArchiveSettings.KEEP, Integer.toString(keep));
        }
        synchronized (changing) {
            RunningArchive present = archive;
            if (ClusterFeature.CLUSTER_ARCHIVE.isIn(node.version()) && plan() == null) {
                share(target, /* creates= */ true);
            } else if (present == null && !ClusterFeature.CLUSTER_ARCHIVE.isIn(node.version())) {
                BackupTargets.write(ownArchive, target + "\n");
                archive = follow(new ArchivePlan(target, ""), /* creates= */ true);
            } else {
                followSetting();
                present = archive;
                if (present != null && (present.progress().isOn() || present.isHere())) {
                    present.create();
                } else {
                    // under a new id, so that a node with another disk at this path stops writing
                    share(target, /* creates= */ true);
                }
            }
        }
    }

    private void share(TargetAddress target, boolean creates) throws IOException {
        ArchivePlan plan = new ArchivePlan(target, UUID.randomUUID().toString());
        node.settings().set(ArchiveSettings.ARCHIVE, plan.setting());
        endArchive();
        Files.deleteIfExists(ownArchive);
        if (!creates && Files.isDirectory(ChangePosition.directory(Path.of(target.location())))) {
            DirectoryClaim.offer(ChangeArchive.claimFile(Path.of(target.location())), plan.id());
        }
        archive = follow(plan, creates);
    }

    /// Ends the archive for good.
    void stopArchive() throws IOException {
        synchronized (changing) {
            boolean isShared = plan() != null;
            if (isShared) {
                node.settings().set(ArchiveSettings.ARCHIVE, "");
            }
            Files.deleteIfExists(ownArchive);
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
        RunningArchive ending = archive;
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
            RunningArchive own = archive;
            if (own != null
                    && own.plan().id().isEmpty()
                    && ClusterFeature.CLUSTER_ARCHIVE.isIn(node.version())
                    && plan() == null) {
                share(own.plan().target(), /* creates= */ false);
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

    private void followSetting() throws IOException {
        ArchivePlan plan = plan();
        RunningArchive present = archive;
        boolean isUpgraded = plan != null && present instanceof ChangeArchive && hasSegments(plan);
        if (isUpgraded
                || !(plan == null ? "" : plan.id())
                        .equals(present == null ? "" : present.plan().id())) {
            boolean hasStopped = plan == null && present != null && present.progress().isOn();
            endArchive();
            Files.deleteIfExists(ownArchive);
            archive = plan == null ? null : follow(plan, /* creates= */ false);
            if (hasStopped) {
                host.groups().endRecordings(); // its last round may have begun them again
            }
        }
    }

    /// The whole cluster may be stopping. Otherwise the next writer continues without a loss.
    private static void drainBriefly(RunningArchive own) {
        ArchiveDrain.Result result =
                CompletableFuture.supplyAsync(
                                () -> Optional.ofNullable(own.drain(LAST_DRAIN)),
                                task ->
                                        Thread.ofVirtual()
                                                .name("quorate-archive-drain")
                                                .start(task))
                        .completeOnTimeout(
                                Optional.of(
                                        new ArchiveDrain.Result(0, "the cluster does not reply")),
                                LAST_DRAIN.toMillis() + 500,
                                TimeUnit.MILLISECONDS)
                        .exceptionally(failure ->
                                Optional.of(new ArchiveDrain.Result(0, failure.toString())))
                        .join()
                        .orElse(null);
        if (result != null && result.obstacle().isEmpty()) {
            LOG.info(
                    "The archive in {} has all writes up to {}",
                    own.plan().target(),
                    result.moment());
        } else if (result != null) {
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
        RunningArchive own = archive;
        if (own != null && own.progress().isOn() && node.closed() == null) {
            drainBriefly(own);
        }
        synchronized (changing) {
            endArchive();
        }
    }
}
