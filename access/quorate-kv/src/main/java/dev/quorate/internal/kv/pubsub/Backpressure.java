package dev.quorate.internal.kv.pubsub;

import dev.quorate.internal.node.Scheduler;
import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Slows down the clients of a node that write faster than subscribers are served. Thread-safe.
///
/// A node has 4 MiB of large messages in flight, or one larger message.
public final class Backpressure {
    /// Size of the large messages that a node has in flight; a larger one goes alone.
    private static final long FLIGHT_BYTES_MAX = 4 << 20;

    private static final long LARGE_BYTES = 32 << 10;
    private static final long PAUSE_NANOS = 20_000_000;

    private record Waiter(long bytes, CompletableFuture<Void> admitted) {}

    private final Scheduler scheduler;
    private final Map<GroupId, Long> pausedUntil = new ConcurrentHashMap<>();

    // guarded by this
    private final Queue<Waiter> waiting = new ArrayDeque<>();
    private long flightBytes;

    Backpressure(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /// Completes when a request with messages of this size may be sent. [#delivered] must follow.
    public CompletableFuture<Void> admit(long bytes) {
        if (bytes < LARGE_BYTES) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter = new Waiter(bytes, new CompletableFuture<>());
        synchronized (this) {
            waiting.add(waiter);
        }
        admitWaiting();
        return waiter.admitted();
    }

    /// An admitted request has ended.
    public void delivered(long bytes) {
        if (bytes >= LARGE_BYTES) {
            synchronized (this) {
                flightBytes -= bytes;
            }
            admitWaiting();
        }
    }

    private void admitWaiting() {
        for (Waiter next = next(); next != null; next = next()) {
            next.admitted().complete(null);
        }
    }

    private synchronized @Nullable Waiter next() {
        Waiter first = waiting.peek();
        if (first == null || (flightBytes > 0 && flightBytes + first.bytes() > FLIGHT_BYTES_MAX)) {
            return null;
        }
        flightBytes += first.bytes();
        return waiting.remove();
    }

    /// Some node is behind a group: holds back the replies to its writes for a moment.
    void pause(GroupId group) {
        pausedUntil.put(group, scheduler.nanos() + PAUSE_NANOS);
    }

    /// How long the reply to a write waits.
    ///
    /// @param groups those of the write; evaluated only while any is paused
    public long pauseNanos(Supplier<Stream<GroupId>> groups) {
        if (pausedUntil.isEmpty()) {
            return 0;
        }
        long now = scheduler.nanos();
        pausedUntil.values().removeIf(until -> until - now <= 0);
        return groups.get()
                .mapToLong(group -> pausedUntil.getOrDefault(group, now) - now)
                .max()
                .orElse(0);
    }
}
