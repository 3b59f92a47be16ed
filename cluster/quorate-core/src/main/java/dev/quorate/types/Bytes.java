package dev.quorate.types;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/// An immutable byte sequence, compared by content.
public final class Bytes implements Comparable<Bytes> {
    /// No bytes.
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] content;

    private Bytes(byte[] content) {
        this.content = content;
    }

    /// Copies the array, so that the caller may reuse it.
    public static Bytes copyOf(byte[] content) {
        return content.length == 0 ? EMPTY : new Bytes(content.clone());
    }

    /// Wraps the array without copying: the caller must not change it afterwards.
    public static Bytes wrap(byte[] content) {
        return content.length == 0 ? EMPTY : new Bytes(content);
    }

    /// Reads `length` bytes from the buffer's position.
    public static Bytes read(ByteBuffer from, int length) {
        if (length == 0) {
            return EMPTY;
        }
        byte[] content = new byte[length];
        from.get(content);
        return new Bytes(content);
    }

    /// The text in UTF-8.
    public static Bytes utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Number of bytes.
    public int length() {
        return content.length;
    }

    /// Whether there are none.
    public boolean isEmpty() {
        return content.length == 0;
    }

    /// The byte at `position`.
    public byte at(int position) {
        return content[position];
    }

    /// A copy of the bytes from `from` inclusive to `to` exclusive.
    public Bytes slice(int from, int to) {
        Objects.checkFromToIndex(from, to, content.length);
        return from == to ? EMPTY : wrap(Arrays.copyOfRange(content, from, to));
    }

    /// The eight bytes from `position` on, as a big-endian number.
    public long longAt(int position) {
        return (long) LONG.get(content, position);
    }

    /// Compares unsigned bytes; a prefix comes before its extensions.
    public static int compareUnsigned(Bytes a, Bytes b) {
        return Arrays.compareUnsigned(a.content, b.content);
    }

    /// A copy.
    public byte[] toByteArray() {
        return content.clone();
    }

    /// A read-only view of the content; its order is big-endian until the caller changes it.
    public ByteBuffer asBuffer() {
        return ByteBuffer.wrap(content).asReadOnlyBuffer();
    }

    /// Appends the content to `target`.
    public void writeTo(ByteBuffer target) {
        target.put(content);
    }

    /// Copies the content into an array, from `position` on.
    public void copyTo(byte[] target, int position) {
        System.arraycopy(content, 0, target, position, content.length);
    }

    /// Whether an array has the same content from `position` on.
    public boolean isAt(byte[] array, int position) {
        return position + content.length <= array.length
                && Arrays.equals(
                        content, 0, content.length, array, position, position + content.length);
    }

    /// Decodes the content as UTF-8; malformed input becomes replacement characters.
    public String toUtf8() {
        return new String(content, StandardCharsets.UTF_8);
    }

    String toUtf8(int from, int length) {
        return new String(content, from, length, StandardCharsets.UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && Arrays.equals(content, that.content);
    }

    /// As [#compareUnsigned]. Hash maps use it where many keys have the same hash code, as the rows
    /// of a list do.
    @Override
    public int compareTo(Bytes other) {
        return compareUnsigned(this, other);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(content);
    }

    /// Shows the length only: the content may be secret, and is often not text.
    @Override
    public String toString() {
        return "Bytes[" + content.length + "]";
    }
}
