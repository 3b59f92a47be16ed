package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.internal.types.JournalPosition;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The files of a journal: segments in use, oldest first, and spares.
///
/// Segments are retired strictly from the oldest on. So a record is never removed before the older
/// records that it overrides.
public final class SegmentTable {
    static final String SPARE_SUFFIX = ".spare";
    private static final int PIECE_BYTES = 1 << 16;
    private static final int IDLE_PART_BYTES = 1 << 20;
    private static final long UNDECIDED = Long.MAX_VALUE;

    private final Disk disk;
    private final JournalOptions options;
    private final TailMarker tailMarker;

    /// Indexed by sequence minus `base`; null where a segment without content was dropped.
    private final List<@Nullable Segment> segments = new ArrayList<>();

    private final ArrayDeque<String> spares = new ArrayDeque<>();
    private long base = 1;
    private int count;
    private long liveBytes;
    private @Nullable String unfinishedSpare;
    private long sparesNamed;
    private boolean lastTryWasFull;
    private JournalPosition end = JournalPosition.UNKNOWN;
    private long preparedUpTo;

    /// A purge deletes the segments before this one; [#UNDECIDED] until that has begun.
    private long purgedBefore;

    /// How many of the first spares a purge must still replace: they may have been segments.
    private int staleSpares;

    public SegmentTable(Disk disk, JournalOptions options, TailMarker tailMarker) {
        this.disk = disk;
        this.options = options;
        this.tailMarker = tailMarker;
    }

    /// Adds a segment that recovery found; oldest first.
    void adopt(Segment segment) {
        if (segments.isEmpty()) {
            base = segment.sequence();
        }
        while (base + segments.size() < segment.sequence()) {
            segments.add(null);
        }
        segments.add(segment);
        count++;
    }

    /// Adds a spare file, or deletes it if it has another size or a bad sector.
    void adoptSpare(String file) {
        String number = file.substring(0, file.length() - SPARE_SUFFIX.length());
        try {
            sparesNamed = Math.max(sparesNamed, Long.parseLong(number));
        } catch (NumberFormatException e) {
            throw new Disk.StorageFailure("unexpected file in the journal: " + file, e);
        }
        if (disk.size(file) == options.segmentBytes()
                && spares.size() < options.sparesKept()
                && isReadable(file, 0)) {
            spares.add(file);
        } else {
            disk.delete(file);
        }
    }

    public TailMarker tailMarker() {
        return tailMarker;
    }

    /// Position after the last forced record of any group; after a start, after the last record
    /// that recovery found.
    public JournalPosition end() {
        return end;
    }

    void end(JournalPosition forced) {
        end = forced;
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    public Segment current() {
        return get(base + segments.size() - 1);
    }

    int segmentBytes() {
        return options.segmentBytes();
    }

    public Segment oldest() {
        return get(base);
    }

    /// The segment that contains a record.
    Segment of(long location) {
        return get(Location.sequence(location, base));
    }

    /// Whether a record lies in an unreadable range of this segment.
    boolean isInGap(Segment segment, long location) {
        return location != IndexWindow.MISSING
                && Location.sequence(location, base) == segment.sequence()
                && segment.isInGap(Location.offset(location));
    }

    public boolean hasSpare() {
        return !spares.isEmpty();
    }

    /// Whether the last attempt to create a spare failed for lack of space, and none was recycled
    /// since.
    public boolean isFull() {
        return lastTryWasFull && spares.size() < 2;
    }

    /// Bytes of all segments in use.
    public long totalBytes() {
        return (long) count * options.segmentBytes();
    }

    /// Bytes of the segments in use from `sequence` on.
    long totalBytesFrom(long sequence) {
        long before = 0;
        for (long earlier = base; earlier < sequence; earlier++) {
            before += segments.get((int) (earlier - base)) == null ? 0 : 1;
        }
        return (count - before) * options.segmentBytes();
    }

    /// Bytes of all live records.
    public long liveBytes() {
        return liveBytes;
    }

    /// Counts a record as live.
    void gain(long location) {
        of(location).gain(Location.length(location));
        liveBytes += Location.length(location);
    }

    /// Counts a record as obsolete.
    ///
    /// @param location position of the record, or [IndexWindow#MISSING]
    void lose(long location) {
        if (location != IndexWindow.MISSING) {
            of(location).lose(Location.length(location));
            liveBytes -= Location.length(location);
        }
    }

    /// Creates spares until there are `wanted`.
    ///
    /// @throws Disk.DiskFull if there is no room for them
    public void provide(int wanted) {
        while (spares.size() < wanted) {
            createSpare(options.segmentBytes());
        }
    }

    /// Continues to create the next spare: by twice as much as was written since the last call, so
    /// that it is complete before it is needed, and faster if nothing was written.
    public void prepare() {
        long writtenUpTo = current().sequence() * options.segmentBytes() + current().end();
        long written = writtenUpTo - preparedUpTo;
        preparedUpTo = writtenUpTo;
        if (spares.size() - staleSpares < options.sparesKept()) {
            int kept = options.sparesKept();
            try {
                createSpare(written == 0 ? IDLE_PART_BYTES : 2 * written + PIECE_BYTES);
            } catch (Disk.DiskFull _) {
                // no spare is needed yet; the commit that needs one reports the full disk
                kept = 1;
            }
            if (staleSpares > 0 && spares.size() > kept) {
                disk.delete(spares.removeFirst());
                staleSpares--;
            }
        }
    }

    /// Begins to replace all files (rule V12): first the spares, one at a time. Then a new segment
    /// begins, and the earlier ones are emptied and deleted.
    public void beginPurge() {
        deleteSurplusSpares();
        staleSpares = spares.size();
        purgedBefore = UNDECIDED;
        disk.list().stream()
                .filter(file -> file.endsWith(Recovery.EVIDENCE_SUFFIX))
                .forEach(disk::delete);
    }

    /// Whether a purge needs a new segment now, which [#purgeBeforeCurrent] must follow.
    public boolean isPurgeAwaitingSegment() {
        return purgedBefore == UNDECIDED && staleSpares == 0 && hasSpare();
    }

    public void purgeBeforeCurrent() {
        purgedBefore = current().sequence();
    }

    /// Whether files from before [#beginPurge] remain.
    public boolean isPurging() {
        return base < purgedBefore;
    }

    /// Whether a purge waits for a segment to be emptied.
    boolean isPurged(Segment segment) {
        return purgedBefore != UNDECIDED && segment.sequence() < purgedBefore;
    }

    /// Deletes the recycled spares beyond those that are always kept.
    public void deleteSurplusSpares() {
        while (spares.size() > options.sparesKept()) {
            disk.delete(spares.removeLast());
        }
        staleSpares = Math.min(staleSpares, spares.size());
    }

    /// Whether [#prepare] has more to do.
    public boolean lacksSpares() {
        return spares.size() - staleSpares < options.sparesKept() && !lastTryWasFull;
    }

    private void createSpare(long part) {
        String file = unfinishedSpare == null ? newSpareName() : unfinishedSpare;
        unfinishedSpare = null;
        lastTryWasFull = true;
        boolean isComplete = disk.preallocate(file, options.segmentBytes(), part);
        lastTryWasFull = false;
        if (isComplete) {
            disk.forceNames();
            spares.add(file);
        } else {
            unfinishedSpare = file;
        }
    }

    /// Starts the next segment. The caller has forced everything in the current one.
    ///
    /// @param previous the previous segment, or null in a new journal
    Segment start(@Nullable Segment previous, long sequence) {
        if (!segments.isEmpty() && sequence - base >= Location.SEGMENTS_MAX) {
            throw new Disk.DiskFull("the journal has too many segments; raise their size");
        }
        provide(1);
        String spare = spares.removeFirst();
        staleSpares = Math.max(0, staleSpares - 1);
        SegmentHeader header =
                new SegmentHeader(
                        options.cluster(),
                        options.node(),
                        sequence,
                        previous == null ? 0 : previous.sequence(),
                        previous == null ? 0 : previous.end(),
                        segments.isEmpty() ? sequence : base,
                        options.segmentBytes());
        // forced before it gets its name, so that no segment has a torn header
        disk.write(spare, 0, header.encode());
        disk.force(spare);
        disk.rename(spare, Segment.fileName(sequence));
        disk.forceNames();
        tailMarker.remember(sequence, Segment.HEADER_BYTES);
        Segment segment = new Segment(header);
        adopt(segment);
        return segment;
    }

    /// Sequence of the first segment that has live records or is being written.
    long oldestNeeded() {
        long sequence = base;
        long newest = current().sequence();
        while (sequence < newest && isDead(sequence)) {
            sequence++;
        }
        return sequence;
    }

    /// Recycles or deletes the segments before `oldestSequence`. A forced record already states
    /// that they are obsolete.
    public void retire(long oldestSequence) {
        while (base < oldestSequence) {
            Segment dead = segments.removeFirst();
            base++;
            if (dead != null) {
                count--;
                if (dead.isReusable() && dead.sequence() >= purgedBefore) {
                    keepOrDelete(dead.file());
                } else {
                    disk.delete(dead.file());
                }
            }
        }
        disk.forceNames();
    }

    /// Whether the disk can read the whole file from `from` on. Writes to unreadable places may
    /// fail.
    boolean isReadable(String file, long from) {
        DamagedFileReader whole = new DamagedFileReader(disk, file);
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        long size = disk.size(file);
        for (long at = from; at < size && !whole.isLost(from, at); at += PIECE_BYTES) {
            whole.read(at, piece.clear());
        }
        return !whole.isLost(from, size);
    }

    /// Keeps an obsolete file as a spare, or deletes it.
    void recycle(String file) {
        if (isReadable(file, 0)) {
            keepOrDelete(file);
        } else {
            disk.delete(file);
        }
    }

    private void keepOrDelete(String file) {
        if (spares.size() < options.sparesMax() && disk.size(file) == options.segmentBytes()) {
            String spare = newSpareName();
            disk.rename(file, spare);
            spares.add(spare);
        } else {
            disk.delete(file);
        }
    }

    private boolean isDead(long sequence) {
        Segment segment = segments.get((int) (sequence - base));
        return segment == null || segment.isDead();
    }

    /// The segment with this sequence, which must be in use.
    Segment get(long sequence) {
        long position = sequence - base;
        Segment segment =
                position >= 0 && position < segments.size() ? segments.get((int) position) : null;
        if (segment == null) {
            throw new IllegalStateException("no segment " + sequence + " in the journal");
        }
        return segment;
    }

    private String newSpareName() {
        String number = Long.toString(++sparesNamed);
        return "0".repeat(Math.max(0, 16 - number.length())) + number + SPARE_SUFFIX;
    }
}
