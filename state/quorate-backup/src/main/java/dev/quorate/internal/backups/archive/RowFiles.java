package dev.quorate.internal.backups.archive;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.io.IOException;
import java.util.zip.CRC32C;

/// Divides the rows of a vShard into files of some mebibytes, so that a change of some rows changes
/// few files.
///
/// Where a file ends depends only on the rows just before: after an inserted row, the following
/// files soon begin with the same rows as in an earlier backup, and are equal to its files.
final class RowFiles {
    private static final int PIECE_BYTES = 256 << 10;
    private static final int BYTES_MIN = 1 << 20;
    private static final int BYTES_MEAN = 2 << 20;
    private static final int BYTES_MAX = 8 << 20;

    private final Output output;
    private final CRC32C hash = new CRC32C();
    private BytesWriter piece = new BytesWriter();
    private int fileBytes;

    /// Receives the files, one after the other.
    interface Output {
        /// Adds a piece to the present file.
        void add(Bytes piece) throws IOException;

        /// Ends the present file.
        void end() throws IOException;
    }

    RowFiles(Output output) {
        this.output = output;
    }

    /// Adds some rows.
    ///
    /// @param rows a page of an export: of each row its key, a flag, and its value
    void add(Bytes rows) throws IOException {
        BytesReader in = new BytesReader(rows);
        while (in.hasMore()) {
            Bytes key = in.bytes();
            int flag = in.u8();
            Bytes value = in.bytes();
            piece.bytes(key).u8(flag).bytes(value);
            int rowBytes = 2 * Integer.BYTES + 1 + key.length() + value.length();
            fileBytes += rowBytes;
            if (piece.length() >= PIECE_BYTES) {
                endPiece();
            }
            if (fileBytes >= BYTES_MAX || (fileBytes >= BYTES_MIN && isEnd(key, rowBytes))) {
                endFile();
            }
        }
    }

    /// Ends the last file.
    void end() throws IOException {
        if (fileBytes > 0) {
            endFile();
        }
    }

    /// True for about one byte in [#BYTES_MEAN], and always the same for a row.
    private boolean isEnd(Bytes key, int rowBytes) {
        hash.reset();
        hash.update(key.asBuffer());
        return hash.getValue() % BYTES_MEAN < rowBytes;
    }

    private void endPiece() throws IOException {
        if (piece.length() > 0) {
            output.add(piece.finish());
            piece = new BytesWriter();
        }
    }

    private void endFile() throws IOException {
        endPiece();
        output.end();
        fileBytes = 0;
    }
}
