package dev.quorate.internal.lua.vm;

import java.util.Arrays;

/// The values of Lua in Java: [#NIL], [Boolean], [Double], a [String] with one character for each
/// byte, or a [LuaObject].
public final class LuaValues {
    /// The type of `nil`.
    public enum LuaNil {
        VALUE
    }

    /// `nil`.
    public static final LuaNil NIL = LuaNil.VALUE;

    /// No values, as the result of a function.
    static final Object[] NONE = {};

    private LuaValues() {}

    public static boolean isTrue(Object value) {
        return value instanceof Boolean truth ? truth : value != NIL;
    }

    /// Whether a value is a string or a number, which converts to one.
    public static boolean isText(Object value) {
        return value instanceof String || value instanceof Double;
    }

    public static boolean isFunction(Object value) {
        return value instanceof LuaClosure || value instanceof LuaBuiltin;
    }

    /// The result of `type`.
    public static String typeOf(Object value) {
        return switch (value) {
            case String _ -> "string";
            case Double _ -> "number";
            case Boolean _ -> "boolean";
            case LuaTable _ -> "table";
            case LuaClosure _, LuaBuiltin _ -> "function";
            case LuaCoroutine _ -> "thread";
            case LuaUserdata _ -> "userdata";
            default -> "nil";
        };
    }

    /// The results of a function that has not exactly one.
    public static Object[] results(Object... values) {
        return values;
    }

    /// The first of some results, or nil.
    public static Object first(Object[] values) {
        return values.length == 0 ? NIL : values[0];
    }

    /// A value followed by others.
    public static Object[] prepend(Object value, Object[] others) {
        Object[] all = new Object[others.length + 1];
        all[0] = value;
        System.arraycopy(others, 0, all, 1, others.length);
        return all;
    }

    /// The text up to its first zero byte, which is where Lua 5.1 ends some texts.
    public static String beforeZero(String text) {
        int zero = text.indexOf(0);
        return zero < 0 ? text : text.substring(0, zero);
    }

    static Object[] nils(int count) {
        if (count == 0) {
            return NONE;
        }
        Object[] values = new Object[count];
        Arrays.fill(values, NIL);
        return values;
    }
}
