package dev.quorate.internal.json;

import dev.quorate.internal.types.PrintableText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/// Decides whether the text of a JSON scalar fits a Java type without change, and whether
/// arithmetic on it is cheap: adding 1 to `1e99999999` needs a hundred million digits.
final class InputScalars {
    static final int DIGITS_MAX = InputLimits.NUMBER_DIGITS;

    /// With room for a sign, a point and an exponent.
    private static final int LENGTH_MAX = DIGITS_MAX + 16;

    private static final int NANO_DIGITS = 9;
    private static final int SHOWN_LENGTH_MAX = 40;
    private static final Pattern NOT_FINITE = Pattern.compile("NaN|-?(Infinity|INF)");
    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d++(\\.\\d*+)?([eE][+-]?\\d++)?");
    private static final Pattern BOOLEAN = Pattern.compile("(?i)true|false|0|1");
    private static final Pattern DATE_WITH_TIME = Pattern.compile("[\\d-]++T\\d.*");

    private InputScalars() {}

    /// Checks a value, an element of an array, or the key of a map.
    ///
    /// @throws IllegalArgumentException if it does not fit, or is a [NumberTooLarge]
    static void require(Class<?> type, String written) {
        String text = written.trim();
        boolean fits;
        try {
            fits =
                    switch (type.getSimpleName()) {
                        case "byte", "Byte" -> isInteger(text, Byte.SIZE);
                        case "short", "Short" -> isInteger(text, Short.SIZE);
                        case "int", "Integer", "OptionalInt", "AtomicInteger" ->
                                isInteger(text, Integer.SIZE);
                        case "long", "Long", "OptionalLong", "AtomicLong" ->
                                isInteger(text, Long.SIZE);
                        case "BigInteger" -> isInteger(text, Integer.MAX_VALUE);
                        case "BigDecimal" -> {
                            var _ = bounded(text);
                            yield true;
                        }
                        case "float", "Float" -> isReal(text, BigDecimal::floatValue);
                        case "double", "Double", "OptionalDouble" ->
                                isReal(text, BigDecimal::doubleValue);
                        case "Number" ->
                                isReal(text, BigDecimal::doubleValue)
                                        || text.chars().skip(1).allMatch(Character::isDigit);
                        case "boolean", "Boolean", "AtomicBoolean" ->
                                BOOLEAN.matcher(text).matches();
                        case "char", "Character" -> written.length() == 1;
                        case "LocalDate" -> isTime(text) && !DATE_WITH_TIME.matcher(text).matches();
                        default -> !type.getPackageName().equals("java.time") || isTime(text);
                    };
        } catch (NumberFormatException _) {
            fits = false;
        }
        if (!fits) {
            throw misfit(type, written);
        }
    }

    /// Parses a number.
    ///
    /// @throws NumberTooLarge if it exceeds the limits
    static BigDecimal bounded(String text) {
        BigDecimal number = text.length() > LENGTH_MAX ? null : new BigDecimal(text);
        if (number == null
                || number.precision() > DIGITS_MAX
                || Math.abs((long) number.scale()) > DIGITS_MAX) {
            throw new NumberTooLarge();
        }
        return number;
    }

    static IllegalArgumentException misfit(Class<?> type, String text) {
        return new IllegalArgumentException(
                "\"%s\" does not fit the type %s"
                        .formatted(
                                PrintableText.line(
                                        text.substring(
                                                0, Math.min(text.length(), SHOWN_LENGTH_MAX))),
                                type.getSimpleName()));
    }

    private static boolean isInteger(String text, int bits) {
        BigDecimal number = bounded(text);
        return number.scale() == 0 && number.unscaledValue().bitLength() < bits;
    }

    /// Rounding is in the nature of these types; overflow and underflow are not.
    private static boolean isReal(String text, ToDoubleFunction<BigDecimal> round) {
        if (NOT_FINITE.matcher(text).matches()) {
            return true;
        }
        BigDecimal number = bounded(text);
        double rounded = round.applyAsDouble(number);
        return Double.isFinite(rounded) && (rounded != 0 || number.signum() == 0);
    }

    /// Jackson cuts a number of seconds to 64 bits, and to nanoseconds.
    private static boolean isTime(String text) {
        if (!NUMBER.matcher(text).matches()) {
            return text.length() <= LENGTH_MAX;
        }
        BigDecimal seconds = bounded(text);
        return seconds.toBigInteger().bitLength() < Long.SIZE
                && seconds.setScale(NANO_DIGITS, RoundingMode.DOWN).compareTo(seconds) == 0;
    }
}
