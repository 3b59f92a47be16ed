package dev.quorate.admin.backup;

import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.node.WholeState;
import dev.quorate.node.archive.ArchivePlan;
import dev.quorate.node.archive.ArchiveTiming;
import dev.quorate.node.archive.BackupCatalog;
import dev.quorate.node.archive.BackupDescription;
import dev.quorate.node.archive.SavedUsers;
import dev.quorate.node.archive.StoredBackup;
import dev.quorate.node.backup.ArchiveClient;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.backup.ChangeFollower;
import dev.quorate.node.backup.ChangeSource;
import dev.quorate.node.backup.ChangesMissed;
import dev.quorate.node.backup.ReplicaFollower;
import dev.quorate.node.coordination.Subscription;
import dev.quorate.node.objects.DirectoryStore;
import dev.quorate.node.objects.Keyring;
import dev.quorate.node.objects.TargetAddress;
import dev.quorate.types.Backoff;
import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes all changes beside the backups of a directory before cluster version 5, until it is
/// closed. When changes were lost, it begins a new sequence of files and has a new backup taken.
/// For an archive of the cluster every node has one, and that with the [DirectoryClaim] writes.
/// Thread-safe.
final class ChangeArchive implements RunningArchive {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeArchive.class);
    private static final long ROUND_MILLIS = 1_000;
    private static final long LAG_MICROS_MAX = 10_000_000;

    private static final long CLOSE_SECONDS_MAX = 3;

    private static final ArchiveTiming TIMING = ArchiveTiming.DEFAULT;

    /// Changes of users that one round stores; of more, only the last one is added.
    private static final int USER_CHANGES_MAX = 16;

    private final Quorate node;
    private final Path backups;
    private final String id;
    private final Runnable backup;
    private final Function<Exception, String> explanation;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);

    // null until the first round of a sequence
    private @Nullable ChangePosition position;
    private long bytes;
    private String problem = "";

    /// The last moment that can be restored; at first the beginning of the archive.
    private Instant restorable = Instant.now();

    private boolean isRestorable;

    /// Whether this node is the last one that has written, as far as it knows.
    private boolean isWriter;

    /// Latest backup that the present sequence follows; null for none.
    private @Nullable Latest latest;

    private @Nullable Instant lastTry;

    /// Whether to create the directory. Not after a restart: its disk may not be mounted.
    private boolean creates;

    /// Pause before the next sequence; longer while none can begin, for example on a full disk.
    private final Backoff backoff = new Backoff(1_000_000_000, 20_000_000_000L);

    private record Latest(Path backup, Instant at) {}

    /// Begins to archive.
    ///
    /// @param id of the cluster's archive; empty for one of this node, before cluster version 4
    /// @param creates whether to create the directory, if it does not exist
    /// @param backup begins to take a backup, unless another job runs
    /// @param explanation a sentence about an unexpected failure
    ChangeArchive(
            Quorate node,
            Path backups,
            String id,
            boolean creates,
            Runnable backup,
            Function<Exception, String> explanation) {
        this.node = node;
        this.backups = backups;
        this.id = id;
        this.creates = creates;
        isWriter = creates || id.isEmpty();
        this.backup = backup;
        this.explanation = explanation;
        Thread.ofVirtual().name("quorate-archive").start(this::run);
    }

    @Override
    public ArchivePlan plan() {
        return new ArchivePlan(TargetAddress.of(backups), id);
    }

    @Override
    public boolean isHere() throws IOException {
        return DirectoryClaim.isOffered(claimFile(backups), id);
    }

    private static BackupCatalog catalogOf(Path backups) {
        return new BackupCatalog(new DirectoryStore(backups), Keyring.NONE);
    }

    /// The file that names the archive of a directory.
    static Path claimFile(Path backups) {
        return ChangePosition.directory(backups).resolve("writer");
    }

    @Override
    public synchronized void create() {
        creates = true;
    }

    private synchronized boolean creates() {
        return creates;
    }

    /// A position before everything that is written from now on; null while there is none.
    synchronized @Nullable ChangePosition position() throws IOException {
        if (isWriter || id.isEmpty()) {
            return position;
        }
        // another node's, which is older than need be
        List<String> notes = DirectoryClaim.notes(claimFile(backups), id);
        return notes.size() == 3 ? ChangePosition.of(notes.getLast()) : null;
    }

    @Override
    public String start() throws IOException {
        return Objects.toString(position(), "");
    }

    @Override
    public synchronized void backedUp(StoredBackup complete, String start) {
        ChangePosition from = ChangePosition.of(start);
        if (position != null && from != null && position.sequence().equals(from.sequence())) {
            latest = new Latest(Path.of(complete.toString()), Instant.now());
        }
        deleteUnused(backups);
    }

    @Override
    public synchronized ArchiveProgress progress() {
        return isWriter
                ? ArchiveProgress.of(
                        backups, isRestorable ? restorable : null, restorable, bytes, problem)
                : ArchiveProgress.NONE;
    }

    private void run() {
        try {
            while (!node.awaitReady(Duration.ZERO)
                    && !closing.await(ROUND_MILLIS, TimeUnit.MILLISECONDS)) {
                // the groups are not known yet
            }
            long waitMillis = CLOCK_COMPARED.minus(node.status().uptime()).toMillis();
            closing.await(waitMillis, TimeUnit.MILLISECONDS);
            while (closing.getCount() > 0) {
                try {
                    write();
                    backoff.reset();
                } catch (BackupFailed | ChangesMissed | WholeState.Failed expected) {
                    problem(String.valueOf(expected.getMessage()), null);
                } catch (IOException | RuntimeException again) {
                    problem(explanation.apply(again), again);
                }
                reset();
                closing.await(backoff.nextNanos(System.nanoTime()), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            ended.countDown();
        }
    }

    private synchronized void problem(String sentence, @Nullable Exception cause) {
        if (!sentence.equals(problem)) {
            LOG.warn("The archive of changes in {} is interrupted: {}", backups, sentence, cause);
        }
        problem = sentence;
    }

    private synchronized void reset() {
        position = null;
        latest = null;
        bytes = 0;
    }

    /// Writes until the archive is closed, changes are lost, or another node should try.
    private void write() throws IOException, InterruptedException {
        if (id.isEmpty()) {
            catalogOf(backups).requireTarget(node.view().cluster());
            ChangeFollower follower = new ChangeFollower(new ArchiveClient(node), BYTES_MAX);
            try (ChangeWriter out = new ChangeWriter(backups, creates())) {
                follow(follower, out, _ -> {});
            } finally {
                follower.end();
            }
            return;
        }
        try (DirectoryClaim claim = claim()) {
            if (claim != null) {
                writeForCluster(claim);
            }
        }
    }

    private @Nullable DirectoryClaim claim() throws IOException {
        if (creates()) {
            ChangeWriter.createDirectory(backups);
        }
        if (isWriter()) {
            if (!Files.isDirectory(ChangePosition.directory(backups))) {
                throw ChangeWriter.missing(backups);
            }
            DirectoryClaim.offer(claimFile(backups), id);
        }
        DirectoryClaim claim = DirectoryClaim.take(claimFile(backups), id);
        synchronized (this) {
            isWriter = claim != null;
            creates = false;
        }
        return claim;
    }

    private synchronized boolean isWriter() {
        return isWriter || creates;
    }

    private void writeForCluster(DirectoryClaim claim) throws IOException, InterruptedException {
        catalogOf(backups).requireTarget(node.view().cluster());
        MetadataView view = WholeState.of(node).confirmed();
        if (!ArchiveSettings.isOn(view, id)) {
            // the last writer has released the claim because the archive was stopped
            synchronized (this) {
                isWriter = false;
            }
            return;
        }
        String lineage = ArchiveSettings.lineage(view);
        String lineageHash = hashOf(lineage);
        ChangeWriter.Resumed resumed = resumed(backups, id, lineage);
        try (ChangeWriter out =
                resumed == null
                        ? new ChangeWriter(backups, /* creates= */ false)
                        : resumed.writer()) {
            if (resumed == null) {
                claim.note(out.position().sequence(), lineageHash);
            } else {
                resume(out, resumed.untilMicros());
            }
            follow(
                    new ReplicaFollower(
                            new ArchiveClient(node),
                            node.view().self(),
                            new ReplicaFollower.Bounds(BYTES_MAX, REPLICA_WAIT),
                            lineage,
                            resumed == null ? 0 : resumed.untilMicros()),
                    out,
                    start -> claim.note(start.sequence(), lineageHash, start.toString()));
        } catch (ChangesMissed missed) {
            if (DirectoryClaim.isOffered(claimFile(backups), id)) {
                claim.note();
            }
            throw missed;
        }
    }

    private static String hashOf(String lineage) {
        return Long.toHexString(Hash64.of(Bytes.utf8(lineage)));
    }

    /// Continues the last sequence of an archive whose claim is held; null if that is not possible.
    static ChangeWriter.@Nullable Resumed resumed(Path backups, String id, String lineage)
            throws IOException {
        List<String> notes = DirectoryClaim.notes(claimFile(backups), id);
        return notes.size() >= 2 && notes.get(1).equals(hashOf(lineage))
                ? ChangeWriter.resume(backups, notes.getFirst())
                : null;
    }

    private void resume(ChangeWriter out, long untilMicros) throws IOException {
        LOG.info("The archive of changes in {} continues on this node", backups);
        // changes of users while no node wrote count from now on
        out.writeUsers(
                new SavedUsers.Since(
                        WholeState.of(node).nowMicros(),
                        SavedUsers.of(node.settings().all().now())));
        Latest found = latestOf(out.position());
        synchronized (this) {
            latest = found;
            isRestorable = found != null;
            restorable = Instant.EPOCH.plus(untilMicros, ChronoUnit.MICROS);
        }
    }

    /// The latest backup that the sequence of a position follows, whichever node wrote it.
    private @Nullable Latest latestOf(@Nullable ChangePosition any) throws IOException {
        for (BackupCatalog.Entry one : catalogOf(backups).all().reversed()) {
            BackupDescription content = one.description();
            ChangePosition start = content == null ? null : ChangePosition.of(content.changes());
            if (content != null
                    && start != null
                    && any != null
                    && start.sequence().equals(any.sequence())) {
                return new Latest(
                        Path.of(one.backup().toString()),
                        Instant.EPOCH.plus(content.stampMicros(), ChronoUnit.MICROS));
            }
        }
        return null;
    }

    /// Tells other nodes a position at which their backups can begin.
    private interface Announcer {
        void announce(ChangePosition start) throws IOException;
    }

    private void follow(ChangeSource source, ChangeWriter out, Announcer others)
            throws IOException, InterruptedException {
        BlockingDeque<SavedUsers.Since> users = new LinkedBlockingDeque<>(USER_CHANGES_MAX);
        long roundNanos = System.nanoTime();
        int announcedFile = -1;
        try (Subscription _ = followUsers(users)) {
            do {
                String late;
                try {
                    late = store(source.round(), users, out);
                    roundNanos = System.nanoTime();
                    ChangePosition start = position();
                    if (start != null && start.file() > announcedFile) {
                        others.announce(start);
                        announcedFile = start.file();
                    }
                } catch (WholeState.Failed noAnswer) {
                    if (!id.isEmpty() && System.nanoTime() - roundNanos > REPLICA_WAIT.toNanos()) {
                        throw noAnswer; // another node may reach the groups
                    }
                    late = String.valueOf(noAnswer.getMessage());
                }
                synchronized (this) {
                    problem = late;
                }
                if (closing.getCount() > 0 && isBackupDue()) {
                    backup.run();
                }
            } while (!closing.await(ROUND_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    /// @return why the archive lags; empty if it does not
    private String store(ChangeSource.Round round, Queue<SavedUsers.Since> users, ChangeWriter out)
            throws IOException {
        for (var change = users.poll(); change != null; change = users.poll()) {
            out.writeUsers(change);
        }
        out.recordVersion(node.version());
        out.write(round.changes(), round.untilMicros());
        if (round.mayPrecedeBackup()) {
            written(out, round.untilMicros());
        }
        if (round.isLast()) {
            throw new ChangesMissed("clients write more than can be archived");
        }
        String drained = ArchiveSettings.read(round.drained());
        if (!drained.isEmpty() && !drained.equals(node.settings().get(ArchiveSettings.READ))) {
            try {
                node.settings()
                        .within(Duration.ofMillis(ROUND_MILLIS))
                        .set(ArchiveSettings.READ, drained);
            } catch (RejectedException | UnknownException callFailure) {
                // the next round repeats it
            }
        }
        return WholeState.of(node).nowMicros() - round.untilMicros() > LAG_MICROS_MAX
                ? "a group accepts no writes, or a transaction holds its locks: see `quorate"
                        + " health` and `quorate transactions`"
                : "";
    }

    private Subscription followUsers(BlockingDeque<SavedUsers.Since> changes) {
        return node.settings()
                .all()
                .listen((before, after) -> {
                    SavedUsers users = SavedUsers.of(after);
                    if (!users.equals(SavedUsers.of(before))) {
                        var change = new SavedUsers.Since(WholeState.of(node).nowMicros(), users);
                        while (!changes.offerLast(change)) {
                            changes.pollLast();
                        }
                    }
                });
    }

    private synchronized void written(ChangeWriter out, long untilMicros) {
        position = out.position();
        bytes = out.bytes();
        backoff.reset();
        creates = false;
        if (latest != null) {
            restorable = Instant.EPOCH.plus(untilMicros, ChronoUnit.MICROS);
            isRestorable = true;
        }
    }

    private synchronized boolean isBackupDue() throws IOException {
        Instant now = Instant.now();
        Latest last = latest;
        if (last == null || !Files.exists(last.backup())) {
            if (UnfinishedBackup.isWrittenIn(backups)) {
                return false; // that backup may be the one that the sequence lacks
            }
            last = latestOf(position); // it was deleted, or another node has taken one
            latest = last;
        }
        boolean isDue =
                position != null
                        && (last == null || last.at().plus(TIMING.refresh()).isBefore(now))
                        && (lastTry == null || lastTry.plus(TIMING.retry()).isBefore(now));
        if (isDue) {
            lastTry = now;
        }
        return isDue;
    }

    /// Deletes files with changes before the oldest backup of their sequence. A failure is only
    /// logged.
    static void deleteUnused(Path backups) {
        try {
            deleteUnused(backups, catalogOf(backups).all());
        } catch (IOException | BackupFailed kept) {
            LOG.warn("Old changes in {} were not deleted: {}", backups, kept.getMessage());
        }
    }

    private static void deleteUnused(Path backups, List<BackupCatalog.Entry> complete)
            throws IOException {
        List<ChangePosition> used = new ArrayList<>();
        for (BackupCatalog.Entry one : complete) {
            ChangePosition start = ChangePosition.of(one.backup().described().changes());
            if (start != null) {
                used.add(start);
            }
        }
        Instant limit = Instant.now().minus(TIMING.kept());
        for (Path file : BackupTargets.list(ChangePosition.directory(backups))) {
            ChangePosition start = ChangePosition.ofFile(file);
            if (start != null
                    && used.stream().noneMatch(start::isNeededFor)
                    && Files.getLastModifiedTime(file).toInstant().isBefore(limit)) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void close() {
        closing.countDown();
        try {
            if (!ended.await(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("The archive of changes in {} ends without its last round", backups);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
