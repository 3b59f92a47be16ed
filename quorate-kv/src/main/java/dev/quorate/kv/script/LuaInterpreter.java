package dev.quorate.kv.script;

import com.dylibso.chicory.runtime.ChicoryInterruptedException;
import com.dylibso.chicory.runtime.ExportFunction;
import com.dylibso.chicory.runtime.HostFunction;
import com.dylibso.chicory.runtime.ImportValues;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Machine;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.runtime.WasmFunctionHandle;
import com.dylibso.chicory.wasm.ChicoryException;
import com.dylibso.chicory.wasm.Parser;
import com.dylibso.chicory.wasm.types.FunctionType;
import com.dylibso.chicory.wasm.types.ValType;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.command.ReplyCodec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Lua 5.1 with the libraries of Redis, compiled to WebAssembly and that to Java classes.
///
/// Equal scripts, keys, arguments and answers of commands give equal results on every machine:
/// there is no clock, and the memory is the same at the start of each script. Steps are basic
/// blocks of the interpreter's code, so that no function of Lua can run for long without being
/// counted.
public final class LuaInterpreter {
    /// Steps that an entry's scripts may take; some hundred milliseconds on a usual processor.
    public static final long STEPS_MAX = 10_000_000;

    /// Interpreters that no thread uses at present. Each has 1 MiB of memory.
    private static final Queue<LuaInterpreter> IDLE = new ConcurrentLinkedQueue<>();

    private static final int IDLE_MAX = 8;
    private static final String MACHINE = "dev.quorate.kv.script.LuaMachine";
    private static final Reply NO_MEMORY = new Reply.Failure("ERR script needs too much memory");

    /// Errors that the interpreter raises at its limits. It reports them in no other way, and any
    /// change of its code would change the step counts of logged scripts.
    private static final Pattern LIMIT_ERROR =
            Pattern.compile(
                    "(?:^ERR|:\\d+:) (?:not enough memory|C stack overflow|pattern too complex|the"
                            + " answer is nested too deeply|data nested too deeply|too many nested"
                            + " coroutines)(?: script: on @user_script:-?\\d+\\.)?$");

    private final Instance instance;
    private final ExportFunction attempt;
    private final ExportFunction room;
    private final ExportFunction run;
    private final ExportFunction left;

    /// The memory before the first script.
    private final byte[] prepared;

    private @Nullable ScriptCommands commands;

    /// Whether a script was stopped inside of functions that did not clean up.
    private boolean isBroken;

    /// Depth of protected calls.
    private int depth;

    /// Whether the script has ended with an error that it has not caught.
    private boolean hasFailed;

    private boolean isTrapped;

    private LuaInterpreter() {
        ValType number = ValType.I32;
        ImportValues imports =
                ImportValues.builder()
                        .addFunction(
                                host("attempt", List.of(number, number, number), this::attempt),
                                host(
                                        "raise",
                                        List.of(),
                                        (_, _) -> {
                                            throw new RaisedError();
                                        }),
                                host(
                                        "stop",
                                        List.of(),
                                        (_, _) -> {
                                            throw new StoppedScript();
                                        }),
                                host("call", List.of(number, number), this::call),
                                host("sha1", List.of(number, number, number), this::sha1))
                        .build();
        try (InputStream module = LuaInterpreter.class.getResourceAsStream("Lua.meta")) {
            instance =
                    Instance.builder(Parser.parse(module))
                            .withImportValues(imports)
                            .withMachineFactory(LuaInterpreter::machine)
                            .withStart(false)
                            .build();
        } catch (IOException e) {
            throw new UncheckedIOException("the Lua interpreter cannot be read", e);
        }
        attempt = instance.export("attempt");
        room = instance.export("room");
        run = instance.export("run");
        left = instance.export("left");
        if (instance.export("start").apply()[0] != 0) {
            throw new IllegalStateException("the Lua interpreter has not started");
        }
        prepared = instance.memory().readBytes(0, Memory.bytes(instance.memory().pages()));
    }

    /// The class is not compiled from a source, so it is found by its name.
    private static Machine machine(Instance instance) {
        try {
            return Class.forName(MACHINE)
                    .asSubclass(Machine.class)
                    .getConstructor(Instance.class)
                    .newInstance(instance);
        } catch (ClassNotFoundException
                | NoSuchMethodException
                | InstantiationException
                | IllegalAccessException
                | InvocationTargetException e) {
            throw new IllegalStateException("the classes of the Lua interpreter are missing", e);
        }
    }

    private static HostFunction host(
            String name, List<ValType> parameters, WasmFunctionHandle function) {
        boolean answers = name.equals("attempt") || name.equals("call");
        List<ValType> results = answers ? List.of(ValType.I32) : List.of();
        return new HostFunction("host", name, FunctionType.of(parameters, results), function);
    }

    /// The end of a script.
    ///
    /// @param stepsLeft of those that it might take; at least 0
    public record Result(Reply answer, long stepsLeft, End end) {}

    /// Why a script has ended.
    public enum End {
        /// It has returned, or raised an error that Redis has, too.
        USUAL,
        /// It lacked steps, memory or depth.
        LIMIT,
        /// The WebAssembly runtime has stopped it, with a text that may depend on the machine.
        TRAP
    }

    /// Runs a script. An error is an answer, too. An exception of `commands` ends the script, which
    /// cannot catch it, and is passed on.
    ///
    /// @param steps that it may take
    public static Result run(
            Bytes script,
            List<Bytes> keys,
            List<Bytes> arguments,
            long steps,
            ScriptCommands commands) {
        LuaInterpreter idle = IDLE.poll();
        LuaInterpreter interpreter = idle == null ? new LuaInterpreter() : idle;
        Reply answer = interpreter.execute(script, keys, arguments, steps, commands);
        long stepsLeft = Math.clamp(interpreter.left.apply()[0], 0, steps);
        End end = interpreter.end(answer);
        // memory cannot shrink, and its size would affect the next script
        if (interpreter.restore() && IDLE.size() < IDLE_MAX) {
            IDLE.add(interpreter);
        }
        return new Result(answer, stepsLeft, end);
    }

    private Reply execute(
            Bytes script,
            List<Bytes> keys,
            List<Bytes> arguments,
            long steps,
            ScriptCommands called) {
        commands = called;
        hasFailed = false;
        try {
            int place = write(new BytesWriter().bytes(script).list(keys).list(arguments).finish());
            long answer = place == 0 ? 0 : run.apply(steps)[0];
            isBroken = answer == 0;
            return answer == 0
                    ? NO_MEMORY
                    : ReplyCodec.decode(read((int) (answer >>> Integer.SIZE), (int) answer));
        } catch (StoppedScript _) {
            isBroken = true;
            return new Reply.Failure("ERR script stopped: it has taken too many steps");
        } catch (ChicoryException e) {
            isBroken = true;
            requireCausedByScript(e);
            isTrapped = true;
            return new Reply.Failure("ERR script stopped: " + e.getMessage());
        } catch (MalformedBytes e) {
            isBroken = true;
            return new Reply.Failure("ERR script stopped: " + e.getMessage());
        } finally {
            commands = null;
        }
    }

    /// An interrupt, or a lack of stack or heap, happens on one replica only and must not become
    /// its reply.
    private static void requireCausedByScript(ChicoryException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ChicoryInterruptedException
                    || cause instanceof VirtualMachineError) {
                throw new IllegalStateException(
                        "a script cannot be completed on this thread: " + cause, failure);
            }
        }
    }

    private End end(Reply answer) {
        if (isBroken) {
            return isTrapped ? End.TRAP : End.LIMIT;
        }
        boolean isLimit =
                hasFailed
                        && answer instanceof Reply.Failure(String text)
                        && LIMIT_ERROR.matcher(text).find();
        return isLimit ? End.LIMIT : End.USUAL;
    }

    /// Makes the memory as it was before the first script; returns false if that is impossible.
    private boolean restore() {
        if (isBroken || Memory.bytes(instance.memory().pages()) != prepared.length) {
            return false;
        }
        instance.memory().write(0, prepared);
        return true;
    }

    /// Calls a function of Lua; an error ends the call.
    private long[] attempt(Instance caller, long... call) {
        depth++;
        try {
            attempt.apply(call);
            return new long[] {0};
        } catch (RaisedError _) {
            hasFailed |= depth == 1;
            return new long[] {1};
        } finally {
            depth--;
        }
    }

    /// `redis.call`.
    private long[] call(Instance caller, long... request) {
        ScriptCommands executor = commands;
        if (executor == null) {
            throw new IllegalStateException("no script is running");
        }
        List<Bytes> words = new BytesReader(read((int) request[0], (int) request[1])).list();
        return new long[] {write(ReplyCodec.encode(executor.execute(words)))};
    }

    /// `redis.sha1hex`.
    private long[] sha1(Instance caller, long... request) {
        String hex = sha1(read((int) request[0], (int) request[1]));
        instance.memory().write((int) request[2], hex.getBytes(StandardCharsets.US_ASCII));
        return new long[0];
    }

    /// The name of a script for `EVALSHA`.
    public static String sha1(Bytes text) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            digest.update(text.asBuffer());
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }

    private Bytes read(int place, int length) {
        return Bytes.wrap(instance.memory().readBytes(place, length));
    }

    /// Returns the place; 0 if there is no memory.
    private int write(Bytes content) {
        int place = (int) room.apply(content.length())[0];
        if (place != 0) {
            instance.memory().write(place, content.toByteArray());
        }
        return place;
    }

    /// An error in Lua, on its way to the call that catches it.
    private static final class RaisedError extends RuntimeException {
        private static final long serialVersionUID = 1L;

        RaisedError() {
            super(null, null, false, false);
        }
    }

    /// The script has no steps left.
    private static final class StoppedScript extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StoppedScript() {
            super(null, null, false, false);
        }
    }
}
