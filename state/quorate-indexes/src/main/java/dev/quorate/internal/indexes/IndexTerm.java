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

    private static final byte PRESENT = 1;
    private static final byte NULL = 2;
    private static final BigDecimal LONG_MIN = BigDecimal.valueOf(Long.MIN_VALUE);
    private static final BigDecimal LONG_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

    static IndexTerm empty(boolean isDescending) {
        return new IndexTerm(new BytesRef(), isDescending, /* isExact= */ true);
    }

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

    /// The start of the terms in which the next value is not null.
    IndexTerm withAnyValue() {
        BytesRefBuilder out = builder();
        out.append(PRESENT);
        return new IndexTerm(out.get(), isDescending, /* isExact= */ false);
    }

    /// The whole term.
    BytesRef withKey(String key) {
        BytesRefBuilder out = builder();
        key.chars().forEach(unit -> writeUnit(out, unit));
        int length = out.length() - bytes.length;
        out.append(new byte[] {0, (byte) (length >> Byte.SIZE), (byte) length}, 0, 3);
        return out.get();
    }

    /// The key in a whole term.
    static String keyOf(BytesRef term) {
        byte[] all = term.bytes;
        int end = term.offset + term.length - 3;
        StringBuilder key = new StringBuilder();
        for (int at = end - ((all[end + 1] & 0xff) << Byte.SIZE | (all[end + 2] & 0xff));
                at < end; ) {
            int first = all[at++] & 0xff;
            int unit = first < 0x80 ? first : (first & 0x3f) << Byte.SIZE | (all[at++] & 0xff);
            key.append((char) ((first < 0xc0 ? unit : unit << Byte.SIZE | (all[at++] & 0xff)) - 1));
        }
        return key.toString();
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
        out.append(bytes);
        return out;
    }

    /// Returns whether it is exact.
    private static boolean write(
            BytesRefBuilder out, Column column, Object value, boolean roundsDown) {
        switch (value) {
            case String text -> {
                text.chars().limit(UNITS_MAX).forEach(unit -> writeUnit(out, unit));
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
