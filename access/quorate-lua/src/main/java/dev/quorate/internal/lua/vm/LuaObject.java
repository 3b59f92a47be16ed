package dev.quorate.internal.lua.vm;

/// A value that equals only itself.
public abstract sealed class LuaObject
        permits LuaTable, LuaClosure, LuaBuiltin, LuaCoroutine, LuaUserdata {
    private final int serial;

    LuaObject(int serial) {
        this.serial = serial;
    }

    /// A number that replaces its address, and is the same in every run of a script.
    public final int serial() {
        return serial;
    }
}
