package dev.quorate.internal.node.supervision;

import dev.quorate.internal.node.runtime.Threads;
import dev.quorate.internal.types.Backoff;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A thread whose work is restarted when it fails: at once the first time, then after pauses that
/// double up to a limit, and at once again after it has worked for a while. For work that can start
/// over without losing anything.
///
/// [#trouble] and [#restarts] may be called from any thread; only the owner calls the others.
public final class SupervisedThread {
    private static final Logger LOG = LoggerFactory.getLogger(SupervisedThread.class);

    private final Work work;
    private final Backoff backoff;
    private final Duration steady;
    private final Thread thread;
    private volatile boolean stopping;
    private volatile String trouble = "";
    private volatile int restarts;

    /// The work of the thread.
    @FunctionalInterface
    public interface Work {
        /// Works until the owner stops it by means of its own; begins with fresh state each time.
        ///
        /// @throws Exception to be restarted
        void run() throws Exception;
    }

    /// Pauses between restarts.
    ///
    /// @param first the pause before the second restart
    /// @param most the longest pause
    /// @param steady after working for this long, earlier failures no longer count
    public record RestartPolicy(Duration first, Duration most, Duration steady) {
        /// From 100 ms to 30 s; reset after a minute of work.
        public static final RestartPolicy DEFAULT =
                new RestartPolicy(
                        Duration.ofMillis(100), Duration.ofSeconds(30), Duration.ofMinutes(1));
    }

    public SupervisedThread(String name, RestartPolicy policy, Work work) {
        this.work = work;
        backoff = new Backoff(policy.first().toNanos(), policy.most().toNanos());
        steady = policy.steady();
        thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
    }

    /// Starts the thread.
    public void start() {
        thread.start();
    }

    /// Why the work is interrupted; empty while it runs.
    public String trouble() {
        return trouble;
    }

    /// Number of restarts.
    public int restarts() {
        return restarts;
    }

    /// Prevents further restarts, ends a pause, and waits for the thread to end. The owner must
    /// have stopped the work itself before.
    public void join() {
        stopping = true;
        LockSupport.unpark(thread);
        Threads.join(thread);
    }

    private void run() {

        int restarted = 0;
        while (!stopping) {
            long begunNanos = System.nanoTime();
            trouble = "";
            try {
                work.run();
                return;
            } catch (Exception | Error failure) {
                boolean isFirst =
                        restarted == 0 || System.nanoTime() - begunNanos >= steady.toNanos();
                if (isFirst) {
                    backoff.reset();
                }
                trouble = "failed and will be restarted: " + failure;
                long pauseNanos = isFirst ? 0 : backoff.nextNanos(begunNanos);
                LOG.error(
                        "Thread {} has failed; restart in {} ms",
                        thread.getName(),
                        pauseNanos / 1_000_000,
                        failure);
                pause(pauseNanos);
                restarts = ++restarted;
            }
        }
    }

    private void pause(long nanos) {
        long untilNanos = System.nanoTime() + nanos;
        while (!stopping && untilNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(this, untilNanos - System.nanoTime());
            // clears the interrupt flag: otherwise parkNanos would return at once, in a busy loop
            var _ = Thread.interrupted();
        }
    }
}
