package dev.quorate.node.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Executors on which the futures of requests complete, and with them the caller's code.
public final class Callbacks {
    /// A new virtual thread each time, so that callers' code may block.
    public static final Executor VIRTUAL =
            task -> Thread.ofVirtual().name("quorate-callback").start(task);

    private Callbacks() {}

    /// Runs a task on the executor, or on a virtual thread if the executor refuses it: a request
    /// must be answered even if its caller has shut down the executor.
    static void run(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException _) {
            VIRTUAL.execute(task);
        }
    }
}
