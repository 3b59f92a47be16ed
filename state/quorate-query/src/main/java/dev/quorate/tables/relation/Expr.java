package dev.quorate.tables.relation;

import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.json.InputLimits;
import dev.quorate.internal.tables.ComponentValues;
import dev.quorate.query.Formats;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Table;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An expression on the columns of a row, with SQL's rules for null. It is data, which travels to
/// the nodes. Operands that are no `Expr` are constants.
///
/// Integers and decimals are exact: an overflow is an error. Division gives a floating-point
/// number.
public final class Expr {
    /// Deeper expressions would overflow the stack.
    private static final int DEPTH_MAX = 200;

    /// An operand counts at each use, so a short program can build an expression of any size.
    private static final int OPERATIONS_MAX = 1_000_000;

    private static final List<Op> OPS = List.of(Op.values());

    /// The order is part of the format: append only.
    enum Op {
        COLUMN,
        CONSTANT,
        PLUS,
        MINUS,
        TIMES,
        DIVIDED,
        FLOOR,
        DECIMAL,
        EQ,
        NE,
        LT,
        LE,
        GT,
        GE,
        AND,
        OR,
        NOT,
        IS_NULL,
        LIKE,
        IN,
        IF,
        CALENDAR_FLOOR,
        CONTAINS_ANY,

        /// A column of times, with the fraction of a millisecond that its component has.
        EXACT_TIME,

        /// The first day of a date's period, both in days.
        DATE_FLOOR
    }

    /// The operations that compare two values.
    static final Set<Op> COMPARISONS = Set.of(Op.EQ, Op.NE, Op.LT, Op.LE, Op.GT, Op.GE);

    /// Holds for every row.
    public static final Expr TRUE = constant(true);

    final Op op;
    final List<Expr> operands;
    final Object value;

    /// The class in which a constant was given. It is not sent.
    final Class<?> given;

    private final int depth;
    private final long operations;

    private Expr(Op op, List<Expr> operands, Object value) {
        this(op, operands, value, value.getClass());
    }

    private Expr(Op op, List<Expr> operands, Object value, Class<?> given) {
        this.given = given;
        this.op = op;
        this.operands = operands;
        this.value = value;
        int deepest = 0;
        long inOperands = 0;
        for (Expr operand : operands) {
            deepest = Math.max(deepest, operand.depth);
            inOperands += operand.operations;
        }
        depth = 1 + deepest;
        InvalidInput.requireRange("depth of an expression", depth, 1, DEPTH_MAX);
        operations = operands.isEmpty() ? 0 : 1 + inOperands;
        if (operations > OPERATIONS_MAX) {
            throw new InvalidInput(
                    InvalidInput.Problem.OUT_OF_RANGE,
                    "expression",
                    "it has over a million operations; name its repeated parts in with()");
        }
    }

    /// The value of a column.
    public static Expr column(String name) {
        return new Expr(Op.COLUMN, List.of(), name);
    }

    /// A constant of an ordered [ValueType], an enum constant or a `UUID`. A column of an entity
    /// can also be compared with a time of its component's class.
    public static Expr constant(Object value) {
        Object widened =
                ComponentValues.ofComponent(
                        "constant",
                        Objects.requireNonNull(value, "a constant cannot be null: use isNull()"));
        if (!ValueType.of(widened).isOrdered()) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    "constant",
                    "expressions cannot use a " + ValueType.of(widened));
        }
        if (widened instanceof String text) {
            InvalidInput.requireUnicode("constant", text);
        }
        if (widened instanceof BigDecimal number && InputLimits.isTooLong(number)) {
            throw new InvalidInput(
                    InvalidInput.Problem.OUT_OF_RANGE,
                    "constant",
                    "its digits or its scale exceed " + EntityLimits.NUMBER_DIGITS + ": round it");
        }
        return new Expr(
                Op.CONSTANT,
                List.of(),
                widened,
                value instanceof Enum<?> one ? one.getDeclaringClass() : value.getClass());
    }

    private Expr apply(Op next, Object... others) {
        List<Expr> all =
                new ArrayList<>(
                        op == next && (op == Op.AND || op == Op.OR) ? operands : List.of(this));
        for (Object other : others) {
            all.add(other instanceof Expr expr ? expr : constant(other));
        }
        return new Expr(next, List.copyOf(all), "");
    }

    /// The same operation on changed operands.
    Expr map(UnaryOperator<Expr> change) {
        List<Expr> changed = new ArrayList<>(operands);
        changed.replaceAll(change);
        return changed.equals(operands) ? this : new Expr(op, List.copyOf(changed), value);
    }

    /// This column of times, with the fraction of a millisecond.
    Expr exactTime() {
        return apply(Op.EXACT_TIME);
    }

    /// A column is compared with times to the nanosecond, although it has only milliseconds.
    private Expr compare(Op next, Collection<?> others) {
        if (others.isEmpty()
                || !others.stream()
                        .allMatch(one -> ComponentValues.droppedNanos(one).isPresent())) {
            return apply(next, others.toArray());
        }
        return (op == Op.COLUMN ? exactTime() : this)
                .apply(next, others.stream().map(Expr::exactConstant).toArray());
    }

    private static Expr exactConstant(Object time) {
        BigDecimal millis =
                ComponentValues.exactMillis(
                        (Long) constant(time).value,
                        ComponentValues.droppedNanos(time).orElseThrow());
        return new Expr(Op.CONSTANT, List.of(), millis, time.getClass());
    }

    /// The sum.
    public Expr plus(Object other) {
        return apply(Op.PLUS, other);
    }

    /// The difference.
    public Expr minus(Object other) {
        return apply(Op.MINUS, other);
    }

    /// The product.
    public Expr times(Object other) {
        return apply(Op.TIMES, other);
    }

    /// The quotient.
    public Expr dividedBy(Object other) {
        return apply(Op.DIVIDED, other);
    }

    /// The greatest multiple of `width` that is not above this integer.
    public Expr floorTo(long width) {
        InvalidInput.requireRange("width", (double) width, 1, Double.MAX_VALUE);
        return apply(Op.FLOOR, width);
    }

    /// The start of the hour, day, week, month or year of this time, both in milliseconds since the
    /// epoch. Weeks begin on Monday. A `LocalDate` or `LocalDateTime` is local already: the zone
    /// does not move it, and its result is of the same kind.
    public Expr floorTo(ChronoUnit unit, ZoneId zone) {
        var _ = new CalendarPeriods(unit, zone);
        return apply(Op.CALENDAR_FLOOR, unit.name(), zone.getId());
    }

    Expr dateFloorTo(ChronoUnit unit) {
        return apply(Op.DATE_FLOOR, unit.name(), ZoneOffset.UTC.getId());
    }

    /// This integer as a decimal, whose sums have no limit.
    public Expr asDecimal() {
        return apply(Op.DECIMAL);
    }

    /// Whether it is equal.
    public Expr eq(Object other) {
        return compare(Op.EQ, Collections.singletonList(other));
    }

    /// Whether it is not equal.
    public Expr ne(Object other) {
        return compare(Op.NE, Collections.singletonList(other));
    }

    /// Whether it is less.
    public Expr lt(Object other) {
        return compare(Op.LT, Collections.singletonList(other));
    }

    /// Whether it is less or equal.
    public Expr le(Object other) {
        return compare(Op.LE, Collections.singletonList(other));
    }

    /// Whether it is greater.
    public Expr gt(Object other) {
        return compare(Op.GT, Collections.singletonList(other));
    }

    /// Whether it is greater or equal.
    public Expr ge(Object other) {
        return compare(Op.GE, Collections.singletonList(other));
    }

    /// Whether it is within two bounds, which are inclusive.
    public Expr between(Object least, Object most) {
        return ge(least).and(le(most));
    }

    /// Whether it is one of these constants.
    public Expr in(Collection<?> constants) {
        List<Expr> plain = constants.stream().map(Expr::constant).toList();
        return compare(
                Op.IN,
                constants.stream().allMatch(one -> ComponentValues.droppedNanos(one).isPresent())
                        ? constants
                        : plain);
    }

    /// Whether this string matches a pattern, in which `%` is any text and `_` any character.
    public Expr like(String pattern) {
        return apply(Op.LIKE, pattern);
    }

    /// Whether this string begins with a text, in which no character has a special meaning. An
    /// index serves it, and `_key` needs none.
    public Expr startsWith(String prefix) {
        Expr from = ge(prefix);
        String end = ImpliedRanges.behindAllWith(prefix);
        return end == null ? from : from.and(lt(end));
    }

    /// Whether this list column has an element.
    public Expr contains(Object constant) {
        return containsAny(List.of(constant));
    }

    /// Whether this list column has one of these elements.
    public Expr containsAny(Collection<?> constants) {
        return apply(Op.CONTAINS_ANY, constants.stream().map(Expr::constant).toArray());
    }

    /// Whether it is null.
    public Expr isNull() {
        return apply(Op.IS_NULL);
    }

    /// Whether both hold.
    public Expr and(Expr other) {
        return equals(TRUE) ? other : apply(Op.AND, other);
    }

    /// Whether either holds.
    public Expr or(Expr other) {
        return apply(Op.OR, other);
    }

    /// Whether this does not hold.
    public Expr not() {
        return apply(Op.NOT);
    }

    /// The first value if this holds, otherwise the second one.
    public Expr choose(Object then, Object otherwise) {
        return apply(Op.IF, then, otherwise);
    }

    /// The names of the columns that it reads.
    public Set<String> columns() {
        Set<String> names = new LinkedHashSet<>();
        addColumnsTo(names);
        return names;
    }

    private void addColumnsTo(Set<String> names) {
        if (op == Op.COLUMN) {
            names.add((String) value);
        }
        for (Expr operand : operands) {
            operand.addColumnsTo(names);
        }
    }

    /// This condition for rows with these columns; null counts as false.
    ///
    /// @throws InvalidInput if a column is unknown, or types do not fit
    public Predicate<RowValues> test(List<Column> columns) {
        Evaluator condition = Evaluator.of(this, columns).require(ValueType.BOOLEAN);
        return row -> condition.valueOf(row) instanceof Boolean holds && holds;
    }

    /// Checks its constants against the components that the columns of a table show.
    public void requireFittingConstants(Table table) {
        TypedConstants.check(this, name -> ColumnOrigin.in(table, name));
    }

    /// Bytes that are the same in each JVM, whatever the order of a set of constants.
    public Bytes identity() {
        List<Bytes> parts = new ArrayList<>(operands.stream().map(Expr::identity).toList());
        if (op == Op.IN || op == Op.CONTAINS_ANY) {
            parts.subList(1, parts.size()).sort(Bytes::compareUnsigned);
        } else if (op == Op.AND || op == Op.OR) {
            parts.sort(Bytes::compareUnsigned);
        }
        return Values.write(new BytesWriter().choice(OPS, op), Values.canonical(value))
                .list(parts)
                .finish();
    }

    /// The ranges in which columns lie where this condition holds.
    public List<ColumnRanges> impliedRanges(List<Column> columns) {
        return ImpliedRanges.of(this, columns);
    }

    /// Appends the expression.
    public BytesWriter writeTo(BytesWriter out) {
        return Formats.writeAll(
                Values.write(out.choice(OPS, op), value),
                operands,
                operand -> operand.writeTo(out));
    }

    /// Reads what [#writeTo] wrote.
    public static Expr read(BytesReader in) {
        Op op = in.choice(OPS);
        Object value = Objects.requireNonNull(Values.read(in));
        return new Expr(op, Formats.readAll(in, Expr::read), value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Expr that
                && op == that.op
                && value.equals(that.value)
                && operands.equals(that.operands);
    }

    @Override
    public int hashCode() {
        return Objects.hash(op.name(), value, operands);
    }

    @Override
    public String toString() {
        return op == Op.EXACT_TIME
                ? operands.getFirst().toString()
                : operands.isEmpty()
                        ? value.toString()
                        : operands.stream()
                                .limit(4)
                                .map(Expr::toString)
                                .collect(
                                        Collectors.joining(
                                                ", ",
                                                op.name().toLowerCase(Locale.ROOT) + "(",
                                                ")"));
    }
}
