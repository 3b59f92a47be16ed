package dev.quorate.internal.lua.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.lua.vm.LuaCode;
import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.internal.lua.vm.LuaError;
import dev.quorate.internal.lua.vm.LuaMachine;
import dev.quorate.internal.lua.vm.StepsExhausted;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Runs share the libraries and nothing else. `FormerEngineTest` in `quorate-kv` covers the
/// language.
class LuaGlobalsTest {
    private static final LuaGlobals GLOBALS = new LuaGlobals(_ -> Map.of());

    private static Object[] run(String source) {
        LuaMachine machine = GLOBALS.start(LuaDialect.WIDE, 200_000, 7);
        machine.globals().freeze();
        return machine.call(machine.load(LuaCode.compile(source, "test")));
    }

    @Test
    void aRunLeavesNoTraceInTheNext() {
        String probe = "return cjson.encode(math.pi), math.random(1e6), tostring({}), type(pairs)";
        Object[] before = run(probe);

        run("cjson.encode_number_precision(2) math.randomseed(1) setfenv(0, {}) local t = {{}}");

        assertThat(run(probe)).isEqualTo(before).startsWith("3.1415926535898");
    }

    @Test
    void sharedTablesCannotBeChanged() {
        for (String change :
                List.of(
                        "math.pi = 3",
                        "rawset(string, 'len', 1)",
                        "table.insert(table, 1)",
                        "setmetatable(cjson, {})",
                        "getmetatable('').__index = nil",
                        "getmetatable(_G).__index = nil",
                        "setmetatable({}, {__newindex = bit}).x = 1")) {
            assertThatThrownBy(() -> run(change))
                    .isInstanceOf(LuaError.class)
                    .hasMessageContaining("readonly table");
        }
    }

    @Test
    void aScriptCannotCatchTheEndOfItsSteps() {
        assertThatThrownBy(() ->
                        run("coroutine.resume(coroutine.create(function() while true do end end))"))
                .isInstanceOf(StepsExhausted.class);
    }

    /// An exception of Java would stop every replica.
    @Test
    void noArgumentsMakeALibraryFunctionFailInJava() {
        List<String> values =
                List.of(
                        "nil",
                        "0/0",
                        "-1",
                        "2^31",
                        "-2^31",
                        "-2^63",
                        "''",
                        "'%'",
                        "'i0c0'",
                        "{1, 2}",
                        "function() end");
        for (String library :
                List.of(
                        "_G",
                        "string",
                        "table",
                        "math",
                        "bit",
                        "struct",
                        "cjson",
                        "cmsgpack",
                        "coroutine")) {
            for (String first : values) {
                for (String second : values) {
                    String calls =
                            ("local third = {"
                                            + String.join(", ", values)
                                            + "} for name, f in pairs("
                                            + library
                                            + ") do")
                                    + " for i = 1, 11 do if name ~= 'insert' and name ~= 'rep' then"
                                    + (" pcall(f, " + first + ", " + second + ", third[i])")
                                    + " end end end return true";
                    assertThat(run(calls)).as(calls).containsExactly(true);
                }
            }
        }
    }
}
