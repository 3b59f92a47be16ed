package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Header of a segment: its owner, and the end of the previous segment.
///
/// A header is forced before its segment gets its name, and after everything in older segments. So
/// only the newest segment can have a torn tail.
///
/// @param sequence number of this segment; positive, never reused
/// @param previousSequence number of the previous segment; 0 for none
/// @param previousEnd end of the previous segment's records, in bytes
/// @param oldestSequence oldest segment in use; older ones are obsolete
/// @param fileBytes size of the segment's file, in bytes
public record SegmentHeader(
        ClusterId cluster,
        NodeId node,
        long sequence,
        long previousSequence,
        long previousEnd,
        long oldestSequence,
        long fileBytes) {
    /// "QUORJRNL", read as a little-endian number.
    static final long MAGIC = 0x4C4E524A524F5551L;

    static final int VERSION = 2;
    private static final int CRC_AT = 12;

    /// Encodes the header, ready to be written.
    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(Segment.HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(MAGIC).putInt(VERSION).putInt(0);
        out.putLong(cluster.high()).putLong(cluster.low()).putLong(node.value());
        out.putLong(sequence).putLong(previousSequence).putLong(previousEnd);
        out.putLong(oldestSequence).putLong(fileBytes);
        out.putInt(CRC_AT, Checksums.crc32c(ByteBuffer.wrap(out.array())));
        return out.flip();
    }

    /// Decodes a header; null if the bytes are not a valid one.
    static @Nullable SegmentHeader decode(ByteBuffer in) {
        if (in.remaining() != Segment.HEADER_BYTES) {
            return null;
        }
        byte[] bytes = new byte[Segment.HEADER_BYTES];
        in.get(in.position(), bytes);
        ByteBuffer header = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        int stored = header.getInt(CRC_AT);
        header.putInt(CRC_AT, 0);
        if (stored != Checksums.crc32c(ByteBuffer.wrap(bytes))
                || header.getLong(0) != MAGIC
                || header.getLong(32) <= 0) {
            return null;
        }
        if (header.getInt(8) != VERSION) {
            throw new Disk.StorageFailure(
                    "the journal has format version %d, this program reads version %d"
                            .formatted(header.getInt(8), VERSION));
        }
        return new SegmentHeader(
                new ClusterId(header.getLong(16), header.getLong(24)),
                new NodeId(header.getLong(32)),
                header.getLong(40),
                header.getLong(48),
                header.getLong(56),
                header.getLong(64),
                header.getLong(72));
    }

    /// Seed for the checksums of the segment's records.
    int seed() {
        ByteBuffer seed = ByteBuffer.allocate(32).order(ByteOrder.LITTLE_ENDIAN);
        seed.putLong(cluster.high()).putLong(cluster.low());
        seed.putLong(node.value()).putLong(sequence);
        return Checksums.crc32c(ByteBuffer.wrap(seed.array()));
    }
}
