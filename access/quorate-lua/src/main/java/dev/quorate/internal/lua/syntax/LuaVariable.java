package dev.quorate.internal.lua.syntax;

/// A local variable. Its identity is its declaration.
public final class LuaVariable {
    private final String name;
    private boolean isCaptured;

    LuaVariable(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    /// Whether an inner function uses it. Known once the chunk is parsed.
    public boolean isCaptured() {
        return isCaptured;
    }

    void capture() {
        isCaptured = true;
    }
}
