package dev.quorate.internal.kv.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Results do not depend on the machine.
class LuaInterpreterTest {
    /// Half of what threads have. A quarter of what the node's lanes have.
    private static final long SMALL_STACK_BYTES = 2 << 20;

    private static LuaInterpreter interpreter() {
        return new LuaInterpreter(LuaDialect.WIDE, LuaInterpreter.STEPS_MAX, 0);
    }

    private static Reply run(String script) {
        return run(interpreter(), script, _ -> Reply.OK);
    }

    /// Runs a script with the keys `k1` and `k2` and the arguments `a` and `12`.
    static Reply run(
            LuaInterpreter interpreter, String script, Function<List<Bytes>, Reply> commands) {
        return interpreter.run(
                CompiledScript.of(Bytes.utf8(script)),
                List.of(Bytes.utf8("k1"), Bytes.utf8("k2")),
                List.of(Bytes.utf8("a"), Bytes.utf8("12")),
                new ScriptCommands() {
                    @Override
                    public Reply execute(List<Bytes> words) {
                        return commands.apply(words);
                    }

                    @Override
                    public Reply permits(List<Bytes> words) {
                        return new Reply.Int(1);
                    }
                });
    }

    /// Replicas would differ if one had less room on its stack.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "local function f() return pcall(f) end return select('#', f())",
                "local function f(a, b) table.sort({3, 2, 1}, f) end f()",
                "local function f() return (('x'):gsub('x', f)) end return f()",
                "return loadstring('return ' .. ('('):rep(1000) .. '1' .. (')'):rep(1000))",
                "return loadstring('return ' .. ('('):rep(150) .. '1' .. (')'):rep(150))()",
                "return loadstring(('return function() '):rep(95) .. (' end'):rep(95)) and 1",
                "return loadstring('local a = 1 return a' .. (' + a'):rep(240))()",
                "local function f(n) if n > 0 then return pcall(f, n - 1) end return"
                        + " #cjson.encode(cjson.decode(('['):rep(999) .. (']'):rep(999))) end"
                        + " return {f(95)}",
                "return ('a'):rep(180):find(('a?'):rep(180))",
                "local t = {} for i = 1, 900 do t = {t} end return cjson.encode(t)",
                "return cjson.decode(('['):rep(900) .. (']'):rep(900)) and 1",
                "local t = {} for i = 1, 900 do t = {t} end return cmsgpack.pack(t)",
                "return cmsgpack.unpack(('\\145'):rep(5000) .. '\\1') and 1",
                "local t = {} for i = 1, 900 do t = {t} end return t",
                "local f f = coroutine.wrap(function() return coroutine.wrap(f)() end) return f()",
                "local function f() return coroutine.wrap(f)() end return f()",
                "local t = setmetatable({}, {}) getmetatable(t).__index = function(t, k)"
                        + " return t[k] end return t.x",
                "local t = {} getmetatable(setmetatable(t, {})).__eq = function(a, b)"
                        + " return a == b end return t == setmetatable({}, getmetatable(t))",
            })
    void deepRecursionEndsBeforeTheStackDoes(String script) throws InterruptedException {
        AtomicReference<Reply> answer = new AtomicReference<>();
        Thread small =
                new Thread(null, () -> answer.set(run(script)), "small stack", SMALL_STACK_BYTES);
        small.start();
        small.join();

        assertThat(answer.get()).isNotNull().isEqualTo(run(script));
    }

    @Test
    void aCachedScriptTakesAsManyStepsAsANewOne() {
        String script =
                "local t = {} for i = 1, 9 do t['k' .. i] = i end return cjson.encode(t) -- new";
        LuaInterpreter first = interpreter();
        LuaInterpreter second = interpreter();

        assertThat(run(first, script, _ -> Reply.OK)).isEqualTo(run(second, script, _ -> Reply.OK));
        assertThat(first.meter().stepsLeft()).isEqualTo(second.meter().stepsLeft());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do pcall(function() while true do end end) end",
                "return ('a'):rep(40):find(('a*'):rep(20) .. 'b')",
                "return ('a'):rep(1e6):find(('a'):rep(5e5) .. 'b', 1, true)",
                "return ('x'):rep(2^30)",
                "local s = 'x' while true do s = s .. s end",
                "local t = {} for i = 1, 1e9 do t[i] = {} end",
                "local t = {} for i = 1, 99 do t[i] = ('x'):rep(1e6) .. i end",
                "local s, t = ('x'):rep(1e6), {} for i = 1, 999 do t[i] = s end return t",
                "local t = {} for i = 1, 60 do t = {t, t} end return cjson.encode(t)",
                "local t = {} for i = 1, 60 do t = {t, t} end return t",
                "table.insert({}, -2^31, 1)",
                "local t = {} for i = 1, 1e9 do t[i] = coroutine.wrap(function() end) end",
            })
    @Tag("full")
    void excessiveUseEndsAtALimit(String script) {
        LuaInterpreter interpreter = interpreter();

        assertThat(run(interpreter, script, _ -> Reply.OK)).isInstanceOf(Reply.Failure.class);
        assertThat(interpreter.end()).isNotEqualTo(LuaInterpreter.End.USUAL);
    }

    @Test
    void garbageDoesNotCountAsMemory() {
        assertThat(run("local s for i = 1, 200 do s = ('x'):rep(1e6) end return #s"))
                .isEqualTo(new Reply.Int(1_000_000));
    }

    @Test
    void aLongChainOfOperatorsIsACompileError() {
        assertThat(run("local a = 1 return a" + " + a".repeat(50_000)).toString())
                .contains("too complex");
    }

    @Test
    void integersOfFormatsHave64Bits() {
        assertThat(run("return string.format('%d %x %d', 2^40, 2^40, struct.size('l'))"))
                .isEqualTo(Reply.text("1099511627776 10000000000 8"));
    }

    @Test
    void aLackOfStackOrHeapIsNotTheReplyOfAScript() {
        for (Error error : List.of(new StackOverflowError(), new OutOfMemoryError())) {
            assertThatThrownBy(() ->
                            runCalling(_ -> {
                                throw error;
                            }))
                    .hasStackTraceContaining(error.getClass().getName());
        }
    }

    private static void runCalling(Function<List<Bytes>, Reply> commands) {
        run(interpreter(), "pcall(redis.call, 'get', 'a') for i = 1, 100 do end", commands);
    }
}
