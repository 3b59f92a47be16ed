package dev.quorate.internal.wire;

import dev.quorate.api.Outcome.Applied;
import dev.quorate.internal.types.Checksums;
import dev.quorate.internal.wire.PeerMessage.Answer;
import dev.quorate.internal.wire.PeerMessage.AnswerPart;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Splits a result that does not fit a frame, and joins the parts that arrive on one lane of one
/// link. The sender completes one result before it begins the next, so the receiver holds at most
/// one per lane. Not thread-safe.
public final class AnswerParts {
    private static final int PART_BYTES = 1 << 20;

    private final List<Bytes> received = new ArrayList<>();
    private int receivedBytes;

    /// Creates a receiver without parts.
    public AnswerParts() {}

    /// The parts of a result, in order. Each is copied only when it is taken.
    public static Iterator<AnswerPart> split(long requestId, Applied whole) {
        Bytes result = whole.result();
        int checksum = Checksums.crc32c(result.asBuffer());
        return IntStream.range(0, Math.ceilDiv(result.length(), PART_BYTES))
                .mapToObj(number -> {
                    int offset = number * PART_BYTES;
                    Bytes part =
                            Bytes.read(
                                    result.asBuffer().position(offset),
                                    Math.min(PART_BYTES, result.length() - offset));
                    return new AnswerPart(
                            requestId, result.length(), checksum, offset, with(whole, part));
                })
                .iterator();
    }

    /// Adds the next part.
    ///
    /// @return the answer after its last part; null before, and if a reconnect has lost some
    public @Nullable Answer add(AnswerPart next) {
        if (next.offset() != receivedBytes) {
            clear();
            if (next.offset() > 0) {
                return null;
            }
        }
        received.add(next.part().result());
        receivedBytes += next.part().result().length();
        if (receivedBytes < next.totalBytes()) {
            return null;
        }
        ByteBuffer joined = ByteBuffer.allocate(receivedBytes);
        received.forEach(part -> part.writeTo(joined));
        clear();
        Bytes result = Bytes.wrap(joined.array());
        // after a reconnect, the end of one result can follow the beginning of another
        return Checksums.crc32c(result.asBuffer()) == next.checksum()
                ? new Answer(next.requestId(), with(next.part(), result))
                : null;
    }

    private void clear() {
        received.clear();
        receivedBytes = 0;
    }

    private static Applied with(Applied outcome, Bytes result) {
        return new Applied(
                outcome.group(), outcome.at(), outcome.stampMicros(), outcome.served(), result);
    }
}
