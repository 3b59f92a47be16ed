package dev.quorate.internal.tables.store;

import java.io.IOException;
import java.util.zip.CRC32;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.store.IndexInput;
import org.jspecify.annotations.Nullable;

/// Reads a file of Lucene in steps, compares it with the CRC-32 in its last eight bytes, and
/// computes a CRC-32 for each of its blocks.
public final class FileChecksums {
    static final int BLOCK_SHIFT = 12;
    public static final int BLOCK_BYTES = 1 << BLOCK_SHIFT;

    private final IndexInput file;
    private final int[] blocks;
    private final byte[] buffer = new byte[BLOCK_BYTES];
    private final CRC32 whole = new CRC32();
    private int next;

    /// @param file at its start; the caller closes it
    FileChecksums(IndexInput file) {
        this.file = file;
        blocks = new int[Math.toIntExact(Math.ceilDiv(file.length(), BLOCK_BYTES))];
    }

    static int of(byte[] block, int length) {
        CRC32 checksum = new CRC32();
        checksum.update(block, 0, length);
        return (int) checksum.getValue();
    }

    /// Reads about so many bytes, and returns their number; 0 at the end.
    long read(long bytesMax) throws IOException {
        long bytes = 0;
        while (bytes < bytesMax && next < blocks.length) {
            long left = file.length() - file.getFilePointer();
            int length = (int) Math.min(BLOCK_BYTES, left);
            file.readBytes(buffer, 0, length);
            whole.update(buffer, 0, Math.clamp(left - Long.BYTES, 0, length));
            blocks[next++] = of(buffer, length);
            bytes += length;
        }
        return bytes;
    }

    /// Reads the rest, and returns the checksums of the blocks; null if the file is damaged.
    int @Nullable [] finish() throws IOException {
        var _ = read(Long.MAX_VALUE);
        if (file.length() < CodecUtil.footerLength()) {
            return null;
        }
        file.seek(file.length() - Long.BYTES);
        return CodecUtil.readBELong(file) == whole.getValue() ? blocks : null;
    }
}
