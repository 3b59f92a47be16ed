package dev.quorate.internal.backups.jobs;

import dev.quorate.api.ClusterRole;
import dev.quorate.internal.backups.archive.ArchiveDrain;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupCompletion;
import dev.quorate.internal.backups.archive.BackupDrafts;
import dev.quorate.internal.backups.archive.BackupSchedule;
import dev.quorate.internal.backups.archive.LocationClaim;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.backups.objects.RequestRetries;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.backups.standby.StandbyHost;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.metadata.RestoreState;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes and restores backups through a running node, one at a time, in the background, and
/// archives changes meanwhile. Directories and key files are on the node's machine. Thread-safe.
public final class BackupJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupJobs.class);

    private static final Duration CONFIRMED = Duration.ofSeconds(5);
    private static final Duration CANCEL_WAIT = Duration.ofSeconds(3);
    private static final Duration DRAIN_WAIT = Duration.ofSeconds(30);

    private final Quorate node;
    private final Function<Throwable, @Nullable String> explanation;
    private final JobCounters counters = new JobCounters();
    private final ClusterDuties duties;
    private final StandbyHost host;
    private final StandbyJobs standby;

    /// Has what a restore has downloaded.
    private final Path downloads;

    /// Names the directory of the backup that is being written, for the clean-up after a kill.
    private final Path writing;

    private BackupProgress last = BackupProgress.NONE;

    /// Jobs of a running node. Takes part in the cluster's archive and schedule of backups.
    ///
    /// @param explanation a sentence about a failure of the file system; null for other failures
    /// @param home the node's directory
    /// @throws IOException if that cannot be read
    public BackupJobs(Quorate node, Function<Throwable, @Nullable String> explanation, Path home)
            throws IOException {
        this.node = node;
        this.explanation = explanation;

        writing = home.resolve("backup-target");
        if (Files.exists(writing)) {
            Path target = Path.of(Files.readString(writing).strip());
            Files.delete(writing);
            // in the background: a slow backup disk must not delay the start
            Thread.ofVirtual()
                    .name("quorate-backup-clean-up")
                    .start(() -> UnfinishedBackup.deleteAbandoned(target));
        }
        downloads = home.resolve("downloads");
        DurableFiles.deleteTree(downloads);
        host = new NodeArchiveHost(node, this);
        duties = new ClusterDuties(node, host, home);
        duties.start();
        standby = new StandbyJobs(host);
    }

    /// This node's part in a standby or a hand-over.
    public StandbyJobs standby() {
        return standby;
    }

    /// Starts to make this empty cluster the standby of an archive.
    ///
    /// @throws IllegalArgumentException if another job runs
    public void follow(TargetAddress source) {
        start("restore", source, () -> standby.follow(source, /* isAgain= */ false));
    }

    /// Like [#follow], for a standby that drops its data first.
    public void followAgain(TargetAddress source) {
        start("restore", source, () -> standby.follow(source, /* isAgain= */ true));
    }

    private void requireOpen() {
        ClosedState closed = node.internal().closed();
        if (closed != null) {
            throw new IllegalArgumentException(StandbyJobs.sentence(closed.refusal()));
        }
        requireServed();
    }

    /// Rule O1.
    private void requireServed() {
        String cause = Upgrade.whyNotServed(node.metadata().view());
        if (!cause.isEmpty()) {
            throw new IllegalArgumentException(StandbyJobs.sentence(cause));
        }
    }

    synchronized boolean isIdle() {
        return !last.isRunning();
    }

    /// Begins a backup for the schedule or the archive, unless another job or a restore runs.
    synchronized void backupIfIdle(TargetAddress target, Duration spared) {
        if (isIdle()
                && node.internal().closed() == null
                && RestoreState.in(node.settings().all().now()) == null) {
            int keep = duties.keepIn(target);
            start("backup", target, () -> write(target, keep, spared));
        }
    }

    /// The running job, or the last one.
    public synchronized BackupProgress progress() {
        BackupProgress job = last.isRunning() ? counters.of(last) : last;
        SegmentArchive archive = duties.archive();
        ArchiveProgress own = archive == null ? ArchiveProgress.NONE : archive.progress();
        return job.with(
                own.isOn() || !own.problem().isEmpty()
                        ? own
                        : ArchiveProgress.ofStandby(duties.scheduleProblem()));
    }

    /// See [BackupDriver#missingSchedule].
    public String missingSchedule() {
        return duties.missingSchedule();
    }

    /// The cluster's schedule; null for none.
    public @Nullable BackupSchedule schedule() {
        return duties.schedule();
    }

    /// Starts to write a backup.
    ///
    /// @param target a directory for backups, which gets a new one for this
    /// @throws IllegalArgumentException if another job runs
    public void backup(Path target) {
        backup(TargetAddress.of(target), 0);
    }

    /// Like [#backup(Path)] for any location; after a success it deletes older backups of this
    /// cluster there.
    ///
    /// @param keep how many backups remain, with the new one; 0 for all
    public void backup(TargetAddress target, int keep) {
        BackupSchedule schedule = duties.schedule();
        requireOpen();
        requireSameKeys(target, schedule == null ? null : schedule.target());
        requireSameKeys(target, duties.archiveTarget());
        start("backup", target, () -> write(target, keep, Duration.ZERO));
    }

    private static void requireSameKeys(TargetAddress target, @Nullable TargetAddress present) {
        if (present != null
                && present.location().equals(target.location())
                && !present.equals(target)) {
            throw new IllegalArgumentException(
                    "The cluster writes to %s %s. Give the same, or end that with --stop before."
                            .formatted(
                                    present,
                                    present.keyFile().isEmpty()
                                            ? "without --key-file"
                                            : "with --key-file " + present.keyFile()));
        }
    }

    private String write(TargetAddress target, int keep, Duration spared) throws IOException {
        return write(target, usable(target, counters.retries()::around), keep, spared);
    }

    private String write(TargetAddress target, BackupCatalog catalog, int keep, Duration spared)
            throws IOException {
        BackupDrafts drafts = DirectoryDrafts.of(catalog);
        try {
            if (!target.isBucket()) {
                BackupTargets.write(writing, target + "\n");
            }
        } catch (IOException full) {
            // a node with a full disk can still take a backup; after a kill the next one cleans up
            LOG.warn("{} was not written: {}", writing, full.getMessage());
        }
        try {
            BackupWriter.Written written =
                    new BackupWriter(node, counters, archiveIn(target)).write(catalog, drafts);
            BackupCompletion completion =
                    new BackupCompletion(host, catalog, ArchiveTiming.DEFAULT);
            boolean isArchived = completion.awaitArchive(written.backup());
            String deleted =
                    completion.keepLatest(
                            written.backup(),
                            keep,
                            spared,
                            isArchived,
                            _ -> counters.requireWanted());
            noteSuccess();
            return written.sentence() + remarks(target, catalog, deleted);
        } finally {
            Files.deleteIfExists(writing);
        }
    }

    private String remarks(TargetAddress target, BackupCatalog catalog, String deleted)
            throws IOException {
        String key = catalog.keys().id();
        String remarks = (key.isEmpty() ? "" : " It is encrypted with key " + key + ".") + deleted;
        BackupSchedule schedule = duties.schedule();
        if (schedule == null || !schedule.target().equals(target)) {
            return remarks;
        }
        return remarks
                + (schedule.isOffered(catalog.root())
                        ? " The cluster repeats it on its schedule."
                        : " Warning: the schedule was set for another directory with this path, and does not use this one: to change that, run `%s`."
                                .formatted(schedule.command()));
    }

    private void noteSuccess() {
        try {
            node.settings()
                    .set(
                            ArchiveSettings.LAST_BACKUP,
                            Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        } catch (RejectedException | UnknownException unnoted) {
            LOG.warn("The time of the last backup was not recorded: {}", unnoted.getMessage());
        }
    }

    private @Nullable SegmentArchive archiveIn(TargetAddress target) {
        SegmentArchive present = duties.archive();
        return present != null && present.plan().target().equals(target) ? present : null;
    }

    /// Makes the cluster repeat backups, in place of an earlier schedule. Any node that has the
    /// directory takes them.
    ///
    /// @param keep as for [#backup(TargetAddress, int)]
    /// @throws IllegalArgumentException if the directory does not suit, or the cluster does not
    ///   answer
    public void schedule(TargetAddress target, Duration interval, int keep) throws IOException {
        requireServed();
        requireValid(target);
        requireSameKeys(target, duties.archiveTarget());
        BackupSchedule schedule = new BackupSchedule(target, interval, Instant.now(), keep);
        refusing(() -> {
            schedule.offer(usable(target, store -> store).root());
            node.settings().set(ArchiveSettings.SCHEDULE, schedule.setting());
        });
    }

    private void requireValid(TargetAddress target) {
        String both = target.location() + target.keyFile();
        if (!PrintableText.line(both).equals(both)
                || !(target.isBucket() || Path.of(target.location()).isAbsolute())
                || !(target.keyFile().isEmpty() || Path.of(target.keyFile()).isAbsolute())) {
            throw new IllegalArgumentException(
                    "The directory and the key file must each be an absolute path, in one line.");
        }
    }

    /// Opens a location that this cluster may write, and creates it.
    private BackupCatalog usable(TargetAddress target, UnaryOperator<ObjectStore> wrapper)
            throws IOException {
        BackupCatalog catalog = BackupCatalog.at(target).through(wrapper);
        catalog.requireTarget(node.view().cluster());
        BackupTargets.probe(catalog.root());
        new LocationClaim(catalog, node.view().cluster())
                .take(
                        DirectoryDrafts.of(catalog),
                        node.internal().scheduler(),
                        ArchiveTiming.DEFAULT);
        return catalog;
    }

    private interface Change {
        void run() throws IOException;
    }

    private static void refusing(Change change) throws IOException {
        try {
            change.run();
        } catch (BackupFailed | BackupCut.Failed | RejectedException | UnknownException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }

    /// Starts to archive all changes, and to write a backup. Any node that has the directory
    /// continues the archive.
    ///
    /// @param target as for [#backup]
    /// @throws IllegalArgumentException if another job runs, or an archive elsewhere
    /// @throws IOException if the node's directory cannot be written
    public void archive(Path target) throws IOException {
        archive(TargetAddress.of(target), 0);
    }

    /// Like [#archive(Path)].
    ///
    /// @param keep as for [#backup(TargetAddress, int)]
    public void archive(TargetAddress target, int keep) throws IOException {
        TargetAddress present = duties.archiveTarget();
        requireOpen();
        requireValid(target);
        requireSameKeys(target, present);
        if (present != null && !present.equals(target)) {
            throw new IllegalArgumentException(
                    "Changes are archived in %s. End that with --stop before.".formatted(present));
        }
        refusing(() -> {
            BackupCatalog.at(target).requireTarget(node.view().cluster());
            requireUnsealed(target);
            if (!new ClusterExport(node).isStore()) {
                throw new BackupFailed(
                        "Only the key-value store, entities and a RowEngine archive changes: take"
                                + " backups of this application without --continuous.");
            }
        });
        start("backup", target, () -> archived(target, keep));
    }

    private static void requireUnsealed(TargetAddress target) throws IOException {
        ArchiveSegment.Header head;
        try {
            head = BackupCatalog.at(target).segments().confirmedHead(0);
        } catch (Keyring.WrongKey _) {
            return; // the archive reports it
        }
        if (head != null && head.ending() instanceof ArchiveSegment.Ending.Seal) {
            throw new BackupFailed(
                    "A standby has sealed the archive in %s, so it takes no further changes: name another location."
                            .formatted(target));
        }
    }

    private String archived(TargetAddress target, int keep) throws IOException {
        BackupCatalog catalog = usable(target, counters.retries()::around);
        // if another node becomes the archive's writer, it sees that the first backup is under way
        try (Closeable _ = target.isBucket() ? () -> {} : DirectoryDrafts.of(catalog).begin()) {
            duties.startArchive(target, keep);
            SegmentArchive changes = archiveIn(target);
            if (changes == null) {
                throw new BackupFailed(
                        "the archive of changes could not begin: repeat the command");
            }
            changes.awaitStart();
            return write(target, catalog, keep, Duration.ZERO) + " All later changes are archived.";
        }
    }

    /// Ends the archive of changes and the schedule of backups in a directory, once all
    /// acknowledged writes can be restored. Blocks.
    ///
    /// @throws IllegalArgumentException if there is neither, or writes would be lost
    /// @throws IOException if the node's directory cannot be written
    public void stopArchive(Path target) throws IOException {
        var _ = stopArchive(TargetAddress.of(target), /* forces= */ false);
    }

    /// Like [#stopArchive(Path)] for any location, whatever its key file.
    ///
    /// @param forces whether to end the archive although writes are lost
    /// @return sentences about what can be restored, each after a space
    public String stopArchive(TargetAddress target, boolean forces) throws IOException {
        var _ = node.settings().confirm(CONFIRMED);
        BackupSchedule schedule = duties.schedule();
        boolean isScheduled =
                schedule != null && schedule.target().location().equals(target.location());
        boolean isArchived = target.location().equals(Objects.toString(duties.archiveTarget(), ""));
        if (!isScheduled && !isArchived) {
            throw new IllegalArgumentException(
                    "The cluster does not archive changes in %s, and has no schedule of backups there. Its archive: %s. Its schedule: %s."
                            .formatted(
                                    target,
                                    Objects.toString(duties.archiveTarget(), "none"),
                                    schedule == null ? "none" : schedule.target()));
        }
        boolean isSealed =
                node.internal().closed() instanceof HandOverState handOver && handOver.isSealed();
        if (isArchived && !isSealed) {
            requireOpen(); // the end of a hand-over needs the archive
        }
        String restorable = isArchived && !isSealed ? drain(forces) : "";
        refusing(() -> {
            if (isScheduled) {
                node.settings().set(ArchiveSettings.SCHEDULE, "");
            }
            if (isArchived) {
                duties.stopArchive();
            }
        });
        return restorable;
    }

    private String drain(boolean forces) {
        SegmentArchive archive = duties.archive();
        ArchiveDrain.Result result =
                archive == null ? null : archive.drain(forces ? CANCEL_WAIT : DRAIN_WAIT);
        if (result == null) {
            return "";
        }
        if (result.obstacle().isEmpty()) {
            return " All writes up to " + result.moment() + " can be restored.";
        }
        String lost =
                result.moment() == null
                        ? "the latest writes"
                        : "the writes after " + result.moment();
        String cause = result.obstacle().replaceFirst("\\.$", "");
        if (!forces) {
            throw new IllegalArgumentException(
                    "The archive goes on, because %s could not be restored: %s. Remove the cause and repeat the command, or add --force."
                            .formatted(lost, cause));
        }
        return " Warning: %s cannot be restored: %s.".formatted(lost, cause);
    }

    /// Leaves the archive and the schedule to other nodes, or to the next start of this one. A
    /// running backup is cancelled, so that it removes its files.
    @Override
    public void close() {
        standby.close();
        duties.close();
        if (cancel("backup")) {
            awaitEnd();
        }
    }

    private synchronized void awaitEnd() {
        long endNanos = System.nanoTime() + CANCEL_WAIT.toNanos();
        try {
            while (last.isRunning() && endNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /// Starts to load all that a directory has into this cluster, which must have no keys: the
    /// latest backup, and the archived changes after it.
    ///
    /// @param source a directory with backups, or a backup after which no changes are archived
    /// @throws IllegalArgumentException if another job runs
    public void restore(Path source) {
        restore(TargetAddress.of(source), null);
    }

    /// Starts to load the state of a moment between backups, or after the latest one; otherwise
    /// like [#restore(Path)].
    ///
    /// @param source a directory with backups and archived changes
    public void restore(Path source, Instant moment) {
        restore(source, new RestorePoint.At(moment));
    }

    /// Starts to load any state of a directory; otherwise like [#restore(Path)].
    public void restore(Path source, RestorePoint point) {
        restore(TargetAddress.of(source), point);
    }

    /// Like [#restore(Path, RestorePoint)] for any location.
    ///
    /// @param point null for that of [#restore(Path)]
    public void restore(TargetAddress source, @Nullable RestorePoint point) {
        requireOpen();
        start(
                "restore",
                source,
                () -> {
                    try (Downloads cache = new Downloads(downloads, counters::requireWanted)) {
                        RequestRetries retries = counters.retries();
                        return new BackupLoader(node, counters)
                                .load(
                                        BackupCatalog.at(source)
                                                .through(store ->
                                                        cache.around(retries.around(store))),
                                        point);
                    }
                });
    }

    /// Ends the backup that this node is writing, which leaves no files, and waits briefly for
    /// that.
    ///
    /// @throws IllegalArgumentException if there is none
    public void cancelBackup() {
        if (!cancel("backup")) {
            throw new IllegalArgumentException("No node that has replied is writing a backup.");
        }
        awaitEnd();
    }

    /// Ends the cluster's incomplete restore, whichever node runs it. Blocks.
    ///
    /// @throws IllegalArgumentException if there is none, or the cluster does not answer
    public void cancelRestore() {
        if (node.role() == ClusterRole.STANDBY) {
            throw new IllegalArgumentException(
                    "This cluster is a standby, and would serve beside its source. To load its data"
                        + " anew, run `quorate standby follow LOCATION --again`. To end it, stop"
                        + " and delete its nodes.");
        }
        boolean wasRunning = cancel("restore");
        try {
            if (!StateRestore.of(node).cancel() && !wasRunning) {
                throw new IllegalArgumentException("No restore is incomplete.");
            }
        } catch (BackupCut.Failed failed) {
            throw new IllegalArgumentException(
                    "The restore is not cancelled yet: " + failed.getMessage() + ".", failed);
        }
    }

    private synchronized boolean cancel(String kind) {
        boolean isRunning = last.isRunning() && last.kind().equals(kind);
        if (isRunning) {
            counters.cancel();
        }
        return isRunning;
    }

    interface Work {
        String run() throws IOException;
    }

    private synchronized void start(String kind, TargetAddress directory, Work work) {
        if (last.isRunning()) {
            throw new IllegalArgumentException(
                    "A %s is running: %s. Wait for its end."
                            .formatted(last.kind(), last.directory()));
        }
        requireValid(directory);
        counters.begin();
        last = BackupProgress.begun(kind, directory.toString());
        Thread.ofVirtual().name("quorate-" + kind).start(() -> run(work));
    }

    /// Explains a failure of a location.
    String sentence(Throwable thrown, String directory) {
        if (thrown instanceof BackupFailed) {
            return String.valueOf(thrown.getMessage());
        }
        Throwable failure =
                thrown instanceof UncheckedIOException io
                        ? Objects.requireNonNull(io.getCause())
                        : thrown;
        String plain =
                failure instanceof IOException
                        ? (String.valueOf(failure.getMessage()).contains(directory)
                                        ? ""
                                        : directory + ": ")
                                + failure.getMessage()
                                + "."
                        : failure.toString();
        return Objects.requireNonNullElse(explanation.apply(failure), plain);
    }

    private void run(Work work) {
        String state = "done";
        String sentence;
        try {
            sentence = counters.unlessCancelled(work);
        } catch (BackupFailed | BackupCut.Failed | RejectedException | UnknownException expected) {
            state = "failed";
            sentence = String.valueOf(expected.getMessage());
            LOG.warn("The {} has failed: {}", progress().kind(), PrintableText.line(sentence));
        } catch (IOException | RuntimeException | Error e) {
            state = "failed";
            sentence = sentence(e, progress().directory());
            LOG.warn("The {} has failed", progress().kind(), e);
        }
        BackupProgress now = progress();
        synchronized (this) {
            last = now.ended(state, sentence);
            notifyAll();
        }
    }
}
