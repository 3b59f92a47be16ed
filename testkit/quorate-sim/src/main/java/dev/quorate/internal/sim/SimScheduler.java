package dev.quorate.internal.sim;

import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Virtual time for the client side of one process: its timers and blocking operations.
///
/// A blocking operation has its own thread, which runs only while the simulator's thread waits for
/// it, so runs stay deterministic.
public class SimScheduler implements Scheduler {
    private final SimCluster cluster;
    private final NodeId id;
    private final Runnable afterStep;
    private final List<Task> tasks = new ArrayList<>();
    private @Nullable Task running;
    private boolean isUp = true;

    /// Creates the scheduler of a process that has just started.
    ///
    /// @param afterStep runs after each timer
    public SimScheduler(SimCluster cluster, NodeId id, Runnable afterStep) {
        this.cluster = cluster;
        this.id = id;
        this.afterStep = afterStep;
    }

    /// Gives an input to the core, unless the process has crashed.
    public final void post(NodeInput input) {
        if (isUp) {
            cluster.post(id, input);
        }
    }

    /// Whether the process has not crashed.
    public final boolean isUp() {
        return isUp;
    }

    /// Starts a blocking operation. A crash ends it with an [Error].
    @Override
    public void spawn(Runnable operation) {
        Task task = new Task(operation);
        tasks.add(task);
        task.resume();
    }

    /// Ends all timers and blocking operations.
    public void crash() {
        isUp = false;
        List.copyOf(tasks).forEach(Task::resume);
    }

    @Override
    public long nanos() {
        return cluster.now(id).nanos();
    }

    @Override
    public long wallMicros() {
        return cluster.now(id).wallMicros();
    }

    @Override
    public long randomId() {
        return cluster.random().nextLong() >>> 1;
    }

    @Override
    public void after(long delayNanos, Runnable action) {
        if (isUp) {
            cluster.plan(
                    id,
                    delayNanos,
                    () -> {
                        action.run();
                        afterStep.run();
                    });
        }
    }

    /// Ignores the limit: the core ends each request at its deadline.
    @Override
    public <T> T get(CompletableFuture<T> future, Duration limit) {
        Task task = running;
        if (task != null && task.isInterruptible && !future.isDone()) {
            CompletableFuture<Boolean> woken = future.handle((_, _) -> true);
            cluster.mayAbandon(() -> woken.complete(false));
            if (!join(woken)) {
                task.isInterrupted = true;
                SimScheduler.<RuntimeException>interrupt();
            }
        }
        return join(future);
    }

    /// [Scheduler#get] declares the exception, but [#get] does not.
    @SuppressWarnings("unchecked")
    private static <E extends Exception> void interrupt() throws E {
        throw (E) new InterruptedException();
    }

    /// Runs a call of a spawned operation, whose thread a [FaultKind#ABANDON] may interrupt.
    ///
    /// @throws UnknownException if the call has failed after an interrupt
    public final <T extends @Nullable Object> T interruptibly(Supplier<T> call) {
        Task task = Objects.requireNonNull(running, "only spawned operations may block");
        task.isInterruptible = true;
        try {
            return call.get();
        } catch (RejectedException failure) {
            throw task.isInterrupted
                    ? new UnknownException("abandoned: " + failure.getMessage())
                    : failure;
        } finally {
            task.isInterruptible = false;
            task.isInterrupted = false;
            var _ = Thread.interrupted();
        }
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        Task task = Objects.requireNonNull(running, "only spawned operations may block");
        if (isUp && !future.isDone()) {
            var _ = future.whenComplete((_, _) -> after(0, task::resume));
            task.suspend();
        }
        if (!isUp) {
            throw new Crashed();
        }
        return future.join();
    }

    private static final class Crashed extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final class Task {
        private final Semaphore resumed = new Semaphore(0);
        private final Semaphore suspended = new Semaphore(0);
        private @Nullable Throwable failure;
        private boolean isInterruptible;
        private boolean isInterrupted;

        Task(Runnable operation) {
            Thread.ofPlatform().daemon().start(() -> run(operation));
        }

        private void run(Runnable operation) {
            resumed.acquireUninterruptibly();
            try {
                operation.run();
            } catch (RuntimeException | Error thrown) {
                failure = isUp ? thrown : null;
            } finally {
                tasks.remove(this);
                suspended.release();
            }
        }

        void resume() {
            Task outer = running;
            running = this;
            resumed.release();
            suspended.acquireUninterruptibly();
            running = outer;
            if (failure != null) {
                throw failure instanceof Violation known
                        ? known
                        : cluster.unsafe("an operation on " + id + " failed", failure);
            }
        }

        void suspend() {
            suspended.release();
            resumed.acquireUninterruptibly();
        }
    }
}
