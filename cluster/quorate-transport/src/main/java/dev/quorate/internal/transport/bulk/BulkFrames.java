package dev.quorate.internal.transport.bulk;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.BulkFailure;
import dev.quorate.internal.transport.BulkLinks;
import dev.quorate.internal.transport.failure.MessageText;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.types.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/// Frames on the stream of a transfer, and their encoding. The layout is in `docs/formats/wire.md`.
public final class BulkFrames {
    /// One frame.
    public sealed interface Frame {}

    /// Receiver to server: request for data, with the first credit in bytes.
    public record Request(long offset, int credit, Bytes what) implements Frame {}

    /// Receiver to server: more credit.
    record Credit(int bytes) implements Frame {}

    /// Server to receiver: some bytes. The buffer is valid only while the frame is handled.
    record Chunk(long offset, int crc32c, ByteBuffer content) implements Frame {}

    /// Server to receiver: all data was sent.
    record Done(long totalBytes) implements Frame {}

    /// Server to receiver: the transfer failed.
    record Failed(BulkFailure failure) implements Frame {}

    static final int CHUNK_HEADER_BYTES = 1 + 8 + 4;

    /// Longest frame without its length prefix.
    static final int FRAME_BYTES_MAX = CHUNK_HEADER_BYTES + BulkLinks.CHUNK_BYTES_MAX;

    private static final int REQUEST = 1;
    private static final int CREDIT = 2;
    private static final int CHUNK = 3;
    private static final int DONE = 4;
    private static final int FAILED = 5;

    private BulkFrames() {}

    /// Encodes a frame, length prefix included.
    public static ByteBuffer encode(Frame frame) {
        return switch (frame) {
            case Request(long offset, int credit, Bytes what) -> {
                ByteBuffer out = begin(REQUEST, 8 + 4 + what.length());
                out.putLong(offset).putInt(credit);
                what.writeTo(out);
                yield out.flip();
            }
            case Credit(int bytes) -> begin(CREDIT, 4).putInt(bytes).flip();
            case Chunk(long offset, int crc, ByteBuffer content) ->
                    begin(CHUNK, 8 + 4 + content.remaining())
                            .putLong(offset)
                            .putInt(crc)
                            .put(content.duplicate())
                            .flip();
            case Done(long total) -> begin(DONE, 8).putLong(total).flip();
            case Failed(BulkFailure(var code, Retry retry, String sentence)) -> {
                byte[] text = MessageText.utf8(sentence);
                yield begin(FAILED, 2 + text.length)
                        .put((byte) code.number())
                        .put(number(retry))
                        .put(text)
                        .flip();
            }
        };
    }

    private static ByteBuffer begin(int type, int bodyBytes) {
        return ByteBuffer.allocate(Integer.BYTES + 1 + bodyBytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(1 + bodyBytes)
                .put((byte) type);
    }

    /// Decodes a frame. Any input gives a frame or a refusal.
    public static Frame decode(ByteBuffer frame) throws Refused {
        ByteBuffer in = frame.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        try {
            int type = in.get();
            return switch (type) {
                case REQUEST -> request(in);
                case CREDIT -> new Credit(positive(in.getInt(), "credit"));
                case CHUNK -> chunk(in);
                case DONE -> done(in);
                case FAILED -> failed(in);
                default -> throw malformed("unknown type " + type);
            };
        } catch (BufferUnderflowException e) {
            throw malformed("it is too short");
        }
    }

    private static Request request(ByteBuffer in) throws Refused {
        long offset = notNegative(in.getLong(), "offset");
        int credit = positive(in.getInt(), "credit");
        if (in.remaining() > BulkLinks.REQUEST_BYTES_MAX) {
            throw malformed("the request has " + in.remaining() + " bytes");
        }
        return new Request(offset, credit, Bytes.read(in, in.remaining()));
    }

    private static Chunk chunk(ByteBuffer in) throws Refused {
        long offset = notNegative(in.getLong(), "offset");
        int crc = in.getInt();
        if (!in.hasRemaining()) {
            throw malformed("the chunk is empty");
        }
        return new Chunk(offset, crc, in.slice());
    }

    private static Done done(ByteBuffer in) throws Refused {
        Done done = new Done(notNegative(in.getLong(), "total"));
        if (in.hasRemaining()) {
            throw malformed("unexpected bytes after the total length");
        }
        return done;
    }

    private static Failed failed(ByteBuffer in) throws Refused {
        int number = Byte.toUnsignedInt(in.get());
        BulkFailure.Code code = BulkFailure.Code.of(number);
        Retry retry = retry(in.get());
        if (in.remaining() > MessageText.BYTES_MAX) {
            throw malformed("the sentence has " + in.remaining() + " bytes");
        }
        byte[] text = Bytes.read(in, in.remaining()).toByteArray();
        String sentence = MessageText.printable(new String(text, StandardCharsets.UTF_8));
        // a later version may send unknown codes; the retry class is known in any case
        return new Failed(
                new BulkFailure(
                        code == null ? BulkFailure.Code.SOURCE_FAILED : code, retry, sentence));
    }

    private static byte number(Retry retry) {
        return switch (retry) {
            case NOW -> 1;
            case LATER -> 2;
            case REDIRECT -> 3;
            case NEVER -> 4;
        };
    }

    private static Retry retry(int number) throws Refused {
        for (Retry retry : Retry.values()) {
            if (number(retry) == number) {
                return retry;
            }
        }
        throw malformed("unknown retry class " + number);
    }

    private static int positive(int value, String field) throws Refused {
        if (value <= 0) {
            throw malformed(field + " of " + value);
        }
        return value;
    }

    private static long notNegative(long value, String field) throws Refused {
        if (value < 0) {
            throw malformed(field + " of " + value);
        }
        return value;
    }

    private static Refused malformed(String what) {
        return new Refused(
                RefusalCode.PROTOCOL_ERROR, "a frame of a transfer is malformed: " + what);
    }
}
