package dev.quorate.internal.backups.objects;

import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/// Compresses the content of objects, before it is encrypted. The content must not begin with four
/// bytes of ones, which mark the compressed form.
public final class Compression {
    private static final int MARK = -1;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /// Content is left as it is unless such a sample from its middle shrinks.
    private static final int SAMPLE_BYTES = 64 << 10;

    private Compression() {}

    /// The compressed form, or the content itself if that saves less than a tenth.
    public static Bytes compress(Bytes content) {
        ByteBuffer all = content.asBuffer();
        boolean isWorthIt =
                all.remaining() <= 4 * SAMPLE_BYTES
                        || deflate(all.slice(all.remaining() / 2, SAMPLE_BYTES)) != null;
        return Objects.requireNonNullElse(isWorthIt ? deflate(all) : null, content);
    }

    private static @Nullable Bytes deflate(ByteBuffer content) {
        ByteBuffer out = ByteBuffer.allocate(Math.max(HEADER_BYTES, content.remaining() / 10 * 9));
        out.putInt(MARK).putInt(content.remaining());
        try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
            deflater.setInput(content);
            deflater.finish();
            while (!deflater.finished() && out.hasRemaining()) {
                var _ = deflater.deflate(out);
            }
            return deflater.finished() ? Bytes.read(out.flip(), out.remaining()) : null;
        }
    }

    /// The content of what [#compress] has returned.
    ///
    /// @throws MalformedBytes if it is damaged
    public static Bytes expand(Bytes stored) {
        ByteBuffer in = stored.asBuffer();
        if (in.remaining() < HEADER_BYTES || in.getInt() != MARK) {
            return stored;
        }
        int length = in.getInt();
        if (length >= 0) {
            try (InputStream content =
                    new InflaterInputStream(
                            new ByteArrayInputStream(
                                    stored.toByteArray(), HEADER_BYTES, in.remaining()))) {
                // it allocates only as much as there is
                byte[] all = content.readNBytes(length);
                if (all.length == length && content.read() < 0) {
                    return Bytes.wrap(all);
                }
            } catch (IOException _) {
                // reported below
            }
        }
        throw new MalformedBytes("it was changed or truncated");
    }
}
