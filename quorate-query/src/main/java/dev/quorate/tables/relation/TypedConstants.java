package dev.quorate.tables.relation;

import dev.quorate.tables.InvalidInput;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Refuses constants that a column of entities can hold, but never means: a misspelt name of an
/// enum constant, or an instant beside a column of days. Both would silently give wrong rows.
final class TypedConstants {
    private static final Set<Class<?>> INSTANTS =
            Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class);
    private static final Set<Class<?>> OTHER_TIMES =
            Set.of(LocalDate.class, LocalDateTime.class, Duration.class);
    private static final Set<Expr.Op> EQUALITIES =
            Set.of(Expr.Op.EQ, Expr.Op.NE, Expr.Op.IN, Expr.Op.CONTAINS_ANY);
    private static final Set<Expr.Op> ORDERS =
            Set.of(Expr.Op.LT, Expr.Op.LE, Expr.Op.GT, Expr.Op.GE);

    private TypedConstants() {}

    /// @param origins by the names of the columns
    static void check(Expr expr, Function<String, @Nullable ColumnOrigin> origins) {
        expr.operands.forEach(operand -> check(operand, origins));
        List<Expr> constants =
                expr.operands.stream().filter(one -> one.op == Expr.Op.CONSTANT).toList();
        requireSameUnit(expr, origins);
        if (constants.isEmpty() || expr.op == Expr.Op.IF) {
            return;
        }
        Set<Class<?>> classes = new HashSet<>();
        for (String name : expr.columns()) {
            ColumnOrigin origin = origins.apply(name);
            classes.addAll(origin == null ? Set.of() : origin.classes());
        }
        boolean isColumn = expr.operands.stream().anyMatch(one -> one.op == Expr.Op.COLUMN);
        boolean isEnum = isColumn && !classes.isEmpty() && classes.stream().allMatch(Class::isEnum);
        Set<String> names = isEnum ? namesIn(classes) : Set.of();
        for (Expr constant : constants) {
            if (INSTANTS.contains(constant.given) || OTHER_TIMES.contains(constant.given)) {
                requireSameTime(expr, constant.given, classes);
            } else if (constant.given.isEnum() && ORDERS.contains(expr.op)) {
                throw refused(
                        expr, "enum constants are compared by name, not by position; use in()");
            } else if (isEnum && constant.given.isEnum() && !classes.contains(constant.given)) {
                throw refused(
                        expr,
                        "the column has no " + constant.given.getSimpleName() + ", only " + names);
            } else if (isEnum
                    && EQUALITIES.contains(expr.op)
                    && !names.contains(constant.value.toString())) {
                throw refused(expr, "there is no constant " + constant.value + ", only " + names);
            }
        }
    }

    /// Two columns of times must count the same thing.
    private static void requireSameUnit(
            Expr expr, Function<String, @Nullable ColumnOrigin> origins) {
        Set<String> units = new TreeSet<>();
        for (Expr operand :
                ORDERS.contains(expr.op) || EQUALITIES.contains(expr.op)
                        ? expr.operands
                        : List.<Expr>of()) {
            ColumnOrigin origin =
                    operand.op == Expr.Op.COLUMN ? origins.apply((String) operand.value) : null;
            for (Class<?> type : origin == null ? Set.<Class<?>>of() : origin.classes()) {
                if (INSTANTS.contains(type) || OTHER_TIMES.contains(type)) {
                    units.add((INSTANTS.contains(type) ? Instant.class : type).getSimpleName());
                }
            }
        }
        if (units.size() > 1 && expr.columns().size() > 1) {
            throw refused(
                    expr,
                    "it compares times of the kinds "
                            + units
                            + "; compute a column of the same kind");
        }
    }

    /// Whether its result depends on the fractions of a millisecond, which only a scan's own rows
    /// have.
    static boolean needsNanos(Expr expr) {
        if (expr.operands.isEmpty() || expr.operands.getFirst().op != Expr.Op.EXACT_TIME) {
            return expr.operands.stream().anyMatch(TypedConstants::needsNanos);
        }
        Expr bound = expr.operands.getLast();
        // a negative duration is rounded up
        return (expr.op != Expr.Op.GE && expr.op != Expr.Op.LT)
                || !(bound.value instanceof BigDecimal millis)
                || millis.stripTrailingZeros().scale() > 0
                || (bound.given == Duration.class && millis.signum() <= 0);
    }

    private static Set<String> namesIn(Set<Class<?>> enums) {
        Set<String> names = new TreeSet<>();
        for (Class<?> type : enums) {
            for (Object constant : type.getEnumConstants()) {
                names.add(((Enum<?>) constant).name());
            }
        }
        return names;
    }

    private static void requireSameTime(Expr expr, Class<?> given, Set<Class<?>> classes) {
        if (!classes.contains(given)
                && !(INSTANTS.contains(given) && classes.stream().anyMatch(INSTANTS::contains))) {
            throw refused(
                    expr,
                    "a constant of %s does not fit %s"
                            .formatted(
                                    given.getSimpleName(),
                                    classes.isEmpty() || classes.contains(Object.class)
                                            ? "a column of unknown unit; give a number, such as"
                                                  + " toEpochMilli(), or declare the class if it is"
                                                  + " a computed column of the table"
                                            : classes.stream()
                                                            .map(Class::getSimpleName)
                                                            .sorted()
                                                            .toList()
                                                    + "; give one of the component's class"));
        }
        Expr.Op other = expr.operands.getFirst().op;
        boolean isExact =
                (ORDERS.contains(expr.op) || EQUALITIES.contains(expr.op))
                        && (given == LocalDate.class
                                ? other == Expr.Op.COLUMN
                                : other == Expr.Op.EXACT_TIME
                                        || other == Expr.Op.FLOOR
                                        || other == Expr.Op.CALENDAR_FLOOR);
        if (!isExact) {
            throw refused(
                    expr,
                    "arithmetic and lists have only the column's whole numbers; compare the column"
                            + " itself with a time, or give a number such as toEpochMilli()");
        }
    }

    private static InvalidInput refused(Expr expr, String detail) {
        return new InvalidInput(InvalidInput.Problem.WRONG_TYPE, expr.toString(), detail);
    }
}
