package dev.quorate.internal.lua.vm;

import org.jspecify.annotations.Nullable;

/// A coroutine (Lua manual, §2.11), or the main thread of a script: a chain of frames.
public final class LuaCoroutine extends LuaObject {
    final Object function;

    /// The innermost frame; null before the start and after the end.
    @Nullable LuaFrame frame;

    /// Null unless it is running or has resumed another one.
    @Nullable LuaCoroutine resumer;

    /// What it is passing to its resumer.
    Object @Nullable [] yielded;

    /// Nested calls from Java at its last resume: it can yield only at that depth.
    int nesting;

    String status = "suspended";

    public LuaCoroutine(LuaMeter meter, Object function) {
        super(meter.newObject(32));
        this.function = function;
    }

    /// The result of `coroutine.status`.
    public String status() {
        return status;
    }
}
