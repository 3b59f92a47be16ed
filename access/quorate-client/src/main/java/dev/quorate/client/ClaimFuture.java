package dev.quorate.client;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// A future that can tell whether all stages after it have ended, as after a timeout at the end of
/// a chain. Such stages are skipped, so a lock that arrives then would have no holder. Thread-safe.
final class ClaimFuture<T> extends CompletableFuture<T> {
    /// The stage that the JDK adds to cancel the timer of a timeout is no consumer.
    private static final ThreadLocal<Boolean> IS_UNSEEN = ThreadLocal.withInitial(() -> false);

    private final Queue<ClaimFuture<?>> stages = new ConcurrentLinkedQueue<>();
    private volatile boolean isAwaited;
    private volatile boolean hasHadStages;

    /// Whether its value would reach no stage and no waiting thread.
    boolean isAbandoned() {
        return isDone()
                || (hasHadStages
                        && !isAwaited
                        && stages.stream().allMatch(ClaimFuture::isAbandoned));
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        if (isDone() || IS_UNSEEN.get()) {
            return new CompletableFuture<>();
        }
        ClaimFuture<U> stage = new ClaimFuture<>();
        stages.removeIf(CompletableFuture::isDone);
        stages.add(stage);
        hasHadStages = true;
        return stage;
    }

    /// A copy exists so that its end does not reach this future.
    @Override
    public CompletableFuture<T> copy() {
        isAwaited = true;
        return super.copy();
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        return unseen(() -> super.orTimeout(timeout, unit));
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        return unseen(() -> super.completeOnTimeout(value, timeout, unit));
    }

    /// Runs an action whose stages are no consumers.
    static <R> R unseen(Supplier<R> action) {
        IS_UNSEEN.set(true);
        try {
            return action.get();
        } finally {
            IS_UNSEEN.remove();
        }
    }

    @Override
    public T join() {
        isAwaited = true;
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        isAwaited = true;
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        isAwaited = true;
        return super.get(timeout, unit);
    }
}
