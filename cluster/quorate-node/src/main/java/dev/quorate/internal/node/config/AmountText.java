package dev.quorate.internal.node.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads durations and sizes as people type them, and as Quorate prints them.
final class AmountText {
    /// A number, perhaps with commas between thousands or a fraction, and its unit.
    private static final Pattern PART =
            Pattern.compile(
                    "\\G\\s*(\\d{1,3}(?:,\\d{3}){1,4}|\\d{1,15})(\\.\\d{1,9})?\\s*([a-z]*)");

    private static final long SECOND = 1_000;

    private AmountText() {}

    /// A duration such as `400ms`, `1.5h`, `1h30m`, `10 minutes` or `PT3S`; -1 for any other text.
    static long millis(String text) {
        if (!text.startsWith("P") && !text.startsWith("p")) {
            return sum(text, AmountText::millisOf, Integer.MAX_VALUE);
        }
        try {
            return Duration.parse(text).toMillis();
        } catch (DateTimeParseException | ArithmeticException _) {
            return -1;
        }
    }

    /// A size such as `512`, `2GB`, `2Gi` or `1.5 GiB`; -1 for any other text. Units with `i` are
    /// powers of 1,024, the others of 1,000.
    static long bytes(String text) {
        return sum(text, AmountText::bytesOf, 1);
    }

    /// @param factors -1 for an unknown unit
    private static long sum(String text, ToLongFunction<String> factors, int partsMax) {
        String plain = text.strip().toLowerCase(Locale.ROOT);
        Matcher part = PART.matcher(plain);
        BigDecimal sum = BigDecimal.ZERO;
        int end = 0;
        long previous = Long.MAX_VALUE;
        for (int parts = 0; parts < partsMax && part.find(); parts++) {
            long factor = factors.applyAsLong(part.group(3));
            // units descend, so `30m1h` and `1h1h` are typing errors
            if (factor < 0 || factor >= previous) {
                return -1;
            }
            previous = factor;
            String number = part.group(1).replace(",", "") + Objects.toString(part.group(2), "");
            sum = sum.add(new BigDecimal(number).multiply(BigDecimal.valueOf(factor)));
            end = part.end();
        }
        BigInteger whole = sum.toBigInteger();
        return end == 0 || end < plain.length() || whole.bitLength() >= Long.SIZE
                ? -1
                : whole.longValue();
    }

    private static long millisOf(String unit) {
        return switch (unit) {
            case "ms", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> SECOND;
            case "m", "min", "mins", "minute", "minutes" -> 60 * SECOND;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600 * SECOND;
            case "d", "day", "days" -> 86_400 * SECOND;
            case "w", "week", "weeks" -> 7 * 86_400 * SECOND;
            default -> -1;
        };
    }

    private static long bytesOf(String unit) {
        if (unit.matches("b?|bytes?")) {
            return 1;
        }
        if (!unit.matches("[kmgtp]i?b?")) {
            return -1;
        }
        int power = 1 + "kmgtp".indexOf(unit.charAt(0));
        return BigInteger.valueOf(unit.contains("i") ? 1_024 : 1_000).pow(power).longValue();
    }
}
