package dev.quorate.internal.lua.library;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.syntax.LuaSyntaxError;
import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuffer;
import dev.quorate.internal.lua.vm.LuaClosure;
import dev.quorate.internal.lua.vm.LuaCode;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaUserdata;
import dev.quorate.internal.lua.vm.LuaValues;
import java.util.List;

/// The basic functions on chunks, environments and memory (Lua manual, §5.1). There are no binary
/// chunks, and nothing is finalized.
final class ChunkLibrary {
    private static final List<String> COLLECTOR_OPTIONS =
            List.of("count", "step", "setpause", "setstepmul", "stop", "restart", "collect");

    private ChunkLibrary() {}

    static void addTo(LuaTable globals) {
        globals.define("loadstring", in -> compile(in, in.text(1), in.text(2, in.text(1))));
        globals.define("load", ChunkLibrary::load);
        globals.define(
                "getfenv",
                in ->
                        subject(in, 1) instanceof LuaClosure closure
                                ? closure.environment()
                                : in.machine().globals());
        globals.define("setfenv", ChunkLibrary::setEnvironment);
        globals.define("collectgarbage", ChunkLibrary::collect);
        globals.define("gcinfo", in -> Math.floor(usedKibibytes(in)));
        globals.define("newproxy", ChunkLibrary::newProxy);
    }

    private static Object compile(LuaArguments in, String source, String name) {
        String shown = shown(LuaValues.beforeZero(name), 43);
        in.meter().compile(source.length());
        in.meter().step(20 + source.length() / 2);
        try {
            return in.machine().load(LuaCode.compile(source, shown));
        } catch (LuaSyntaxError error) {
            in.meter().refusedChunk(error);
            return LuaValues.results(
                    NIL,
                    in.meter()
                            .counted(
                                    shown(LuaValues.beforeZero(name), 63)
                                            + ":"
                                            + error.getMessage()));
        }
    }

    /// The name of a chunk in messages.
    private static String shown(String name, int lengthMax) {
        if (name.startsWith("=") || name.startsWith("@")) {
            return name.substring(1, Math.min(name.length(), lengthMax + 17));
        }
        String start =
                name.substring(0, Math.min(name.length(), lengthMax))
                        .lines()
                        .findFirst()
                        .orElse("");
        return "[string \"" + start + (start.length() < name.length() ? "..." : "") + "\"]";
    }

    private static Object load(LuaArguments in) {
        String name = in.text(2, "=(load)");
        Object reader = in.function(1);
        Object[] read =
                in.machine()
                        .protect(
                                () -> LuaValues.results(readAll(in, reader)),
                                error -> LuaValues.results(NIL, error.value()));
        return read[0] instanceof String source ? compile(in, source, name) : read;
    }

    private static String readAll(LuaArguments in, Object reader) {
        LuaBuffer source = new LuaBuffer(in.meter());
        while (true) {
            Object piece = LuaValues.first(in.machine().call(reader));
            if (piece == NIL || piece.equals("")) {
                return source.finish();
            }
            if (!LuaValues.isText(piece)) {
                throw in.error("reader function must return a string");
            }
            source.add(in.machine().operators().toText(piece));
        }
    }

    /// The function that the first argument is, or names by its level.
    private static Object subject(LuaArguments in, int levelOtherwise) {
        if (LuaValues.isFunction(in.get(1))) {
            return in.get(1);
        }
        int level = levelOtherwise < 0 ? in.integer(1) : in.integer(1, levelOtherwise);
        in.check(level >= 0, 1, "level must be non-negative");
        Object function = in.machine().functionAt(level);
        in.check(function != NIL, 1, "invalid level");
        return function;
    }

    private static Object setEnvironment(LuaArguments in) {
        LuaTable environment = in.table(2);
        if (subject(in, -1) instanceof LuaClosure closure) {
            closure.environment(environment);
            return closure;
        }
        if (LuaValues.isFunction(in.get(1)) || in.integer(1) != 0) {
            throw in.error("'setfenv' cannot change environment of given object");
        }
        in.machine().globals(environment);
        return LuaValues.results();
    }

    private static Object collect(LuaArguments in) {
        int option = in.option(1, "collect", COLLECTOR_OPTIONS);
        in.meter().doubt("garbage collection");
        return switch (COLLECTOR_OPTIONS.get(option)) {
            case "count" -> usedKibibytes(in);
            case "step" -> true;
            case "setpause", "setstepmul" -> 200.0;
            default -> 0.0;
        };
    }

    private static double usedKibibytes(LuaArguments in) {
        in.meter().doubt("its use of memory");
        return (double) in.meter().usedBytes() / 1024;
    }

    private static Object newProxy(LuaArguments in) {
        LuaTable metatable = null;
        if (LuaValues.isTrue(in.get(1))) {
            in.meter().doubt("a value that may have a finalizer");
            metatable =
                    in.get(1) instanceof Boolean
                            ? new LuaTable(in.meter())
                            : in.machine().operators().metatableOf(in.get(1));
            in.check(
                    metatable != null
                            && (in.get(1) instanceof Boolean || in.get(1) instanceof LuaUserdata),
                    1,
                    "boolean or proxy expected");
        }
        return new LuaUserdata(in.meter().newObject(0), metatable);
    }
}
