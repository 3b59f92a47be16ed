package dev.quorate.tables.relation;

import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.ValueType;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.roaringbitmap.longlong.Roaring64NavigableMap;

/// A function of the rows of a group. Rows whose input is null do not count; without rows, counts
/// are 0, sets are empty, and other results are null.
public final class Aggregate {
    private static final List<Kind> KINDS = List.of(Kind.values());

    /// The order is part of the format: append only.
    enum Kind {
        COUNT,
        SUM,
        AVERAGE,
        VARIANCE,
        MIN,
        MAX,
        FIRST,
        LAST,
        DISTINCT,
        BITMAP,
        DISTINCT_SKETCH,
        QUANTILES,
        FREQUENT
    }

    final Expr input;
    final Expr by;
    private final Kind kind;
    private final String name;
    private final int size;

    private Aggregate(Kind kind, String name, Expr input, Expr by, int size) {
        this.kind = kind;
        this.name = name;
        this.input = input;
        this.by = by;
        this.size = size;
    }

    private static Aggregate of(Kind kind, Expr input, int size) {
        return new Aggregate(kind, kind.name().toLowerCase(Locale.ROOT), input, input, size);
    }

    /// The same function of changed expressions.
    Aggregate map(UnaryOperator<Expr> change) {
        return new Aggregate(kind, name, change.apply(input), change.apply(by), size);
    }

    /// The number of rows, named `count`.
    public static Aggregate count() {
        return count(Expr.TRUE);
    }

    /// The number of values, named `count`.
    public static Aggregate count(Expr input) {
        return of(Kind.COUNT, input, 0);
    }

    /// The exact number of distinct values, named `distinct`. Beside other aggregates, those of a
    /// group must fit in memory.
    public static Aggregate countDistinct(Expr input) {
        return of(Kind.DISTINCT, input, 0);
    }

    /// The sum, named `sum`: exact for integers and decimals, otherwise compensated.
    public static Aggregate sum(Expr input) {
        return of(Kind.SUM, input, 0);
    }

    /// The mean as a floating-point number, named `average`.
    public static Aggregate average(Expr input) {
        return of(Kind.AVERAGE, input, 0);
    }

    /// The sample variance, named `variance`; null for fewer than two values.
    public static Aggregate variance(Expr input) {
        return of(Kind.VARIANCE, input, 0);
    }

    /// The least value, named `min`.
    public static Aggregate min(Expr input) {
        return of(Kind.MIN, input, 0);
    }

    /// The greatest value, named `max`.
    public static Aggregate max(Expr input) {
        return of(Kind.MAX, input, 0);
    }

    /// The value of the row with the least `by`, and the least one of several; named `first`.
    public static Aggregate first(Expr input, Expr by) {
        return new Aggregate(Kind.FIRST, "first", input, by, 0);
    }

    /// The value of the row with the greatest `by`, and the greatest one of several; named `last`.
    public static Aggregate last(Expr input, Expr by) {
        return new Aggregate(Kind.LAST, "last", input, by, 0);
    }

    /// The set of integers as bytes, named `bitmap`; see [#toBitmap].
    public static Aggregate bitmap(Expr input) {
        return of(Kind.BITMAP, input, 0);
    }

    /// Decodes the result of [#bitmap], which has RoaringBitmap's portable format.
    public static Roaring64NavigableMap toBitmap(Bytes result) {
        Roaring64NavigableMap ids = new Roaring64NavigableMap();
        try {
            ids.deserializePortable(
                    new DataInputStream(new ByteArrayInputStream(result.toByteArray())));
        } catch (IOException failure) {
            throw new MalformedBytes("a bitmap: " + failure);
        }
        return ids;
    }

    /// An [dev.quorate.tables.Approximation.DistinctCount], named `distinct`.
    ///
    /// @param logSize from 4 to 21; 12 gives a standard error of 1.6 %
    public static Aggregate approximateDistinct(Expr input, int logSize) {
        InvalidInput.requireRange("logSize", logSize, 4, 21);
        return of(Kind.DISTINCT_SKETCH, input, logSize).as("distinct");
    }

    /// An [dev.quorate.tables.Approximation.Quantiles], named `quantiles`.
    ///
    /// @param size from 8 to 65,535; 200 gives a rank error of 1.3 %
    public static Aggregate quantiles(Expr input, int size) {
        InvalidInput.requireRange("size", size, 8, 65_535);
        return of(Kind.QUANTILES, input, size);
    }

    /// An [dev.quorate.tables.Approximation.FrequentItems], named `frequent`.
    ///
    /// @param logSize from 3 to 16; counts are off by at most 3.5 / 2^logSize of all rows
    public static Aggregate frequentItems(Expr input, int logSize) {
        InvalidInput.requireRange("logSize", logSize, 3, 16);
        return of(Kind.FREQUENT, input, logSize);
    }

    /// This aggregate with another name of its column.
    public Aggregate as(String column) {
        return new Aggregate(kind, column, input, by, size);
    }

    /// Creates accumulators of this function for rows with these columns.
    ///
    /// @throws InvalidInput if a column is unknown, or a type does not fit
    public Supplier<Accumulator> accumulators(List<Column> columns) {
        Evaluator given = Evaluator.of(input, columns);
        Evaluator value =
                switch (kind) {
                    case COUNT -> given;
                    case SUM, AVERAGE, VARIANCE, QUANTILES -> given.requireNumber();
                    case BITMAP -> given.require(ValueType.LONG);
                    case MIN, MAX, FIRST, LAST, DISTINCT, DISTINCT_SKETCH, FREQUENT ->
                            given.requireOrdered();
                };
        Evaluator order = by.equals(input) ? value : Evaluator.of(by, columns).requireOrdered();
        return switch (kind) {
            case COUNT -> () -> new ExactAccumulators.Count(value);
            case SUM, AVERAGE -> () -> new ExactAccumulators.Sum(value, kind == Kind.AVERAGE);
            case VARIANCE -> () -> new ExactAccumulators.Variance(value);
            case MIN, FIRST -> () -> new ExactAccumulators.Extreme(value, order, -1);
            case MAX, LAST -> () -> new ExactAccumulators.Extreme(value, order, 1);
            case DISTINCT -> () -> new ExactAccumulators.Distinct(value);
            case BITMAP -> () -> new SketchAccumulators.Bitmap(value);
            case DISTINCT_SKETCH -> () -> new SketchAccumulators.Hll(value, size);
            case QUANTILES -> () -> new SketchAccumulators.Kll(value, size);
            case FREQUENT -> () -> new SketchAccumulators.Frequent(value, size);
        };
    }

    Column column(List<Column> columns) {
        var _ = accumulators(columns);
        return Column.of(
                name,
                switch (kind) {
                    case COUNT, DISTINCT -> ValueType.LONG;
                    case AVERAGE, VARIANCE -> ValueType.DOUBLE;
                    case SUM, MIN, MAX, FIRST, LAST -> Evaluator.of(input, columns).type();
                    case BITMAP -> ValueType.BYTES;
                    case DISTINCT_SKETCH, QUANTILES, FREQUENT -> ValueType.APPROXIMATION;
                });
    }

    /// Whether the memory of an accumulator depends on its values.
    boolean grows() {
        return kind.compareTo(Kind.MIN) >= 0;
    }

    boolean countsDistinct() {
        return kind == Kind.DISTINCT;
    }

    /// Whether its state has no bound.
    boolean keepsValues() {
        return kind == Kind.DISTINCT || kind == Kind.BITMAP;
    }

    void writeTo(BytesWriter out) {
        by.writeTo(input.writeTo(out.choice(KINDS, kind).text(name))).i32(size);
    }

    static Aggregate read(BytesReader in) {
        return new Aggregate(in.choice(KINDS), in.text(), Expr.read(in), Expr.read(in), in.i32());
    }
}
