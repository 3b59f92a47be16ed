package dev.quorate.internal.node.runtime;

import dev.quorate.internal.effect.FairQueue;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Starts a further task only while few of the running ones compute (rule G1). Hundreds of busy
/// threads would leave the node's own too little CPU time to answer its peers. A task that blocks
/// does not count, so tasks may wait for each other. Callers take turns. Thread-safe.
final class ComputingThreads {
    /// A task that has used more CPU time may never end, and must not hold back the others.
    static final long COUNTED_NANOS = 250_000_000;

    private static final ThreadLocal<@Nullable Run> CURRENT = new ThreadLocal<>();

    private final int computingMax;
    private final Executor threads;
    private final Executor soon;
    private final ToLongFunction<Thread> cpuClock;

    private final FairQueue<Run> waiting = new FairQueue<>();
    private final List<Run> counted = new ArrayList<>();
    private boolean isCheckPlanned;

    private final class Run implements Runnable {
        private final FairQueue.Owner caller;
        private final Runnable task;
        private final Semaphore admitted = new Semaphore(0);
        private long firstCpuNanos;

        /// Null while it has a place, and has not begun to use it.
        private volatile @Nullable Thread thread;

        private boolean hasBegun;

        Run(FairQueue.Owner caller, Runnable task) {
            this.caller = caller;
            this.task = task;
        }

        void admit() {
            if (hasBegun) {
                admitted.release();
            } else {
                threads.execute(this);
            }
        }

        @Override
        public void run() {
            for (Run next = this; next != null; ) {
                next = next.runAndPass();
                var _ = Thread.interrupted();
            }
        }

        /// Returns a task that gets its place and its thread; null for none.
        private @Nullable Run runAndPass() {
            hasBegun = true;
            firstCpuNanos = cpuClock.applyAsLong(Thread.currentThread());
            thread = Thread.currentThread();
            CURRENT.set(this);
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                startAfter(() -> counted.remove(this));
                throw failure;
            } finally {
                CURRENT.remove();
            }
            Run successor = null;
            for (Run next : admitAfter(() -> counted.remove(this))) {
                if (successor == null && !next.hasBegun && !Thread.currentThread().isVirtual()) {
                    successor = next;
                } else {
                    next.admit();
                }
            }
            return successor;
        }

        boolean computes() {
            Thread own = thread;
            return own == null
                    || (!own.isVirtual()
                            && own.getState() == Thread.State.RUNNABLE
                            && cpuClock.applyAsLong(own) - firstCpuNanos < COUNTED_NANOS
                            && !isInNativeCode(own));
        }
    }

    /// @param threads starts a thread for each task
    /// @param soon runs a task after a short pause
    ComputingThreads(
            int computingMax, Executor threads, Executor soon, ToLongFunction<Thread> cpuClock) {
        this.computingMax = computingMax;
        this.threads = threads;
        this.soon = soon;
        this.cpuClock = cpuClock;
    }

    /// A thread that waits for a socket is runnable, too.
    private static boolean isInNativeCode(Thread thread) {
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
        return info != null && info.isInNative();
    }

    /// The caller of this thread's task; 0 for none.
    static long currentCaller() {
        Run own = CURRENT.get();
        return own == null ? 0 : own.caller.caller();
    }

    void execute(long caller, Runnable task) {
        Run run = new Run(new FairQueue.Owner(caller), task);
        startAfter(() -> waiting.add(run.caller, run));
    }

    /// The calling thread begins to wait for the cluster, so another task may compute.
    void pause() {
        Run own = CURRENT.get();
        if (own != null) {
            startAfter(() -> counted.remove(own));
        }
    }

    /// The calling thread has waited for the cluster. If it runs a task that has lost its place
    /// meanwhile, it waits for the next one: many tasks read first, and compute then.
    void resume() {
        Run own = CURRENT.get();
        if (own == null) {
            return;
        }
        startAfter(() -> {
            own.thread = null;
            if (counted.contains(own)) {
                own.admitted.release();
            } else {
                waiting.addFirst(own.caller, own); // or ever more tasks would begin
            }
        });
        own.admitted.acquireUninterruptibly();
        own.thread = Thread.currentThread();
    }

    private void startAfter(Runnable change) {
        admitAfter(change).forEach(Run::admit);
    }

    private synchronized List<Run> admitAfter(Runnable change) {
        change.run();
        // while a check is planned, only the end of a task makes room
        if (!waiting.isEmpty() && counted.size() >= computingMax && !isCheckPlanned) {
            counted.removeIf(run -> !run.computes());
        }
        List<Run> admitted = new ArrayList<>(1);
        while (!waiting.isEmpty() && counted.size() < computingMax) {
            admitted.add(waiting.remove());
            waiting.endTurn();
            counted.add(admitted.getLast());
        }
        if (!waiting.isEmpty() && !isCheckPlanned) {
            isCheckPlanned = true;
            soon.execute(() -> startAfter(() -> isCheckPlanned = false));
        }
        return admitted;
    }
}
