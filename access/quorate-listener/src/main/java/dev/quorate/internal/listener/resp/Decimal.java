package dev.quorate.internal.listener.resp;

import dev.quorate.types.Bytes;
import java.util.OptionalLong;

/// Decimal integers in Redis's syntax: no plus sign, no spaces, no leading zeros.
public final class Decimal {
    private static final int DIGITS_MAX = 20;

    private Decimal() {}

    /// Parses a signed 64-bit integer; empty if the text is not one in canonical form.
    public static OptionalLong parse(Bytes text) {
        int length = text.length();
        if (length == 0 || length > DIGITS_MAX) {
            return OptionalLong.empty();
        }
        boolean negative = text.at(0) == '-';
        int first = negative ? 1 : 0;
        if (first == length || (text.at(first) == '0' && length > 1)) {
            return OptionalLong.empty();
        }
        // accumulates negative values, because the range has one more of them
        long value = 0;
        for (int i = first; i < length; i++) {
            int digit = text.at(i) - '0';
            if (digit < 0 || digit > 9 || value < Long.MIN_VALUE / 10) {
                return OptionalLong.empty();
            }
            value *= 10;
            if (value < Long.MIN_VALUE + digit) {
                return OptionalLong.empty();
            }
            value -= digit;
        }
        if (!negative && value == Long.MIN_VALUE) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(negative ? value : -value);
    }
}
