package dev.quorate.internal.storage.snapshot;

import dev.quorate.types.GroupId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/// Encoding of snapshot files, described in `docs/formats/snapshot.md`: a header, then the content
/// in chunks of equal length with a checksum each. Only the last chunk may be shorter.
public final class SnapshotFormat {
    /// Content bytes of a chunk.
    public static final int CHUNK_BYTES = 1 << 16;

    static final int FRAME_BYTES = 8;
    public static final int HEADER_BYTES = 24;

    /// "QUORSNAP", read as a little-endian number.
    static final long MAGIC = 0x50414E53524F5551L;

    static final int VERSION = 1;
    private static final int CRC_AT = 12;

    private SnapshotFormat() {}

    static ByteBuffer header(GroupId group) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(MAGIC).putInt(VERSION).putInt(0).putLong(group.value()).flip();
        return out.putInt(CRC_AT, crc(out, new CRC32C()));
    }

    static boolean isHeader(ByteBuffer in, GroupId group) {
        return in.remaining() == HEADER_BYTES && in.equals(header(group));
    }

    /// Position of a chunk in the file.
    static long positionOf(long chunk) {
        return HEADER_BYTES + chunk * (CHUNK_BYTES + FRAME_BYTES);
    }

    /// File size for a content of `bytes`.
    static long fileBytes(long bytes) {
        long chunks = (bytes + CHUNK_BYTES - 1) / CHUNK_BYTES;
        return HEADER_BYTES + chunks * FRAME_BYTES + bytes;
    }

    /// Allocates a buffer for a chunk with its frame.
    static ByteBuffer frame() {
        return ByteBuffer.allocate(CHUNK_BYTES + FRAME_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    }

    /// Completes a frame whose content is in the buffer, from [#FRAME_BYTES] to the buffer's
    /// position. Afterwards the buffer is ready to be written.
    static void seal(ByteBuffer frame, long chunk, CRC32C crc) {
        int length = frame.position() - FRAME_BYTES;
        frame.flip().putInt(0, length);
        frame.putInt(4, checksum(frame, chunk, length, crc));
    }

    /// Length of the content of a frame; `-1` if the frame is invalid.
    static int validBytes(ByteBuffer frame, long chunk, CRC32C crc) {
        if (frame.remaining() <= FRAME_BYTES) {
            return -1;
        }
        int length = frame.getInt(0);
        boolean fits = length > 0 && length <= frame.remaining() - FRAME_BYTES;
        return fits && frame.getInt(4) == checksum(frame, chunk, length, crc) ? length : -1;
    }

    /// Covers chunk number, length and content, so that misplaced chunks are detected.
    private static int checksum(ByteBuffer frame, long chunk, int length, CRC32C crc) {
        ByteBuffer seed = ByteBuffer.allocate(12).order(ByteOrder.LITTLE_ENDIAN);
        crc.reset();
        crc.update(seed.putLong(chunk).putInt(length).flip());
        crc.update(frame.slice(FRAME_BYTES, length));
        return (int) crc.getValue();
    }

    private static int crc(ByteBuffer header, CRC32C crc) {
        crc.update(header.duplicate());
        return (int) crc.getValue();
    }
}
