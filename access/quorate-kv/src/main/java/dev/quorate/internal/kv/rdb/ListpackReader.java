package dev.quorate.internal.kv.rdb;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.util.List;

/// Reads a listpack from its start, and checks all that is redundant in it: its size, its count and
/// the trailer of each element. [ListpackBuilder] has the layout.
final class ListpackReader {
    private ListpackReader() {}

    /// Adds the elements of the listpack that fills `pack`.
    static void unpack(RdbInput pack, List<Bytes> elements) throws IOException {
        long size = pack.readUInt(4);
        int count = pack.read() | pack.read() << 8;
        while (!pack.takesEndMark()) {
            long start = pack.position();
            elements.add(pack.charged(element(pack)));
            readTrailer(pack, pack.position() - start);
        }
        pack.requireHeader(size, count, elements.size());
    }

    private static Bytes element(RdbInput pack) throws IOException {
        int first = pack.read();
        if (first < 0x80) {
            return decimal(first);
        }
        return switch (first >> 4) {
            case 0x8, 0x9, 0xa, 0xb -> text(pack, first & 0x3f);
            case 0xc, 0xd -> decimal(signed(first << 8 | pack.read(), 13));
            case 0xe -> text(pack, (first & 0x0f) << 8 | pack.read());
            default ->
                    switch (first) {
                        case 0xf0 -> text(pack, pack.readUInt(4));
                        case 0xf1, 0xf2, 0xf3 -> integer(pack, first - 0xf1 + 2);
                        case 0xf4 -> integer(pack, Long.BYTES);
                        default -> throw RdbException.damaged("unknown encoding of an element");
                    };
        };
    }

    private static Bytes text(RdbInput pack, long length) throws IOException {
        return Bytes.wrap(pack.readBytes(length).first());
    }

    private static Bytes integer(RdbInput pack, int bytes) throws IOException {
        return decimal(signed(pack.readLong(bytes), Byte.SIZE * bytes));
    }

    private static long signed(long number, int bits) {
        return number << (Long.SIZE - bits) >> (Long.SIZE - bits);
    }

    private static Bytes decimal(long number) {
        return Bytes.utf8(Long.toString(number));
    }

    /// The layouts differ in the first byte of a trailer, so both are accepted.
    private static void readTrailer(RdbInput pack, long size) throws IOException {
        int first = pack.read();
        byte[] expected = (first == 0 ? ListpackLayout.OLD : ListpackLayout.CURRENT).trailer(size);
        for (int i = 0; i < expected.length; i++) {
            if (expected[i] != (byte) (i == 0 ? first : pack.read())) {
                throw RdbException.damaged("an element does not match its trailer");
            }
        }
    }
}
