package dev.quorate.internal.storage.snapshot;

import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.zip.CRC32C;

/// Writes one snapshot as a stream of chunks and computes its digest. Holds one chunk in memory.
final class ChunkWriter {
    /// Chunks between two forces. A crash then loses little of a fetched snapshot, and a force of
    /// the journal never waits long for these writes.
    private static final int CHUNKS_PER_FORCE = 32;

    private final Disk disk;
    private final String file;
    private final MessageDigest digest = Checksums.newSha256();
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer frame = SnapshotFormat.frame();
    private long chunk;

    private ChunkWriter(Disk disk, String file) {
        this.disk = disk;
        this.file = file;
        frame.position(SnapshotFormat.FRAME_BYTES);
    }

    /// Creates the file, replacing an existing one.
    ///
    /// @throws Disk.DiskFull if there is no room
    static ChunkWriter begin(Disk disk, String file, GroupId group) {
        if (disk.size(file) >= 0) {
            disk.delete(file);
        }
        disk.extend(file, 0, SnapshotFormat.header(group));
        return new ChunkWriter(disk, file);
    }

    /// Resumes a file that an interrupted fetch left, after its last valid chunk.
    ///
    /// @throws Disk.DiskFull if there is no room to start again
    static ChunkWriter resume(Disk disk, String file, GroupId group) {
        ByteBuffer header = ByteBuffer.allocate(SnapshotFormat.HEADER_BYTES);
        if (disk.size(file) < 0) {
            return begin(disk, file, group);
        }
        try {
            disk.read(file, 0, header);
            if (SnapshotFormat.isHeader(header.flip().order(ByteOrder.LITTLE_ENDIAN), group)) {
                ChunkWriter writer = new ChunkWriter(disk, file);
                writer.skipValidChunks();
                return writer;
            }
        } catch (Disk.Unreadable _) {
            // a file with unreadable places is replaced: writes to them may fail too
        }
        return begin(disk, file, group);
    }

    /// Content bytes so far.
    long bytes() {
        return chunk * SnapshotFormat.CHUNK_BYTES + frame.position() - SnapshotFormat.FRAME_BYTES;
    }

    /// @throws Disk.DiskFull if there is no room; [#bytes()] shows how much was written
    void write(byte[] content, int from, int length) {
        int at = from;
        int end = from + length;
        while (at < end) {
            if (!frame.hasRemaining()) {
                flush();
            }
            int part = Math.min(end - at, frame.remaining());
            frame.put(content, at, part);
            at += part;
        }
    }

    /// Writes and forces the rest.
    ///
    /// @return digest of the content
    /// @throws Disk.DiskFull if there is no room; may be retried
    Bytes finish() {
        if (frame.position() > SnapshotFormat.FRAME_BYTES) {
            flush();
        }
        disk.force(file);
        return Bytes.wrap(digest.digest());
    }

    private void flush() {
        int length = frame.position() - SnapshotFormat.FRAME_BYTES;
        SnapshotFormat.seal(frame, chunk, crc);
        try {
            disk.extend(file, SnapshotFormat.positionOf(chunk), frame);
        } catch (Disk.DiskFull full) {
            frame.clear().position(SnapshotFormat.FRAME_BYTES + length);
            throw full;
        }
        digest.update(frame.slice(SnapshotFormat.FRAME_BYTES, length));
        frame.clear().position(SnapshotFormat.FRAME_BYTES);
        if (++chunk % CHUNKS_PER_FORCE == 0) {
            disk.force(file);
        }
    }

    private void skipValidChunks() {
        while (true) {
            frame.clear();
            disk.read(file, SnapshotFormat.positionOf(chunk), frame);
            int length = SnapshotFormat.validBytes(frame.flip(), chunk, crc);
            frame.limit(frame.capacity()).position(SnapshotFormat.FRAME_BYTES);
            if (length < SnapshotFormat.CHUNK_BYTES) {
                // a partly filled chunk is read back, to be filled up
                frame.position(SnapshotFormat.FRAME_BYTES + Math.max(0, length));
                return;
            }
            digest.update(frame.slice(SnapshotFormat.FRAME_BYTES, length));
            chunk++;
        }
    }
}
