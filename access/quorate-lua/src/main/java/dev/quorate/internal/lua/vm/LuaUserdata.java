package dev.quorate.internal.lua.vm;

import org.jspecify.annotations.Nullable;

/// A value without content: `cjson.null`, or the result of `newproxy`.
public final class LuaUserdata extends LuaObject {
    /// `cjson.null`.
    public static final LuaUserdata NULL = new LuaUserdata(0, null);

    final @Nullable LuaTable metatable;

    public LuaUserdata(int serial, @Nullable LuaTable metatable) {
        super(serial);
        this.metatable = metatable;
    }
}
