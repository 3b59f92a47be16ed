package dev.quorate.admin.backup;

import dev.quorate.types.Bytes;
import dev.quorate.types.Limits;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the pieces of some files, one after the other.
final class PieceReader implements AutoCloseable {
    /// A piece ends with the row that makes it exceed its usual size.
    private static final int PIECE_BYTES_MAX = 2 * Limits.VALUE_BYTES_MAX;

    private final Iterator<Path> files;
    private @Nullable DataInputStream file;

    PieceReader(List<Path> files) {
        this.files = files.iterator();
    }

    /// The next piece; null after the last one.
    @Nullable Bytes next() throws IOException {
        while (true) {
            DataInputStream in = file;
            if (in == null) {
                if (!files.hasNext()) {
                    return null;
                }
                in =
                        new DataInputStream(
                                new BufferedInputStream(Files.newInputStream(files.next())));
                file = in;
            }
            int first = in.read();
            if (first >= 0) {
                return piece(first, in);
            }
            close();
        }
    }

    /// @param first byte of the length
    private static Bytes piece(int first, DataInputStream in) throws IOException {
        int length = first << 24 | in.readUnsignedByte() << 16 | in.readUnsignedShort();
        if (length < 0 || length > PIECE_BYTES_MAX) {
            throw new IOException("a piece of " + length + " bytes");
        }
        byte[] piece = new byte[length];
        in.readFully(piece);
        return Bytes.wrap(piece);
    }

    @Override
    public void close() throws IOException {
        DataInputStream in = file;
        file = null;
        if (in != null) {
            in.close();
        }
    }
}
