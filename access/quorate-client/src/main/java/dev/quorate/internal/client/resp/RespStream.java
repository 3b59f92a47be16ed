package dev.quorate.internal.client.resp;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.changes.FeedBytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes the commands of one connection, and decodes its replies from pieces of any size. Not
/// thread-safe.
public final class RespStream {
    private static final int BUFFER_BYTES = 4 << 10;
    private static final int REPLY_BYTES_MAX = 64 << 20;
    private static final int DEPTH_MAX = 16;

    /// The longest array, less the room for one piece.
    private static final int STRING_BYTES_MAX = Integer.MAX_VALUE - (1 << 20);

    private final boolean isBinary;
    private byte[] buffer = new byte[BUFFER_BYTES];
    private int start;
    private int end;
    private int at;

    /// The arrays that are not complete yet, the innermost first.
    private final ArrayDeque<OpenArray> open = new ArrayDeque<>();

    private long replyBytes;

    private record OpenArray(boolean isPush, int size, List<RespValue> values) {}

    /// A stream of the replies of a node, which have at most 64 MiB each.
    public RespStream() {
        this(/* isBinary= */ false);
    }

    private RespStream(boolean isBinary) {
        this.isBinary = isBinary;
    }

    /// A stream of the data of any Redis server. Each bulk string is a [RespValue.Binary] of up to
    /// 2 GiB, and a reply may have any number of them.
    public static RespStream binary() {
        return new RespStream(/* isBinary= */ true);
    }

    /// Encodes a command.
    public static byte[] encode(List<String> words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(128);
        out.writeBytes(("*" + words.size() + "\r\n").getBytes(UTF_8));
        for (String word : words) {
            byte[] bytes = word.getBytes(UTF_8);
            out.writeBytes(("$" + bytes.length + "\r\n").getBytes(UTF_8));
            out.writeBytes(bytes);
            out.write('\r');
            out.write('\n');
        }
        return out.toByteArray();
    }

    /// Adds received bytes.
    public void add(byte[] bytes, int length) {
        if (length > buffer.length - end) {
            int kept = end - start;
            long wanted = Math.max(BUFFER_BYTES, 2L * (kept + length));
            byte[] next = new byte[(int) Math.min(wanted, Integer.MAX_VALUE - 8)];
            System.arraycopy(buffer, start, next, 0, kept);
            buffer = next;
            start = 0;
            end = kept;
        }
        System.arraycopy(bytes, 0, buffer, end, length);
        end += length;
    }

    /// The number of bytes that were added, and neither decoded nor taken.
    public int available() {
        return end - start;
    }

    /// Takes bytes between two replies that are not RESP, such as a snapshot for a replica.
    ///
    /// @return their number
    public int take(byte[] target, int offset, int lengthMax) {
        int length = Math.min(lengthMax, available());
        System.arraycopy(buffer, start, target, offset, length);
        start += length;
        rewind();
        return length;
    }

    /// The next complete reply; null for none.
    ///
    /// @throws IllegalStateException if the bytes are not RESP
    public @Nullable RespValue next() {
        while (true) {
            if (!isBinary && replyBytes + end - start > REPLY_BYTES_MAX) {
                throw new IllegalStateException("a reply exceeds " + REPLY_BYTES_MAX + " bytes");
            }
            // Redis sends line feeds while it prepares a snapshot
            while (open.isEmpty() && start < end && buffer[start] == '\n') {
                start++;
            }
            at = start;
            int depth = open.size();
            RespValue value = element();
            if (value == null && open.size() == depth) {
                return null;
            }
            replyBytes += at - start;
            start = at;
            while (value != null && !open.isEmpty()) {
                value = append(value);
            }
            if (value != null) {
                replyBytes = 0;
                rewind();
                return value;
            }
        }
    }

    private void rewind() {
        if (start == end) {
            start = 0;
            end = 0;
            buffer = buffer.length > 64 * BUFFER_BYTES ? new byte[BUFFER_BYTES] : buffer;
        }
    }

    /// @return the innermost array, if it is complete now
    private @Nullable RespValue append(RespValue value) {
        OpenArray array = open.element();
        array.values().add(value);
        if (array.values().size() < array.size()) {
            return null;
        }
        open.remove();
        return array.isPush()
                ? new RespValue.Push(array.values())
                : new RespValue.Items(array.values());
    }

    /// A scalar or an empty array; null if bytes are missing, or an array has begun.
    private @Nullable RespValue element() {
        if (at < end && "+-:$*%>_".indexOf(buffer[at]) < 0) {
            throw new IllegalStateException("the reply is not RESP: check the port, and TLS");
        }
        String line = line();
        if (line == null) {
            return null;
        }
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+' -> new RespValue.Text(rest);
            case ':' -> new RespValue.Int(number(rest));
            case '$' -> bulk(size(rest));
            case '*' -> array(/* isPush= */ false, size(rest));
            case '%' -> array(/* isPush= */ false, 2 * size(rest));
            case '>' -> array(/* isPush= */ true, size(rest));
            case '-' -> {
                String[] parts = rest.split(" ", 2);
                yield new RespValue.Failure(parts[0], parts.length > 1 ? parts[1] : "");
            }
            default -> new RespValue.Nil();
        };
    }

    private @Nullable String line() {
        for (int i = at; i + 1 < end; i++) {
            if (buffer[i] == '\r' && buffer[i + 1] == '\n') {
                String line = new String(buffer, at, i - at, UTF_8);
                at = i + 2;
                return line;
            }
        }
        return null;
    }

    private @Nullable RespValue bulk(int length) {
        if (length < 0) {
            return new RespValue.Nil();
        }
        if (end - at < length + 2) {
            return null;
        }
        if (buffer[at + length] != '\r' || buffer[at + length + 1] != '\n') {
            throw new IllegalStateException("a string of a reply is longer than announced");
        }
        if (isBinary) {
            at += length + 2;
            return new RespValue.Binary(
                    FeedBytes.of(Arrays.copyOfRange(buffer, at - length - 2, at - 2)));
        }
        String text = new String(buffer, at, length, UTF_8);
        FeedBytes raw =
                text.indexOf('\uFFFD') < 0
                        ? null
                        : FeedBytes.of(Arrays.copyOfRange(buffer, at, at + length));
        at += length + 2;
        return raw == null || raw.isText() ? new RespValue.Text(text) : new RespValue.Binary(raw);
    }

    private @Nullable RespValue array(boolean isPush, int size) {
        if (size <= 0) {
            return size < 0 ? new RespValue.Nil() : new RespValue.Items(List.of());
        }
        if (open.size() == DEPTH_MAX) {
            throw new IllegalStateException("a reply is nested too deeply");
        }
        open.push(new OpenArray(isPush, size, new ArrayList<>()));
        return null;
    }

    private int size(String text) {
        long size = number(text);
        if (size < -1 || size > (isBinary ? STRING_BYTES_MAX : REPLY_BYTES_MAX)) {
            throw new IllegalStateException("a reply has the length " + size);
        }
        return (int) size;
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException malformed) {
            throw new IllegalStateException("a reply has a malformed number", malformed);
        }
    }
}
