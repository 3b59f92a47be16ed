package dev.quorate.internal.kv.rdb;

import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Packed elements for [RdbVerifier]. Listpacks and ziplists are read backwards, so the borders of
/// elements come from other bytes than in [RdbInput]. Invalid content throws an unchecked
/// exception.
final class VerifierPacks {
    private static final int LISTPACK_START = 6;
    private static final int ZIPLIST_START = 10;

    private VerifierPacks() {}

    static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("invalid encoding");
        }
    }

    static Bytes digits(long number) {
        return Bytes.utf8(Long.toString(number));
    }

    /// A little-endian number in two's complement.
    static long signed(ByteBuffer in, int bytes) {
        long number = 0;
        for (int i = 0; i < bytes; i++) {
            long part = i == bytes - 1 ? in.get() : in.get() & 0xff;
            number |= part << (8 * i);
        }
        return number;
    }

    private static Bytes rest(ByteBuffer element, int headerBytes) {
        return Bytes.read(element.position(element.position() + headerBytes), element.remaining());
    }

    static List<Bytes> listpack(Bytes pack) {
        ByteBuffer all = pack.asBuffer();
        List<Bytes> elements = new ArrayList<>();
        int end = pack.length() - 1;
        while (end > LISTPACK_START) {
            int size = 0;
            int shift = 0;
            do {
                end--;
                size |= (all.get(end) & 127) << shift;
                shift += 7;
            } while (all.get(end) < 0);
            end -= size;
            elements.add(listpackElement(all.slice(end, size)));
        }
        require(end == LISTPACK_START);
        return elements.reversed();
    }

    /// The number of leading ones selects the encoding.
    private static Bytes listpackElement(ByteBuffer element) {
        byte first = element.get();
        return switch (Integer.numberOfLeadingZeros(~first << 24)) {
            case 0 -> digits(first);
            case 1 -> rest(element, 0);
            case 2 -> digits((element.getShort(0) & 4095) - (element.getShort(0) & 4096));
            case 3 -> rest(element, 1);
            default ->
                    first == (byte) 0xf0
                            ? rest(element, 4)
                            : digits(signed(element, element.remaining()));
        };
    }

    static List<Bytes> ziplist(Bytes pack) {
        ByteBuffer all = pack.asBuffer();
        List<Bytes> elements = new ArrayList<>();
        int start = (int) signed(all.position(4), 4);
        for (int end = pack.length() - 1; end > ZIPLIST_START; ) {
            ByteBuffer element = all.slice(start, end - start);
            end = start;
            start -= shortLength(element);
            int first = element.get() & 0xff;
            elements.add(
                    switch (first / 64) {
                        case 0 -> rest(element, 0);
                        case 1 -> rest(element, 1);
                        case 2 -> rest(element, 4);
                        default ->
                                digits(
                                        element.hasRemaining()
                                                ? signed(element, element.remaining())
                                                : first - 0xf1);
                    });
        }
        return elements.reversed();
    }

    private static int shortLength(ByteBuffer in) {
        int first = in.get() & 0xff;
        return first == 254 ? (int) signed(in, 4) : first;
    }

    static List<Bytes> intset(Bytes pack) {
        ByteBuffer all = pack.asBuffer();
        int width = (int) signed(all, 4);
        require(width > 0);
        List<Bytes> elements = new ArrayList<>();
        for (all.position(8); all.hasRemaining(); ) {
            elements.add(digits(signed(all, width)));
        }
        return elements;
    }

    static List<Bytes> zipmap(Bytes pack) {
        ByteBuffer all = pack.asBuffer().position(1);
        List<Bytes> elements = new ArrayList<>();
        while (all.remaining() > 1) {
            int length = shortLength(all);
            int unused = elements.size() % 2 == 0 ? 0 : all.get() & 0xff;
            elements.add(rest(all.slice(all.position(), length), 0));
            all.position(all.position() + length + unused);
        }
        return elements;
    }
}
