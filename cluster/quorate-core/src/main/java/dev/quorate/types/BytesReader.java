package dev.quorate.types;

import java.util.ArrayList;
import java.util.List;

/// Reads fields in the order in which [BytesWriter] wrote them; never reads or allocates more than
/// the input contains. Every method throws [MalformedBytes] if the input does not fit.
public final class BytesReader {
    private static final int LENGTH_BYTES = 4;

    private final Bytes in;
    private int position;

    /// Reads from the first byte on.
    public BytesReader(Bytes source) {
        this.in = source;
    }

    /// An unsigned byte.
    public int u8() {
        need(1);
        return in.at(position++) & 0xff;
    }

    /// A 32-bit number.
    public int i32() {
        need(Integer.BYTES);
        int value = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            value = (value << 8) | (in.at(position++) & 0xff);
        }
        return value;
    }

    /// A 64-bit number.
    public long i64() {
        need(Long.BYTES);
        position += Long.BYTES;
        return in.longAt(position - Long.BYTES);
    }

    /// A byte in `[0, bound)`.
    public int below(int bound) {
        int value = u8();
        if (value >= bound) {
            throw new MalformedBytes(
                    "byte " + value + " at " + (position - 1) + " should be below " + bound);
        }
        return value;
    }

    /// An element of a fixed list, written as its position.
    public <T> T choice(List<T> all) {
        return all.get(below(all.size()));
    }

    /// Bytes after their length.
    public Bytes bytes() {
        int length = i32();
        need(length);
        return take(length);
    }

    /// A text in UTF-8 after its length; malformed parts become replacement characters.
    public String text() {
        int length = i32();
        need(length);
        position += length;
        return in.toUtf8(position - length, length);
    }

    /// Items after their count.
    public List<Bytes> list() {
        int count = count(LENGTH_BYTES);
        List<Bytes> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(bytes());
        }
        return values;
    }

    /// The number of items that follow.
    ///
    /// @param itemBytes least size of an item
    public int count(int itemBytes) {
        int count = i32();
        if (count < 0 || count > remaining() / itemBytes) {
            throw new MalformedBytes(count + " items in " + remaining() + " bytes");
        }
        return count;
    }

    /// All remaining bytes.
    public Bytes rest() {
        return take(remaining());
    }

    /// Whether anything remains.
    public boolean hasMore() {
        return remaining() > 0;
    }

    /// Checks that nothing remains.
    public void end() {
        if (remaining() > 0) {
            throw new MalformedBytes(remaining() + " bytes too many");
        }
    }

    private void need(int length) {
        if (length < 0 || length > remaining()) {
            throw new MalformedBytes(
                    "need " + length + " bytes at " + position + ", have " + remaining());
        }
    }

    private int remaining() {
        return in.length() - position;
    }

    private Bytes take(int length) {
        position += length;
        return in.slice(position - length, position);
    }
}
