package dev.quorate.indexes.replica;

import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.ValueType;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.UUID;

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
                    LocalDate.class);

    private static final int SHAPE_DEPTH_MAX = 32;

    private ColumnValues() {}

    /// Whether a column can hold the components of a class.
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
            case APPROXIMATION -> false;
        };
    }

    /// The classes that fit, for errors.
    static String fitting(ValueType column) {
        return switch (column) {
            case LONG ->
                    "an integer, Instant, OffsetDateTime, ZonedDateTime, Duration or LocalDate";
            case DOUBLE -> "a double, float or integer";
            case DECIMAL -> "a BigDecimal or integer";
            case STRING -> "a String, UUID or enum";
            case BOOLEAN -> "a boolean";
            case BYTES -> "a byte[]";
            case VECTOR -> "a float[] or double[]";
            case SHAPE -> "a String in well-known text, such as POINT (10.7 59.9)";
            case APPROXIMATION -> "nothing";
        };
    }

    /// The value of a column. Times become milliseconds since the epoch, and dates days.
    ///
    /// @throws InvalidInput if it does not fit
    static Object of(Column column, Object component) {
        try {
            return column.accept(
                    switch (component) {
                        case String text when column.type() == ValueType.SHAPE ->
                                shapeOf(column, text);
                        case Instant time -> time.toEpochMilli();
                        case OffsetDateTime time -> time.toInstant().toEpochMilli();
                        case ZonedDateTime time -> time.toInstant().toEpochMilli();
                        case Duration span -> span.toMillis();
                        case LocalDate date -> date.toEpochDay();
                        case Enum<?> constant -> constant.name();
                        case UUID id -> id.toString();
                        case double[] vector -> floats(vector);
                        default -> component;
                    });
        } catch (ArithmeticException _) {
            throw new InvalidInput(
                    InvalidInput.Problem.OUT_OF_RANGE,
                    column.name(),
                    component + " does not fit 64 bits of milliseconds");
        }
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
