package dev.quorate.internal.lua.vm;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Writes numbers as C's `printf` does. Every NaN is `-nan`, as that of `0/0` is on x86-64.
public final class NumberFormats {
    private NumberFormats() {}

    /// `%.<digits>g`.
    public static String general(double number, int digits, LuaMeter meter) {
        meter.step(6);
        long whole = (long) number;
        if ((double) whole == number && whole != 0 && Math.abs(number) < 0x1p62) {
            String text = Long.toString(whole);
            if (text.length() <= digits) {
                meter.step(text.length() / 2);
                return text;
            }
        }
        return (isNegative(number) ? "-" : "") + unsigned(number, 'g', digits, "", meter);
    }

    public static boolean isNegative(double number) {
        return Double.isNaN(number) || Double.doubleToLongBits(number) < 0;
    }

    /// A number without its sign.
    ///
    /// @param conversion `e`, `f` or `g`
    /// @param flags of the format; `#` keeps the point, and the zeros of `g`
    public static String unsigned(
            double number, char conversion, int precision, String flags, LuaMeter meter) {
        if (!Double.isFinite(number)) {
            return Double.isNaN(number) ? "nan" : "inf";
        }
        meter.step(
                number == 0
                        ? precision / 4
                        : 12 + precision / 4 + Math.abs(Math.getExponent(number)) / 8);
        BigDecimal exact = new BigDecimal(Math.abs(number));
        boolean keepsPoint = flags.contains("#");
        if (conversion == 'f') {
            return fixed(exact, precision, keepsPoint);
        }
        int digits = conversion == 'e' ? precision + 1 : Math.max(1, precision);
        BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
        int exponent = number == 0 ? 0 : rounded.precision() - rounded.scale() - 1;
        boolean isPlain = conversion == 'g' && exponent >= -4 && exponent < digits;
        BigDecimal shown = isPlain ? rounded : rounded.scaleByPowerOfTen(-exponent);
        int decimals =
                conversion == 'g' && !keepsPoint
                        ? Math.max(0, shown.stripTrailingZeros().scale())
                        : digits - 1 - (isPlain ? exponent : 0);
        String text = fixed(shown, decimals, keepsPoint);
        if (isPlain) {
            return text;
        }
        return text
                + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }

    private static String fixed(BigDecimal number, int decimals, boolean keepsPoint) {
        String text = number.setScale(decimals, RoundingMode.HALF_EVEN).toPlainString();
        return decimals == 0 && keepsPoint ? text + "." : text;
    }
}
