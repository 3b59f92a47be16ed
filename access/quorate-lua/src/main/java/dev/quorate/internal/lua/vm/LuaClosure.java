package dev.quorate.internal.lua.vm;

/// A function that is written in Lua, with the variables that it has captured.
public final class LuaClosure extends LuaObject {
    final LuaCode code;
    final LuaCell[] cells;
    private LuaTable environment;

    LuaClosure(LuaMeter meter, LuaCode code, LuaCell[] cells, LuaTable environment) {
        super(meter.newObject(cells.length));
        this.code = code;
        this.cells = cells;
        this.environment = environment;
    }

    /// The table of its global variables.
    public LuaTable environment() {
        return environment;
    }

    public void environment(LuaTable globals) {
        environment = globals;
    }
}
