package dev.quorate.internal.storage.journal;

import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;

/// A journal file, with the amount of live records in it.
public final class Segment {
    public static final int HEADER_BYTES = 80;

    private final SegmentHeader header;
    private final int seed;
    private long end = HEADER_BYTES;
    private final TreeMap<Long, Long> gaps = new TreeMap<>();
    private boolean defective;
    private long liveRecords;
    private long liveBytes;

    Segment(SegmentHeader header) {
        this.header = header;
        seed = header.seed();
    }

    /// File name of a segment; names sort like sequence numbers.
    public static String fileName(long sequence) {
        return HexFormat.of().toHexDigits(sequence) + ".segment";
    }

    SegmentHeader header() {
        return header;
    }

    public long sequence() {
        return header.sequence();
    }

    String file() {
        return fileName(header.sequence());
    }

    int seed() {
        return seed;
    }

    /// End of the records, and position of the next one unless the segment is full.
    public long end() {
        return end;
    }

    void end(long end) {
        this.end = end;
    }

    /// Marks the bytes between `from` and `to` as unreadable.
    void gap(long from, long to) {
        gaps.put(from, to);
    }

    /// End of the unreadable range that begins at `offset`; `-1` if none begins there.
    long after(long offset) {
        Long next = gaps.get(offset);
        return next == null ? -1 : next;
    }

    /// Starts of all unreadable ranges.
    NavigableSet<Long> gapsFrom() {
        return gaps.navigableKeySet();
    }

    void forgetGaps() {
        gaps.clear();
    }

    /// Whether a position is in an unreadable range.
    boolean isInGap(long offset) {
        Map.Entry<Long, Long> gap = gaps.floorEntry(offset);
        return gap != null && offset < gap.getValue();
    }

    /// Marks the file as defective: the disk cannot read a part of it, and it must not be written
    /// again.
    void markDefective() {
        defective = true;
    }

    /// Whether the file may be recycled when it has no live records.
    boolean isReusable() {
        return !defective && gaps.isEmpty();
    }

    long liveBytes() {
        return liveBytes;
    }

    boolean isDead() {
        return liveRecords == 0;
    }

    void gain(int bytes) {
        liveRecords++;
        liveBytes += bytes;
    }

    void lose(int bytes) {
        liveRecords--;
        liveBytes -= bytes;
    }
}
