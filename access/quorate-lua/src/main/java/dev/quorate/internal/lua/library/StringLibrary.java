package dev.quorate.internal.lua.library;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuffer;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/// The table `string` (Lua manual, §5.4), in the C locale.
final class StringLibrary {
    private StringLibrary() {}

    static LuaTable create(LuaMeter meter) {
        LuaTable library = new LuaTable(meter);
        library.define("len", in -> (double) in.text(1).length());
        library.define("sub", StringLibrary::part);
        library.define("byte", StringLibrary::codes);
        library.define("char", StringLibrary::ofCodes);
        library.define("rep", StringLibrary::repeat);
        library.define("lower", in -> mapped(in, c -> c >= 'A' && c <= 'Z' ? c + 32 : c));
        library.define("upper", in -> mapped(in, c -> c >= 'a' && c <= 'z' ? c - 32 : c));
        library.define("reverse", in -> new StringBuilder(mapped(in, c -> c)).reverse().toString());
        library.define("format", StringFormatter::format);
        library.define("find", StringSearches::find);
        library.define("match", StringSearches::match);
        library.define("gmatch", StringSearches::matches);
        library.put("gfind", library.get("gmatch"));
        library.define("gsub", StringSearches::substitute);
        library.define(
                "dump",
                in -> {
                    in.function(1);
                    in.meter().doubt("string.dump");
                    throw in.error("unable to dump given function");
                });
        return library;
    }

    /// A position from 1 on, for one that may count from the end; 0 if it is before the start.
    static long absolute(long position, String text) {
        return position < 0 ? Math.max(0, position + text.length() + 1) : position;
    }

    private static Object part(LuaArguments in) {
        String text = in.text(1);
        long first = Math.max(1, absolute(in.offset(2), text));
        long last = Math.min(text.length(), absolute(in.offset(3, -1), text));
        return first > last ? "" : in.meter().counted(text.substring((int) first - 1, (int) last));
    }

    private static Object codes(LuaArguments in) {
        String text = in.text(1);
        long start = absolute(in.offset(2, 1), text);
        long first = Math.max(1, start);
        long count = Math.min(text.length(), absolute(in.offset(3, start), text)) - first + 1;
        if (!in.mayReturn(count)) {
            throw in.error("stack overflow (string slice too long)");
        }
        Object[] codes = new Object[(int) Math.max(0, count)];
        in.meter().step(codes.length);
        Arrays.setAll(codes, i -> (double) text.charAt((int) first - 1 + i));
        return codes;
    }

    private static Object ofCodes(LuaArguments in) {
        LuaBuffer out = new LuaBuffer(in.meter());
        for (int i = 1; i <= in.count(); i++) {
            int code = in.integer(i);
            in.check(code >= 0 && code <= 255, i, "invalid value");
            out.add(code);
        }
        return out.finish();
    }

    private static Object repeat(LuaArguments in) {
        String text = in.text(1);
        int count = Math.max(0, in.integer(2));
        long length = (long) text.length() * count;
        in.meter().formerSteps(8 * (length + count));
        in.meter().newString(length);
        return text.repeat(count);
    }

    private static String mapped(LuaArguments in, IntUnaryOperator change) {
        String text = in.text(1);
        LuaBuffer out = new LuaBuffer(in.meter());
        for (int i = 0; i < text.length(); i++) {
            out.add(change.applyAsInt(text.charAt(i)));
        }
        return out.finish();
    }
}
