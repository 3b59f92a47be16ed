package dev.quorate.internal.wire;

import dev.quorate.internal.swim.Incarnation;
import dev.quorate.internal.swim.SupportMessage;
import dev.quorate.internal.swim.SupportMessage.Refusal;
import dev.quorate.internal.swim.SupportMessage.Request;
import dev.quorate.internal.swim.SupportMessage.Support;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Encodes and decodes the messages of store liveness; the format is described in
/// `docs/formats/swim.md`. Stateless; callable from any thread.
public final class SupportCodec {
    private static final int REQUEST = 1;
    private static final int SUPPORT = 2;
    private static final int REFUSAL = 3;

    private SupportCodec() {}

    /// Length of the encoded message in bytes.
    public static int encodedBytes(SupportMessage message) {
        return switch (message) {
            case Request _ -> 29;
            case Support _ -> 37;
            case Refusal _ -> 13;
        };
    }

    /// Appends one message. Leaves `target` little-endian.
    ///
    /// @throws java.nio.BufferOverflowException if `target` has less than
    ///   [#encodedBytes(SupportMessage)] left
    public static void encode(SupportMessage message, ByteBuffer target) {
        target.order(ByteOrder.LITTLE_ENDIAN);
        switch (message) {
            case Request request -> {
                target.put((byte) REQUEST);
                SwimCodec.put(request.epoch(), target);
                target.putLong(request.round()).putLong(request.durationMicros());
            }
            case Support support -> {
                target.put((byte) SUPPORT);
                SwimCodec.put(support.epoch(), target);
                target.putLong(support.round()).putLong(support.durationMicros());
                target.putLong(support.boot());
            }
            case Refusal refusal -> {
                target.put((byte) REFUSAL);
                SwimCodec.put(refusal.epoch(), target);
            }
        }
    }

    /// Decodes one message. The buffer's position does not change.
    ///
    /// @throws MalformedFrame if the bytes are not a valid message
    public static SupportMessage decode(ByteBuffer bytes) {
        FrameReader in = new FrameReader(bytes);
        SupportMessage message = read(in);
        in.end();
        return message;
    }

    /// Reads one message, after which more may follow.
    static SupportMessage read(FrameReader in) {
        int type = in.u8("type");
        Incarnation epoch = SwimCodec.incarnation(in);
        return switch (type) {
            case REQUEST -> new Request(epoch, in.u63("round"), in.u63("duration"));
            case SUPPORT ->
                    new Support(epoch, in.u63("round"), in.u63("duration"), in.u63("boot epoch"));
            case REFUSAL -> new Refusal(epoch);
            default -> throw new MalformedFrame("unknown type " + type);
        };
    }
}
