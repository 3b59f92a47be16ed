package dev.quorate.internal.lua.vm;

/// A function that is written in Java.
public final class LuaBuiltin extends LuaObject {
    /// The code of a function.
    @FunctionalInterface
    public interface BuiltinBody {
        /// Returns one value, or [LuaValues#results].
        Object call(LuaArguments arguments);
    }

    final BuiltinBody body;

    /// What the body refers to, so that it counts as used memory.
    final Object[] kept;

    /// A function of a library, which all machines share.
    public LuaBuiltin(String name, BuiltinBody body) {
        super(name.hashCode() | Integer.MIN_VALUE);
        this.body = body;
        this.kept = LuaValues.NONE;
    }

    /// A function that a script has created.
    ///
    /// @param kept the values that the body refers to
    public LuaBuiltin(LuaMeter meter, BuiltinBody body, Object... kept) {
        super(meter.newObject(kept.length));
        this.body = body;
        this.kept = kept;
    }
}
