package dev.quorate.internal.node.runtime;

import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/// Work queue of a lane. Putting never blocks and never fails: the core's credits already limit the
/// work in flight (rule R10), and a second limit could block the reactor.
public final class LaneQueue<T> {
    private static final int CHUNK = 256;

    private final MpscUnboundedAtomicArrayQueue<T> queue =
            new MpscUnboundedAtomicArrayQueue<>(CHUNK);
    private final Signal signal = new Signal();
    private volatile boolean closed;

    /// Adds work. Any thread.
    public void put(T work) {
        queue.offer(work);
        signal.raise();
    }

    /// Adds work for which a [#nudge] follows. Any thread.
    void add(T work) {
        queue.offer(work);
    }

    /// Ends an [#await] without adding work.
    public void nudge() {
        signal.raise();
    }

    /// The next piece of work, or null if the queue is empty. Only the lane calls this.
    public @Nullable T poll() {
        return queue.poll();
    }

    /// The queued work. Only the lane uses it.
    Queue<T> work() {
        return queue;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /// Waits for work for up to `nanos`; may return early. Only the lane calls this.
    public void await(long nanos) {
        signal.sleep(nanos, () -> queue.isEmpty() && !closed);
    }

    /// Waits for work while a condition holds, also if the queue is closed. Changes of the
    /// condition need a [#nudge].
    void await(long nanos, BooleanSupplier mayWait) {
        signal.sleep(nanos, () -> queue.isEmpty() && mayWait.getAsBoolean());
    }

    /// Closes the queue: the lane ends after the queued work.
    public void close() {
        closed = true;
        signal.raise();
    }

    /// Whether [#close] was called.
    public boolean closed() {
        return closed;
    }
}
