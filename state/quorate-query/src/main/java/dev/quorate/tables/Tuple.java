package dev.quorate.tables;

import dev.quorate.types.Bytes;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// An immutable list of values.
public final class Tuple implements RowValues {
    private final @Nullable Object[] values;

    /// Null if all are 0.
    private final int @Nullable [] nanos;

    private Tuple(@Nullable Object[] values, int @Nullable [] nanos) {
        this.values = values;
        this.nanos = nanos;
    }

    /// These values.
    public static Tuple of(@Nullable Object... values) {
        return copyOf(i -> values[i], values.length);
    }

    /// The first values of a row, which may change afterwards.
    public static Tuple copyOf(RowValues row, int width) {
        if (row instanceof Tuple tuple && tuple.width() == width) {
            return tuple;
        }
        @Nullable Object[] values = new @Nullable Object[width];
        for (int i = 0; i < width; i++) {
            values[i] = row.get(i);
        }
        return new Tuple(values, /* nanos= */ null);
    }

    /// The same values with their [#nanosOf], which are neither encoded nor compared.
    public Tuple withNanos(IntUnaryOperator ofColumn) {
        int[] all = null;
        for (int i = 0; i < values.length; i++) {
            int own = values[i] instanceof Long ? ofColumn.applyAsInt(i) : 0;
            if (own != 0) {
                all = all == null ? new int[values.length] : all;
                all[i] = own;
            }
        }
        return all == null && nanos == null ? this : new Tuple(values, all);
    }

    @Override
    public int nanosOf(int column) {
        return nanos == null ? 0 : nanos[column];
    }

    @Override
    public @Nullable Object get(int column) {
        return values[column];
    }

    /// The number of values.
    public int width() {
        return values.length;
    }

    /// See [Values#decode].
    public Bytes encode() {
        return Values.encode(this, values.length);
    }

    /// Its memory, roughly.
    public long memoryBytes() {
        long bytes = 48 + 4L * values.length;
        for (Object value : values) {
            bytes += Values.memoryBytes(value);
        }
        return bytes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Tuple that && Arrays.deepEquals(values, that.values);
    }

    @Override
    public int hashCode() {
        int hash = 0;
        for (Object value : values) {
            // a large factor, so that pairs of small numbers do not collide
            hash =
                    hash * 0x9E3779B1
                            + (value instanceof float[] vector
                                    ? Arrays.hashCode(vector)
                                    : Objects.hashCode(value));
        }
        return hash;
    }

    @Override
    public String toString() {
        return Arrays.deepToString(values);
    }
}
