package dev.quorate.tables;

import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import java.util.List;
import org.locationtech.jts.geom.Geometry;

/// The type of a column or an expression, with the class of its values. Any value may be null. The
/// order is part of the formats: append only.
public enum ValueType {
    /// [Long]; also dates and times.
    LONG(Long.class),
    /// [Double].
    DOUBLE(Double.class),
    /// [BigDecimal].
    DECIMAL(BigDecimal.class),
    /// [String].
    STRING(String.class),
    /// [Boolean].
    BOOLEAN(Boolean.class),
    /// [Bytes].
    BYTES(Bytes.class),
    /// An array of `float`.
    VECTOR(float[].class),
    /// A [Geometry] in degrees of longitude and latitude.
    SHAPE(Geometry.class),
    /// An [Approximation]; only in results.
    APPROXIMATION(Approximation.class),

    /// A [List] of strings or of integers; only in tables of entities.
    LIST(List.class);

    static final List<ValueType> ALL = List.of(values());

    private final Class<?> valueClass;

    ValueType(Class<?> valueClass) {
        this.valueClass = valueClass;
    }

    /// The type of a value.
    ///
    /// @throws InvalidInput if it has none
    public static ValueType of(Object value) {
        for (ValueType type : ALL) {
            if (type.isInstance(value)) {
                return type;
            }
        }
        throw new InvalidInput(
                InvalidInput.Problem.WRONG_TYPE,
                "value",
                "a "
                        + value.getClass().getSimpleName()
                        + " is of no column type; store dates and times as numbers");
    }

    boolean isInstance(Object value) {
        return valueClass.isInstance(value);
    }

    /// Whether arithmetic applies.
    public boolean isNumeric() {
        return this == LONG || this == DOUBLE || this == DECIMAL;
    }

    /// Whether values can be sorted, grouped and joined.
    public boolean isOrdered() {
        return this != VECTOR && this != SHAPE && this != APPROXIMATION && this != LIST;
    }
}
