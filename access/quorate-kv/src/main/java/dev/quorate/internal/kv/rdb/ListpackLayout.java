package dev.quorate.internal.kv.rdb;

/// How the size of an element is written behind it. The layouts differ for strings of 16,378 and
/// 2,097,146 bytes. A server can read only one of them, and the RDB version does not show which.
public enum ListpackLayout {
    /// Of Redis 8.8 and Valkey 9.1.
    CURRENT,
    /// Of servers released before May 2026: these sizes have a leading zero.
    OLD;

    /// The size in groups of 7 bits, of which all but the first have the high bit set.
    byte[] trailer(long size) {
        long measured = this == OLD && size > 127 ? size + 1 : size;
        byte[] trailer = new byte[Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(measured), 7)];
        for (int i = 0; i < trailer.length; i++) {
            trailer[i] = (byte) ((i == 0 ? 0 : 0x80) | (size >>> (7 * (trailer.length - 1 - i))));
        }
        return trailer;
    }

    /// Whether [RdbWriter] writes a value differently in the two layouts.
    public static boolean affects(RdbValue value) {
        return value instanceof RdbValue.Entries stream
                && stream.entries().stream()
                        .flatMap(entry -> entry.content().stream())
                        .mapToLong(part -> ListpackBuilder.LONG_STRING_HEADER_BYTES + part.length())
                        .anyMatch(size -> OLD.trailer(size).length != CURRENT.trailer(size).length);
    }
}
