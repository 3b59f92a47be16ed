package dev.quorate.internal.lua.library;

import dev.quorate.internal.lua.syntax.Numerals;
import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuffer;
import dev.quorate.internal.lua.vm.LuaValues;
import dev.quorate.internal.lua.vm.NumberFormats;
import java.util.Locale;

/// `string.format`: the directives of C's `printf` that Lua has, and `%q`.
final class StringFormatter {
    private static final int FLAGS_MAX = 5;
    private static final int UNPADDED_LENGTH = 100;

    private final LuaArguments in;
    private final String format;
    private int at;
    private int argument = 1;
    private String flags = "";
    private int width;

    /// -1 if the directive has none.
    private int precision;

    private StringFormatter(LuaArguments in) {
        this.in = in;
        this.format = in.text(1);
    }

    static Object format(LuaArguments in) {
        return new StringFormatter(in).all();
    }

    private String all() {
        LuaBuffer out = new LuaBuffer(in.meter());
        while (at < format.length()) {
            char c = format.charAt(at++);
            if (c != '%') {
                out.add(c);
            } else if (peek() == '%') {
                out.add(format.charAt(at++));
            } else {
                in.check(++argument <= in.count(), argument, "no value");
                in.meter().step(12);
                readOptions();
                out.add(converted());
            }
        }
        return out.finish();
    }

    private char peek() {
        return at < format.length() ? format.charAt(at) : 0;
    }

    private void readOptions() {
        int start = at;
        while ("-+ #0".indexOf(peek()) >= 0) {
            if (++at - start > FLAGS_MAX) {
                throw in.error("invalid format (repeated flags)");
            }
        }
        flags = format.substring(start, at);
        width = twoDigits();
        precision = -1;
        if (peek() == '.') {
            at++;
            precision = twoDigits();
        }
        if (Numerals.isDigit(peek())) {
            throw in.error("invalid format (width or precision too long)");
        }
    }

    private int twoDigits() {
        int value = 0;
        for (int i = 0; i < 2 && Numerals.isDigit(peek()); i++) {
            value = value * 10 + format.charAt(at++) - '0';
        }
        return value;
    }

    private String converted() {
        char conversion = peek();
        at++;
        return switch (conversion) {
            case 'c' ->
                    LuaValues.beforeZero(
                            spaced(String.valueOf((char) (in.integer(argument) & 0xff))));
            case 'd', 'i' -> {
                long value = in.offset(argument);
                yield integer(sign(value < 0), Long.toUnsignedString(value < 0 ? -value : value));
            }
            case 'o', 'u', 'x' -> unsigned(conversion);
            case 'X' -> unsigned('x').toUpperCase(Locale.ROOT);
            case 'e', 'f', 'g' -> real(conversion);
            case 'E', 'G' -> real(Character.toLowerCase(conversion)).toUpperCase(Locale.ROOT);
            case 'q' -> quoted(in.text(argument));
            case 's' -> string(in.text(argument));
            default ->
                    throw in.error(
                            "invalid option '%"
                                    + LuaValues.beforeZero(String.valueOf(conversion))
                                    + "' to 'format'");
        };
    }

    private String sign(boolean isNegative) {
        return isNegative ? "-" : flags.contains("+") ? "+" : flags.contains(" ") ? " " : "";
    }

    private String unsigned(char conversion) {
        long bits = in.machine().dialect().unsigned(in.number(argument));
        String digits =
                Long.toUnsignedString(bits, conversion == 'o' ? 8 : conversion == 'u' ? 10 : 16);
        if (conversion == 'o' && flags.contains("#") && (bits != 0 || precision == 0)) {
            return integer(precision > digits.length() ? "" : "0", digits);
        }
        return integer(conversion == 'x' && flags.contains("#") && bits != 0 ? "0x" : "", digits);
    }

    private String integer(String prefix, String digits) {
        if (precision < 0) {
            return padded(prefix, digits);
        }
        String shown = digits.equals("0") ? "" : digits;
        return spaced(prefix + "0".repeat(Math.max(0, precision - shown.length())) + shown);
    }

    private String real(char conversion) {
        double number = in.number(argument);
        String digits =
                NumberFormats.unsigned(
                        number, conversion, precision < 0 ? 6 : precision, flags, in.meter());
        String sign = sign(NumberFormats.isNegative(number));
        return Double.isFinite(number) ? padded(sign, digits) : spaced(sign + digits);
    }

    private String padded(String prefix, String digits) {
        int zeros =
                flags.contains("0") && !flags.contains("-")
                        ? width - prefix.length() - digits.length()
                        : 0;
        return spaced(prefix + "0".repeat(Math.max(0, zeros)) + digits);
    }

    private String spaced(String text) {
        String spaces = " ".repeat(Math.max(0, width - text.length()));
        return flags.contains("-") ? text + spaces : spaces + text;
    }

    private String string(String text) {
        if (precision < 0 && text.length() >= UNPADDED_LENGTH) {
            return text;
        }
        return spaced(
                LuaValues.beforeZero(
                        precision < 0
                                ? text
                                : text.substring(0, Math.min(precision, text.length()))));
    }

    private String quoted(String text) {
        LuaBuffer out = new LuaBuffer(in.meter()).add('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\', '\n' -> out.add('\\').add(c);
                case '\r' -> out.add("\\r");
                case 0 -> out.add("\\000");
                default -> out.add(c);
            }
        }
        return out.add('"').finish();
    }
}
