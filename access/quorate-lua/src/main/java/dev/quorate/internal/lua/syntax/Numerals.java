package dev.quorate.internal.lua.syntax;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads numbers as C's `strtod` does, which the Lua manual refers to.
public final class Numerals {
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?+(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?+\\d++)?+");
    private static final Pattern HEXADECIMAL =
            Pattern.compile(
                    "[+-]?+0[xX](?:\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)"
                            + "([pP][+-]?+\\d++)?+");
    private static final Pattern WORD =
            Pattern.compile("(?i)[+-]?+(?:(inf)(?:inity)?+|nan(?:\\(\\w*+\\))?+)");
    private static final int EXACT_DIGITS_MAX = 15;

    private Numerals() {}

    /// A number in a text, and the index after it.
    public record Numeral(double value, int end) {}

    /// The number that a text contains between white space; null if there is none. A zero byte ends
    /// the text.
    public static @Nullable Double parse(String text) {
        Numeral numeral = at(text, skipSpace(text, 0));
        if (numeral == null) {
            return null;
        }
        int end = skipSpace(text, numeral.end());
        return end == text.length() || text.charAt(end) == 0 ? numeral.value() : null;
    }

    /// The longest number that begins at an index; null if there is none.
    public static @Nullable Numeral at(String text, int start) {
        int end = start;
        long whole = 0;
        while (end < text.length() && isDigit(text.charAt(end))) {
            whole = whole * 10 + (text.charAt(end++) - '0');
        }
        if (end > start
                && end - start <= EXACT_DIGITS_MAX
                && (end == text.length() || ".eExX".indexOf(text.charAt(end)) < 0)) {
            return new Numeral((double) whole, end);
        }
        Matcher match = HEXADECIMAL.matcher(text).region(start, text.length());
        if (match.lookingAt()) {
            String exponent = match.group(1) == null ? "p0" : "";
            return new Numeral(Double.parseDouble(match.group() + exponent), match.end());
        }
        if (match.usePattern(DECIMAL).lookingAt()) {
            return new Numeral(Double.parseDouble(match.group()), match.end());
        }
        if (!match.usePattern(WORD).lookingAt()) {
            return null;
        }
        double size = match.group(1) == null ? Double.NaN : Double.POSITIVE_INFINITY;
        return new Numeral(text.charAt(start) == '-' ? -size : size, match.end());
    }

    /// The first index from `start` on that has no white space.
    public static int skipSpace(String text, int start) {
        int at = start;
        while (at < text.length() && isSpace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    public static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    public static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    public static boolean isLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }
}
