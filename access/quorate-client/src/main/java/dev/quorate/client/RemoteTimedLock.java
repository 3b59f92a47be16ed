package dev.quorate.client;

import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.TimedHolder;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.lock.TimedLock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A timed lock that a client has taken. Thread-safe.
final class RemoteTimedLock implements TimedLock {
    private final ClientCalls calls;
    private final TimedHolder holder;
    private final String name;
    private final long token;

    private RemoteTimedLock(ClientCalls calls, TimedHolder holder, String name, long token) {
        this.calls = calls;
        this.holder = holder;
        this.name = name;
        this.token = token;
    }

    /// Takes a lock; empty if it is held.
    static Optional<TimedLock> take(ClientCalls calls, String name, Duration time) {
        long millis = time.toMillis();
        TimedHolder holder = calls.driver().get(core -> core.timedHolder(name));
        RespValue token =
                calls.run((_, end) -> {
                    holder.take(millis, calls.deadline().toNanos(), end);
                    return holder::abandon;
                });
        return token instanceof RespValue.Nil
                ? Optional.empty()
                : Optional.of(new RemoteTimedLock(calls, holder, name, token.number()));
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public boolean keepFor(Duration time) {
        long millis = time.toMillis();
        CompletableFuture<CallEnd> end = new CompletableFuture<>();
        calls.driver().run(_ -> holder.keepFor(millis, end::complete));
        var _ =
                end.completeOnTimeout(
                        new CallEnd.InDoubt(
                                "no node has confirmed the change of "
                                        + this
                                        + " in time; it is sent again in the background"),
                        calls.deadline().toNanos(),
                        TimeUnit.NANOSECONDS);
        // a job that was interrupted still releases its lock
        boolean wasInterrupted = Thread.interrupted();
        try {
            return calls.valueOf(ClientCalls.await(end, () -> {})).number() == 1;
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public String toString() {
        return "timed lock " + name;
    }
}
