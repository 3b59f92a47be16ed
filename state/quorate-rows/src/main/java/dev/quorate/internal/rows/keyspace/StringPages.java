package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The rows of a [Cell#PAGED_STRING] (ADR 52). Each has one page, without the zeros at its end; a
/// page of zeros has no row. Nothing is stored behind the end of the string, so it grows by zeros
/// without a write.
///
/// The sizes are part of the format, and of the results of log entries.
public final class StringPages {
    public static final int PAGE_BYTES = 8 << 10;

    /// A string up to this length is stored in the row of its key.
    public static final int UNPAGED_BYTES_MAX = 8 * PAGE_BYTES;

    /// More pages are read with a scan, which does not displace the cached rows.
    private static final int BY_NAME_MAX = 32;

    private final RowSource source;
    private final Rows rows;
    private final int vshard;
    private final Cell string;

    /// The pages of a key in some rows.
    public StringPages(RowSource source, Rows rows, Bytes key, Cell string) {
        this.source = source;
        this.rows = rows;
        this.vshard = KeySlot.vshardOf(key.toByteArray()).value();
        this.string = string;
    }

    /// The number of pages of a string.
    public static int count(int length) {
        return Math.ceilDiv(length, PAGE_BYTES);
    }

    /// The name of a page's element.
    public static Bytes name(int page) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(page).array());
    }

    /// The value of the row for a page, which is a range of `content`; null if it has none.
    public static @Nullable Bytes stored(byte[] content, int from, int to) {
        int end = to;
        while (end > from && content[end - 1] == 0) {
            end--;
        }
        return end == from ? null : Bytes.wrap(Arrays.copyOfRange(content, from, end));
    }

    /// The number of pages that have a part of a range, which is not empty.
    static int countOf(int from, int length) {
        return count(from + length) - from / PAGE_BYTES;
    }

    /// Reads a range that is not empty.
    public byte[] read(int from, int length) {
        if (countOf(from, length) > BY_NAME_MAX) {
            return scan(from, length);
        }
        byte[] range = new byte[length];
        for (int page = from / PAGE_BYTES; page < count(from + length); page++) {
            Bytes content = source.get(row(name(page)));
            if (content != null) {
                copy(page, content, from, range);
            }
        }
        return range;
    }

    /// Reads a range with one scan. The scan of a whole string begins before the first name, which
    /// lets a transaction fetch it at once.
    byte[] scan(int from, int length) {
        byte[] range = new byte[length];
        source.scan(
                row(from == 0 && length == string.length() ? Bytes.EMPTY : name(from / PAGE_BYTES)),
                row(name(count(from + length))),
                (row, content) -> {
                    copy(Rows.nameOfField(row).asBuffer().getInt(), content, from, range);
                    return true;
                });
        return range;
    }

    private Bytes row(Bytes name) {
        return rows.field(vshard, string.stamp(), name);
    }

    /// Copies the part of a page that lies in the range.
    private static void copy(int page, Bytes content, int from, byte[] range) {
        int start = page * PAGE_BYTES;
        int first = Math.max(start, from);
        int end = Math.min(start + content.length(), from + range.length);
        if (first < end) {
            content.asBuffer().get(first - start, range, first - from, end - first);
        }
    }
}
