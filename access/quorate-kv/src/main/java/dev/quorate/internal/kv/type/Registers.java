package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// The 16,384 registers of a HyperLogLog, and the string in which Redis stores them: a header of 16
/// bytes, then 6 bits for each register, or runs of equal registers while that is shorter.
///
/// @see <a href="https://arxiv.org/abs/1702.01284">Ertl, New cardinality estimation algorithms for
///   HyperLogLog sketches</a>
final class Registers {
    private static final int INDEX_BITS = 14;
    private static final int COUNT = 1 << INDEX_BITS;
    private static final int RANK_BITS = Long.SIZE - INDEX_BITS;
    private static final int REGISTER_BITS = 6;
    private static final int HEADER_BYTES = 16;
    private static final int DENSE_BYTES = HEADER_BYTES + COUNT * REGISTER_BITS / Byte.SIZE;
    private static final int SPARSE_BYTES_MAX = 3_000;
    private static final int SPARSE_RANK_MAX = 32;
    private static final Bytes MAGIC = Bytes.utf8("HYLL");

    private final byte[] ranks = new byte[COUNT];

    /// Raises the registers to those of a stored string.
    ///
    /// @throws RefusedWrite if it is no HyperLogLog
    void merge(Bytes stored) {
        byte[] in = stored.toByteArray();
        if (in.length < HEADER_BYTES
                || !MAGIC.isAt(in, 0)
                || (in[4] != 1 && (in[4] != 0 || in.length != DENSE_BYTES))) {
            throw new RefusedWrite("WRONGTYPE Key is not a valid HyperLogLog string value.");
        }
        if (in[4] == 1) {
            mergeRuns(in);
            return;
        }
        for (int i = 0; i < COUNT; i++) {
            int at = HEADER_BYTES + i * REGISTER_BITS / Byte.SIZE;
            int bits = (in[at] & 0xff) | (at + 1 < in.length ? in[at + 1] << Byte.SIZE : 0);
            var _ = raise(i, (bits >> (i * REGISTER_BITS % Byte.SIZE)) & 0x3f);
        }
    }

    /// `00nnnnnn` and `01nnnnnn nnnnnnnn` are runs of zeros, `1vvvvvnn` is one of a rank.
    private void mergeRuns(byte[] in) {
        int next = 0;
        for (int at = HEADER_BYTES; at < in.length && next <= COUNT; at++) {
            int code = in[at] & 0xff;
            if (code >= 0x80) {
                for (int end = next + (code & 3) + 1; next < end; next++) {
                    var _ = raise(Math.min(next, COUNT - 1), ((code >> 2) & 0x1f) + 1);
                }
            } else if (code < 0x40) {
                next += code + 1;
            } else {
                next +=
                        ++at == in.length
                                ? COUNT + 1
                                : (((code & 0x3f) << Byte.SIZE) | (in[at] & 0xff)) + 1;
            }
        }
        if (next != COUNT) {
            throw new RefusedWrite("INVALIDOBJ Corrupted HLL object detected");
        }
    }

    private boolean raise(int register, int rank) {
        boolean isHigher = rank > ranks[register];
        ranks[register] = (byte) Math.max(rank, ranks[register]);
        return isHigher;
    }

    /// Adds an element, and returns whether a register has changed.
    boolean add(Bytes element) {
        long hash = murmur64(element);
        return raise(
                (int) hash & (COUNT - 1),
                Long.numberOfTrailingZeros((hash >>> INDEX_BITS) | (1L << RANK_BITS)) + 1);
    }

    /// MurmurHash64A, with the seed that the format fixes.
    private static long murmur64(Bytes element) {
        long factor = 0xc6a4a7935bd1e995L;
        ByteBuffer in = element.asBuffer().order(ByteOrder.LITTLE_ENDIAN);
        long hash = 0xadc83b19L ^ (element.length() * factor);
        while (in.remaining() >= Long.BYTES) {
            long word = in.getLong() * factor;
            hash = (hash ^ ((word ^ (word >>> 47)) * factor)) * factor;
        }
        if (in.hasRemaining()) {
            for (int shift = 0; in.hasRemaining(); shift += Byte.SIZE) {
                hash ^= (in.get() & 0xffL) << shift;
            }
            hash *= factor;
        }
        hash = (hash ^ (hash >>> 47)) * factor;
        return hash ^ (hash >>> 47);
    }

    /// The string to store. Its header has no cached estimate.
    Bytes encode() {
        byte[] out = new byte[DENSE_BYTES];
        int length = writeRuns(out);
        if (length < 0) {
            Arrays.fill(out, (byte) 0);
            for (int i = 0; i < COUNT; i++) {
                int at = HEADER_BYTES + i * REGISTER_BITS / Byte.SIZE;
                int bits = ranks[i] << (i * REGISTER_BITS % Byte.SIZE);
                out[at] = (byte) (out[at] | bits);
                if (bits > 0xff) {
                    out[at + 1] = (byte) (bits >> Byte.SIZE);
                }
            }
        }
        MAGIC.copyTo(out, 0);
        out[4] = (byte) (length < 0 ? 0 : 1);
        out[HEADER_BYTES - 1] = (byte) 0x80;
        return Bytes.wrap(length < 0 ? out : Arrays.copyOf(out, length));
    }

    /// @return the length; -1 if the registers need the dense form
    private int writeRuns(byte[] out) {
        int at = HEADER_BYTES;
        for (int from = 0, to = 0; from < COUNT; from = to) {
            int rank = ranks[from];
            if (rank > SPARSE_RANK_MAX || at > SPARSE_BYTES_MAX) {
                return -1;
            }
            while (to < COUNT && ranks[to] == rank && (rank == 0 || to - from < 4)) {
                to++;
            }
            int more = to - from - 1;
            if (rank == 0 && more >= 0x40) {
                out[at++] = (byte) (0x40 | (more >> Byte.SIZE));
            }
            out[at++] = (byte) (rank == 0 ? more : 0x80 | ((rank - 1) << 2) | more);
        }
        return at;
    }

    /// Ertl's improved estimator, which uses only exactly rounded operations.
    long estimate() {
        int[] histogram = new int[1 << REGISTER_BITS];
        for (byte rank : ranks) {
            histogram[rank]++;
        }
        double sum = COUNT * tau(1 - histogram[RANK_BITS + 1] / (double) COUNT);
        for (int rank = RANK_BITS; rank >= 1; rank--) {
            sum = (sum + histogram[rank]) / 2;
        }
        sum += COUNT * sigma(histogram[0] / (double) COUNT);
        return Math.round(0.5 / StrictMath.log(2) * COUNT * COUNT / sum);
    }

    private static double sigma(double share) {
        double sum = share == 1 ? Double.POSITIVE_INFINITY : share;
        double power = share;
        for (double weight = 1, before = -1; sum != before; weight *= 2) {
            before = sum;
            power *= power;
            sum += power * weight;
        }
        return sum;
    }

    private static double tau(double share) {
        if (share == 0 || share == 1) {
            return 0;
        }
        double sum = 1 - share;
        double root = share;
        for (double weight = 0.5, before = -1; sum != before; weight /= 2) {
            before = sum;
            root = Math.sqrt(root);
            sum -= (1 - root) * (1 - root) * weight;
        }
        return sum / 3;
    }
}
