package dev.quorate.tables.relation;

import dev.quorate.api.Outcome;
import dev.quorate.internal.tables.ComponentValues;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.IntPredicate;
import java.util.function.LongBinaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An [Expr] whose types are checked and whose columns are positions.
///
/// @param column the position if it is only a column; otherwise -1
record Evaluator(Expr source, ValueType type, int column, Body body) {
    /// Computes the value.
    interface Body {
        @Nullable Object valueOf(RowValues row);
    }

    static Evaluator of(Expr expr, List<Column> columns) {
        if (expr.op == Expr.Op.COLUMN) {
            int position = Column.indexOf(columns, (String) expr.value);
            return new Evaluator(
                    expr, columns.get(position).type(), position, row -> row.get(position));
        }
        List<Evaluator> operands = new ArrayList<>(expr.operands.size());
        for (Expr operand : expr.operands) {
            operands.add(of(operand, columns));
        }
        return switch (expr.op) {
            case COLUMN, CONSTANT -> computed(expr, ValueType.of(expr.value), _ -> expr.value);
            case PLUS, MINUS, TIMES -> arithmetic(expr, operands);
            case DIVIDED ->
                    binary(
                            expr,
                            ValueType.DOUBLE,
                            operands.stream().map(Evaluator::requireNumber).toList(),
                            (a, b) -> real(a) / real(b));
            case FLOOR ->
                    binary(
                            expr,
                            ValueType.LONG,
                            all(operands, ValueType.LONG),
                            (a, b) -> floor((Long) a, (Long) b));
            case DECIMAL ->
                    unary(
                            expr,
                            ValueType.DECIMAL,
                            operands.getFirst().require(ValueType.LONG),
                            Values::decimal);
            case EQ -> comparison(expr, operands, order -> order == 0);
            case NE -> comparison(expr, operands, order -> order != 0);
            case LT -> comparison(expr, operands, order -> order < 0);
            case LE -> comparison(expr, operands, order -> order <= 0);
            case GT -> comparison(expr, operands, order -> order > 0);
            case GE -> comparison(expr, operands, order -> order >= 0);
            case AND -> junction(expr, operands, /* decisive= */ false);
            case OR -> junction(expr, operands, /* decisive= */ true);
            case NOT ->
                    unary(
                            expr,
                            ValueType.BOOLEAN,
                            operands.getFirst().require(ValueType.BOOLEAN),
                            value -> !(Boolean) value);
            case IS_NULL ->
                    computed(
                            expr,
                            ValueType.BOOLEAN,
                            row -> operands.getFirst().valueOf(row) == null);
            case LIKE ->
                    binary(
                            expr,
                            ValueType.BOOLEAN,
                            all(operands, ValueType.STRING),
                            (text, pattern) -> matches((String) text, (String) pattern));
            case IN -> membership(expr, operands);
            case CONTAINS_ANY -> containment(expr, operands, columns);
            case EXACT_TIME -> exactTime(expr, operands.getFirst().require(ValueType.LONG));
            case CALENDAR_FLOOR -> calendarFloor(expr, operands, /* unitMillis= */ 1);
            case DATE_FLOOR -> calendarFloor(expr, operands, Duration.ofDays(1).toMillis());
            case IF ->
                    choice(
                            expr,
                            operands.getFirst().require(ValueType.BOOLEAN),
                            operands.get(1),
                            operands.get(2));
        };
    }

    private static Evaluator arithmetic(Expr expr, List<Evaluator> operands) {
        if (expr.op == Expr.Op.PLUS) {
            return arithmetic(expr, operands, Math::addExact, BigDecimal::add, Double::sum);
        }
        return expr.op == Expr.Op.MINUS
                ? arithmetic(
                        expr, operands, Math::subtractExact, BigDecimal::subtract, (a, b) -> a - b)
                : arithmetic(
                        expr, operands, Math::multiplyExact, BigDecimal::multiply, (a, b) -> a * b);
    }

    @Nullable Object valueOf(RowValues row) {
        return body.valueOf(row);
    }

    Evaluator require(ValueType needed) {
        return check(type == needed, needed.name());
    }

    Evaluator requireNumber() {
        return check(type.isNumeric(), "a number");
    }

    Evaluator requireOrdered() {
        return check(
                type.isOrdered(),
                type == ValueType.LIST
                        ? "contains() is its only test, and a type with an order"
                        : "a type with an order");
    }

    private Evaluator check(boolean holds, String needed) {
        if (!holds) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    source.toString(),
                    "it is of type " + type + ", but " + needed + " is needed");
        }
        return this;
    }

    private static List<Evaluator> all(List<Evaluator> operands, ValueType needed) {
        return operands.stream().map(operand -> operand.require(needed)).toList();
    }

    private static Evaluator computed(Expr expr, ValueType type, Body body) {
        return new Evaluator(expr, type, -1, body);
    }

    private static double real(Object number) {
        return ((Number) number).doubleValue();
    }

    private static long floor(long value, long width) {
        return Math.subtractExact(value, Math.floorMod(value, width));
    }

    private static Evaluator unary(
            Expr expr, ValueType type, Evaluator operand, UnaryOperator<Object> function) {
        return computed(
                expr,
                type,
                row -> {
                    Object value = operand.valueOf(row);
                    return value == null ? null : function.apply(value);
                });
    }

    private static Evaluator binary(
            Expr expr, ValueType type, List<Evaluator> operands, BinaryOperator<Object> function) {
        Body left = operands.getFirst().body;
        Body right = operands.getLast().body;
        return computed(
                expr,
                type,
                row -> {
                    Object a = left.valueOf(row);
                    Object b = a == null ? null : right.valueOf(row);
                    try {
                        return a == null || b == null ? null : function.apply(a, b);
                    } catch (ArithmeticException _) {
                        throw overflow(expr, "result");
                    }
                });
    }

    /// The caller gets the same exception, whichever node computes the value.
    static QueryFailure overflow(Expr expr, String what) {
        return QueryFailure.permanent(
                Outcome.Code.QUERY_FAILED,
                expr + ": the " + what + " exceeds 64 bits; use asDecimal()");
    }

    private static Evaluator exactTime(Expr expr, Evaluator time) {
        return computed(
                expr,
                ValueType.DECIMAL,
                row ->
                        time.valueOf(row) instanceof Long millis
                                ? ComponentValues.exactMillis(millis, row.nanosOf(time.column))
                                : null);
    }

    private static Evaluator calendarFloor(Expr expr, List<Evaluator> operands, long unitMillis) {
        CalendarPeriods periods =
                new CalendarPeriods(
                        ChronoUnit.valueOf((String) operands.get(1).source.value),
                        ZoneId.of((String) operands.get(2).source.value));
        return binary(
                expr,
                ValueType.LONG,
                List.of(operands.getFirst().require(ValueType.LONG), operands.get(1)),
                (time, _) ->
                        periods.startOf(Math.multiplyExact((Long) time, unitMillis)) / unitMillis);
    }

    private static ValueType widest(Evaluator left, Evaluator right) {
        if (left.requireNumber().type == right.requireNumber().type) {
            return left.type;
        }
        return left.type == ValueType.DOUBLE || right.type == ValueType.DOUBLE
                ? ValueType.DOUBLE
                : ValueType.DECIMAL;
    }

    private static Evaluator arithmetic(
            Expr expr,
            List<Evaluator> operands,
            LongBinaryOperator integers,
            BinaryOperator<BigDecimal> decimals,
            DoubleBinaryOperator reals) {
        ValueType type = widest(operands.getFirst(), operands.getLast());
        if (type == ValueType.LONG) {
            return binary(expr, type, operands, (a, b) -> integers.applyAsLong((Long) a, (Long) b));
        }
        return type == ValueType.DECIMAL
                ? binary(
                        expr,
                        type,
                        operands,
                        (a, b) -> decimals.apply(Values.decimal(a), Values.decimal(b)))
                : binary(expr, type, operands, (a, b) -> reals.applyAsDouble(real(a), real(b)));
    }

    private void requireComparable(Evaluator other) {
        if (!requireOrdered().type.isNumeric() || !other.type.isNumeric()) {
            require(other.type);
        }
    }

    private static Evaluator comparison(Expr expr, List<Evaluator> operands, IntPredicate holds) {
        Evaluator left = operands.getFirst();
        Evaluator right = operands.getLast();
        left.requireComparable(right);
        if (left.isIntegerColumn() && right.isIntegerColumn()) {
            return computed(
                    expr,
                    ValueType.BOOLEAN,
                    row ->
                            row.isNull(left.column) || row.isNull(right.column)
                                    ? null
                                    : (Object)
                                            holds.test(
                                                    compareTimes(row, left.column, right.column)));
        }
        return binary(
                expr, ValueType.BOOLEAN, operands, (a, b) -> holds.test(Values.compare(a, b)));
    }

    private boolean isIntegerColumn() {
        return column >= 0 && type == ValueType.LONG;
    }

    /// Other integers have no nanoseconds.
    private static int compareTimes(RowValues row, int left, int right) {
        int order = Long.compare(row.getLong(left), row.getLong(right));
        return order != 0 ? order : Integer.compare(row.nanosOf(left), row.nanosOf(right));
    }

    private static Evaluator membership(Expr expr, List<Evaluator> operands) {
        Set<Object> constants = constantsFor(operands.getFirst(), operands);
        return unary(expr, ValueType.BOOLEAN, operands.getFirst(), constants::contains);
    }

    private static Evaluator containment(
            Expr expr, List<Evaluator> operands, List<Column> columns) {
        Evaluator list = operands.getFirst().require(ValueType.LIST);
        Evaluator element =
                computed(list.source, columns.get(list.column).element().type(), _ -> null);
        Set<Object> constants = constantsFor(element, operands);
        return unary(
                expr,
                ValueType.BOOLEAN,
                list,
                all -> ((List<?>) all).stream().anyMatch(constants::contains));
    }

    private static Set<Object> constantsFor(Evaluator value, List<Evaluator> operands) {
        Set<Object> constants = new TreeSet<>(Values::compare);
        for (Evaluator constant : operands.subList(1, operands.size())) {
            value.requireComparable(constant);
            constants.add(constant.source.value);
        }
        return constants;
    }

    private static Evaluator junction(Expr expr, List<Evaluator> operands, boolean decisive) {
        Body[] parts =
                all(operands, ValueType.BOOLEAN).stream().map(Evaluator::body).toArray(Body[]::new);
        return computed(
                expr,
                ValueType.BOOLEAN,
                row -> {
                    boolean isUnknown = false;
                    for (Body part : parts) {
                        Object value = part.valueOf(row);
                        if (value instanceof Boolean truth && truth == decisive) {
                            return decisive;
                        }
                        isUnknown |= value == null;
                    }
                    return isUnknown ? null : (Object) !decisive;
                });
    }

    private static Evaluator choice(
            Expr expr, Evaluator condition, Evaluator then, Evaluator otherwise) {
        ValueType type =
                then.type == otherwise.type && then.type != ValueType.LIST
                        ? then.type
                        : widest(then, otherwise);
        return computed(
                expr,
                type,
                row -> {
                    Evaluator chosen =
                            condition.valueOf(row) instanceof Boolean holds && holds
                                    ? then
                                    : otherwise;
                    Object value = chosen.valueOf(row);
                    if (value == null || chosen.type == type) {
                        return value;
                    }
                    return type == ValueType.DOUBLE ? (Object) real(value) : Values.decimal(value);
                });
    }

    /// Returns only to the last `%`, so the time is at most the product of the lengths.
    private static boolean matches(String text, String pattern) {
        int at = 0;
        int next = 0;
        int afterWildcard = -1;
        int resumeAt = 0;
        while (at < text.length()) {
            int wanted = next < pattern.length() ? pattern.charAt(next) : -1;
            if (wanted == '%') {
                afterWildcard = ++next;
                resumeAt = at;
            } else if (wanted == '_' || wanted == text.charAt(at)) {
                at += wanted == '_' ? Character.charCount(text.codePointAt(at)) : 1;
                next++;
            } else if (afterWildcard >= 0) {
                next = afterWildcard;
                resumeAt += Character.charCount(text.codePointAt(resumeAt));
                at = resumeAt;
            } else {
                return false;
            }
        }
        return pattern.substring(next).chars().allMatch(rest -> rest == '%');
    }
}
