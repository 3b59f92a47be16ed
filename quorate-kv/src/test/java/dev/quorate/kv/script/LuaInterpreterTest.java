package dev.quorate.kv.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.kv.command.Reply;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Results do not depend on the machine.
class LuaInterpreterTest {
    /// Half of what threads have. A quarter of what the node's lanes have.
    private static final long SMALL_STACK_BYTES = 2 << 20;

    private static Reply run(String script) {
        return LuaInterpreter.run(
                        Bytes.utf8(script),
                        List.of(),
                        List.of(),
                        LuaInterpreter.STEPS_MAX,
                        _ -> Reply.OK)
                .answer();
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
    void anInterruptIsNotTheReplyOfAScript() {
        try {
            assertThatThrownBy(() ->
                            runCalling(_ -> {
                                Thread.currentThread().interrupt();
                                return Reply.OK;
                            }))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("Interrupted");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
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

    private static void runCalling(ScriptCommands commands) {
        Bytes script = Bytes.utf8("pcall(redis.call, 'get', 'a') for i = 1, 100 do end");
        LuaInterpreter.run(script, List.of(), List.of(), LuaInterpreter.STEPS_MAX, commands);
    }
}
