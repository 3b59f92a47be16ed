package dev.quorate.internal.lua.library;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.syntax.Numerals;
import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuiltin;
import dev.quorate.internal.lua.vm.LuaError;
import dev.quorate.internal.lua.vm.LuaMachine;
import dev.quorate.internal.lua.vm.LuaObject;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;

/// The basic functions on values, tables and errors (Lua manual, §5.1).
final class BasicLibrary {
    private static final LuaBuiltin NEXT = new LuaBuiltin("pairs step", BasicLibrary::next);
    private static final LuaBuiltin NEXT_ITEM =
            new LuaBuiltin("ipairs step", BasicLibrary::nextItem);

    private BasicLibrary() {}

    static void addTo(LuaTable globals) {
        globals.put("_VERSION", "Lua 5.1");
        globals.define("assert", BasicLibrary::require);
        globals.define("error", BasicLibrary::error);
        globals.define("pcall", BasicLibrary::pcall);
        globals.define("xpcall", BasicLibrary::xpcall);
        globals.define("getmetatable", BasicLibrary::getMetatable);
        globals.define("setmetatable", BasicLibrary::setMetatable);
        globals.define("next", BasicLibrary::next);
        globals.define("pairs", in -> LuaValues.results(NEXT, in.table(1), NIL));
        globals.define("ipairs", in -> LuaValues.results(NEXT_ITEM, in.table(1), 0.0));
        globals.define("rawequal", in -> in.machine().operators().isSame(in.any(1), in.any(2)));
        globals.define("rawget", in -> in.table(1).get(in.any(2)));
        globals.define(
                "rawset",
                in -> {
                    in.machine().operators().rawSet(in.table(1), in.any(2), in.any(3));
                    return in.get(1);
                });
        globals.define("select", BasicLibrary::select);
        globals.define("tonumber", BasicLibrary::toNumber);
        globals.define("tostring", BasicLibrary::toText);
        globals.define("type", in -> LuaValues.typeOf(in.any(1)));
        globals.define("unpack", BasicLibrary::unpack);
    }

    private static Object require(LuaArguments in) {
        if (!LuaValues.isTrue(in.any(1))) {
            throw in.error(LuaValues.beforeZero(in.text(2, "assertion failed!")));
        }
        return in.from(1);
    }

    private static Object error(LuaArguments in) {
        int level = in.integer(2, 1);
        if (LuaValues.isText(in.get(1)) && level > 0) {
            throw new LuaError(in.meter().counted(in.machine().positionAt(level) + in.text(1)));
        }
        throw new LuaError(in.get(1));
    }

    /// As in Redis, the error of a command arrives as its text, not as a table.
    private static Object pcall(LuaArguments in) {
        Object function = in.any(1);
        LuaMachine machine = in.machine();
        return machine.protect(
                () -> LuaValues.prepend(true, machine.call(function, in.from(2))),
                error -> {
                    Object text =
                            error.value() instanceof LuaTable table
                                    ? machine.operators().get(table, "err")
                                    : NIL;
                    return LuaValues.results(false, LuaValues.isText(text) ? text : error.value());
                });
    }

    private static Object xpcall(LuaArguments in) {
        Object handler = in.any(2);
        LuaMachine machine = in.machine();
        return machine.protect(
                () -> LuaValues.prepend(true, machine.call(in.get(1))),
                error ->
                        machine.protect(
                                () ->
                                        LuaValues.results(
                                                false,
                                                LuaValues.first(machine.handle(handler, error))),
                                _ -> handlerFailed(in)));
    }

    private static Object[] handlerFailed(LuaArguments in) {
        // the former engine has called the handler again and again, up to its limit of depth
        in.meter().doubt("an error in an error handler");
        in.meter().formerSteps(100_000);
        return LuaValues.results(false, "error in error handling");
    }

    private static Object getMetatable(LuaArguments in) {
        LuaTable metatable = in.machine().operators().metatableOf(in.any(1));
        if (metatable == null) {
            return NIL;
        }
        Object shown = metatable.get("__metatable");
        return shown == NIL ? metatable : shown;
    }

    private static Object setMetatable(LuaArguments in) {
        LuaTable table = in.table(1);
        in.check(
                in.count() > 1 && (in.get(2) == NIL || in.get(2) instanceof LuaTable),
                2,
                "nil or table expected");
        if (in.machine().operators().metamethod(table, "__metatable") != NIL) {
            throw in.error("cannot change a protected metatable");
        }
        in.machine().operators().checkWritable(table);
        table.metatable(in.get(2) instanceof LuaTable metatable ? metatable : null);
        if (in.machine().operators().metamethod(table, "__mode") != NIL) {
            in.meter().doubt("a weak table");
        }
        return table;
    }

    private static Object next(LuaArguments in) {
        LuaTable table = in.table(1);
        int next = table.afterKey(in.get(2), in.machine());
        return next < 0 ? NIL : LuaValues.results(table.keyAt(next), table.valueAt(next));
    }

    private static Object nextItem(LuaArguments in) {
        int index = in.integer(2) + 1;
        Object value = in.table(1).item(index);
        return value == NIL ? LuaValues.results() : LuaValues.results((double) index, value);
    }

    private static Object select(LuaArguments in) {
        if (in.get(1) instanceof String text && text.startsWith("#")) {
            return in.count() - 1.0;
        }
        int index = in.integer(1);
        int skipped = index < 0 ? in.count() + index : Math.min(index, in.count());
        in.check(skipped >= 1, 1, "index out of range");
        return in.from(skipped + 1);
    }

    private static Object toNumber(LuaArguments in) {
        int base = in.integer(2, 10);
        if (base == 10) {
            Double number = in.machine().operators().toNumber(in.any(1));
            return number == null ? NIL : number;
        }
        String text = LuaValues.beforeZero(in.text(1));
        in.check(base >= 2 && base <= 36, 2, "base out of range");
        in.meter().step(4L + text.length());
        int at = Numerals.skipSpace(text, 0);
        boolean isNegative = text.startsWith("-", at);
        at += isNegative || text.startsWith("+", at) ? 1 : 0;
        at += base == 16 && text.regionMatches(true, at, "0x", 0, 2) ? 2 : 0;
        int start = at;
        BigInteger limit = BigInteger.ONE.shiftLeft(Byte.SIZE * in.machine().dialect().longBytes());
        BigInteger value = BigInteger.ZERO;
        for (; at < text.length() && Character.digit(text.charAt(at), base) >= 0; at++) {
            BigInteger digit = BigInteger.valueOf(Character.digit(text.charAt(at), base));
            value = value.multiply(BigInteger.valueOf(base)).add(digit).min(limit);
        }
        if (at == start || Numerals.skipSpace(text, at) < text.length()) {
            return NIL;
        }
        // as C's strtoul: too large is the largest, and negative wraps around
        long bits = value.equals(limit) ? -1 : value.longValue() * (isNegative ? -1 : 1);
        return in.machine().dialect().fromUnsigned(bits);
    }

    private static Object toText(LuaArguments in) {
        Object value = in.any(1);
        Object handler = in.machine().operators().metamethod(value, "__tostring");
        if (handler != NIL) {
            return LuaValues.first(in.machine().call(handler, value));
        }
        if (!(value instanceof LuaObject object)) {
            return LuaValues.isText(value) ? in.text(1) : value == NIL ? "nil" : value.toString();
        }
        if (object.serial() == 0) {
            return "userdata: 0";
        }
        in.meter().doubt("the address of a value");
        return in.meter()
                .counted(
                        LuaValues.typeOf(value)
                                + ": 0x"
                                + HexFormat.of().toHexDigits(object.serial()));
    }

    private static Object unpack(LuaArguments in) {
        LuaTable table = in.table(1);
        int first = in.integer(2, 1);
        long count = (in.get(3) == NIL ? table.length() : in.integer(3)) - (long) first + 1;
        if (!in.mayReturn(count)) {
            throw in.error("too many results to unpack");
        }
        Object[] items = new Object[(int) Math.max(0, count)];
        in.meter().step(items.length);
        Arrays.setAll(items, i -> table.item(first + i));
        return items;
    }
}
