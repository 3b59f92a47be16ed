package dev.quorate.internal.kv.client;

import dev.quorate.internal.kv.script.CompiledScript;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Scripts that this node has, by the names that `EVALSHA` uses. The least recently used ones are
/// forgotten; the node then fetches them, or clients send them again. Thread-safe.
public final class ScriptCache {
    private static final long BYTES_MAX = 8L << 20;
    private static final int ENTRY_BYTES = 1 << 10;

    /// Time after which a `SCRIPT FLUSH` on another node is looked for again.
    private static final long CHECK_MICROS = 1_000_000;

    private record CachedScript(CompiledScript script, long addedMicros) {
        long bytes() {
            return (long) ENTRY_BYTES + script.text().length();
        }
    }

    private final Map<String, CachedScript> scripts = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;
    private long flushedMicros;
    private long checkedMicros;

    /// Keeps a script under its SHA-1, and returns whether it was new.
    ///
    /// @param wallMicros when a client has sent it; 0 if it is from the list, which has no script
    ///   of before the last known flush
    public synchronized boolean add(String name, CompiledScript script, long wallMicros) {
        CachedScript added = new CachedScript(script, Math.max(wallMicros, flushedMicros + 1));
        CachedScript before = scripts.put(name, added);
        bytes += added.bytes() - (before == null ? 0 : before.bytes());
        var oldest = scripts.values().iterator();
        while (bytes > BYTES_MAX && scripts.size() > 1) {
            bytes -= oldest.next().bytes();
            oldest.remove();
        }
        return before == null;
    }

    /// A script; null if the node does not have it.
    public synchronized @Nullable CompiledScript find(String name) {
        CachedScript cached = scripts.get(name);
        return cached == null ? null : cached.script();
    }

    public synchronized void clear() {
        scripts.clear();
        bytes = 0;
    }

    /// Forgets the scripts that were added before the cluster's last `SCRIPT FLUSH`.
    public synchronized void flushedAt(long logMicros) {
        if (logMicros > flushedMicros) {
            flushedMicros = logMicros;
            scripts.values().removeIf(cached -> cached.addedMicros() <= logMicros);
            bytes = scripts.values().stream().mapToLong(CachedScript::bytes).sum();
        }
    }

    /// Log time of the last `SCRIPT FLUSH` that this node has seen.
    synchronized long flushedMicros() {
        return flushedMicros;
    }

    /// Returns true at most once per second; the caller then looks for a `SCRIPT FLUSH`.
    public synchronized boolean isCheckDue(long wallMicros) {
        boolean isDue = Math.abs(wallMicros - checkedMicros) >= CHECK_MICROS;
        if (isDue) {
            checkedMicros = wallMicros;
        }
        return isDue;
    }
}
