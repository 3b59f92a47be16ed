package dev.quorate.internal.node.runtime;

import dev.quorate.internal.boundary.UserCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Executors on which the futures of requests complete, and with them the caller's code.
public final class Callbacks {
    /// A new virtual thread each time, so that callers' code may block.
    public static final Executor VIRTUAL =
            task -> Thread.ofVirtual().name("quorate-callback").start(task);

    private static final int PREEMPTIBLE_MAX = 1_024;

    /// Platform threads. Java does not preempt virtual ones, so one busy loop for each CPU would
    /// stop them all, and with them the node's timers and replies. Tasks beyond the limit get
    /// virtual threads, since those that run may wait for them.
    private static final Executor PLATFORM =
            new ThreadPoolExecutor(
                    0,
                    PREEMPTIBLE_MAX,
                    5,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().name("quorate-body").daemon().factory(),
                    (task, _) -> VIRTUAL.execute(task));

    /// Platform threads, of which only a few compute at a time.
    static final ComputingThreads PREEMPTIBLE =
            new ComputingThreads(
                    2 * Math.max(2, Runtime.getRuntime().availableProcessors()),
                    PLATFORM,
                    CompletableFuture.delayedExecutor(500, TimeUnit.MICROSECONDS, Runnable::run),
                    SystemScheduler::cpuNanosOf);

    private Callbacks() {}

    /// Runs tasks on an application's executor, or on a virtual thread if that throws: a request
    /// must be answered even if its caller has shut down the executor.
    public static Executor guarded(Executor executor, UserCode code) {
        String place = "the executor of completingOn";
        return task ->
                code.run(
                        place,
                        () -> executor.execute(task),
                        failure -> {
                            if (!(failure instanceof RejectedExecutionException)) {
                                code.failed(place, failure);
                            }
                            VIRTUAL.execute(task);
                        });
    }
}
