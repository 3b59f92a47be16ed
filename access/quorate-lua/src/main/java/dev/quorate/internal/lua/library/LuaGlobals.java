package dev.quorate.internal.lua.library;

import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.internal.lua.vm.LuaMachine;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The global variables of scripts. They are built once and are read-only, so all runs share them.
public final class LuaGlobals {
    private final LuaTable globals;
    private final LuaTable stringMetatable;

    /// Builds the libraries.
    ///
    /// @param own further variables of the program that runs the scripts
    public LuaGlobals(Function<LuaMeter, Map<String, Object>> own) {
        LuaMeter meter = LuaMeter.unlimited();
        globals = new LuaTable(meter, 0, 64);
        BasicLibrary.addTo(globals);
        ChunkLibrary.addTo(globals);
        LuaTable strings = StringLibrary.create(meter).freeze();
        globals.put("string", strings);
        globals.put("table", TableLibrary.create(meter).freeze());
        globals.put("math", MathLibrary.create(meter).freeze());
        globals.put("coroutine", CoroutineLibrary.create(meter).freeze());
        globals.put("bit", BitLibrary.create(meter).freeze());
        globals.put("struct", StructLibrary.create(meter).freeze());
        globals.put("cjson", CjsonLibrary.create(meter).freeze());
        globals.put("cmsgpack", MessagePackLibrary.create(meter).freeze());
        new TreeMap<>(own.apply(meter)).forEach(globals::put);
        LuaTable guard = new LuaTable(meter);
        guard.define(
                "__index",
                in -> {
                    String name = LuaValues.isText(in.get(2)) ? in.text(2) : "?";
                    throw in.error(
                            "Script attempted to access nonexistent global variable '"
                                    + name
                                    + "'");
                });
        globals.metatable(guard.freeze());
        globals.freeze();
        stringMetatable = new LuaTable(meter);
        stringMetatable.put("__index", strings);
        stringMetatable.freeze();
    }

    /// Prepares a run. The caller may add variables to its globals, and then freezes them.
    ///
    /// @param seed of `math.random`
    public LuaMachine start(LuaDialect dialect, long steps, int seed) {
        LuaMachine machine = new LuaMachine(globals, stringMetatable, dialect, steps);
        MathLibrary.seed(machine, seed);
        return machine;
    }
}
