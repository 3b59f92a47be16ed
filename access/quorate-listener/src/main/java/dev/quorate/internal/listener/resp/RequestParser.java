package dev.quorate.internal.listener.resp;

import dev.quorate.types.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Parses requests of a connection: arrays of bulk strings, or inline commands.
///
/// Continues an incomplete request when more bytes arrive. Memory use is limited, whatever lengths
/// the client announces: it is allocated only for bytes that have arrived. Not thread-safe.
///
/// @see <a href="https://redis.io/docs/latest/develop/reference/protocol-spec/">Redis serialization
///   protocol specification</a>
public final class RequestParser {
    private static final int LINE_BYTES_MAX = 64 * 1024;
    private static final int LENGTH_LINE_BYTES_MAX = 32;
    private static final int NAME_BYTES_MAX = 32;
    private static final int NO_BULK = -1;

    /// Longer bulk strings, and more arguments, are not worth discarding: no Redis client sends
    /// them.
    private static final int LENGTH_MAX = 512 << 20;

    private final int argumentsMax;
    private final int requestBytesMax;

    private List<Bytes> arguments = new ArrayList<>();
    private int missing;
    private int bulkLength = NO_BULK;
    private int requestBytes;
    private boolean isSkipping;

    /// The name of the last request that was skipped; null until it has arrived.
    private @Nullable Bytes skippedName = Bytes.EMPTY;

    /// Creates a parser for one connection.
    ///
    /// @param argumentsMax largest number of arguments of one request, including its name
    /// @param requestBytesMax largest total size of the arguments of one request
    public RequestParser(int argumentsMax, int requestBytesMax) {
        this.argumentsMax = argumentsMax;
        this.requestBytesMax = requestBytesMax;
    }

    /// The next request, or null if more bytes are needed. The caller must ignore an empty request.
    ///
    /// @throws ProtocolException if the bytes are not a valid request
    /// @throws RequestTooLarge as soon as a length exceeds the limits; later calls skip that
    ///   request
    public @Nullable List<Bytes> next(ByteBuf in) throws ProtocolException, RequestTooLarge {
        if (missing == 0) {
            if (!in.isReadable()) {
                return null;
            }
            if (in.getByte(in.readerIndex()) != '*') {
                byte[] line = line(in, LINE_BYTES_MAX, "too big inline request");
                return line == null ? null : InlineCommand.split(line);
            }
            byte[] line = line(in, LENGTH_LINE_BYTES_MAX, "too big mbulk count string");
            if (line == null) {
                return null;
            }
            missing = argumentCount(line);
            if (missing == 0) {
                return List.of();
            }
            if (missing > argumentsMax) {
                throw skip(argumentsMax, "arguments");
            }
        }
        while (missing > 0) {
            if (!bulk(in)) {
                return null;
            }
        }
        List<Bytes> request = arguments;
        arguments = new ArrayList<>();
        requestBytes = 0;
        isSkipping = false;
        return request;
    }

    private RequestTooLarge skip(int limit, String unit) {
        isSkipping = true;
        skippedName = arguments.isEmpty() ? null : arguments.getFirst();
        List<Bytes> start = List.copyOf(arguments.subList(0, Math.min(2, arguments.size())));
        arguments = new ArrayList<>();
        requestBytes = 0;
        return new RequestTooLarge(limit, unit, start);
    }

    /// Returns, once, the command name of a request that was skipped to its end; otherwise nothing.
    public Bytes takeSkippedName() {
        Bytes name = Objects.requireNonNullElse(skippedName, Bytes.EMPTY);
        skippedName = Bytes.EMPTY;
        return name;
    }

    /// Whether the rest of a request is being discarded.
    public boolean isSkipping() {
        return isSkipping;
    }

    /// The number of arguments that the incomplete request will have.
    public int announcedArguments() {
        return isSkipping ? 0 : arguments.size() + missing;
    }

    /// Bytes of the incomplete request that were parsed already.
    public int takenBytes() {
        return requestBytes;
    }

    /// Whether no request is partly parsed.
    public boolean idle() {
        return missing == 0;
    }

    private int argumentCount(byte[] line) throws ProtocolException {
        OptionalLong count = number(line);
        if (count.isEmpty() || count.getAsLong() > LENGTH_MAX) {
            throw new ProtocolException("invalid multibulk length");
        }
        return (int) Math.max(0, count.getAsLong());
    }

    /// Parses one argument, if it has arrived completely.
    private boolean bulk(ByteBuf in) throws ProtocolException, RequestTooLarge {
        if (bulkLength == NO_BULK) {
            if (in.isReadable() && in.getByte(in.readerIndex()) != '$') {
                char found = (char) (in.getByte(in.readerIndex()) & 0xff);
                throw new ProtocolException("expected '$', got '" + printable(found) + "'");
            }
            byte[] line = line(in, LENGTH_LINE_BYTES_MAX, "too big bulk count string");
            if (line == null) {
                return false;
            }
            OptionalLong length = number(line);
            if (length.isEmpty() || length.getAsLong() < 0 || length.getAsLong() > LENGTH_MAX) {
                throw new ProtocolException("invalid bulk length");
            }
            bulkLength = (int) length.getAsLong();
            if (!isSkipping && bulkLength > requestBytesMax - requestBytes) {
                throw skip(requestBytesMax, "bytes");
            }
            requestBytes += isSkipping ? 0 : bulkLength;
        }
        if (skippedName == null) {
            int nameLength = Math.min(bulkLength, NAME_BYTES_MAX);
            if (in.readableBytes() < nameLength) {
                return false;
            }
            skippedName = Bytes.wrap(ByteBufUtil.getBytes(in, in.readerIndex(), nameLength, true));
        }
        if (isSkipping) {
            int skipped = Math.min(bulkLength, in.readableBytes());
            in.skipBytes(skipped);
            bulkLength -= skipped;
        }
        if (in.readableBytes() < bulkLength + 2) {
            return false;
        }
        if (!isSkipping) {
            arguments.add(Bytes.wrap(ByteBufUtil.getBytes(in, in.readerIndex(), bulkLength, true)));
        }
        // Redis skips these two bytes without checking them, too
        in.skipBytes(bulkLength + 2);
        bulkLength = NO_BULK;
        missing--;
        return true;
    }

    /// Reads a line without its end, or null if the end has not arrived.
    private static byte @Nullable [] line(ByteBuf in, int maxBytes, String tooLong)
            throws ProtocolException {
        int length = in.bytesBefore((byte) '\n');
        if (length > maxBytes || (length < 0 && in.readableBytes() > maxBytes)) {
            throw new ProtocolException(tooLong);
        }
        if (length < 0) {
            return null;
        }
        byte[] line = new byte[length];
        in.readBytes(line).skipBytes(1);
        if (length > 0 && line[length - 1] == '\r') {
            return Arrays.copyOf(line, length - 1);
        }
        return line;
    }

    /// Parses the number after the type byte of a line.
    private static OptionalLong number(byte[] line) {
        byte[] digits = Arrays.copyOfRange(line, 1, Math.max(1, line.length));
        return Decimal.parse(Bytes.wrap(digits));
    }

    private static char printable(char found) {
        return found < ' ' || found > '~' ? '.' : found;
    }
}
