package dev.quorate.internal.kv.script;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.internal.lua.vm.LuaError;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;
import dev.quorate.internal.lua.vm.NumberFormats;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The table `redis` of scripts. An instance is its state in one run.
record RedisTable(ScriptCommands commands, ScriptValues values) {
    private static final Map<String, Integer> NUMBERS =
            Map.of(
                    "LOG_DEBUG",
                    0,
                    "LOG_VERBOSE",
                    1,
                    "LOG_NOTICE",
                    2,
                    "LOG_WARNING",
                    3,
                    "REPL_NONE",
                    0,
                    "REPL_AOF",
                    1,
                    "REPL_SLAVE",
                    2,
                    "REPL_REPLICA",
                    2,
                    "REPL_ALL",
                    3);

    /// For finding and checking a command; its rows count separately.
    private static final int COMMAND_STEPS = 10;

    /// @param minorVersion of the Redis 7 that scripts see
    static LuaTable create(LuaMeter meter, LuaDialect dialect, int minorVersion) {
        LuaTable redis = new LuaTable(meter);
        redis.define("call", in -> call(in, /* raises= */ true));
        redis.define("pcall", in -> call(in, /* raises= */ false));
        redis.define("error_reply", RedisTable::errorReply);
        redis.define(
                "status_reply",
                in -> hasOneString(in) ? of(in).values.field("ok", in.get(1)) : wrongArguments(in));
        redis.define("sha1hex", RedisTable::sha1);
        redis.define("setresp", RedisTable::setProtocol);
        redis.define("replicate_commands", _ -> true);
        for (String ignored : List.of("log", "set_repl", "breakpoint", "debug")) {
            redis.define(ignored, _ -> LuaValues.results());
        }
        if (dialect == LuaDialect.WIDE) {
            redis.define("acl_check_cmd", RedisTable::checkAccess);
        }
        Map<String, Integer> numbers = new TreeMap<>(NUMBERS);
        numbers.put("REDIS_VERSION_NUM", 0x070000 + (minorVersion << 8));
        numbers.forEach((name, number) -> redis.put(name, number.doubleValue()));
        redis.put("REDIS_VERSION", "7." + minorVersion + ".0");
        return redis.freeze();
    }

    private static RedisTable of(LuaArguments in) {
        return in.machine()
                .attachment(
                        RedisTable.class,
                        () -> {
                            throw new IllegalStateException("the run has no commands");
                        });
    }

    private static Object call(LuaArguments in, boolean raises) {
        RedisTable redis = of(in);
        Reply reply = invalidRequest(in);
        if (reply == null) {
            reply = redis.commands.execute(words(in));
        }
        Object value = redis.values.toLua(reply);
        if (raises && reply instanceof Reply.Failure) {
            throw new LuaError(value);
        }
        return value;
    }

    private static @Nullable Reply invalidRequest(LuaArguments in) {
        for (int i = 1; i <= in.count(); i++) {
            if (!LuaValues.isText(in.get(i))) {
                return new Reply.Failure(
                        "ERR Lua redis lib command arguments must be strings or integers");
            }
        }
        return in.count() > 0
                ? null
                : new Reply.Failure(
                        "ERR Please specify at least one argument for this redis.call() call");
    }

    private static List<Bytes> words(LuaArguments in) {
        in.meter().step(COMMAND_STEPS + 3L * in.count());
        String[] texts = new String[in.count()];
        long bytes = 0;
        for (int i = 0; i < texts.length; i++) {
            texts[i] =
                    in.get(i + 1) instanceof Double number
                            ? NumberFormats.general(number, 17, in.meter())
                            : in.text(i + 1);
            bytes += texts[i].length();
        }
        in.meter().pass(bytes);
        List<Bytes> words = new ArrayList<>(texts.length);
        for (String text : texts) {
            words.add(ScriptValues.bytes(text));
        }
        return words;
    }

    private static Object checkAccess(LuaArguments in) {
        RedisTable redis = of(in);
        Reply reply = invalidRequest(in);
        if (reply == null) {
            reply = redis.commands.permits(words(in));
        }
        if (reply instanceof Reply.Int(long isPermitted)) {
            return isPermitted == 1;
        }
        throw new LuaError(redis.values.toLua(reply));
    }

    private static boolean hasOneString(LuaArguments in) {
        return in.count() == 1 && in.get(1) instanceof String;
    }

    private static LuaTable wrongArguments(LuaArguments in) {
        return of(in).values.field("err", "ERR wrong number or type of arguments");
    }

    private static Object errorReply(LuaArguments in) {
        if (!hasOneString(in)) {
            return wrongArguments(in);
        }
        in.meter().newString(in.text(1).length());
        String start = LuaValues.beforeZero(in.text(1));
        String text =
                start.startsWith("-")
                        ? start.substring(1)
                        : start.contains(" ") ? in.text(1) : "ERR " + start;
        return of(in).values.field("err", text);
    }

    private static Object sha1(LuaArguments in) {
        if (in.count() != 1) {
            throw new LuaError(of(in).values.field("err", "ERR wrong number of arguments"));
        }
        String text = LuaValues.isText(in.get(1)) ? in.text(1) : "";
        in.meter().step(10 + text.length() / 16);
        return in.meter().counted(LuaInterpreter.sha1(ScriptValues.bytes(text)));
    }

    private static Object setProtocol(LuaArguments in) {
        int version = in.integer(1);
        boolean hasResp3 = in.machine().dialect() == LuaDialect.WIDE;
        if (version != 2 && !(version == 3 && hasResp3)) {
            String text =
                    hasResp3
                            ? "ERR RESP version must be 2 or 3."
                            : "ERR scripts get answers of RESP version 2 only";
            throw new LuaError(of(in).values.field("err", text));
        }
        of(in).values.protocol(version);
        return LuaValues.results();
    }
}
