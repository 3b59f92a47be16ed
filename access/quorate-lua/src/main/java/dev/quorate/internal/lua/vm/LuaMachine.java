package dev.quorate.internal.lua.vm;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a script: its calls, coroutines and errors. Not thread-safe.
///
/// Equal code and inputs give equal results and equal counts on every JVM. The Java stack grows
/// only with calls from library functions and metamethods, which are limited.
public final class LuaMachine {
    private static final int FRAMES_MAX = 16_382;
    private static final int NESTING_MAX = 98;
    private static final int RESUMES_MAX = 40;

    private final LuaMeter meter;
    private final LuaDialect dialect;
    private final LuaOperators operators;
    private final LuaExecutor executor;
    private final Map<Class<?>, Object> attachments = new HashMap<>();
    private final LuaTable firstGlobals;
    private LuaTable globals;
    private LuaCoroutine thread;
    private int framesMax = FRAMES_MAX;
    private int nesting;
    private int resumes;

    /// Prepares a run.
    ///
    /// @param shared the global variables, which the machine copies
    /// @param stringMetatable the metatable of all strings
    public LuaMachine(LuaTable shared, LuaTable stringMetatable, LuaDialect dialect, long steps) {
        this.meter = new LuaMeter(steps, this::reachableBytes);
        this.dialect = dialect;
        // what the machine itself needs does not count, so that this cannot fail
        LuaMeter free = LuaMeter.unlimited();
        this.thread = new LuaCoroutine(free, NIL);
        this.firstGlobals = new LuaTable(free, shared);
        this.globals = firstGlobals;
        this.operators = new LuaOperators(this, meter, stringMetatable);
        this.executor = new LuaExecutor(this, meter, operators);
        globals.put("_G", globals);
    }

    private long reachableBytes() {
        return LuaCensus.reachableBytes(meter, thread, globals, firstGlobals.values.clone());
    }

    public LuaMeter meter() {
        return meter;
    }

    public LuaDialect dialect() {
        return dialect;
    }

    public LuaOperators operators() {
        return operators;
    }

    /// The environment of new chunks.
    public LuaTable globals() {
        return globals;
    }

    public void globals(LuaTable table) {
        globals = table;
    }

    /// The state that a library has in this run; created at the first call.
    public <T> T attachment(Class<T> type, Supplier<T> initial) {
        return type.cast(attachments.computeIfAbsent(type, _ -> initial.get()));
    }

    /// Makes a function of a chunk.
    public LuaClosure load(LuaCode chunk) {
        return new LuaClosure(meter, chunk, new LuaCell[0], globals);
    }

    /// Calls a value from Java.
    ///
    /// @throws LuaError with the frames left as they were, until [#protect] removes them
    public Object[] call(Object function, Object... arguments) {
        if (nesting >= NESTING_MAX) {
            throw fault("C stack overflow");
        }
        nesting++;
        meter.step(2);
        LuaFrame caller = thread.frame;
        long unfinished = meter.unfinishedBytes();
        Object[] results = begin(function, arguments, caller, -1);
        if (results == null) {
            results = executor.run(thread, caller);
        }
        meter.continueBuiltin(unfinished);
        nesting--;
        return results;
    }

    /// Runs an action that calls Lua, and catches its error.
    ///
    /// @param handler gives the results after an error; it still sees the frames of the error
    public Object[] protect(Supplier<Object[]> action, Function<LuaError, Object[]> handler) {
        LuaFrame frame = thread.frame;
        int nestingBefore = nesting;
        try {
            return action.get();
        } catch (LuaError error) {
            meter.step(10L * (1 + nesting - nestingBefore));
            nesting = nestingBefore;
            return handler.apply(error);
        } finally {
            thread.frame = frame;
            meter.builtinStart = -1;
        }
    }

    /// Calls the handler of an error, which gets some frames beyond the limit.
    public Object[] handle(Object handler, LuaError error) {
        int before = framesMax;
        framesMax = FRAMES_MAX + 200;
        try {
            return call(handler, error.value());
        } finally {
            framesMax = before;
        }
    }

    /// Starts a call. Returns the results of a library function, or null after it has pushed the
    /// frame of a Lua function.
    ///
    /// @param operand that names the function in the present instruction, or -1
    Object @Nullable [] begin(
            Object function, Object[] arguments, @Nullable LuaFrame caller, int operand) {
        meter.step(2 + arguments.length / 2);
        if (caller != null && caller.depth >= framesMax) {
            throw fault("stack overflow");
        }
        if (function instanceof LuaClosure closure) {
            thread.frame = frameOf(closure, arguments, caller);
            return null;
        }
        if (function instanceof LuaBuiltin builtin) {
            LuaFrame before = thread.frame;
            thread.frame = new LuaFrame(builtin, before, arguments);
            meter.builtinStart = meter.allocatedBytes();
            Object result = builtin.body.call(new LuaArguments(this, arguments));
            meter.builtinStart = -1;
            thread.frame = before;
            return result instanceof Object[] results ? results : new Object[] {result};
        }
        Object handler = operators.metamethod(function, "__call");
        if (!LuaValues.isFunction(handler)) {
            throw typeFault("call", function, operand);
        }
        return begin(handler, LuaValues.prepend(function, arguments), caller, operand);
    }

    private LuaFrame frameOf(LuaClosure closure, Object[] arguments, @Nullable LuaFrame caller) {
        LuaCode code = closure.code;
        meter.builtinStart = -1;
        meter.allocate(
                LuaMeter.OBJECT_BYTES
                        + (long) LuaMeter.SLOT_BYTES * (code.registers + arguments.length));
        meter.step(code.registers / 32);
        LuaFrame frame = new LuaFrame(closure, caller, LuaValues.nils(code.registers));
        System.arraycopy(
                arguments, 0, frame.registers, 0, Math.min(arguments.length, code.parameters));
        if (arguments.length > code.parameters) {
            frame.extras = Arrays.copyOfRange(arguments, code.parameters, arguments.length);
        }
        if (code.packsExtras) {
            LuaTable extras = new LuaTable(meter, frame.extras.length, 1);
            System.arraycopy(frame.extras, 0, extras.array, 0, frame.extras.length);
            extras.put("n", (double) frame.extras.length);
            frame.registers[code.parameters] = extras;
        }
        return frame;
    }

    /// The coroutine that is running; nil in the main thread.
    public Object running() {
        return thread.resumer == null ? NIL : thread;
    }

    /// Continues a coroutine. Returns true and what it yields or returns, or false and an error.
    public Object[] resume(LuaCoroutine coroutine, Object[] arguments) {
        if (resumes >= RESUMES_MAX) {
            throw error("too many nested coroutines");
        }
        if (!coroutine.status.equals("suspended")) {
            return LuaValues.results(false, "cannot resume " + coroutine.status + " coroutine");
        }
        if (nesting >= NESTING_MAX) {
            return LuaValues.results(false, "C stack overflow");
        }
        LuaCoroutine resumer = thread;
        int nestingBefore = nesting;
        meter.step(8 + arguments.length);
        resumer.status = "normal";
        coroutine.status = "running";
        coroutine.resumer = resumer;
        coroutine.nesting = ++nesting;
        thread = coroutine;
        resumes++;
        try {
            return LuaValues.prepend(true, proceed(coroutine, arguments));
        } catch (LuaError error) {
            coroutine.frame = null;
            return LuaValues.results(false, error.value());
        } finally {
            coroutine.status = coroutine.frame == null ? "dead" : "suspended";
            coroutine.resumer = null;
            coroutine.yielded = null;
            resumer.status = "running";
            thread = resumer;
            meter.builtinStart = -1;
            nesting = nestingBefore;
            resumes--;
        }
    }

    private Object[] proceed(LuaCoroutine coroutine, Object[] arguments) {
        LuaFrame frame = coroutine.frame;
        if (frame == null) {
            coroutine.frame = frameOf((LuaClosure) coroutine.function, arguments, null);
        } else {
            meter.builtinStart = -1;
            frame.receive(Objects.requireNonNull(frame.instruction()), arguments);
        }
        return executor.run(coroutine, null);
    }

    /// Suspends the running coroutine when the present library function returns.
    public void suspend(Object[] values) {
        if (thread.resumer == null || nesting != thread.nesting) {
            throw fault("attempt to yield across metamethod/C-call boundary");
        }
        thread.yielded = values;
    }

    /// The frame at a level of the stack, where 0 is the running function.
    private @Nullable LuaFrame frameAt(int level) {
        LuaFrame frame = thread.frame;
        long rest = level;
        while (frame != null && rest > 0) {
            meter.step(1);
            rest -= 1L + frame.replaced;
            frame = frame.caller;
        }
        return rest == 0 ? frame : null;
    }

    /// The function at a level of the stack; nil if there is none, or a tail call has replaced it.
    public Object functionAt(int level) {
        LuaFrame frame = frameAt(level);
        return frame == null ? NIL : frame.function;
    }

    /// Chunk and line at a level of the stack, as the start of a message; empty if there is none.
    public String positionAt(int level) {
        LuaFrame frame = frameAt(level);
        return frame == null ? "" : frame.position();
    }

    /// The line of the running Lua function, or of the caller of the running library function; -1
    /// if that is a library function, too.
    public int line() {
        LuaFrame frame = thread.frame;
        if (frame != null && frame.function instanceof LuaBuiltin) {
            frame = frame.caller;
        }
        LuaInstruction instruction = frame == null ? null : frame.instruction();
        return instruction == null ? -1 : instruction.line;
    }

    /// An error of a library function, at the position of its call.
    public LuaError error(String message) {
        return new LuaError(meter.counted(positionAt(1) + message));
    }

    /// An error of an operation, at the position of the running function.
    public LuaError fault(String message) {
        return new LuaError(meter.counted(positionAt(0) + message));
    }

    LuaError typeFault(String action, Object value, int operand) {
        LuaInstruction.OperandName name = nameAt(0, operand);
        String type = "a " + LuaValues.typeOf(value) + " value";
        String what =
                name.kind().isEmpty()
                        ? type
                        : name.kind() + " '" + name.name() + "' (" + type + ")";
        return fault("attempt to " + action + " " + what);
    }

    LuaInstruction.OperandName nameAt(int level, int operand) {
        LuaFrame frame = frameAt(level);
        LuaInstruction instruction = frame == null ? null : frame.instruction();
        return instruction == null ? LuaInstruction.OperandName.NONE : instruction.name(operand);
    }
}
