package dev.quorate.internal.indexes;

import dev.quorate.tables.Column;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Arrays;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

/// A term of an ordered index, or its start: the values of the columns, and then the key. Its bytes
/// sort like the rows of a query, with null last and the keys ascending in both directions.
/// Immutable; `docs/formats/query.md` has the format.
///
/// @param isExact false after a value that was cut or rounded. Different values share such bytes,
///   so further values are left out
record IndexTerm(BytesRef bytes, boolean isDescending, boolean isExact) {
    /// Longer values share the bytes of their start.
    private static final int UNITS_MAX = 256;

    private static final int SPARE_BYTES = 24;
    private static final byte PRESENT = 1;
    private static final byte NULL = 2;
    private static final BigDecimal LONG_MIN = BigDecimal.valueOf(Long.MIN_VALUE);
    private static final BigDecimal LONG_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

    /// An ascending one without a prefix.
    static final IndexTerm EMPTY =
            new IndexTerm(new BytesRef(), /* isDescending= */ false, /* isExact= */ true);

    /// Appends a value that the column can have.
    IndexTerm with(Column column, @Nullable Object value) {
        return with(column, value, /* isStart= */ true);
    }

    /// Appends a bound, which may be a number of another type.
    ///
    /// @param isStart whether it is rounded towards the start of the index, or towards its end
    IndexTerm with(Column column, @Nullable Object value, boolean isStart) {
        if (!isExact) {
            return this;
        }
        BytesRefBuilder out = builder();
        out.append(value == null ? NULL : PRESENT);
        int start = out.length();
        boolean fits =
                value == null || write(out, column.element(), value, isStart != isDescending);
        for (int at = start; isDescending && at < out.length(); at++) {
            out.setByteAt(at, (byte) ~out.byteAt(at));
        }
        return new IndexTerm(out.get(), isDescending, fits);
    }

    /// Appends the nanoseconds of the time that was appended last (rule X16).
    IndexTerm withNanos(int nanos) {
        if (!isExact) {
            return this;
        }
        byte[] sortable = new byte[Integer.BYTES];
        NumericUtils.intToSortableBytes(isDescending ? ~nanos : nanos, sortable, 0);
        BytesRefBuilder out = builder();
        out.append(sortable, 0, Integer.BYTES);
        return new IndexTerm(out.get(), isDescending, /* isExact= */ true);
    }

    /// The start of the terms that have these values, whatever follows.
    IndexTerm asPrefix() {
        return new IndexTerm(bytes, isDescending, /* isExact= */ false);
    }

    /// The start of the terms in which the next value is not null.
    IndexTerm withAnyValue() {
        BytesRefBuilder out = builder();
        out.append(PRESENT);
        return new IndexTerm(out.get(), isDescending, /* isExact= */ false);
    }

    /// The whole term.
    BytesRef withKey(String key) {
        BytesRefBuilder out = builder();
        for (int i = 0; i < key.length(); i++) {
            writeUnit(out, key.charAt(i));
        }
        int length = out.length() - bytes.length;
        out.append(new byte[] {0, (byte) (length >> Byte.SIZE), (byte) length}, 0, 3);
        return out.get();
    }

    /// The key in a whole term.
    static String keyOf(Bytes term) {
        int end = term.length() - 3;
        char[] key = new char[(term.at(end + 1) & 0xff) << Byte.SIZE | (term.at(end + 2) & 0xff)];
        int length = 0;
        for (int at = end - key.length; at < end; ) {
            int first = term.at(at++) & 0xff;
            int unit = first < 0x80 ? first : (first & 0x3f) << Byte.SIZE | (term.at(at++) & 0xff);
            key[length++] =
                    (char) ((first < 0xc0 ? unit : unit << Byte.SIZE | (term.at(at++) & 0xff)) - 1);
        }
        return new String(key, 0, length);
    }

    /// Some bytes of a term as the name of a row.
    static Bytes rowOf(BytesRef term) {
        return Bytes.wrap(Arrays.copyOfRange(term.bytes, term.offset, term.offset + term.length));
    }

    /// The first row that follows all terms that begin with some bytes, which have a prefix.
    static Bytes rowBehind(BytesRef start) {
        int length = start.length;
        while (start.bytes[start.offset + length - 1] == -1) {
            length--;
        }
        byte[] behind = Arrays.copyOfRange(start.bytes, start.offset, start.offset + length);
        behind[length - 1]++;
        return Bytes.wrap(behind);
    }

    /// Whether a term follows all terms that begin with some bytes.
    static boolean isBehind(BytesRef term, BytesRef start) {
        int length = Math.min(term.length, start.length);
        return Arrays.compareUnsigned(
                        term.bytes,
                        term.offset,
                        term.offset + length,
                        start.bytes,
                        start.offset,
                        start.offset + length)
                > 0;
    }

    private BytesRefBuilder builder() {
        BytesRefBuilder out = new BytesRefBuilder();
        out.grow(bytes.length + SPARE_BYTES);
        out.append(bytes);
        return out;
    }

    /// Returns whether it is exact.
    private static boolean write(
            BytesRefBuilder out, Column column, Object value, boolean roundsDown) {
        switch (value) {
            case String text -> {
                for (int i = 0; i < Math.min(text.length(), UNITS_MAX); i++) {
                    writeUnit(out, text.charAt(i));
                }
                return end(out, text.length());
            }
            case Bytes content -> {
                byte[] all = content.toByteArray();
                for (int at = 0; at < Math.min(all.length, UNITS_MAX); at++) {
                    writeUnit(out, all[at] & 0xff);
                }
                return end(out, all.length);
            }
            case Boolean truth -> out.append((byte) (truth ? 1 : 0));
            case Number number when column.type() == ValueType.DOUBLE ->
                    writeLong(out, NumericUtils.doubleToSortableLong(number.doubleValue() + 0.0));
            case Long number when column.size() == 0 -> writeLong(out, number);
            default -> {
                long rounded =
                        unscaled(
                                (Number) value,
                                column.size(),
                                roundsDown ? RoundingMode.FLOOR : RoundingMode.CEILING);
                writeLong(out, rounded);
                return !(value instanceof Double)
                        && BigDecimal.valueOf(rounded, column.size())
                                        .compareTo(Values.decimal(value))
                                == 0;
            }
        }
        return true;
    }

    private static boolean end(BytesRefBuilder out, int units) {
        out.append((byte) (units > UNITS_MAX ? 1 : 0));
        return units <= UNITS_MAX;
    }

    /// A query compares a floating-point constant with the nearest `double` of a value, so many
    /// values may equal it.
    private static long unscaled(Number bound, int scale, RoundingMode mode) {
        BigDecimal exact;
        if (bound instanceof Double real) {
            double wider = mode == RoundingMode.FLOOR ? Math.nextDown(real) : Math.nextUp(real);
            if (!Double.isFinite(wider)) {
                return wider < 0 ? Long.MIN_VALUE : Long.MAX_VALUE; // NaN is the greatest number
            }
            exact = new BigDecimal(wider);
        } else {
            exact = Values.decimal(bound);
        }
        return exact.movePointRight(scale)
                .max(LONG_MIN)
                .min(LONG_MAX)
                .setScale(0, mode)
                .longValueExact();
    }

    private static void writeLong(BytesRefBuilder out, long number) {
        byte[] sortable = new byte[Long.BYTES];
        NumericUtils.longToSortableBytes(number, sortable, 0);
        out.append(sortable, 0, Long.BYTES);
    }

    /// One to three bytes in the order of UTF-16, of which the first is never 0.
    private static void writeUnit(BytesRefBuilder out, int unit) {
        int code = unit + 1;
        if (code >= 0x4000) {
            out.append((byte) (0xc0 | code >> Short.SIZE));
            out.append((byte) (code >> Byte.SIZE));
        } else if (code >= 0x80) {
            out.append((byte) (0x80 | code >> Byte.SIZE));
        }
        out.append((byte) code);
    }
}
