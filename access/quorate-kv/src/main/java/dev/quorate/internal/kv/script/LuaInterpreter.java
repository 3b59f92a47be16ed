package dev.quorate.internal.kv.script;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.lua.library.LuaGlobals;
import dev.quorate.internal.lua.syntax.LuaSyntaxError;
import dev.quorate.internal.lua.vm.LuaCode;
import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.internal.lua.vm.LuaError;
import dev.quorate.internal.lua.vm.LuaMachine;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaOperators;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;
import dev.quorate.internal.lua.vm.StepsExhausted;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.types.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// One run of a script, with the interface of Redis.
///
/// Equal scripts, keys, arguments, seeds and replies of commands give equal results and steps on
/// every machine, whether or not the script was cached.
public final class LuaInterpreter {
    /// Steps that an entry's scripts may take; some hundred milliseconds on a usual processor.
    public static final long STEPS_MAX = Work.STEPS_MAX;

    private static final LuaGlobals CURRENT = globals(LuaDialect.WIDE, 2);
    private static final LuaGlobals OF_V4 = globals(LuaDialect.WIDE, 4);
    private static final LuaGlobals FORMER = globals(LuaDialect.NARROW, 4);

    /// Errors at the limits of the interpreter. They count by their text, so that they still do
    /// after a script has caught one and raised it again.
    private static final Pattern LIMIT_ERROR =
            Pattern.compile(
                    "(?:^ERR|:\\d++:) (?:not enough memory|C stack overflow|pattern too complex|the"
                            + " answer is nested too deeply|data nested too deeply|too many nested"
                            + " coroutines)(?: script: on @user_script:-?\\d++\\.)?$");

    private final LuaMachine machine;
    private final ScriptValues values;
    private End end = End.USUAL;

    /// Why a script has ended.
    public enum End {
        /// It has returned, or raised an error that Redis has, too.
        USUAL,
        /// It lacked memory or depth.
        LIMIT,
        /// It lacked steps.
        STOPPED
    }

    /// Prepares a run.
    ///
    /// @param dialect `NARROW` for the semantics of cluster versions up to 3
    /// @param steps that it may take
    /// @param seed of `math.random`
    public LuaInterpreter(LuaDialect dialect, long steps, int seed) {
        this((dialect == LuaDialect.WIDE ? CURRENT : FORMER).start(dialect, steps, seed));
    }

    private LuaInterpreter(LuaMachine machine) {
        this.machine = machine;
        values = new ScriptValues(machine);
    }

    /// Prepares a run with the semantics of cluster version 4.
    public static LuaInterpreter ofVersion4(long steps, int seed) {
        return new LuaInterpreter(OF_V4.start(LuaDialect.WIDE, steps, seed));
    }

    private static LuaGlobals globals(LuaDialect dialect, int minorVersion) {
        return new LuaGlobals(
                meter -> Map.of("redis", RedisTable.create(meter, dialect, minorVersion)));
    }

    /// Runs a script, once. An error is a reply, too. An exception of `commands` ends the script,
    /// which cannot catch it, and is passed on.
    public Reply run(
            CompiledScript script,
            List<Bytes> keys,
            List<Bytes> arguments,
            ScriptCommands commands) {
        machine.attachment(RedisTable.class, () -> new RedisTable(commands, values));
        try {
            return execute(script, keys, arguments);
        } catch (LuaError error) {
            return failure(
                    "ERR " + (error.value() instanceof String text ? text : "script failed"));
        } catch (StepsExhausted _) {
            end = End.STOPPED;
            return new Reply.Failure("ERR script stopped: it has taken too many steps");
        }
    }

    /// The steps and doubts of the run so far.
    public LuaMeter meter() {
        return machine.meter();
    }

    public End end() {
        return end;
    }

    private Reply execute(CompiledScript script, List<Bytes> keys, List<Bytes> arguments) {
        meter().compile(script.text().length());
        if (script.hasHeader() && machine.dialect() == LuaDialect.NARROW) {
            return new Reply.Failure(
                    "ERR Error compiling script (new function): user_script:1: unexpected symbol"
                            + " near '#'");
        }
        LuaCode code = script.code();
        if (code == null) {
            LuaSyntaxError error = script.syntaxError();
            if (error != null) {
                meter().refusedChunk(error);
            }
            return Objects.requireNonNull(script.failure());
        }
        machine.globals().put("KEYS", values.list(keys));
        machine.globals().put("ARGV", values.list(arguments));
        machine.globals().freeze();
        Object result =
                LuaValues.first(
                        machine.protect(
                                () -> machine.call(machine.load(code)),
                                error -> LuaValues.results(describe(error))));
        meter().beginResult();
        return result instanceof Reply failure ? failure : values.toReply(result, 0);
    }

    /// The reply to an error that the script has not caught, with the line that has raised it.
    private Reply describe(LuaError error) {
        Object value = error.value();
        if (value.equals(LuaError.NO_MEMORY)) {
            return failure("ERR " + value);
        }
        int line = machine.line();
        LuaOperators operators = machine.operators();
        Object message = value instanceof LuaTable table ? operators.get(table, "err") : value;
        String text =
                LuaValues.isText(message)
                        ? (value instanceof LuaTable ? "" : "ERR ")
                                + LuaValues.beforeZero(operators.toText(message))
                        : "ERR the script raised an error";
        return failure(text + " script: on @user_script:" + line + ".");
    }

    private Reply failure(String text) {
        if (LIMIT_ERROR.matcher(text).find()) {
            end = End.LIMIT;
        }
        return new Reply.Failure(ScriptValues.line(text));
    }

    /// The name of a script for `EVALSHA`.
    public static String sha1(Bytes text) {
        return HexFormat.of().formatHex(CompiledScript.hash("SHA-1", text));
    }
}
