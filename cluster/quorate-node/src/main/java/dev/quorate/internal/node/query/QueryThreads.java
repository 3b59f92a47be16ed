package dev.quorate.internal.node.query;

import dev.quorate.internal.effect.FairQueue;
import dev.quorate.internal.gather.WorkBudget;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs operations, a fixed number at a time and in turns: work that has had its time slice goes to
/// the end of the queue when it checks its budget (rule Q7). Callers take turns, however much work
/// each has (rule G1). Queued work has no thread.
final class QueryThreads implements QueryPorts.Pool, WorkBudget.Timer {
    private static final Logger LOG = LoggerFactory.getLogger(QueryThreads.class);
    private static final long SLICE_NANOS = 20_000_000;

    /// The nice value of the threads, so that the system prefers Raft and writes. Not much more: a
    /// garbage collection stops all other threads until these have had a CPU, too.
    private static final int NICE = 4;

    private record Turn(long caller, Runnable work) {}

    /// Work that has yielded, and waits on its own thread.
    private record Paused(Semaphore turn) implements Runnable {
        @Override
        public void run() {
            turn.release();
        }
    }

    private static final class Worker extends Thread {
        long sinceNanos;
        long caller;

        Worker(Runnable task) {
            super(task, "quorate-query");
            setDaemon(true);
        }

        @Override
        public void run() {
            lowerPriority();
            super.run();
        }
    }

    private final ExecutorService threads = Executors.newCachedThreadPool(Worker::new);

    // guarded by this
    private final FairQueue<Turn> waiting = new FairQueue<>();
    private final int turns;
    private int free;

    QueryThreads(int turns) {
        this.turns = turns;
        free = turns;
    }

    @Override
    public void execute(long caller, Runnable work) {
        Turn task = new Turn(caller, work);
        synchronized (this) {
            if (free == 0) {
                waiting.add(new FairQueue.Owner(caller), task);
                return;
            }
            free--;
        }
        start(task);
    }

    private void start(Turn first) {
        threads.execute(() -> {
            Worker worker = (Worker) Thread.currentThread();
            for (Turn task = first; task != null; task = passTurn()) {
                worker.sinceNanos = System.nanoTime();
                worker.caller = task.caller();
                task.work().run();
            }
        });
    }

    /// Gives the caller's turn to the next work, and returns that if it needs a thread.
    private synchronized @Nullable Turn passTurn() {
        Turn next = waiting.isEmpty() ? null : waiting.remove();
        waiting.endTurn();
        if (next != null && next.work() instanceof Paused paused) {
            paused.run();
            return null;
        }
        if (next == null && ++free == turns) {
            notifyAll();
        }
        return next;
    }

    @Override
    public long yieldIfDue() {
        long nowNanos = System.nanoTime();
        if (!(Thread.currentThread() instanceof Worker worker)
                || nowNanos - worker.sinceNanos < SLICE_NANOS) {
            return nowNanos;
        }
        Paused paused = new Paused(new Semaphore(0));
        Turn next;
        synchronized (this) {
            waiting.add(new FairQueue.Owner(worker.caller), new Turn(worker.caller, paused));
            next = passTurn();
        }
        if (next != null) {
            start(next);
        }
        paused.turn().acquireUninterruptibly();
        worker.sinceNanos = System.nanoTime();
        return worker.sinceNanos;
    }

    /// Waits for the work, which must be cancelled. An interrupt would close Lucene's files.
    synchronized void close() throws InterruptedException {
        while (free < turns) {
            wait();
        }
        threads.shutdown();
    }

    /// Java's priorities have no effect on Linux, where a nice value belongs to one thread.
    @SuppressWarnings("restricted")
    private static void lowerPriority() {
        if (!System.getProperty("os.name", "").equals("Linux")
                || !QueryThreads.class.getModule().isNativeAccessEnabled()) {
            return;
        }
        try {
            Linker linker = Linker.nativeLinker();
            var type =
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT);
            int _ =
                    (int)
                            linker.downcallHandle(
                                            linker.defaultLookup().findOrThrow("setpriority"), type)
                                    .invokeExact(0, 0, NICE);
        } catch (Throwable failure) {
            LOG.debug("Priority of a query thread is unchanged", failure);
        }
    }
}
