package dev.quorate.types;

import java.util.Arrays;
import java.util.List;

/// Writes fields in sequence: big-endian, variable-length ones after their length. [BytesReader]
/// reads them.
public final class BytesWriter {
    private static final int CAPACITY = 64;

    private byte[] content = new byte[CAPACITY];
    private int length;

    /// Creates an empty writer.
    public BytesWriter() {}

    /// Appends the low 8 bits.
    public BytesWriter u8(int value) {
        reserve(1);
        content[length++] = (byte) value;
        return this;
    }

    /// Appends a 32-bit number.
    public BytesWriter i32(int value) {
        reserve(Integer.BYTES);
        for (int shift = 24; shift >= 0; shift -= 8) {
            content[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    /// Appends a 64-bit number.
    public BytesWriter i64(long value) {
        return i32((int) (value >>> 32)).i32((int) value);
    }

    /// Appends a length and the bytes.
    public BytesWriter bytes(Bytes value) {
        i32(value.length());
        reserve(value.length());
        value.copyTo(content, length);
        length += value.length();
        return this;
    }

    /// Appends the first `count` bytes of an array, without a length.
    public BytesWriter raw(byte[] source, int count) {
        reserve(count);
        System.arraycopy(source, 0, content, length, count);
        length += count;
        return this;
    }

    /// Appends a text as UTF-8, after its length in bytes.
    public BytesWriter text(String value) {
        return bytes(Bytes.utf8(value));
    }

    /// Appends a count and the items.
    public BytesWriter list(List<Bytes> values) {
        i32(values.size());
        values.forEach(this::bytes);
        return this;
    }

    /// Appends an element of a fixed list, as its position.
    public <T> BytesWriter choice(List<T> all, T chosen) {
        return u8(all.indexOf(chosen));
    }

    /// Number of bytes so far.
    public int length() {
        return length;
    }

    /// What was written.
    public Bytes finish() {
        return Bytes.wrap(Arrays.copyOf(content, length));
    }

    private void reserve(int more) {
        if (more > content.length - length) {
            int needed = Math.addExact(length, more);
            int doubled = (int) Math.min(2L * content.length, Integer.MAX_VALUE - 8);
            content = Arrays.copyOf(content, Math.max(needed, doubled));
        }
    }
}
