package dev.quorate.tables.relation;

import dev.quorate.tables.InvalidInput;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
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

    private static final Set<Expr.Op> FLOORS =
            Set.of(Expr.Op.FLOOR, Expr.Op.CALENDAR_FLOOR, Expr.Op.DATE_FLOOR);

    /// The unit of a computed column without a class, which may be any.
    private static final String UNDECLARED = "undeclared";

    private TypedConstants() {}

    /// @param origins by the names of the columns
    static void check(Expr expr, Function<String, @Nullable ColumnOrigin> origins) {
        if (expr.operands.isEmpty()) {
            return;
        }
        expr.operands.forEach(operand -> check(operand, origins));
        List<Expr> constants =
                expr.operands.stream().filter(one -> one.op == Expr.Op.CONSTANT).toList();
        requireSameUnit(expr, origins);
        requireInstant(expr, origins);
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

    /// The same expression, in which the calendar periods of local dates and times ignore the zone.
    static Expr withLocalPeriods(Expr expr, Function<String, @Nullable ColumnOrigin> origins) {
        Set<String> units =
                expr.op == Expr.Op.CALENDAR_FLOOR
                        ? unitsOf(expr.operands.getFirst(), origins)
                        : Set.of();
        boolean isDate = units.equals(Set.of(LocalDate.class.getSimpleName()));
        if (!isDate && !units.equals(Set.of(LocalDateTime.class.getSimpleName()))) {
            return expr.map(operand -> withLocalPeriods(operand, origins));
        }
        Expr time = withLocalPeriods(expr.operands.getFirst(), origins);
        ChronoUnit unit = ChronoUnit.valueOf((String) expr.operands.get(1).value);
        return isDate ? time.dateFloorTo(unit) : time.floorTo(unit, ZoneOffset.UTC);
    }

    /// The periods of a zone are those of instants.
    private static void requireInstant(
            Expr expr, Function<String, @Nullable ColumnOrigin> origins) {
        if (expr.op != Expr.Op.CALENDAR_FLOOR) {
            return;
        }
        Set<String> units = new TreeSet<>(unitsOf(expr.operands.getFirst(), origins));
        units.removeAll(Set.of(Instant.class.getSimpleName(), UNDECLARED));
        if (expr.operands.getLast().value.equals(ZoneOffset.UTC.getId())) {
            units.remove(LocalDateTime.class.getSimpleName());
        }
        if (!units.isEmpty()) {
            throw refused(
                    expr,
                    "a zone does not apply to "
                            + units
                            + "; compute the period of a local date or time in with(), and that of"
                            + " a duration with a fixed width");
        }
    }

    /// The keys of a join must count the same thing.
    static void checkKeys(String leftKey, PlanNode left, String rightKey, PlanNode right) {
        Set<String> units = new TreeSet<>(unitsOf(ColumnOrigin.of(left, leftKey)));
        units.addAll(unitsOf(ColumnOrigin.of(right, rightKey)));
        if (units.size() > 1) {
            throw otherKinds(Expr.column(leftKey).eq(Expr.column(rightKey)), units);
        }
    }

    /// Two columns of times must count the same thing. A duration may be added to any time that
    /// counts milliseconds.
    private static void requireSameUnit(
            Expr expr, Function<String, @Nullable ColumnOrigin> origins) {
        boolean isSum = expr.op == Expr.Op.PLUS || expr.op == Expr.Op.MINUS;
        if ((!isSum && !ORDERS.contains(expr.op) && !EQUALITIES.contains(expr.op))
                || expr.columns().size() <= 1) {
            return;
        }
        Set<String> units = new TreeSet<>();
        expr.operands.forEach(operand -> units.addAll(unitsOf(operand, origins)));
        if (units.size() > 1 && (!isSum || units.contains(LocalDate.class.getSimpleName()))) {
            throw otherKinds(expr, units);
        }
    }

    /// A column keeps its unit when a constant is added, and when it is rounded.
    private static Set<String> unitsOf(
            Expr operand, Function<String, @Nullable ColumnOrigin> origins) {
        if (operand.op == Expr.Op.COLUMN) {
            return unitsOf(origins.apply((String) operand.value));
        }
        boolean isShifted =
                (operand.op == Expr.Op.PLUS || operand.op == Expr.Op.MINUS)
                        && operand.operands.getLast().op == Expr.Op.CONSTANT;
        return isShifted || FLOORS.contains(operand.op)
                ? unitsOf(operand.operands.getFirst(), origins)
                : Set.of();
    }

    private static Set<String> unitsOf(@Nullable ColumnOrigin origin) {
        Set<String> units = new TreeSet<>();
        for (Class<?> type : origin == null ? Set.<Class<?>>of() : origin.classes()) {
            if (INSTANTS.contains(type) || OTHER_TIMES.contains(type)) {
                units.add((INSTANTS.contains(type) ? Instant.class : type).getSimpleName());
            } else if (type == Object.class) {
                units.add(UNDECLARED);
            }
        }
        return units;
    }

    private static InvalidInput otherKinds(Expr expr, Set<String> units) {
        return refused(
                expr,
                "it mixes times of the kinds "
                        + units
                        + "; compute a column of the same kind, and declare its class");
    }

    /// Whether its result depends on the fractions of a millisecond, which only a scan's own rows
    /// have.
    static boolean needsNanos(Expr expr) {
        if (expr.operands.isEmpty()) {
            return false;
        }
        if (expr.operands.getFirst().op != Expr.Op.EXACT_TIME) {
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
        if (expr.op == Expr.Op.PLUS
                || expr.op == Expr.Op.MINUS
                || expr.operands.getFirst().op == Expr.Op.MINUS) {
            throw refused(
                    expr,
                    "arithmetic has only the column's whole numbers; compare the column itself with"
                            + " a time, or give a number such as toMillis()");
        }
        if (!classes.contains(given)
                && !(INSTANTS.contains(given) && classes.stream().anyMatch(INSTANTS::contains))) {
            throw refused(
                    expr,
                    "a constant of %s does not fit %s"
                            .formatted(
                                    given.getSimpleName(),
                                    classes.isEmpty() || classes.contains(Object.class)
                                            ? "a column of unknown unit; give a number, such as"
                                                    + " toEpochMilli() or toEpochDay(), or declare"
                                                    + " the class if it is a computed column of the"
                                                    + " table"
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
                                ? other == Expr.Op.COLUMN || other == Expr.Op.DATE_FLOOR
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
