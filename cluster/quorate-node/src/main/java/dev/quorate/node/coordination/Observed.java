package dev.quorate.node.coordination;

import dev.quorate.internal.node.boundary.CallbackLoop;
import dev.quorate.internal.node.boundary.NodeBoundary;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// A part of the cluster's metadata, as this node has it in memory. Thread-safe.
///
/// @param <T> an immutable value
public final class Observed<T> {
    private final Supplier<T> source;
    private final Changes changes;

    /// Notice of changes of any part.
    public interface Changes {
        /// Waits for a change.
        ///
        /// @param seen what the last call has returned; at first 0
        /// @return the number of changes so far; more than `seen`
        /// @throws InterruptedException also when the node has stopped
        long await(long seen) throws InterruptedException;
    }

    /// Creates a part.
    ///
    /// @param source returns the present value, quickly
    public Observed(Supplier<T> source, Changes changes) {
        this.source = source;
        this.changes = changes;
    }

    /// The present value.
    public T now() {
        return source.get();
    }

    /// Calls the listener with the values before and after each change. Changes in quick succession
    /// may be reported as one, so that a slow listener gets the newest value and not all others.
    ///
    /// @param listener may block; the first call's `before` is the value at the time of this call
    public Subscription listen(BiConsumer<? super T, ? super T> listener) {
        T first = now();
        CallbackLoop loop = new CallbackLoop(NodeBoundary.of(changes), "a listener");
        return Subscription.start("quorate-listener", loop, () -> notify(loop, first, listener));
    }

    private void notify(CallbackLoop loop, T first, BiConsumer<? super T, ? super T> listener)
            throws InterruptedException {
        T before = first;
        long seen = 0;
        while (!loop.isStopped()) {
            T after = now();
            if (!after.equals(before)) {
                T old = before;
                loop.call(() -> listener.accept(old, after));
                before = after;
            }
            seen = changes.await(seen);
        }
    }
}
