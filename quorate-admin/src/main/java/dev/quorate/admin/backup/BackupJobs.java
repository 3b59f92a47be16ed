package dev.quorate.admin.backup;

import dev.quorate.node.Quorate;
import dev.quorate.node.WholeState;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.backup.ClusterExport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes and restores backups through a running node, one at a time, in the background, and
/// archives changes meanwhile. The files are on the node's machine. Thread-safe.
public final class BackupJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupJobs.class);

    private final Quorate node;
    private final Function<Throwable, @Nullable String> explanation;
    private final JobCounters counters = new JobCounters();
    private final Path resumed;

    /// Names the directory of the backup that is being written, for the clean-up after a kill.
    private final Path writing;

    private BackupProgress last = BackupProgress.NONE;
    private @Nullable ChangeArchive archive;

    /// Jobs of a running node. Continues to archive if it did so before a restart.
    ///
    /// @param explanation a sentence about a failure of the file system; null for other failures
    /// @param home the node's directory
    /// @throws IOException if that cannot be read
    public BackupJobs(Quorate node, Function<Throwable, @Nullable String> explanation, Path home)
            throws IOException {
        this.node = node;
        this.explanation = explanation;
        resumed = home.resolve("archive");
        writing = home.resolve("backup-target");
        if (Files.exists(writing)) {
            Path target = Path.of(Files.readString(writing).strip());
            Files.delete(writing);
            // in the background: a slow backup disk must not delay the start
            Thread.ofVirtual()
                    .name("quorate-backup-clean-up")
                    .start(() -> UnfinishedBackup.deleteAbandoned(target));
        }
        if (Files.exists(resumed)) {
            archive = follow(Path.of(Files.readString(resumed).strip()), false);
        }
    }

    /// The running job, or the last one.
    public synchronized BackupProgress progress() {
        BackupProgress job = last.isRunning() ? counters.of(last) : last;
        return job.with(archive == null ? ArchiveProgress.NONE : archive.progress());
    }

    /// Starts to write a backup.
    ///
    /// @param target a directory for backups, which gets a new one for this
    /// @throws IllegalArgumentException if another job runs
    public void backup(Path target) {
        start("backup", target, () -> write(target));
    }

    private String write(Path target) throws IOException {
        ChangeArchive changes = archiveIn(target);
        try {
            BackupDirectory.write(writing, target + "\n");
        } catch (IOException full) {
            // a node with a full disk can still take a backup; after a kill the next one cleans up
            LOG.warn("{} was not written: {}", writing, full.getMessage());
        }
        try {
            return new BackupWriter(node, counters, changes).write(target);
        } finally {
            Files.deleteIfExists(writing);
        }
    }

    private synchronized @Nullable ChangeArchive archiveIn(Path target) {
        ChangeArchive present = archive;
        return present != null && present.backups().equals(target) ? present : null;
    }

    /// Starts to archive all changes, also after restarts of the node, and to write a backup.
    ///
    /// @param target as for [#backup]
    /// @throws IllegalArgumentException if another job runs, or an archive elsewhere
    /// @throws IOException if the node's directory cannot be written
    public synchronized void archive(Path target) throws IOException {
        if (archive != null && archiveIn(target) == null) {
            throw new IllegalArgumentException(
                    "The node archives changes in %s. End that with --stop before."
                            .formatted(archive.backups()));
        }
        try {
            BackupDirectory.requireTarget(target, node.view().cluster());
            if (!new ClusterExport(node).isStore()) {
                throw new BackupFailed(
                        "Only the key-value store archives its changes: take backups of this"
                                + " application without --continuous.");
            }
        } catch (BackupFailed | WholeState.Failed refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
        start("backup", target, () -> archived(target));
        if (archive == null) {
            BackupDirectory.write(resumed, target + "\n");
            archive = follow(target, true);
        } else {
            archive.create();
        }
    }

    private String archived(Path target) throws IOException {
        ChangeArchive changes = archiveIn(target);
        if (changes == null) {
            throw new BackupFailed("the archive of changes could not begin: repeat the command");
        }
        changes.awaitStart();
        return write(target) + " All later changes are archived.";
    }

    private ChangeArchive follow(Path target, boolean creates) {
        return new ChangeArchive(
                node,
                target,
                creates,
                () -> backupIfIdle(target),
                failure -> sentence(failure, target.toString()));
    }

    /// A backup that the archive needs; it asks again if another job runs.
    private synchronized void backupIfIdle(Path target) {
        if (!last.isRunning()) {
            backup(target);
        }
    }

    /// Ends the archive of changes. What it has written can be restored.
    ///
    /// @throws IllegalArgumentException if this node does not archive changes there
    /// @throws IOException if the node's directory cannot be written
    public void stopArchive(Path target) throws IOException {
        ChangeArchive ending = archiveIn(target);
        if (ending == null) {
            throw new IllegalArgumentException(
                    "This node does not archive changes in %s: name the node that does, with --admin."
                            .formatted(target));
        }
        Files.deleteIfExists(resumed);
        ending.close();
        synchronized (this) {
            archive = null;
        }
    }

    /// Ends the archive until the next start of the node.
    @Override
    public void close() {
        ChangeArchive ending;
        synchronized (this) {
            ending = archive;
        }
        if (ending != null) {
            ending.close();
        }
    }

    /// Starts to load a backup into this cluster, which must have no keys.
    ///
    /// @param source the backup, or a directory of which the latest one is loaded
    /// @throws IllegalArgumentException if another job runs
    public void restore(Path source) {
        restore(source, new RestorePoint.LastBackup());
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
        start("restore", source, () -> load(source, point));
    }

    private String load(Path source, RestorePoint point) throws IOException {
        BackupDirectory.requireOneCluster(source);
        BackupDirectory backup = BackupDirectory.required(source).getLast();
        String skipped =
                BackupDirectory.incomplete(source).stream()
                        .filter(one -> one.compareTo(backup.path()) > 0)
                        .map(
                                " Warning: the later backup %s is incomplete and was not used."
                                        ::formatted)
                        .collect(Collectors.joining());
        BackupLoader loader = new BackupLoader(node, counters);
        return switch (point) {
            case RestorePoint.At(Instant moment) -> loader.load(source, moment);
            case RestorePoint.LastBackup _ -> loader.load(backup) + laterChanges(backup) + skipped;
            case RestorePoint.Latest _ -> {
                Instant moment = ArchivedMoments.latestAfter(backup);
                yield moment == null
                        ? loader.load(backup) + " No later changes are archived." + skipped
                        : loader.load(backup.path(), moment) + skipped;
            }
        };
    }

    private static String laterChanges(BackupDirectory backup) {
        try {
            Instant moment = ArchivedMoments.latestAfter(backup);
            return moment == null
                    ? ""
                    : " Later changes, up to "
                            + moment
                            + ", are archived and were not restored:"
                            + " `--at latest` restores them, into a cluster without keys.";
        } catch (BackupFailed | IOException damaged) {
            return " Later changes were archived and not restored: " + damaged.getMessage() + ".";
        }
    }

    /// Ends the backup that this node is writing, which leaves no files.
    ///
    /// @throws IllegalArgumentException if there is none
    public void cancelBackup() {
        if (!cancel("backup")) {
            throw new IllegalArgumentException(
                    "This node is not writing a backup: name the node that does, with --admin.");
        }
    }

    /// Ends the cluster's incomplete restore, whichever node runs it. Blocks.
    ///
    /// @throws IllegalArgumentException if there is none, or the cluster does not answer
    public void cancelRestore() {
        boolean wasRunning = cancel("restore");
        try {
            if (!node.restore().cancel() && !wasRunning) {
                throw new IllegalArgumentException("No restore is incomplete.");
            }
        } catch (WholeState.Failed failed) {
            throw new IllegalArgumentException(
                    "The restore is not cancelled yet: " + failed.getMessage() + ".", failed);
        }
    }

    private synchronized boolean cancel(String kind) {
        boolean isRunning = last.isRunning() && last.kind().equals(kind);
        if (isRunning) {
            counters.cancel(true);
        }
        return isRunning;
    }

    private interface Work {
        String run() throws IOException;
    }

    private synchronized void start(String kind, Path directory, Work work) {
        if (last.isRunning()) {
            throw new IllegalArgumentException(
                    "A %s is running: %s. Wait for its end."
                            .formatted(last.kind(), last.directory()));
        }
        if (!directory.isAbsolute()) {
            throw new IllegalArgumentException("The directory must be an absolute path.");
        }
        counters.reset();
        counters.cancel(false);
        last = BackupProgress.begun(kind, directory.toString());
        Thread.ofVirtual().name("quorate-" + kind).start(() -> run(work));
    }

    private String sentence(Throwable thrown, String directory) {
        Throwable failure =
                thrown instanceof UncheckedIOException io
                        ? Objects.requireNonNull(io.getCause())
                        : thrown;
        String plain =
                failure instanceof IOException
                        ? directory + ": " + failure.getMessage() + "."
                        : failure.toString();
        return Objects.requireNonNullElse(explanation.apply(failure), plain);
    }

    private void run(Work work) {
        String state = "done";
        String sentence;
        try {
            sentence = work.run();
        } catch (BackupFailed | WholeState.Failed expected) {
            state = "failed";
            sentence = String.valueOf(expected.getMessage());
            LOG.warn("The {} has failed: {}", progress().kind(), sentence);
        } catch (IOException | RuntimeException | Error e) {
            state = "failed";
            sentence = sentence(e, progress().directory());
            LOG.warn("The {} has failed", progress().kind(), e);
        }
        BackupProgress now = progress();
        synchronized (this) {
            last = now.ended(state, sentence);
        }
    }
}
