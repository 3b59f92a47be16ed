package dev.quorate.kv.client;

import dev.quorate.kv.script.LuaInterpreter;
import dev.quorate.types.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Scripts that clients of this node have sent, by the names that `EVALSHA` uses. The least
/// recently used ones are forgotten; clients then send them again. Thread-safe.
public final class ScriptCache {
    private static final long BYTES_MAX = 8L << 20;

    private final Map<String, Bytes> scripts = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /// Keeps a script and returns its name.
    public synchronized String add(Bytes script) {
        String name = LuaInterpreter.sha1(script);
        if (scripts.put(name, script) == null) {
            bytes += script.length() + name.length();
        }
        var oldest = scripts.entrySet().iterator();
        while (bytes > BYTES_MAX && scripts.size() > 1) {
            Map.Entry<String, Bytes> entry = oldest.next();
            bytes -= entry.getValue().length() + entry.getKey().length();
            oldest.remove();
        }
        return name;
    }

    /// A script; null if it is not known.
    public synchronized @Nullable Bytes find(String name) {
        return scripts.get(name);
    }

    public synchronized void clear() {
        scripts.clear();
        bytes = 0;
    }
}
