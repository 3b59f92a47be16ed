package dev.quorate.internal.kv.script;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.lua.syntax.LuaSyntaxError;
import dev.quorate.internal.lua.vm.LuaCode;
import dev.quorate.internal.lua.vm.LuaError;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.types.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A script with its code, or with the reason why it has none. Immutable.
public final class CompiledScript {
    private static final long CACHED_BYTES_MAX = 8L << 20;
    private static final int ENTRY_BYTES = 1 << 10;

    /// Longest text that is compiled: the meter refuses a longer one for its memory.
    private static final long TEXT_BYTES_MAX = LuaMeter.MEMORY_BYTES_MAX / 16;

    private static final String NOT_COMPILED = "ERR Error compiling script (new function): ";
    private static final List<String> FLAGS =
            List.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

    private static final Pattern PUBLISH = Pattern.compile("(?i)\\(\\s{0,40}+['\"]s?publish['\"]");

    /// The end of a text whose last name is a function within an expression, not a statement.
    private static final Pattern IN_EXPRESSION =
            Pattern.compile(
                    "(?:[=(,{+*<>\\[]|\\.\\.|\\b(?:return|if|elseif|while|until|and|or|not)\\s)\\s*+[\\w.]++\\s*+$");

    private static final int LOOK_BACK = 120;

    /// By SHA-256: two texts with one SHA-1 can be constructed, and replicas that had cached
    /// different ones would diverge.
    private static final Map<Bytes, CompiledScript> CACHE = new ConcurrentHashMap<>();

    private static final AtomicLong CACHED_BYTES = new AtomicLong();

    private final Bytes text;
    private final Bytes digest;
    private final boolean hasHeader;
    private final boolean usesReceivers;
    private boolean isReadOnly;
    private @Nullable LuaCode code;
    private @Nullable LuaSyntaxError syntaxError;
    private @Nullable String error;

    private CompiledScript(Bytes text, Bytes digest) {
        this.text = text;
        this.digest = digest;
        String source = ScriptValues.string(text);
        hasHeader = source.startsWith("#!");
        usesReceivers =
                PUBLISH.matcher(source)
                        .results()
                        .anyMatch(call ->
                                IN_EXPRESSION
                                        .matcher(source)
                                        .region(Math.max(0, call.start() - LOOK_BACK), call.start())
                                        .find());
        int start = hasHeader ? source.indexOf('\n') : 0;
        if (text.length() > TEXT_BYTES_MAX) {
            error = NOT_COMPILED + LuaError.NO_MEMORY;
        } else if (hasHeader) {
            error =
                    start < 0
                            ? "ERR Invalid script shebang"
                            : readHeader(source.substring(0, start));
        }
        try {
            code = error == null ? LuaCode.compile(source.substring(start), "user_script") : null;
        } catch (LuaSyntaxError invalid) {
            syntaxError = invalid;
            error = NOT_COMPILED + "user_script:" + invalid.getMessage();
        }
    }

    /// Compiles a script, unless it is cached.
    public static CompiledScript of(Bytes text) {
        Bytes digest = Bytes.wrap(hash("SHA-256", text));
        CompiledScript script = CACHE.get(digest);
        if (script == null) {
            script = new CompiledScript(text, digest);
            long bytes = (long) ENTRY_BYTES + text.length();
            if (CACHED_BYTES.addAndGet(bytes) > CACHED_BYTES_MAX) {
                forgetAll();
                CACHED_BYTES.addAndGet(bytes);
            }
            CACHE.put(digest, script);
        }
        return script;
    }

    /// Like [#of(Bytes)], without hashing the text if its probable digest is cached.
    public static CompiledScript of(Bytes text, Bytes digest) {
        CompiledScript script = CACHE.get(digest);
        return script != null && script.text.equals(text) ? script : of(text);
    }

    /// The script with a digest; its text is read only if it is not cached.
    public static CompiledScript named(Bytes digest, Supplier<Bytes> text) {
        CompiledScript script = CACHE.get(digest);
        return script == null ? of(text.get()) : script;
    }

    /// Empties the cache, which changes no result.
    public static void forgetAll() {
        CACHE.clear();
        CACHED_BYTES.set(0);
    }

    /// Reads a line such as `#!lua flags=no-writes`, and returns its error or null.
    private @Nullable String readHeader(String line) {
        List<String> words = List.of(line.strip().split("\\s+", -1));
        if (!words.getFirst().equals("#!lua")) {
            return "ERR Unexpected engine in script shebang: " + words.getFirst();
        }
        for (String option : words.subList(1, words.size())) {
            if (!option.startsWith("flags=")) {
                return "ERR Unknown lua shebang option: " + option;
            }
            for (String flag : option.substring("flags=".length()).split(",", -1)) {
                if (!FLAGS.contains(flag) && !option.equals("flags=")) {
                    return "ERR Unexpected flag in script shebang: " + flag;
                }
                isReadOnly |= flag.equals("no-writes");
            }
        }
        return null;
    }

    public Bytes text() {
        return text;
    }

    /// The SHA-256 of the text, by which log entries name the script.
    public Bytes digest() {
        return digest;
    }

    /// Whether it begins with `#!`, which cluster versions before 4 do not accept.
    public boolean hasHeader() {
        return hasHeader;
    }

    /// Whether it has the flag `no-writes`.
    public boolean isReadOnly() {
        return isReadOnly;
    }

    /// Whether its text uses the result of a call of `PUBLISH` or `SPUBLISH`. Such a script must
    /// run as a transaction; the many that ignore the result keep their single log entry.
    public boolean usesReceivers() {
        return usesReceivers;
    }

    /// The reply if the script cannot be compiled, otherwise null.
    public Reply.@Nullable Failure failure() {
        return error == null ? null : new Reply.Failure(ScriptValues.line(error));
    }

    @Nullable LuaCode code() {
        return code;
    }

    @Nullable LuaSyntaxError syntaxError() {
        return syntaxError;
    }

    static byte[] hash(String algorithm, Bytes content) {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            digest.update(content.asBuffer());
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has " + algorithm, e);
        }
    }
}
