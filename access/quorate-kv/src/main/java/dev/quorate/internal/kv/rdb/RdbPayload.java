package dev.quorate.internal.kv.rdb;

import com.moilioncircle.redis.replicator.util.CRC64;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Reads the reply of Redis to `DUMP`.
///
/// ```text
/// type:1 value RDB-version:2 CRC-64:8      (numbers are little-endian)
/// ```
public final class RdbPayload {
    private static final int FOOTER_BYTES = 2 + Long.BYTES;

    private RdbPayload() {}

    /// Whether the bytes end with Redis's checksum of them.
    public static boolean isIntact(Bytes payload) {
        int length = payload.length() - Long.BYTES;
        if (payload.length() <= FOOTER_BYTES) {
            return false;
        }
        long stored = payload.asBuffer().order(ByteOrder.LITTLE_ENDIAN).getLong(length);
        return stored == CRC64.crc64(payload.toByteArray(), 0, length);
    }

    /// The value in a payload, confirmed by [RdbVerifier].
    ///
    /// @param budgetBytes bounds the memory: most bytes of all decompressed strings, and once more
    ///   of the elements that are packed in them
    /// @throws RdbException if the payload is no value, or exceeds the budget
    public static RdbValue decode(Bytes payload, long budgetBytes) throws RdbException {
        if (!isIntact(payload)) {
            throw RdbException.damaged("its content does not match its checksum");
        }
        byte[] content = Arrays.copyOf(payload.toByteArray(), payload.length() - FOOTER_BYTES);
        try (RdbInput in = new RdbInput(content, budgetBytes)) {
            int version = payload.asBuffer().order(ByteOrder.LITTLE_ENDIAN).getChar(content.length);
            RdbValue value = in.checked(() -> read(in, version));
            RdbException flaw = in.takeFlaw();
            if (flaw != null) {
                throw flaw;
            }
            if (!in.isAtEnd()) {
                throw RdbException.damaged("it continues after its value");
            }
            if (!RdbVerifier.confirms(content, version, value)) {
                throw RdbVerifier.disagreement();
            }
            return value;
        } catch (RdbException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException("reading from memory failed", e);
        }
    }

    private static RdbValue read(RdbInput in, int version) throws IOException {
        RdbValueReader values = new RdbValueReader(in, version);
        int type = in.read();
        if (type == RdbValueReader.KEY_METADATA) {
            values.skipKeyMetadata();
            type = in.read();
        }
        return values.read(type);
    }
}
