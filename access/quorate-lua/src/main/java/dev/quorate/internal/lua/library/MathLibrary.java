package dev.quorate.internal.lua.library;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaMachine;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;
import java.util.function.DoubleUnaryOperator;

/// The table `math` (Lua manual, §5.6). [StrictMath] gives the same bits on every processor.
final class MathLibrary {
    private static final double RADIANS_PER_DEGREE = Math.PI / 180;

    /// The generator that POSIX specifies for `lrand48`.
    private static final class Rand48 {
        private long state;

        int next() {
            state = (state * 0x5DEECE66DL + 11) & 0xffff_ffff_ffffL;
            return (int) (state >>> 17);
        }
    }

    private MathLibrary() {}

    static LuaTable create(LuaMeter meter) {
        LuaTable library = new LuaTable(meter);
        library.put("pi", Math.PI);
        library.put("huge", Double.POSITIVE_INFINITY);
        library.define("abs", in -> Math.abs(in.number(1)));
        library.define("ceil", in -> Math.ceil(in.number(1)));
        library.define("floor", in -> Math.floor(in.number(1)));
        library.define("sqrt", in -> Math.sqrt(in.number(1)));
        library.define("deg", in -> in.number(1) / RADIANS_PER_DEGREE);
        library.define("rad", in -> in.number(1) * RADIANS_PER_DEGREE);
        library.define("fmod", in -> in.number(1) % in.number(2));
        library.put("mod", library.get("fmod"));
        library.define("pow", in -> in.machine().operators().power(in.number(1), in.number(2)));
        library.define("ldexp", in -> Math.scalb(in.number(1), in.integer(2)));
        library.define("frexp", in -> fractionAndExponent(in.number(1)));
        library.define("modf", in -> wholeAndFraction(in.number(1)));
        library.define("max", in -> extreme(in, 1));
        library.define("min", in -> extreme(in, -1));
        library.define("atan2", in -> rounded(in, StrictMath.atan2(in.number(1), in.number(2))));
        define(library, "sin", StrictMath::sin);
        define(library, "cos", StrictMath::cos);
        define(library, "tan", StrictMath::tan);
        define(library, "asin", StrictMath::asin);
        define(library, "acos", StrictMath::acos);
        define(library, "atan", StrictMath::atan);
        define(library, "sinh", StrictMath::sinh);
        define(library, "cosh", StrictMath::cosh);
        define(library, "tanh", StrictMath::tanh);
        define(library, "exp", StrictMath::exp);
        define(library, "log", StrictMath::log);
        define(library, "log10", StrictMath::log10);
        library.define("random", MathLibrary::random);
        library.define(
                "randomseed",
                in -> {
                    seed(in.machine(), in.integer(1));
                    return LuaValues.results();
                });
        return library;
    }

    private static void define(LuaTable library, String name, DoubleUnaryOperator function) {
        library.define(name, in -> rounded(in, function.applyAsDouble(in.number(1))));
    }

    /// A result whose last bit differs between C libraries.
    private static double rounded(LuaArguments in, double result) {
        in.meter().step(2);
        if (Double.isFinite(result) && result != 0) {
            in.meter().doubt("the rounding of a transcendental function");
        }
        return result;
    }

    private static Object fractionAndExponent(double number) {
        if (number == 0 || !Double.isFinite(number)) {
            return LuaValues.results(number, 0.0);
        }
        int scale = Math.abs(number) < Double.MIN_NORMAL ? 64 : 0;
        int exponent = Math.getExponent(Math.scalb(number, scale)) - scale + 1;
        return LuaValues.results(Math.scalb(number, -exponent), (double) exponent);
    }

    private static Object wholeAndFraction(double number) {
        double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
        return LuaValues.results(
                whole, Math.copySign(Double.isInfinite(number) ? 0 : number - whole, number));
    }

    private static Object extreme(LuaArguments in, int sign) {
        double best = in.number(1);
        for (int i = 2; i <= in.count(); i++) {
            double number = in.number(i);
            best = sign * number > sign * best ? number : best;
        }
        return best;
    }

    static void seed(LuaMachine machine, int seed) {
        machine.attachment(Rand48.class, Rand48::new).state =
                Integer.toUnsignedLong(seed) << 16 | 0x330E;
    }

    private static Object random(LuaArguments in) {
        int drawn = in.machine().attachment(Rand48.class, Rand48::new).next();
        double fraction = (double) (drawn % Integer.MAX_VALUE) / Integer.MAX_VALUE;
        if (in.count() == 0) {
            return fraction;
        }
        if (in.count() > 2) {
            throw in.error("wrong number of arguments");
        }
        int first = in.count() == 1 ? 1 : in.integer(1);
        int last = in.integer(in.count());
        in.check(first <= last, in.count(), "interval is empty");
        return Math.floor(fraction * ((double) last - first + 1)) + first;
    }
}
