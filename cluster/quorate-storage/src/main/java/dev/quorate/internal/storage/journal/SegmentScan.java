package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.JournalRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads the records of one segment in order, and verifies their checksums.
public final class SegmentScan {
    private static final int BUFFER_BYTES = 1 << 16;

    private final DamagedFileReader file;
    private final int seed;
    private final long limit;
    private final CRC32C crc = new CRC32C();
    private ByteBuffer buffer = LogReader.allocate(BUFFER_BYTES);
    private long bufferOffset;
    private long offset;
    private int length;

    /// @param from offset of the first record, in bytes
    /// @param limit upper bound of the end of the records
    SegmentScan(Disk disk, String file, int seed, long from, long limit) {
        this.file = new DamagedFileReader(disk, file);
        this.seed = seed;
        this.limit = limit;
        offset = from;
        bufferOffset = from;
        buffer.limit(0);
    }

    /// Moves to the next record. If it returns false, [#offset()] is the position without a valid
    /// record.
    boolean next() {
        offset += length;
        length = 0;
        return isRecord();
    }

    /// Moves to another position, at which a record may begin.
    boolean nextFrom(long candidate) {
        seek(candidate);
        return isRecord();
    }

    /// Sets the position without reading a record.
    void seek(long candidate) {
        offset = candidate;
        length = 0;
    }

    public long offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    /// Decodes the record.
    ///
    /// @throws IllegalArgumentException if its content is invalid in spite of a correct checksum
    JournalRecord record() {
        return RecordDecoder.decode(buffer, (int) (offset - bufferOffset));
    }

    /// Whether the record is an entry, copied or not.
    boolean isEntry() {
        byte type = typeHere();
        return type == RecordFormat.ENTRY || type == RecordFormat.COPIED_ENTRY;
    }

    /// The group of the record.
    long groupHere() {
        return buffer.getLong((int) (offset - bufferOffset) + RecordFormat.GROUP_AT);
    }

    /// The log index of the record, which must be an entry.
    long entryIndexHere() {
        return buffer.getLong((int) (offset - bufferOffset) + RecordFormat.HEADER_BYTES + 8);
    }

    /// The record; null if its content is invalid in spite of a correct checksum.
    @Nullable JournalRecord recordIfAny() {
        try {
            return record();
        } catch (IllegalArgumentException senseless) {
            return null;
        }
    }

    /// The number of the record within its group.
    int ordinal() {
        return buffer.getInt((int) (offset - bufferOffset) + RecordFormat.ORDINAL_AT);
    }

    /// Type byte at [#offset()], whether or not a valid record is there; 0 at the end.
    byte typeHere() {
        return has(RecordFormat.HEADER_BYTES)
                ? buffer.get((int) (offset - bufferOffset) + RecordFormat.TYPE_AT)
                : 0;
    }

    /// Length in the header at [#offset()], in bytes, whether or not a valid record is there.
    int announcedHere() {
        return has(RecordFormat.HEADER_BYTES)
                ? RecordFormat.announcedBytes(buffer, (int) (offset - bufferOffset))
                : -1;
    }

    /// Whether the disk could not read a part of the record at [#offset()], or of what may be one.
    /// Valid only after the position was read.
    boolean isLostHere() {
        return file.isLost(offset, offset + Math.max(announcedHere(), RecordFormat.HEADER_BYTES));
    }

    /// The encoded record; valid until the scan moves on.
    ByteBuffer raw() {
        return buffer.slice((int) (offset - bufferOffset), length).order(ByteOrder.LITTLE_ENDIAN);
    }

    private boolean isRecord() {
        if (!has(RecordFormat.HEADER_BYTES)) {
            return false;
        }
        int announced = RecordFormat.announcedBytes(buffer, (int) (offset - bufferOffset));
        if (announced < 0 || !has(announced)) {
            return false;
        }
        int at = (int) (offset - bufferOffset);
        int stored = buffer.getInt(at + RecordFormat.CRC_AT);
        if (stored != RecordFormat.crc(buffer, at, announced, seed, crc)) {
            return false;
        }
        length = announced;
        return true;
    }

    /// Whether `count` bytes exist from [#offset()] on; if so, reads them into the buffer.
    private boolean has(int count) {
        if (offset + count > limit) {
            return false;
        }
        if (offset < bufferOffset || offset + count > bufferOffset + buffer.limit()) {
            if (count > buffer.capacity()) {
                buffer = LogReader.allocate(count);
            }
            bufferOffset = offset;
            buffer.clear().limit((int) Math.min(buffer.capacity(), limit - offset));
            int read = file.read(offset, buffer);
            buffer.position(0).limit(read);
        }
        return offset + count <= bufferOffset + buffer.limit();
    }
}
