package dev.quorate.internal.indexes;

import dev.quorate.internal.tables.ComponentValues;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/// Turns components of stored values into the values of columns.
final class ColumnValues {
    private static final List<Class<?>> INTEGERS =
            List.of(Long.class, Integer.class, Short.class, Byte.class);
    private static final List<Class<?>> TIMES =
            List.of(
                    Instant.class,
                    OffsetDateTime.class,
                    ZonedDateTime.class,
                    Duration.class,
                    LocalDate.class,
                    LocalDateTime.class);

    private static final int SHAPE_DEPTH_MAX = 32;

    private ColumnValues() {}

    /// Whether a column can hold the components of a path.
    static boolean fits(Column column, ComponentPath path) {
        boolean isList = column.type() == ValueType.LIST;
        return path.types().stream()
                        .allMatch(one -> Collection.class.isAssignableFrom(one) == isList)
                && path.shown().stream().allMatch(one -> fits(column.element().type(), one));
    }

    static boolean fits(ValueType column, Class<?> type) {
        return switch (column) {
            case LONG -> INTEGERS.contains(type) || TIMES.contains(type);
            case DOUBLE -> INTEGERS.contains(type) || type == Double.class || type == Float.class;
            case DECIMAL -> INTEGERS.contains(type) || type == BigDecimal.class;
            case STRING -> type == String.class || type == UUID.class || type.isEnum();
            case BOOLEAN -> type == Boolean.class;
            case BYTES -> type == byte[].class;
            case VECTOR -> type == float[].class || type == double[].class;
            case SHAPE -> type == String.class;
            case APPROXIMATION, LIST -> false;
        };
    }

    /// The classes that fit, for errors.
    static String fitting(Column column) {
        return switch (column.type()) {
            case LONG ->
                    "an integer, Instant, OffsetDateTime, ZonedDateTime, LocalDateTime, LocalDate"
                            + " or Duration";
            case DOUBLE -> "a double, float or integer";
            case DECIMAL -> "a BigDecimal or integer";
            case STRING -> "a String, UUID or enum; for a list, use Column.strings";
            case BOOLEAN -> "a boolean";
            case BYTES -> "a byte[]";
            case VECTOR -> "a float[] or double[]";
            case SHAPE -> "a String in well-known text, such as POINT (10.7 59.9)";
            case APPROXIMATION -> "nothing";
            case LIST ->
                    "a List or Set in which each element is "
                            + fitting(column.element()).replaceFirst(";.*", "");
        };
    }

    /// The value of a column; see [ComponentValues#ofComponent].
    ///
    /// @throws InvalidInput if it does not fit
    static Object of(Column column, Object component) {
        return column.accept(
                switch (component) {
                    case String text when column.type() == ValueType.SHAPE -> shapeOf(column, text);
                    case double[] vector -> floats(vector);
                    case Collection<?> all when column.type() == ValueType.LIST ->
                            listOf(column, all);
                    default -> ComponentValues.ofComponent(column.name(), component);
                });
    }

    /// A set is sorted, since the order of a hash set differs from JVM to JVM.
    private static List<Object> listOf(Column column, Collection<?> all) {
        Stream<Object> elements =
                all.stream().filter(Objects::nonNull).map(one -> of(column.element(), one));
        return (all instanceof Set ? elements.sorted(Values::compare) : elements).toList();
    }

    /// Parsing recurses, so without a limit the result would depend on the thread's stack.
    private static Object shapeOf(Column column, String text) {
        int depth = 0;
        for (int at = 0; at < text.length(); at++) {
            depth += text.charAt(at) == '(' ? 1 : text.charAt(at) == ')' ? -1 : 0;
            if (depth > SHAPE_DEPTH_MAX) {
                throw new InvalidInput(
                        InvalidInput.Problem.OUT_OF_RANGE,
                        column.name(),
                        "the shape has more than "
                                + SHAPE_DEPTH_MAX
                                + " levels of parentheses: flatten its collections");
            }
        }
        return Shapes.parse(column.name(), text);
    }

    private static float[] floats(double[] vector) {
        float[] floats = new float[vector.length];
        for (int i = 0; i < floats.length; i++) {
            floats[i] = (float) vector[i];
        }
        return floats;
    }

    /// The column `_element` for keys of a class. Other keys than these stay encoded, and keep
    /// their order.
    static Column elementOf(Class<?> keys) {
        Class<?> type = MethodType.methodType(keys).wrap().returnType();
        return Column.of(
                Column.ELEMENT,
                INTEGERS.contains(type) || type == LocalDate.class
                        ? ValueType.LONG
                        : fits(ValueType.STRING, type) ? ValueType.STRING : ValueType.BYTES);
    }
}
