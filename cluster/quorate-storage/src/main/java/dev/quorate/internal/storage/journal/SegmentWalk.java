package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.JournalRecord;

/// Reads all readable records of a segment in order, past any damage.
public final class SegmentWalk {
    /// How reliably the end of a segment's records is known.
    enum End {
        /// A later segment's header states the end: all unreadable records before it are damage.
        KNOWN,
        /// The newest segment: records that were never forced may be missing, as a torn tail.
        TORN,
        /// The end was recorded once, but that record is lost.
        LOST,
    }

    /// Receives the content of a segment.
    public interface Visitor {
        /// A valid record, at the position of the scan.
        void record(SegmentScan scan, JournalRecord record);

        /// Records between `from` and `to` are missing or damaged.
        void gap(long from, long to, String cause);
    }

    private final SegmentScan scan;
    private final long sequence;
    private final long limit;
    private final End end;
    private final long forced;

    /// Limit of the bytes that are checked while searching for the next record: stale bytes may
    /// look like headers of long records, and checking all of them could take very long.
    private long checkableBytes;

    /// @param limit end of the records if it is known, otherwise the size of the file
    /// @param forced position up to which the segment is known to be forced, in bytes, from other
    ///   sources than its batches
    SegmentWalk(Disk disk, SegmentHeader header, long limit, End end, long forced) {
        String file = Segment.fileName(header.sequence());
        scan = new SegmentScan(disk, file, header.seed(), Segment.HEADER_BYTES, limit);
        sequence = header.sequence();
        this.limit = limit;
        this.end = end;
        this.forced = forced;
        checkableBytes = 64 * limit;
    }

    /// Reads the whole segment.
    ///
    /// @return end of its records, in bytes
    public long walk(Visitor visitor) {
        while (true) {
            while (scan.next()) {
                visit(visitor);
            }
            long at = scan.offset();
            boolean isOver =
                    switch (end) {
                        case KNOWN -> at >= limit;
                        // a bad sector may have contained forced records
                        case TORN -> at >= forced && !scan.isLostHere() && !isStatedBeyond(at);
                        case LOST -> false;
                    };
            if (isOver) {
                return at;
            }
            long resumed = at < limit ? resume(at) : -1;
            if (resumed < 0) {
                if (end == End.KNOWN) {
                    visitor.gap(at, limit, "no record can be read up to the end of the segment");
                    return limit;
                }
                visitor.gap(at, at, "records that followed may be missing");
                return at;
            }
            visitor.gap(at, resumed, "no readable record here");
            visit(visitor);
        }
    }

    private void visit(Visitor visitor) {
        JournalRecord record;
        try {
            record = scan.record();
        } catch (IllegalArgumentException e) {
            visitor.gap(
                    scan.offset(),
                    scan.offset() + scan.length(),
                    "valid checksum, but " + e.getMessage());
            return;
        }
        visitor.record(scan, record);
    }

    /// Whether a later batch states that `at` was forced before it. Other valid records after `at`
    /// prove nothing, because parts of one batch may reach the disk in any order.
    private boolean isStatedBeyond(long at) {
        for (long place = at; place + RecordFormat.BATCH_BYTES <= limit; place += 8) {
            scan.seek(place);
            if (scan.typeHere() == RecordFormat.BATCH
                    && scan.announcedHere() == RecordFormat.BATCH_BYTES
                    && scan.nextFrom(place)
                    && scan.recordIfAny() instanceof JournalRecord.Batch batch
                    && batch.forcedSequence() == sequence
                    && batch.forcedOffset() > at) {
                return true;
            }
        }
        return false;
    }

    /// Moves to the next valid record after an invalid one. The length in the invalid record's
    /// header is ignored, because it may be the damaged part.
    private long resume(long at) {
        for (long place = at + 8; place < limit && checkableBytes > 0; place += 8) {
            if (scan.nextFrom(place)) {
                return place;
            }
            int announced = scan.announcedHere();
            checkableBytes -= 8 + (announced > 0 && place + announced <= limit ? announced : 0);
        }
        return -1;
    }
}
