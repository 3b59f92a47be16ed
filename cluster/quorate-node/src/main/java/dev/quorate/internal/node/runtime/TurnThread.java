package dev.quorate.internal.node.runtime;

import dev.quorate.internal.transport.SharedLoop;
import java.lang.invoke.VarHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The thread on which the reactor takes its turns: the event loop that the links share on a
/// machine with few processors, or else a thread of its own.
///
/// A turn follows each [#wake], and the time that the turn before it has returned.
public final class TurnThread {
    /// Returned by the last turn.
    static final long END = -1;

    private static final long LOOK_MILLIS = 100;

    private final AtomicBoolean asked = new AtomicBoolean(true);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile Host host = new Host(() -> {}, () -> false);
    private volatile @Nullable Thread thread;

    /// @param resume makes the thread take a turn soon
    /// @param gone whether the thread has ended
    private record Host(Runnable resume, BooleanSupplier gone) {}

    /// Takes the first turn. [#wake] has no effect before.
    ///
    /// @param loop a thread that also has other short tasks; null for a new thread
    /// @param turn returns the longest time in nanoseconds until the next turn, or [#END]
    void start(@Nullable SharedLoop loop, LongSupplier turn) {
        if (loop == null) {
            Thread own =
                    Thread.ofPlatform().name("quorate-reactor").unstarted(() -> takeTurns(turn));
            host = new Host(() -> LockSupport.unpark(own), () -> !own.isAlive());
            own.start();
        } else {
            TurnTask task = new TurnTask(loop, turn);
            host = new Host(() -> loop.runAfterReading(task), loop::isTerminated);
            loop.execute(task);
        }
    }

    /// Asks for a turn, because there is work. Costs next to nothing if one is due already. Any
    /// thread.
    public void wake() {
        // without the fence, the work could become visible only after this check, and no turn would
        // follow
        VarHandle.fullFence();
        if (!asked.get() && asked.compareAndSet(false, true)) {
            host.resume().run();
        }
    }

    /// Waits for the last turn.
    ///
    /// @return false if the thread has ended before it
    boolean join() {
        boolean interrupted = false;
        while (!ended.isDone() && !host.gone().getAsBoolean()) {
            try {
                ended.get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException _) {
                // the thread may have ended
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return ended.isDone();
    }

    /// What the thread executes.
    StackTraceElement[] stack() {
        Thread running = thread;
        return running == null ? new StackTraceElement[0] : running.getStackTrace();
    }

    private long take(LongSupplier turn) {
        asked.set(false);
        long waitNanos = turn.getAsLong();
        if (waitNanos == END) {
            // no turn may follow
            asked.set(true);
            ended.complete(null);
        }
        return waitNanos;
    }

    private void takeTurns(LongSupplier turn) {
        thread = Thread.currentThread();
        for (long nanos = take(turn); nanos != END; nanos = take(turn)) {
            long dueNanos = System.nanoTime() + nanos;
            while (!asked.get() && dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(this, dueNanos - System.nanoTime());
            }
        }
    }

    /// Turns as tasks of a loop.
    private final class TurnTask implements Runnable {
        private final SharedLoop loop;
        private final LongSupplier turn;
        private @Nullable ScheduledFuture<?> timer;
        private long timerNanos;

        TurnTask(SharedLoop loop, LongSupplier turn) {
            this.loop = loop;
            this.turn = turn;
        }

        @Override
        public void run() {
            thread = Thread.currentThread();
            long nanos = take(turn);
            if (nanos == 0) {
                wake();
            } else if (nanos != END && !asked.get()) {
                wakeAfter(nanos);
            }
        }

        /// Keeps a timer that fires earlier: the turn without work that it causes costs less than a
        /// new timer after each turn.
        private void wakeAfter(long nanos) {
            long dueNanos = System.nanoTime() + nanos;
            ScheduledFuture<?> before = timer;
            if (before != null && !before.isDone()) {
                if (timerNanos - dueNanos <= 0) {
                    return;
                }
                before.cancel(false);
            }
            timerNanos = dueNanos;
            timer = loop.schedule(TurnThread.this::wake, nanos, TimeUnit.NANOSECONDS);
        }
    }
}
