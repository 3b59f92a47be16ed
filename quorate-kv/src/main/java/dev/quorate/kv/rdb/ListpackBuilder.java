package dev.quorate.kv.rdb;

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
    private static final int COUNT_UNKNOWN = 0xffff;

    /// The sizes from which the size of an element takes one more byte.
    private static final int[] SIZE_STEPS = {128, 16_383, 2_097_151, 268_435_455};

    private final ByteArrayOutputStream elements = new ByteArrayOutputStream();
    private int count;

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
        int size = elements.size() - start;
        int more = 0;
        while (more < SIZE_STEPS.length && size >= SIZE_STEPS[more]) {
            more++;
        }
        elements.write(size >>> (7 * more));
        for (int i = more - 1; i >= 0; i--) {
            elements.write(0x80 | (size >>> (7 * i)));
        }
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
