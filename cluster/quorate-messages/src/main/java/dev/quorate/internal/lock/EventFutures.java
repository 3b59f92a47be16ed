package dev.quorate.internal.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The futures that an accessor such as `lost()` returns for one event. Thread-safe.
///
/// Each caller gets its own future, so that its cancellation or timeout affects no other. That
/// future must be kept until the event, because a callback may be added at any time. A polling loop
/// would thus fill the heap: once [#UNUSED_MAX] futures have no callback, further callers share
/// futures that they cannot complete or cancel.
///
/// @param <T> the result of the event
public final class EventFutures<T extends @Nullable Object> {
    private static final int UNUSED_MAX = 1_024;

    /// Up to so many callers with callbacks get different shared futures.
    private static final int SHARED_MAX = 256;

    private final CompletableFuture<T> event;
    private final List<CompletableFuture<T>> own = new ArrayList<>();
    private final List<CompletableFuture<T>> shared = new ArrayList<>();
    private int sweepSize = UNUSED_MAX;
    private boolean isPolled;

    /// Creates futures that the owner [delivers][#deliver] after the event.
    public EventFutures(CompletableFuture<T> event) {
        this.event = event;
    }

    /// Creates futures that complete in the thread that completes the event.
    public static <T extends @Nullable Object> EventFutures<T> following(
            CompletableFuture<T> event) {
        EventFutures<T> futures = new EventFutures<T>(event);
        var _ = event.whenComplete((_, _) -> futures.all().forEach(futures::deliver));
        return futures;
    }

    /// The future for a caller.
    public synchronized CompletableFuture<T> next() {
        if (!isPolled || event.isDone()) {
            return nextOwn();
        }
        for (CompletableFuture<T> future : shared) {
            if (future.getNumberOfDependents() == 0) {
                return future;
            }
        }
        if (shared.size() < SHARED_MAX) {
            shared.add(new ReadOnlyFuture());
        }
        return shared.getLast();
    }

    private synchronized CompletableFuture<T> nextOwn() {
        if (event.isDone()) {
            return event.copy();
        }
        if (own.size() >= sweepSize) {
            own.removeIf(CompletableFuture::isDone);
            isPolled =
                    own.stream().filter(one -> one.getNumberOfDependents() == 0).count()
                            >= UNUSED_MAX;
            sweepSize = Math.max(UNUSED_MAX, 2 * own.size());
        }
        CompletableFuture<T> future = new CompletableFuture<>();
        own.add(future);
        return future;
    }

    /// The futures that may wait for the event.
    public synchronized List<CompletableFuture<T>> all() {
        List<CompletableFuture<T>> all = new ArrayList<>(own);
        all.addAll(shared);
        return all;
    }

    /// Passes the result of the event to one of [#all], and runs its callbacks.
    public void deliver(CompletableFuture<T> future) {
        var _ =
                event.whenComplete((value, failure) -> {
                    if (failure == null) {
                        future.complete(value);
                    } else {
                        future.completeExceptionally(
                                failure instanceof CompletionException
                                        ? failure
                                        : new CompletionException(failure));
                    }
                });
    }

    /// Gets no other result than that of the event. A timeout applies to the returned future only.
    private final class ReadOnlyFuture extends CompletableFuture<T> {
        @Override
        public boolean complete(T value) {
            return event.isDone()
                    && !event.isCompletedExceptionally()
                    && super.complete(event.join());
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            return event.isCompletedExceptionally() && super.completeExceptionally(failure);
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            return false;
        }

        @Override
        public CompletableFuture<T> copy() {
            return nextOwn();
        }

        @Override
        public CompletableFuture<T> completeAsync(
                Supplier<? extends T> supplier, Executor executor) {
            return copy().completeAsync(supplier, executor);
        }

        @Override
        public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
            return copy().orTimeout(timeout, unit);
        }

        @Override
        public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
            return copy().completeOnTimeout(value, timeout, unit);
        }
    }
}
