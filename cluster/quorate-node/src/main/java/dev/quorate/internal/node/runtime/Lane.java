package dev.quorate.internal.node.runtime;

import dev.quorate.internal.lane.LaneWorker;

/// A thread that calls a [LaneWorker] whenever there is work, and when the worker has asked for a
/// call.
///
/// @param <T> one piece of work
public final class Lane<T> {
    /// Several times what the deepest script needs: code that is not compiled yet takes more stack,
    /// and a script that ends for lack of it would do so on some replicas only.
    static final long STACK_BYTES = 8 << 20;

    private final LaneWorker<T> worker;
    private final Runnable release;
    private final LaneQueue<T> queue = new LaneQueue<>();
    private final Thread thread;

    private Lane(String name, LaneWorker<T> worker, Runnable release) {
        this.worker = worker;
        this.release = release;
        thread = Thread.ofPlatform().name(name).stackSize(STACK_BYTES).unstarted(this::run);
    }

    /// Starts the thread, which owns the worker from now on.
    ///
    /// @param release runs after the worker was closed
    public static <T> Lane<T> start(String name, LaneWorker<T> worker, Runnable release) {
        Lane<T> lane = new Lane<>(name, worker, release);
        lane.thread.start();
        return lane;
    }

    public void submit(T work) {
        queue.put(work);
    }

    /// Ends the thread after the queued work; [#join] waits for it.
    void stop() {
        queue.close();
    }

    void join() {
        Threads.join(thread);
    }

    /// Executes the queued work and returns when the thread has ended.
    public void close() {
        stop();
        join();
    }

    private void run() {
        try {
            while (!queue.closed() || !queue.isEmpty()) {
                long waitNanos = worker.process(Reactor.now(), queue.work());
                if (queue.isEmpty()) {
                    queue.await(waitNanos);
                }
            }
            worker.close(Reactor.now());
        } finally {
            release.run();
        }
    }
}
