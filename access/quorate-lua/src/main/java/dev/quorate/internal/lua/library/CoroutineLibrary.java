package dev.quorate.internal.lua.library;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuiltin;
import dev.quorate.internal.lua.vm.LuaClosure;
import dev.quorate.internal.lua.vm.LuaCoroutine;
import dev.quorate.internal.lua.vm.LuaError;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;
import java.util.Arrays;

/// The table `coroutine` (Lua manual, §5.2).
final class CoroutineLibrary {
    private CoroutineLibrary() {}

    static LuaTable create(LuaMeter meter) {
        LuaTable library = new LuaTable(meter);
        library.define("create", CoroutineLibrary::newCoroutine);
        library.define("resume", in -> in.machine().resume(coroutine(in), in.from(2)));
        library.define("running", in -> in.machine().running());
        library.define("status", in -> coroutine(in).status());
        library.define("wrap", CoroutineLibrary::wrap);
        library.define(
                "yield",
                in -> {
                    in.machine().suspend(in.from(1));
                    return LuaValues.results();
                });
        return library;
    }

    private static LuaCoroutine newCoroutine(LuaArguments in) {
        in.check(in.get(1) instanceof LuaClosure, 1, "Lua function expected");
        return new LuaCoroutine(in.meter(), in.get(1));
    }

    private static LuaCoroutine coroutine(LuaArguments in) {
        in.check(in.get(1) instanceof LuaCoroutine, 1, "coroutine expected");
        return (LuaCoroutine) in.get(1);
    }

    private static Object wrap(LuaArguments in) {
        LuaCoroutine coroutine = newCoroutine(in);
        return new LuaBuiltin(in.meter(), call -> resumeOrRaise(call, coroutine), coroutine);
    }

    private static Object resumeOrRaise(LuaArguments in, LuaCoroutine coroutine) {
        Object[] outcome = in.machine().resume(coroutine, in.from(1));
        if (LuaValues.isTrue(outcome[0])) {
            return Arrays.copyOfRange(outcome, 1, outcome.length);
        }
        throw LuaValues.isText(outcome[1])
                ? in.error(in.machine().operators().toText(outcome[1]))
                : new LuaError(outcome[1]);
    }
}
