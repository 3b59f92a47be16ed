package dev.quorate.internal.backups.feed;

import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedPage;
import dev.quorate.changes.FeedTransaction;
import dev.quorate.internal.backup.ArchiveHeartbeat;
import dev.quorate.internal.backups.archive.ArchivePlan;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.SegmentReader;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ReplicaQueries;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.metadata.MetadataView;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The change feed of one node. A position says everything about a reader, so any node that has the
/// archive's directory can serve the next call; recent cursors are only a cache. Methods block.
/// Thread-safe.
public final class ArchiveFeed {
    private static final String ONLY_KNOWN_ROWS = "only the store and entities have a change feed";
    private static final long PAGE_BYTES = 1 << 20;
    private static final int PIECE_BYTES = 256 << 10;

    /// A call returns after so much work, also if the reader wants nothing of it.
    private static final long READ_BYTES_MAX = 32 << 20;

    private static final long READ_NANOS_MAX = 1_000_000_000;

    /// Each reader holds a segment or a file in memory.
    private static final int READERS_MAX = 4;

    private static final int CURSORS_MAX = 256;
    private static final long CURSOR_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    /// Clocks differ by much less.
    private static final long AHEAD_MICROS_MAX = 60_000_000;

    private final Supplier<MetadataView> metadata;
    private final Opener opener;
    private final Scheduler scheduler;
    private final long pollNanos;
    private final ArchiveTiming timing;
    private final int pieceBytes;
    private final Function<MetadataView, ArchiveHeartbeat> heartbeats;
    private final Semaphore readers = new Semaphore(READERS_MAX);

    /// The least recently used one first. Readers at the same position each have their own.
    private final List<Map.Entry<String, FeedCursor>> cursors = new ArrayList<>();

    // the last heartbeat that was new, and when it was
    private long heardMicros;
    private long heardNanos;

    /// Opens the location of the archive.
    public interface Opener {
        BackupCatalog open(TargetAddress target) throws IOException;
    }

    /// The cluster has no feed.
    public static final class Off extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        Off(String sentence) {
            super(sentence);
        }
    }

    private static final class Decoders {
        static final Optional<ChangeDecoder> FOUND =
                ServiceLoader.load(ChangeDecoder.class, ChangeDecoder.class.getClassLoader())
                        .findFirst();

        private Decoders() {}
    }

    /// Creates the feed of a running node.
    public ArchiveFeed(Supplier<MetadataView> metadata, ReplicaQueries replicas) {
        this(
                metadata,
                target -> {
                    if (replicas.hasEngine(metadata.get())) {
                        throw new Off(ONLY_KNOWN_ROWS);
                    }
                    return BackupCatalog.at(target);
                },
                replicas,
                ArchiveTiming.DEFAULT,
                PIECE_BYTES);
    }

    /// Creates a feed with other locations and intervals.
    ///
    /// @param pieceBytes size of the pieces of a snapshot, and of a divided transaction
    public ArchiveFeed(
            Supplier<MetadataView> metadata,
            Opener opener,
            ReplicaQueries replicas,
            ArchiveTiming timing,
            int pieceBytes) {
        this.metadata = metadata;
        this.opener = opener;
        this.timing = timing;
        this.pieceBytes = pieceBytes;
        scheduler = replicas.scheduler();
        heartbeats = replicas::heartbeat;
        pollNanos = timing.round().toNanos() / 4;
    }

    /// See [ChangeFeed#read].
    ///
    /// @param isOver ends the wait
    /// @throws IOException if this node cannot read the archive now
    /// @throws Off if there is none
    /// @throws IllegalArgumentException if the position is invalid
    public FeedPage read(
            String position, Predicate<FeedChange> isWanted, Duration wait, BooleanSupplier isOver)
            throws IOException {
        long beganNanos = scheduler.nanos();
        long waitNanos = TimeUnit.NANOSECONDS.convert(wait);
        FeedPage page = null;
        while (true) {
            if (readers.tryAcquire()) {
                try {
                    page = readOnce(page == null ? position : page.position(), isWanted);
                } finally {
                    readers.release();
                }
            }
            long leftNanos = waitNanos - (scheduler.nanos() - beganNanos);
            if (page != null
                    && (!page.transactions().isEmpty() || !page.isLatest() || leftNanos <= 0)) {
                return page;
            }
            if (isOver.getAsBoolean()) {
                throw new InterruptedIOException("the reader has stopped waiting");
            }
            scheduler.sleep(page == null ? pollNanos / 10 : Math.min(pollNanos, leftNanos));
        }
    }

    private FeedPage readOnce(String position, Predicate<FeedChange> isWanted) throws IOException {
        MetadataView view = metadata.get();
        ArchivePlan plan = ArchivePlan.in(view.settings());
        if (!view.founded()) {
            throw new IOException("this node has not loaded the cluster's settings yet");
        }
        if (plan == null) {
            throw new Off(
                    "the change feed needs the archive of changes: run"
                            + " `quorate backup DIRECTORY --continuous`");
        }
        FeedCursor cached = take(nameOf(plan, view, position));
        try {
            if (cached != null) {
                try {
                    return page(cached, plan, view, isWanted);
                } catch (Keyring.WrongKey _) {
                    // the key file may have changed
                }
            }
            return page(open(plan, view, position), plan, view, isWanted);
        } catch (UncheckedIOException failed) {
            throw Objects.requireNonNull(failed.getCause());
        } catch (BackupFailed unreadable) {
            throw new IOException(unreadable.getMessage(), unreadable);
        }
    }

    private FeedCursor open(ArchivePlan plan, MetadataView view, String position)
            throws IOException {
        boolean isFirst = position.equals(ChangeFeed.NOW) || position.equals(ChangeFeed.ALL);
        FeedPosition parsed = isFirst ? null : FeedPosition.parse(position);
        if (parsed != null && parsed.micros() > scheduler.wallMicros() + AHEAD_MICROS_MAX) {
            throw new IllegalArgumentException("the position " + parsed + " lies in the future");
        }
        BackupCatalog catalog = opener.open(plan.target());
        if (!catalog.segments().isOffered(plan.id())) {
            throw new IOException("the archive in " + plan.target() + " is on another node's disk");
        }
        ChangeDecoder decoder = Decoders.FOUND.orElseThrow(() -> new Off(ONLY_KNOWN_ROWS));

        if (parsed == null) {
            parsed = first(catalog, plan, view, position);
        }
        return new FeedCursor(catalog, decoder, parsed, pieceBytes);
    }

    private static FeedPosition first(
            BackupCatalog catalog, ArchivePlan plan, MetadataView view, String position)
            throws IOException {
        ArchiveSegment.Header head = catalog.segments().head(0);
        if (head != null && head.archive().equals(plan.id())) {
            if (position.equals(ChangeFeed.NOW)) {
                return FeedPosition.first(head.untilMicros(), "", head.history());
            }
            for (BackupCatalog.Entry one : catalog.all().reversed()) {
                BackupDescription backup = one.description();
                if (backup != null
                        && backup.position().orElse(0) >= head.sinceMicros()
                        && !ArchiveSettings.damaged(view.settings()).contains(backup.id())
                        && isContinued(backup, catalog)) {
                    return FeedPosition.first(
                            backup.position().orElseThrow(), backup.id(), head.history());
                }
            }
        }
        throw new IOException("the archive has no complete backup yet: wait for it");
    }

    private static boolean isContinued(BackupDescription backup, BackupCatalog catalog)
            throws IOException {
        try {
            return SegmentReader.after(backup, catalog.segments()).confirm();
        } catch (SegmentReader.Missing _) {
            return false;
        }
    }

    /// Where the archive ends, as long as its writer keeps saying so; that saves a listing.
    private long headMicros(MetadataView view) {
        ArchiveHeartbeat heartbeat = heartbeats.apply(view);
        synchronized (this) {
            if (heartbeat.stampMicros() > heardMicros) {
                heardMicros = heartbeat.stampMicros();
                heardNanos = scheduler.nanos();
            }
            boolean isAlive =
                    heartbeat.stampMicros() > 0
                            && scheduler.nanos() - heardNanos < timing.takeover().toNanos();
            return isAlive ? heartbeat.untilMicros() : Long.MAX_VALUE;
        }
    }

    private FeedPage page(
            FeedCursor cursor, ArchivePlan plan, MetadataView view, Predicate<FeedChange> isWanted)
            throws IOException {
        long headMicros = headMicros(view);
        ElementKeys keys = new ElementKeys(view);
        List<FeedTransaction> found = new ArrayList<>();
        long beganNanos = scheduler.nanos();
        long readBytes = 0;
        long wantedBytes = 0;
        FeedTransaction next;
        do {
            boolean isDivided = cursor.position().taken() > 0;
            next = cursor.next(headMicros);
            List<FeedChange> all = next == null ? List.of() : next.changes();
            List<FeedChange> wanted = all.stream().filter(isWanted).map(keys::addTo).toList();
            // the reader must see the end of a transaction, of which it may have parts
            if (next != null && (!wanted.isEmpty() || (isDivided && !next.isPartial()))) {
                found.add(
                        new FeedTransaction(
                                next.position(), next.time(), next.isSnapshot(), wanted));
            }
            readBytes += FeedCursor.bytesOf(all);
            wantedBytes += FeedCursor.bytesOf(wanted);
        } while (next != null
                && wantedBytes < PAGE_BYTES
                && readBytes < READ_BYTES_MAX
                && scheduler.nanos() - beganNanos < READ_NANOS_MAX);
        String position = cursor.position().toString();
        keep(nameOf(plan, view, position), cursor);
        return new FeedPage(found, position, next == null);
    }

    /// A cursor from before an upgrade would keep the positions of its cluster version.
    private static String nameOf(ArchivePlan plan, MetadataView view, String position) {
        return plan.id() + " " + view.version() + " " + position;
    }

    private synchronized @Nullable FeedCursor take(String name) {
        for (int i = cursors.size() - 1; i >= 0; i--) {
            if (cursors.get(i).getKey().equals(name)) {
                return cursors.remove(i).getValue();
            }
        }
        return null;
    }

    private synchronized void keep(String name, FeedCursor cursor) {
        cursors.add(Map.entry(name, cursor));
        long bytes = cursors.stream().mapToLong(one -> one.getValue().heldBytes()).sum();
        while (cursors.size() > 1 && (cursors.size() > CURSORS_MAX || bytes > CURSOR_BYTES_MAX)) {
            bytes -= cursors.removeFirst().getValue().heldBytes();
        }
    }
}
