package dev.quorate.internal.json;

import java.math.BigDecimal;

/// What the JSON of a request may contain.
public final class InputLimits {
    /// Most digits of a number, and its largest scale in either direction.
    public static final int NUMBER_DIGITS = 1_000;

    /// Most keys with the same hash code in one set or map.
    public static final int EQUAL_HASH_CODES = 1_000;

    private InputLimits() {}

    /// Whether arithmetic on a number would take too long.
    public static boolean isTooLong(BigDecimal number) {
        return Math.max(number.precision(), Math.abs((long) number.scale())) > NUMBER_DIGITS;
    }
}
