package dev.quorate.internal.transport.tcp;

import dev.quorate.internal.transport.failure.MessageText;
import dev.quorate.internal.transport.failure.RefusalCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Close frame for TCP, which has no close with code and message like QUIC: type [#CLOSE], a code
/// (2 bytes) and a message in UTF-8. No frame follows it.
public final class TcpFrames {
    /// The first byte of a close frame; no other frame begins with it.
    public static final int CLOSE = 0xF1;

    /// A decoded close frame.
    ///
    /// @param code null if this version does not know the code
    public record Close(@Nullable RefusalCode code, String sentence) {}

    private TcpFrames() {}

    /// Sends a close frame, then closes the connection.
    static void close(Channel channel, RefusalCode code, String sentence) {
        byte[] text = MessageText.utf8(sentence);
        ByteBuf frame = Unpooled.buffer(Integer.BYTES + 3 + text.length);
        frame.writeIntLE(3 + text.length).writeByte(CLOSE).writeShortLE(code.number());
        var _ =
                channel.writeAndFlush(frame.writeBytes(text))
                        .addListener(ChannelFutureListener.CLOSE);
    }

    /// Decodes a close frame; null for other frames.
    public static @Nullable Close close(ByteBuffer frame) {
        ByteBuffer in = frame.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        if (in.remaining() < 3
                || in.remaining() > 3 + MessageText.BYTES_MAX
                || Byte.toUnsignedInt(in.get()) != CLOSE) {
            return null;
        }
        RefusalCode code = RefusalCode.of(Short.toUnsignedInt(in.getShort()));
        byte[] text = new byte[in.remaining()];
        in.get(text);
        return new Close(code, MessageText.printable(new String(text, StandardCharsets.UTF_8)));
    }
}
