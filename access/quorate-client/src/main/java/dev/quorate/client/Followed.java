package dev.quorate.client;

import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.VersionPoll;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.internal.lock.EventFutures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A value of the cluster that a client keeps up to date, also across outages. Its listener gets
/// the first value and then each new one, one call at a time. Values in between may be skipped, but
/// an older one never follows a newer one. An exception of the listener is logged. Thread-safe.
///
/// @param <T> the value
public final class Followed<T> implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Followed.class.getName());

    private final String label;
    private final Consumer<? super T> listener;

    /// Completes with the first value, or when that is late.
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final EventFutures<Void> endedFutures = EventFutures.following(ended);
    private volatile @Nullable T latest;
    private volatile boolean isDelivered;

    Followed(String label, Consumer<? super T> listener) {
        this.label = label;
        this.listener = listener;
    }

    /// Follows the reply of a command, and waits for the first one within the deadline.
    static <T> Followed<T> start(
            ClientCalls calls,
            String label,
            List<String> command,
            Function<RespValue, T> decoder,
            Consumer<? super T> listener) {
        Followed<T> followed = new Followed<>(label, listener);
        CompletableFuture<VersionPoll> poll = new CompletableFuture<>();
        VersionPoll.Listener events =
                new VersionPoll.Listener() {
                    @Override
                    public void changed(RespValue value) {
                        calls.driver()
                                .callbacks()
                                .execute(() -> {
                                    followed.deliver(decoder.apply(value));
                                    calls.driver().run(_ -> poll.join().poll());
                                });
                    }

                    @Override
                    public void delayed(CallEnd.NotApplied cause) {
                        calls.driver().callbacks().execute(() -> followed.delay(cause));
                    }

                    @Override
                    public void ended(CallEnd.NotApplied cause) {
                        calls.driver().callbacks().execute(() -> followed.fail(cause));
                    }
                };
        calls.driver()
                .run(core ->
                        poll.complete(core.follow(command, calls.deadline().toNanos(), events)));
        var _ = followed.ended.whenComplete((_, _) -> calls.driver().run(_ -> poll.join().close()));
        ClientCalls.await(followed.started, followed::close);
        return followed;
    }

    /// Takes the value with which it starts, before the listener does.
    void begin(T value) {
        latest = value;
        started.complete(null);
    }

    void deliver(T value) {
        if (hasEnded()) {
            return;
        }
        boolean isRepeated = isDelivered && value.equals(latest);
        isDelivered = true;
        begin(value);
        try {
            if (!isRepeated) {
                listener.accept(value);
            }
        } catch (Throwable failure) {
            LOG.log(System.Logger.Level.WARNING, "Exception in the listener of " + label, failure);
        }
    }

    private void delay(CallEnd.NotApplied cause) {
        LOG.log(
                System.Logger.Level.WARNING,
                "No value of " + label + " yet, still trying: " + cause.sentence());
        started.complete(null);
    }

    private void fail(CallEnd.NotApplied cause) {
        CallRejectedException failure = new CallRejectedException(cause.code(), cause.sentence());
        if (started.completeExceptionally(failure) || cause.code().equals("CLOSED")) {
            close();
        } else if (ended.completeExceptionally(failure)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "No longer following " + label + ": " + failure.getMessage());
        }
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /// The last value that has arrived, without a call. During an outage it may be outdated.
    ///
    /// @throws CallRejectedException if this was created during an outage, and no value has arrived
    public T now() {
        T value = latest;
        if (value == null) {
            throw new CallRejectedException("TRYAGAIN", "no node has sent " + label + " yet");
        }
        return value;
    }

    /// Completes when this or its client was closed. It fails with a [CallRejectedException] if the
    /// user has lacked the right to the value for a minute.
    public CompletableFuture<Void> ended() {
        return endedFutures.next();
    }

    /// Stops following. A call of the listener that has begun still returns.
    @Override
    public void close() {
        ended.complete(null);
    }
}
