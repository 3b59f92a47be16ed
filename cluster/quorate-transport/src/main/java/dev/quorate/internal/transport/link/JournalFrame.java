package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.types.JournalPosition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Frame of the transport itself: the position up to which the sender's journal is forced.
///
/// ```text
/// u32 17 | u8 0xF0 | u64 segment | u64 offset
/// ```
final class JournalFrame {
    private static final byte TYPE = (byte) 0xF0;
    static final int BYTES = 1 + 8 + 8;

    private JournalFrame() {}

    /// Encodes the frame, including its length.
    static ByteBuffer of(JournalPosition journal) {
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + BYTES).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(BYTES).put(TYPE).putLong(journal.segment()).putLong(journal.offset());
        return out.flip();
    }

    /// Whether a frame's content is of this type.
    static boolean is(ByteBuffer content) {
        return content.hasRemaining() && content.get(content.position()) == TYPE;
    }

    /// Decodes a frame's content.
    static JournalPosition decode(ByteBuffer content) throws Refused {
        ByteBuffer in = content.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        if (in.remaining() == BYTES) {
            in.get();
            long segment = in.getLong();
            long offset = in.getLong();
            if (segment >= 0 && offset >= 0) {
                return new JournalPosition(segment, offset);
            }
        }
        throw new Refused(RefusalCode.PROTOCOL_ERROR, "invalid journal position");
    }
}
