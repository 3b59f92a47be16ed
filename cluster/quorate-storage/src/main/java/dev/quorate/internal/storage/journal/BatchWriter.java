package dev.quorate.internal.storage.journal;

import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.internal.types.JournalPosition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/// Writes a batch of records with as few writes as possible, and one force.
///
/// Records go into one reused buffer; each method returns the record's [Location]. When a segment
/// is full, it is forced before the next one is started.
public final class BatchWriter {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int PAGE_BYTES = 4096;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private final Disk disk;
    private final SegmentTable segments;
    private final int segmentBytes;
    private final ByteBuffer buffer;
    private final CRC32C crc = new CRC32C();
    private Segment segment;
    private long bufferOffset;
    private int recordsInBatch;
    private long bytesInBatch;
    // position after the last record that belongs to a group
    private long lastSegment;
    private long lastOffset;

    public BatchWriter(Disk disk, SegmentTable segments, JournalOptions options) {
        this.disk = disk;
        this.segments = segments;
        segmentBytes = options.segmentBytes();
        int recordBytesMax =
                Math.max(
                        RecordFormat.entryBytes(options.entryBytesMax()),
                        RecordFormat.RECORD_BYTES_MAX);
        int capacity = Math.max(recordBytesMax, Math.min(BUFFER_BYTES, segmentBytes));
        buffer = ByteBuffer.allocateDirect(capacity).order(ByteOrder.LITTLE_ENDIAN);
        segment = segments.current();
        bufferOffset = segment.end();
    }

    /// Whether a record fits the current segment.
    public boolean fits(long length) {
        return segment.end() + length <= segmentBytes;
    }

    /// Begins a batch. Everything before it has been forced.
    public void batch() {
        long forcedSequence = segment.sequence();
        long forcedOffset = segment.end();
        recordsInBatch = 0;
        bytesInBatch = 0;
        prepare(RecordFormat.BATCH_BYTES);
        RecordFormat.batch(buffer, forcedSequence, forcedOffset);
        seal(RecordFormat.BATCH_BYTES, 0);
    }

    /// Bytes of all records of the batch so far.
    public long bytesInBatch() {
        return bytesInBatch;
    }

    /// Whether the batch has only its own header so far, and no record of any group.
    public boolean isOnlyStatement() {
        return recordsInBatch == 1;
    }

    /// Adds the record of a term and vote.
    ///
    /// @param ordinal the record's number within its group
    public long hardState(long group, HardState state, int ordinal) {
        prepare(RecordFormat.HARD_STATE_BYTES);
        RecordFormat.hardState(buffer, group, state);
        return seal(RecordFormat.HARD_STATE_BYTES, ordinal);
    }

    public long entry(long group, Entry entry, int ordinal) {
        int length = RecordFormat.entryBytes(entry.payload().length());
        prepare(length);
        RecordFormat.entry(buffer, RecordFormat.ENTRY, group, entry);
        return seal(length, ordinal);
    }

    public long record(JournalRecord record, int ordinal) {
        int length = RecordFormat.bytes(record);
        prepare(length);
        RecordFormat.write(buffer, record);
        return seal(length, ordinal);
    }

    void retired(long oldestSequence) {
        record(new JournalRecord.SegmentsRetired(oldestSequence), 0);
    }

    /// Copies a record of an older segment.
    long copy(ByteBuffer record, int ordinal) {
        int length = record.remaining();
        prepare(length);
        int at = buffer.position();
        buffer.put(record);
        RecordFormat.turnIntoCopy(buffer, at);
        return seal(length, ordinal);
    }

    /// Writes the buffer, and forces the segment.
    public void finish() {
        padToPage();
        flush();
        disk.force(segment.file());
        if (lastSegment > 0) {
            segments.end(new JournalPosition(lastSegment, lastOffset));
        }
    }

    /// Fills the last page with zeros. If the system does not have a page in its cache, it must
    /// read it before it can change a part of it.
    private void padToPage() {
        long end = segment.end();
        long padding = Math.min(Math.floorMod(-end, PAGE_BYTES), segmentBytes - end);
        boolean isNewPage = bufferOffset <= end - end % PAGE_BYTES;
        if (isNewPage && buffer.position() > 0 && padding <= buffer.remaining()) {
            buffer.put(ZEROS, 0, (int) padding);
        }
    }

    /// Ends the current segment, and begins the next.
    public void startSegment() {
        finish();
        segment = segments.start(segment, segment.sequence() + 1);
        bufferOffset = segment.end();
    }

    private void prepare(int length) {
        if (!fits(length)) {
            startSegment();
        }
        if (buffer.remaining() < length) {
            flush();
        }
    }

    private long seal(int length, int ordinal) {
        int at = buffer.position() - length;
        buffer.putInt(at + RecordFormat.ORDINAL_AT, ordinal);
        buffer.putInt(
                at + RecordFormat.CRC_AT,
                RecordFormat.crc(buffer, at, length, segment.seed(), crc));
        long location = Location.pack(segment.sequence(), segment.end(), length);
        segment.end(segment.end() + length);
        if (ordinal != 0) {
            lastSegment = segment.sequence();
            lastOffset = segment.end();
        }
        recordsInBatch += buffer.get(at + RecordFormat.TYPE_AT) == RecordFormat.ACCOUNT ? 0 : 1;
        bytesInBatch += length;
        return location;
    }

    private void flush() {
        if (buffer.position() > 0) {
            disk.write(segment.file(), bufferOffset, buffer.flip());
            buffer.clear();
            bufferOffset = segment.end();
        }
    }
}
