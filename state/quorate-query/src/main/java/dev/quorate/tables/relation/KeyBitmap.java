package dev.quorate.tables.relation;

import java.util.function.LongPredicate;

/// A Bloom filter with one hash function, of the integer keys of a join. About one in 64 to 128
/// other integers passes it.
final class KeyBitmap implements LongPredicate {
    /// It takes less than twice as many.
    private static final int BITS_PER_KEY_MIN = 64;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final long[] words;
    private final int shift;

    KeyBitmap(int keys) {
        long bits = Math.max(Long.SIZE, (long) keys * BITS_PER_KEY_MIN);
        shift = Long.numberOfLeadingZeros(bits - 1);
        words = new long[(int) ((1L << (Long.SIZE - shift)) / Long.SIZE)];
    }

    void add(long key) {
        long bit = (key * GOLDEN_RATIO) >>> shift;
        words[(int) (bit >>> 6)] |= 1L << bit;
    }

    @Override
    public boolean test(long key) {
        long bit = (key * GOLDEN_RATIO) >>> shift;
        return (words[(int) (bit >>> 6)] & (1L << bit)) != 0;
    }
}
