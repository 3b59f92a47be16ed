package dev.quorate.internal.lua.vm;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import java.util.Arrays;
import java.util.List;

/// The arguments of a library function, numbered from 1, with the checks and errors of Lua.
public final class LuaArguments {
    /// Most arguments and results of one call of a library function.
    private static final int VALUES_MAX = 8_000;

    private final LuaMachine machine;
    private final Object[] values;

    LuaArguments(LuaMachine machine, Object[] values) {
        this.machine = machine;
        this.values = values;
    }

    public LuaMachine machine() {
        return machine;
    }

    public LuaMeter meter() {
        return machine.meter();
    }

    public int count() {
        return values.length;
    }

    /// An argument; nil if it is missing.
    public Object get(int number) {
        return number <= values.length ? values[number - 1] : NIL;
    }

    /// The arguments from a number on.
    public Object[] from(int number) {
        return Arrays.copyOfRange(values, Math.min(number - 1, values.length), values.length);
    }

    /// Whether the function may return so many values.
    public boolean mayReturn(long count) {
        return count + values.length <= VALUES_MAX;
    }

    /// An argument that may be nil but not missing.
    public Object any(int number) {
        check(number <= values.length, number, "value expected");
        return values[number - 1];
    }

    public LuaTable table(int number) {
        if (get(number) instanceof LuaTable table) {
            return table;
        }
        throw wrongType(number, "table");
    }

    public Object function(int number) {
        if (!LuaValues.isFunction(get(number))) {
            throw wrongType(number, "function");
        }
        return get(number);
    }

    public String text(int number) {
        if (!LuaValues.isText(get(number))) {
            throw wrongType(number, "string");
        }
        return machine.operators().toText(get(number));
    }

    public String text(int number, String otherwise) {
        return get(number) == NIL ? otherwise : text(number);
    }

    public double number(int number) {
        Double value = machine.operators().toNumber(get(number));
        if (value == null) {
            throw wrongType(number, "number");
        }
        return value;
    }

    /// A position in a string.
    public long offset(int number) {
        return machine.dialect().signed(number(number));
    }

    public long offset(int number, long otherwise) {
        return get(number) == NIL ? otherwise : offset(number);
    }

    public int integer(int number) {
        return (int) offset(number);
    }

    public int integer(int number, int otherwise) {
        return (int) offset(number, otherwise);
    }

    /// The index of an argument among some words.
    public int option(int number, String otherwise, List<String> words) {
        String word = text(number, otherwise);
        if (!words.contains(word)) {
            throw wrong(number, "invalid option '" + word + "'");
        }
        return words.indexOf(word);
    }

    public void check(boolean holds, int number, String cause) {
        if (!holds) {
            throw wrong(number, cause);
        }
    }

    public LuaError wrongType(int number, String expected) {
        String found = number > values.length ? "no value" : LuaValues.typeOf(get(number));
        return wrong(number, expected + " expected, got " + found);
    }

    public LuaError wrong(int number, String cause) {
        LuaInstruction.OperandName function = machine.nameAt(1, 0);
        int shown = function.kind().equals("method") ? number - 1 : number;
        return error(
                shown == 0 && number == 1
                        ? "calling '" + function.name() + "' on bad self (" + cause + ")"
                        : "bad argument #"
                                + shown
                                + " to '"
                                + function.name()
                                + "' ("
                                + cause
                                + ")");
    }

    /// An error at the position of the call.
    public LuaError error(String message) {
        return machine.error(message);
    }
}
