package dev.quorate.internal.kv.rdb;

import dev.quorate.types.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Builds a listpack, the only encoding that RDB has for the entries of streams.
///
/// ```text
/// listpack: size:4 count:2 element... 0xff
/// element:  header content size-of-both (7 bits per byte, to be read from the right)
/// ```
final class ListpackBuilder {
    private static final int HEADER_BYTES = 6;
    static final int COUNT_UNKNOWN = 0xffff;

    static final long LONG_STRING_HEADER_BYTES = 1 + Integer.BYTES;

    private final ListpackLayout layout;

    private final ByteArrayOutputStream elements = new ByteArrayOutputStream();
    private int count;

    ListpackBuilder(ListpackLayout layout) {
        this.layout = layout;
    }

    int count() {
        return count;
    }

    void add(long number) {
        int start = elements.size();
        if (number >= 0 && number < 128) {
            elements.write((int) number);
        } else if (number == (short) number) {
            elements.write(0xf1);
            littleEndian(number, Short.BYTES);
        } else {
            elements.write(0xf4);
            littleEndian(number, Long.BYTES);
        }
        endElement(start);
    }

    void add(Bytes string) {
        int start = elements.size();
        if (string.length() < 64) {
            elements.write(0x80 | string.length());
        } else {
            elements.write(0xf0);
            littleEndian(string.length(), Integer.BYTES);
        }
        elements.writeBytes(string.toByteArray());
        endElement(start);
    }

    private void littleEndian(long number, int length) {
        for (int i = 0; i < length; i++) {
            elements.write((int) (number >>> (8 * i)));
        }
    }

    private void endElement(int start) {
        elements.writeBytes(layout.trailer(elements.size() - start));
        count++;
    }

    Bytes finish() {
        int size = HEADER_BYTES + elements.size() + 1;
        return Bytes.wrap(
                ByteBuffer.allocate(size)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(size)
                        .putShort((short) Math.min(count, COUNT_UNKNOWN))
                        .put(elements.toByteArray())
                        .put((byte) 0xff)
                        .array());
    }
}
