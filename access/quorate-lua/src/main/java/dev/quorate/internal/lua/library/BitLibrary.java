package dev.quorate.internal.lua.library;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

/// The table `bit`: operations on signed numbers of 32 bits, with the interface of Lua BitOp.
final class BitLibrary {
    private BitLibrary() {}

    static LuaTable create(LuaMeter meter) {
        LuaTable library = new LuaTable(meter);
        library.define("tobit", in -> (double) bits(in, 1));
        library.define("bnot", in -> (double) ~bits(in, 1));
        library.define("bswap", in -> (double) Integer.reverseBytes(bits(in, 1)));
        library.define("band", in -> fold(in, (a, b) -> a & b));
        library.define("bor", in -> fold(in, (a, b) -> a | b));
        library.define("bxor", in -> fold(in, (a, b) -> a ^ b));
        library.define("lshift", in -> (double) (bits(in, 1) << bits(in, 2)));
        library.define("rshift", in -> (double) (bits(in, 1) >>> bits(in, 2)));
        library.define("arshift", in -> (double) (bits(in, 1) >> bits(in, 2)));
        library.define("rol", in -> (double) Integer.rotateLeft(bits(in, 1), bits(in, 2)));
        library.define("ror", in -> (double) Integer.rotateRight(bits(in, 1), bits(in, 2)));
        library.define("tohex", BitLibrary::hexadecimal);
        return library;
    }

    /// The addition rounds to an integer, which is then in the lowest bits of the sum.
    private static int bits(LuaArguments in, int number) {
        return (int) Double.doubleToLongBits(in.number(number) + 0x1.8p52);
    }

    private static double fold(LuaArguments in, IntBinaryOperator operator) {
        int result = bits(in, 1);
        for (int i = in.count(); i > 1; i--) {
            result = operator.applyAsInt(result, bits(in, i));
        }
        return result;
    }

    private static Object hexadecimal(LuaArguments in) {
        int value = bits(in, 1);
        long digits = in.count() < 2 ? 8 : bits(in, 2);
        HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
        return in.meter().counted(format.toHexDigits(value, (int) Math.min(8, Math.abs(digits))));
    }
}
