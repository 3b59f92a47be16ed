package dev.quorate.internal.node.runtime;

import dev.quorate.internal.node.boundary.NodeBoundary;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// Runs tasks on virtual threads. A thread runs one task after the other, which is cheaper than a
/// thread per task. A task may still block: while others wait, a further thread is always ready to
/// take them. Thread-safe.
public final class CallbackThreads implements Executor {

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /// Whether a thread was started that has not taken a task yet.
    private final AtomicBoolean hasSpare = new AtomicBoolean();

    private final Executor threads;

    public CallbackThreads(NodeBoundary boundary) {
        this(work -> Callbacks.VIRTUAL.execute(() -> boundary.track(work)));
    }

    /// @param threads starts a thread for each call
    public CallbackThreads(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        startSpare();
    }

    private void startSpare() {
        if (!hasSpare.get() && hasSpare.compareAndSet(false, true)) {
            threads.execute(this::work);
        }
    }

    private void work() {
        hasSpare.set(false);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            if (!tasks.isEmpty()) {
                startSpare();
            }
            task.run();
            if (Thread.currentThread().isInterrupted()) {
                return; // the interrupt must not reach another task
            }
        }
    }
}
