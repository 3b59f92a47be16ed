package dev.quorate.internal.json;

/// What the JSON of a request may contain.
public final class InputLimits {
    /// Most digits of a number, and its largest scale in either direction.
    public static final int NUMBER_DIGITS = 1_000;

    /// Most keys with the same hash code in one set or map.
    public static final int EQUAL_HASH_CODES = 1_000;

    private InputLimits() {}
}
