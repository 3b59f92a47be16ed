package dev.quorate.internal.node.boundary;

import dev.quorate.internal.boundary.UserCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The application's code on one node: its failures, and the threads that run it. Thread-safe.
public final class NodeBoundary {
    /// How long a `close()` waits for running callbacks.
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(NodeBoundary.class);

    /// A part of a node that has access to its boundary.
    public interface Owner {
        /// The boundary of the node.
        NodeBoundary boundary();
    }

    private final RecentFailures failures;
    private final UserCode code;
    private final Duration closeLimit;
    private final Set<CallbackLoop> loops = ConcurrentHashMap.newKeySet();
    private final Map<CountDownLatch, Thread> tasks = new ConcurrentHashMap<>();
    private volatile boolean isStopped;

    /// @param clock monotonic nanoseconds
    public NodeBoundary(LongSupplier clock) {
        this(clock, CLOSE_LIMIT);
    }

    NodeBoundary(LongSupplier clock, Duration closeLimit) {
        this.closeLimit = closeLimit;
        failures = new RecentFailures(clock);
        code = new UserCode(Thread::interrupted, failures::add);
    }

    /// The boundary of a node's part. An application's own implementation of such a part gets one
    /// that only logs.
    public static NodeBoundary of(Object part) {
        return part instanceof Owner owner ? owner.boundary() : new NodeBoundary(System::nanoTime);
    }

    /// Calls the application's code, and reports to this node.
    public UserCode code() {
        return code;
    }

    /// The failures of the last minute.
    public List<String> failures() {
        return failures.list();
    }

    /// Runs a task for which [#awaitTasks] waits.
    public void track(Runnable task) {
        CountDownLatch ended = new CountDownLatch(1);
        tasks.put(ended, Thread.currentThread());
        try {
            task.run();
        } finally {
            tasks.remove(ended);
            ended.countDown();
        }
    }

    void add(CallbackLoop loop) {
        loops.add(loop);
        if (isStopped) {
            loop.stop();
        }
    }

    void remove(CallbackLoop loop) {
        loops.remove(loop);
    }

    /// The [System#nanoTime] until which a `close()` that begins now waits.
    public long closeDeadlineNanos() {
        return System.nanoTime() + closeLimit.toNanos();
    }

    /// Ends all watches and subscriptions, and waits for their running callbacks.
    public void stopLoops(long untilNanos) {
        isStopped = true;
        loops.forEach(CallbackLoop::stop);
        loops.forEach(loop -> loop.await(untilNanos));
    }

    /// Waits for the tracked tasks of other threads.
    public void awaitTasks(long untilNanos) {
        Map.copyOf(tasks)
                .forEach((ended, thread) -> {
                    if (!thread.equals(Thread.currentThread()) && !await(ended, untilNanos)) {
                        LOG.warn("Callback still runs after close() has waited for it: {}", thread);
                    }
                });
    }

    /// Also waits in an interrupted thread, which often is the one that closes.
    static boolean await(CountDownLatch ended, long untilNanos) {
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return ended.await(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
