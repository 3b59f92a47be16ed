package dev.quorate.internal.node.call;

import dev.quorate.types.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/// The zlib format, in which shapes, rollouts and samples are stored. It has a checksum.
public final class Deflation {
    private Deflation() {}

    /// Compresses bytes.
    public static Bytes deflate(Bytes plain) {
        return readAll(new DeflaterInputStream(new ByteArrayInputStream(plain.toByteArray())));
    }

    /// Expands what [#deflate] has returned.
    ///
    /// @throws UncheckedIOException if the bytes are damaged
    public static Bytes inflate(Bytes stored) {
        return readAll(new InflaterInputStream(new ByteArrayInputStream(stored.toByteArray())));
    }

    private static Bytes readAll(InputStream in) {
        try (in) {
            return Bytes.wrap(in.readAllBytes());
        } catch (IOException damaged) {
            throw new UncheckedIOException("compressed data is damaged", damaged);
        }
    }
}
