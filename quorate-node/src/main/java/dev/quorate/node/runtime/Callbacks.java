package dev.quorate.node.runtime;

import dev.quorate.boundary.UserCode;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Executors on which the futures of requests complete, and with them the caller's code.
public final class Callbacks {
    /// A new virtual thread each time, so that callers' code may block.
    public static final Executor VIRTUAL =
            task -> Thread.ofVirtual().name("quorate-callback").start(task);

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
