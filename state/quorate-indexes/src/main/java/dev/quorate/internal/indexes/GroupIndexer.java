package dev.quorate.internal.indexes;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.lucene.store.LockObtainFailedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the steps of one [OpenIndex] in the background, and repairs it. The lane only hands over
/// rows and takes what is pinned, so it never waits for a step (rule X1). Thread-safe.
final class GroupIndexer {
    private static final Logger LOG = LoggerFactory.getLogger(GroupIndexer.class);

    private static final long RETRY_NANOS_MAX = Duration.ofSeconds(30).toNanos();
    private static final long REPORTED_NANOS = Duration.ofHours(1).toNanos();

    /// What the next step must do first.
    enum Repair {
        NONE,
        COMPARE,
        REBUILD
    }

    /// Where its steps stand. One runs at a time.
    private enum Phase {
        /// The group's former indexer may still use the files.
        NEW,
        IDLE,
        SCHEDULED,
        STEPPING,

        /// Something has arrived during the step, so another one follows.
        STEPPING_AND_WOKEN,
        ENDED
    }

    /// How far it is with the last rows that it has got.
    private enum Progress {
        REACHED,
        BEHIND,

        /// The rows are those of a check, and may be old.
        BEHIND_OLD_ROWS,
        REACHED_OLD_ROWS;

        boolean isBehind() {
            return this == BEHIND || this == BEHIND_OLD_ROWS;
        }

        Progress reached() {
            return this == BEHIND_OLD_ROWS || this == REACHED_OLD_ROWS ? REACHED_OLD_ROWS : REACHED;
        }
    }

    /// What its files can do.
    private enum Service {
        SERVING,

        /// An index that has served before is being compared, and does not serve until then.
        OUTDATED,

        /// A step has failed, and none has succeeded since.
        STOPPED
    }

    /// How far a purge is.
    private enum Purge {
        NONE,
        /// It needs newer rows than any so far.
        ASKED,
        OFFERED,
        /// The steps read those rows, or later ones.
        READING,
        COMMITTING
    }

    /// Completes when the files are closed.
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final GroupId group;
    private final IndexEnvironment environment;
    private final IndexStore.Place place;
    private final List<ColumnIndex> indexes;
    private final UnfitValues unfit;
    private final BooleanSupplier isDiskLow;

    private volatile long durableIndex;
    private volatile long awaitedIndex = Long.MAX_VALUE;
    private volatile long committedPosition;
    private volatile long bytes;
    private volatile int share = 1;
    private volatile Map<String, String> unfitByIndex = Map.of();

    // guarded by this
    private @Nullable MarkedRows offered;
    private @Nullable PinnedIndex published;
    private Repair repair = Repair.NONE;
    private Phase phase = Phase.NEW;
    private Purge purge = Purge.NONE;
    private Progress progress = Progress.REACHED;
    private Service service = Service.SERVING;
    private boolean isCommitPlanned;
    private boolean isClosed;
    private String failure = "";
    private long failedNanos;

    // only in steps
    private @Nullable OpenIndex open;
    private @Nullable MarkedRows current;
    private long commitNanos;
    private long retryNanos;

    /// Nothing runs before [#start].
    GroupIndexer(
            GroupId group,
            IndexEnvironment environment,
            IndexStore.Place place,
            List<ColumnIndex> indexes,
            UnfitValues unfit,
            BooleanSupplier isDiskLow) {
        this.group = group;
        this.environment = environment;
        this.place = place;
        this.indexes = indexes;
        this.unfit = unfit;
        this.isDiskLow = isDiskLow;
        commitNanos = environment.nanos();
    }

    /// Begins, once the group's former indexer has ended.
    void start() {
        synchronized (this) {
            phase = Phase.SCHEDULED;
        }
        environment.schedule(0, this::run);
    }

    /// Takes over the newest rows.
    synchronized void offer(MarkedRows rows) {
        if (offered != null) {
            offered.frozen().close();
        }
        offered = rows;
        progress = Progress.BEHIND;
        advance(Purge.ASKED, Purge.OFFERED);
        wake();
    }

    /// Lets the files drop all entries that the next rows lack.
    synchronized void purge() {
        purge = Purge.ASKED;
    }

    synchronized boolean isPurging() {
        return purge != Purge.NONE;
    }

    private synchronized boolean isAt(Purge stage) {
        return purge == stage;
    }

    private synchronized void advance(Purge from, Purge to) {
        purge = purge == from ? to : purge;
    }

    private synchronized void restartPurge() {
        purge = isPurging() ? Purge.ASKED : purge;
    }

    /// Whether indexing lags.
    synchronized boolean isBusy() {
        return progress.isBehind();
    }

    /// Whether a repair needs the newest rows.
    synchronized boolean needsRows() {
        return !progress.isBehind()
                && (service == Service.STOPPED
                        || progress == Progress.REACHED_OLD_ROWS
                        || purge == Purge.ASKED
                        || repair != Repair.NONE
                        || (published != null && !published.isIntact()));
    }

    /// A check has found a wrong index.
    ///
    /// @param rows the check's own, which it takes over. They may be old, since all is compared
    synchronized void repair(Repair kind, String cause, MarkedRows rows) {
        failed(cause);
        repair = repair == Repair.REBUILD ? repair : kind;
        publish(null);
        if (progress.isBehind() || isClosed) {
            rows.frozen().close();
        } else {
            offer(rows);
            progress = Progress.BEHIND_OLD_ROWS;
        }
        restartPurge();
    }

    private synchronized void failed(String cause) {
        LOG.warn("The indexes of {} are being repaired: {}", group, cause);
        failure = group + ": " + cause;
        failedNanos = environment.nanos();
    }

    /// The newest reader, which the caller closes; null if there is none.
    synchronized @Nullable PinnedIndex pin() {
        return published == null || !published.isIntact() ? null : published.retain();
    }

    private synchronized void publish(@Nullable PinnedIndex next) {
        PinnedIndex before = published;
        published = next;
        if (before != null) {
            before.close();
        }
    }

    /// Empty while there is no reader.
    synchronized IndexState state() {
        return published == null ? IndexState.EMPTY : published.state();
    }

    /// Why it is stopped, or was repaired lately; empty otherwise.
    synchronized String failure() {
        return service == Service.STOPPED || environment.nanos() - failedNanos < REPORTED_NANOS
                ? failure
                : "";
    }

    /// Whether an index that has served before is being compared, and does not serve until then.
    synchronized boolean isOutdated() {
        return service == Service.OUTDATED;
    }

    /// See [OpenIndex#unfit].
    Map<String, String> unfit() {
        return unfitByIndex;
    }

    long bytes() {
        return bytes;
    }

    long committedPosition() {
        return committedPosition;
    }

    void share(int groups) {
        share = groups;
    }

    void durable(long index) {
        long before = durableIndex;
        durableIndex = index;
        if (before < awaitedIndex && index >= awaitedIndex) {
            wake();
        }
    }

    private synchronized void wake() {
        switch (phase) {
            case IDLE -> {
                phase = Phase.SCHEDULED;
                environment.schedule(0, this::run);
            }
            case STEPPING -> phase = Phase.STEPPING_AND_WOKEN;
            case NEW, SCHEDULED, STEPPING_AND_WOKEN, ENDED -> {}
        }
    }

    /// Ends it soon, also during a backoff.
    synchronized void close() {
        isClosed = true;
        if (phase != Phase.NEW) {
            environment.schedule(0, this::run);
        }
    }

    private void run() {
        Repair due;
        synchronized (this) {
            if (phase != Phase.IDLE && phase != Phase.SCHEDULED) {
                return;
            }
            phase = Phase.STEPPING;
            due = repair;
            repair = Repair.NONE;
            if (offered != null) {
                release();
                current = offered;
                offered = null;
                advance(Purge.OFFERED, Purge.READING);
            }
        }
        long pauseNanos = isClosed() ? -1 : attempt(due);
        synchronized (this) {
            if (!isClosed) {
                progress = offered == null && current == null ? progress.reached() : progress;
                phase =
                        pauseNanos >= 0 || phase == Phase.STEPPING_AND_WOKEN
                                ? Phase.SCHEDULED
                                : Phase.IDLE;
                if (phase == Phase.SCHEDULED) {
                    environment.schedule(Math.max(0, pauseNanos), this::run);
                }
                return;
            }
            phase = Phase.ENDED;
            if (offered != null) {
                offered.frozen().close();
                offered = null;
            }
        }
        release();
        closeIndex();
        ended.complete(null);
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private void release() {
        if (current != null) {
            current.frozen().close();
            current = null;
        }
    }

    private void closeIndex() {
        restartPurge();
        publish(null);
        awaitedIndex = Long.MAX_VALUE;
        if (open != null) {
            open.close();
            open = null;
        }
    }

    /// Returns the pause before the next step; negative if none is due.
    private long attempt(Repair due) {
        boolean isOpening = open == null;
        try {
            return step(due);
        } catch (GoneBack _) {
            release();
            closeIndex();
            synchronized (this) {
                service = Service.STOPPED;
                repair = due.compareTo(repair) > 0 ? due : repair;
            }
            return -1; // the next rows are those that the engine has kept
        } catch (IOException | RuntimeException | VirtualMachineError thrown) {
            boolean isDamaged =
                    (isOpening
                                    && open == null
                                    && !(thrown instanceof LockObtainFailedException
                                            || thrown instanceof StorageFull))
                            || (open != null && !open.store.damage().isEmpty());
            closeIndex();
            synchronized (this) {
                failed(
                        thrown instanceof QueryFailure
                                ? String.valueOf(thrown.getMessage())
                                : thrown.toString());
                service = Service.STOPPED;
                repair = isDamaged ? Repair.REBUILD : due.compareTo(repair) > 0 ? due : repair;
            }
            long pauseNanos = retryNanos;
            retryNanos = Math.clamp(2 * retryNanos, environment.pace().lagNanos(), RETRY_NANOS_MAX);
            return current == null ? -1 : pauseNanos;
        }
    }

    private long step(Repair asked) throws IOException {
        long begunNanos = environment.nanos();
        Repair due = asked;
        if (open != null && !open.store.damage().isEmpty()) {
            failed(open.store.damage());
            due = Repair.REBUILD;
        }
        if (due == Repair.REBUILD) {
            closeIndex();
            place.remove();
        }
        if (open == null && current != null) {
            open = new OpenIndex(place, environment, indexes, unfit);
        }
        OpenIndex index = open;
        if (index == null) {
            synchronized (this) {
                service = Service.STOPPED;
            }
            return -1;
        }
        if (due == Repair.COMPARE) {
            index.recheckAll();
        }
        // the reserve is for deleting data
        boolean isPaused = current != null && isDiskLow.getAsBoolean();
        if (current != null && !isPaused && index.step(current, share)) {
            release();
        }
        String repaired = index.takeRepair();
        if (!repaired.isEmpty()) {
            failed(repaired);
        }
        committedPosition = Math.max(committedPosition, index.store.commit(durableIndex));
        if (current == null
                && isAt(Purge.READING)
                && index.store.awaitedIndex() == Long.MAX_VALUE
                && index.store.dropDeleted()) {
            commit(index);
            advance(Purge.READING, Purge.COMMITTING);
        } else if (index.store.needsCommit() && !isPaused) {
            commitWhenDue(index);
        }
        bytes = index.store.bytes();
        unfitByIndex = index.unfit();
        synchronized (this) {
            if (service != Service.STOPPED || !isDiskLow.getAsBoolean()) {
                service = index.isOutdated() && !isPaused ? Service.OUTDATED : Service.SERVING;
                retryNanos = 0;
            }
            publish(repair == Repair.NONE ? index.store.pin() : null);
        }
        if (index.store.awaitedIndex() == Long.MAX_VALUE) {
            advance(Purge.COMMITTING, Purge.NONE);
        }
        if (isPaused || (current == null && isAt(Purge.READING))) {
            return environment.pace().lagNanos();
        }
        // a build leaves half of its thread's time to the writes, and less if it stands for several
        // (rule G11)
        long tookNanos = environment.nanos() - begunNanos;
        if (current == null) {
            return -1;
        }
        return index.isBuilding() ? tookNanos / share : index.isAuditing() ? tookNanos : 0;
    }

    private void commit(OpenIndex index) throws IOException {
        index.store.prepareCommit();
        commitNanos = environment.nanos();
        awaitedIndex = index.store.awaitedIndex();
        committedPosition = Math.max(committedPosition, index.store.commit(durableIndex));
    }

    private void commitWhenDue(OpenIndex index) throws IOException {
        long waitNanos = commitNanos + environment.pace().commitNanos() - environment.nanos();
        if (waitNanos <= 0) {
            commit(index);
            return;
        }
        synchronized (this) {
            if (!isCommitPlanned) {
                isCommitPlanned = true;
                environment.schedule(
                        waitNanos,
                        () -> {
                            synchronized (this) {
                                isCommitPlanned = false;
                                wake();
                            }
                        });
            }
        }
    }
}
