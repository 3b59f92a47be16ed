package dev.quorate.internal.transport.failure;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Limits the reports of refusals: one per host and kind in each interval; others are only counted.
/// Necessary because refused nodes reconnect immediately and indefinitely. Thread-safe.
public final class RefusalLog {
    private static final long INTERVAL_NANOS = 10_000_000_000L;
    private static final int KEYS_MAX = 256;
    private static final int REPORTS_MAX = 100;

    /// Receives the reports.
    @FunctionalInterface
    public interface Sink {
        void refused(String who, String cause);
    }

    private record Key(@Nullable InetAddress host, @Nullable RefusalCode code, String name) {}

    private record Last(long atNanos, long heldBack) {}

    private final Sink sink;
    private final LongSupplier nanoTime;
    // only recent refusals are kept: the oldest are dropped first
    private final LinkedHashMap<Key, Last> last = new LinkedHashMap<>();
    private long windowNanos;
    private int reports;

    public RefusalLog(Sink sink, LongSupplier nanoTime) {
        this.sink = sink;
        this.nanoTime = nanoTime;
        this.windowNanos = nanoTime.getAsLong();
    }

    /// Reports or counts a refusal.
    ///
    /// @param name name of the other side; empty if unknown
    /// @param code kind of refusal; null for a bare TLS alert
    public void report(
            SocketAddress address, String name, @Nullable RefusalCode code, String cause) {
        InetAddress host = address instanceof InetSocketAddress inet ? inet.getAddress() : null;
        long held = admitted(new Key(host, code, name));
        if (held < 0) {
            return;
        }
        String who = name.isEmpty() ? String.valueOf(address) : name + " at " + address;
        sink.refused(who, held == 0 ? cause : cause + " (and " + held + " more like it)");
    }

    /// Number of suppressed reports since the last one with this key, or -1 to suppress this one.
    private synchronized long admitted(Key key) {
        long now = nanoTime.getAsLong();
        if (now - windowNanos >= INTERVAL_NANOS) {
            windowNanos = now;
            reports = 0;
        }
        Last before = last.get(key);
        boolean early = before != null && now - before.atNanos < INTERVAL_NANOS;
        if (before != null && (early || reports >= REPORTS_MAX)) {
            last.put(key, new Last(before.atNanos, before.heldBack + 1));
            return -1;
        }
        if (reports >= REPORTS_MAX) {
            return -1;
        }
        reports++;
        last.remove(key);
        last.put(key, new Last(now, 0));
        while (last.size() > KEYS_MAX) {
            Map.Entry<Key, Last> eldest = last.firstEntry();
            last.remove(eldest.getKey());
        }
        return before == null ? 0 : before.heldBack;
    }
}
