package dev.quorate.tables.relation;

import dev.quorate.tables.RowValues;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The accumulators of counts, sums, variances and extremes (rule Q9).
final class ExactAccumulators {
    private ExactAccumulators() {}

    static final class Count implements Accumulator {
        private final Evaluator input;
        private final boolean countsAll;
        private long count;

        Count(Evaluator input) {
            this.input = input;
            countsAll = input.source().op == Expr.Op.CONSTANT;
        }

        @Override
        public void add(RowValues row) {
            if (countsAll
                    || (input.column() >= 0
                            ? !row.isNull(input.column())
                            : input.valueOf(row) != null)) {
                count++;
            }
        }

        @Override
        public void writeTo(BytesWriter out) {
            out.i64(count);
        }

        @Override
        public void merge(BytesReader in) {
            count += in.i64();
        }

        @Override
        public Object result() {
            return count;
        }
    }

    /// Integers are added as `long` until that overflows; floating-point numbers by Neumaier's
    /// method.
    static final class Sum implements Accumulator {
        private final Evaluator input;
        private final boolean isAverage;
        private final int integerColumn;
        private long count;
        private long integer;
        private BigDecimal exact = BigDecimal.ZERO;
        private double real;
        private double error;

        Sum(Evaluator input, boolean isAverage) {
            this.input = input;
            this.isAverage = isAverage;
            integerColumn = input.type() == ValueType.LONG ? input.column() : -1;
        }

        @Override
        public void add(RowValues row) {
            if (integerColumn < 0) {
                addValue(input.valueOf(row));
            } else if (!row.isNull(integerColumn)) {
                addInteger(row.getLong(integerColumn));
                count++;
            }
        }

        private void addValue(@Nullable Object value) {
            if (value != null) {
                count++;
                switch (value) {
                    case Long number -> addInteger(number);
                    case Double number -> addReal(number);
                    default -> exact = exact.add((BigDecimal) value);
                }
            }
        }

        private void addInteger(long value) {
            long sum = integer + value;
            if (((integer ^ sum) & (value ^ sum)) < 0) {
                exact = exact.add(BigDecimal.valueOf(integer));
                integer = value;
            } else {
                integer = sum;
            }
        }

        private void addReal(double value) {
            double sum = real + value;
            error +=
                    Math.abs(real) >= Math.abs(value) ? (real - sum) + value : (value - sum) + real;
            real = sum;
        }

        @Override
        public void writeTo(BytesWriter out) {
            out.i64(count);
            if (input.type() == ValueType.DOUBLE) {
                out.i64(Double.doubleToLongBits(real)).i64(Double.doubleToLongBits(error));
            } else {
                Values.write(
                        out.i64(integer), exact.signum() == 0 && exact.scale() == 0 ? null : exact);
            }
        }

        @Override
        public void merge(BytesReader in) {
            count += in.i64();
            if (input.type() == ValueType.DOUBLE) {
                addReal(Double.longBitsToDouble(in.i64()));
                error += Double.longBitsToDouble(in.i64());
            } else {
                addInteger(in.i64());
                if (Values.read(in) instanceof BigDecimal more) {
                    exact = exact.add(more);
                }
            }
        }

        @Override
        public @Nullable Object result() {
            if (count == 0) {
                return null;
            }
            if (input.type() == ValueType.DOUBLE) {
                return (Double.isFinite(real) ? real + error : real)
                        / (isAverage ? (double) count : 1);
            }
            BigDecimal sum = exact.add(BigDecimal.valueOf(integer));
            if (isAverage) {
                return sum.divide(BigDecimal.valueOf(count), MathContext.DECIMAL128).doubleValue();
            }
            if (input.type() == ValueType.LONG && sum.toBigInteger().bitLength() >= Long.SIZE) {
                throw Evaluator.overflow(input.source(), "sum");
            }
            return input.type() == ValueType.LONG ? (Object) sum.longValueExact() : sum;
        }
    }

    /// Welford's method, merged by the formula of Chan, Golub and LeVeque. Values are taken
    /// relative to the first one, so that a large mean costs no precision.
    static final class Variance implements Accumulator {
        private final Evaluator input;
        private long count;
        private double origin;
        private double mean;
        private double squares;

        Variance(Evaluator input) {
            this.input = input;
        }

        @Override
        public void add(RowValues row) {
            if (input.valueOf(row) instanceof Number value) {
                include(1, value.doubleValue(), 0, 0);
            }
        }

        private void include(
                long others, double otherOrigin, double otherMean, double otherSquares) {
            if (others == 0) {
                return;
            }
            origin = count == 0 ? otherOrigin : origin;
            double delta = (otherOrigin - origin) + (otherMean - mean);
            double share = (double) others / (double) (count + others);
            squares += otherSquares + delta * delta * (double) count * share;
            mean += delta * share;
            count += others;
        }

        @Override
        public void writeTo(BytesWriter out) {
            out.i64(count)
                    .i64(Double.doubleToLongBits(origin))
                    .i64(Double.doubleToLongBits(mean))
                    .i64(Double.doubleToLongBits(squares));
        }

        @Override
        public void merge(BytesReader in) {
            include(
                    in.i64(),
                    Double.longBitsToDouble(in.i64()),
                    Double.longBitsToDouble(in.i64()),
                    Double.longBitsToDouble(in.i64()));
        }

        @Override
        public @Nullable Object result() {
            return count < 2 ? null : (Object) (squares / (double) (count - 1));
        }
    }

    /// The value of the row that is first or last in an order.
    static final class Extreme implements Accumulator {
        private final Evaluator input;
        private final Evaluator by;
        private final int sign;
        private @Nullable Object value;
        private @Nullable Object position;

        /// @param sign 1 for the last row, -1 for the first
        Extreme(Evaluator input, Evaluator by, int sign) {
            this.input = input;
            this.by = by;
            this.sign = sign;
        }

        @Override
        public void add(RowValues row) {
            offer(input.valueOf(row), by.valueOf(row));
        }

        private void offer(@Nullable Object other, @Nullable Object at) {
            if (other == null || at == null) {
                return;
            }
            int order = position == null ? sign : Values.compare(at, position);
            if (order == 0 && value != null) {
                order = Values.compare(other, value);
            }
            if (Integer.signum(order) == sign) {
                value = other;
                position = at;
            }
        }

        @Override
        public void writeTo(BytesWriter out) {
            Values.write(Values.write(out, value), position);
        }

        @Override
        public void merge(BytesReader in) {
            offer(Values.read(in), Values.read(in));
        }

        @Override
        public @Nullable Object result() {
            return value;
        }

        @Override
        public long memoryBytes() {
            return 32 + Values.memoryBytes(value) + Values.memoryBytes(position);
        }
    }

    static final class Distinct implements Accumulator {
        private static final long ENTRY_BYTES = 48;

        private final Evaluator input;
        private final Set<Object> seen = new HashSet<>();
        private long bytes = 2 * ENTRY_BYTES;

        Distinct(Evaluator input) {
            this.input = input;
        }

        @Override
        public void add(RowValues row) {
            offer(Values.canonical(input.valueOf(row)));
        }

        private void offer(@Nullable Object value) {
            if (value != null && seen.add(value)) {
                bytes += ENTRY_BYTES + Values.memoryBytes(value);
            }
        }

        @Override
        public void writeTo(BytesWriter out) {
            out.i32(seen.size());
            seen.forEach(value -> Values.write(out, value));
        }

        @Override
        public void merge(BytesReader in) {
            for (int left = in.count(1); left > 0; left--) {
                offer(Values.read(in));
            }
        }

        @Override
        public Object result() {
            return (long) seen.size();
        }

        @Override
        public long memoryBytes() {
            return bytes;
        }
    }
}
