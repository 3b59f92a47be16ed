package dev.quorate.internal.lua.vm;

/// An error of a script, which `pcall` can catch.
public final class LuaError extends RuntimeException {
    /// The value of the error when a script reaches its limit of memory.
    public static final String NO_MEMORY = "not enough memory";

    private static final long serialVersionUID = 1L;

    private final transient Object value;

    public LuaError(Object value) {
        super(value instanceof String text ? text : null, null, false, false);
        this.value = value;
    }

    public Object value() {
        return value;
    }
}
