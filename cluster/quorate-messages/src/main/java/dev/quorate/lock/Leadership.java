package dev.quorate.lock;

import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The loop of [Locks#whileLeader], on a daemon thread of its own. Thread-safe.
public final class Leadership implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Leadership.class.getName());
    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final long RETRY_MILLIS = 500;

    private final Locks locks;
    private final String election;
    private final Duration pause;
    private final Task task;
    private final Thread thread;
    private volatile @Nullable Candidacy current;
    private final CountDownLatch closed = new CountDownLatch(1);

    /// The work of a leader.
    @FunctionalInterface
    public interface Task {
        /// Runs once. It should return soon after an interrupt.
        void run(LeaderTerm term) throws Exception;
    }

    private record Term(Candidacy candidacy) implements LeaderTerm {
        @Override
        public long token() {
            return candidacy.token();
        }

        @Override
        public boolean isLeader() {
            return candidacy.isLeader();
        }
    }

    private Leadership(Locks locks, String election, Duration pause, Task task) {
        this.locks = locks;
        this.election = election;
        this.pause = pause;
        this.task = task;
        thread = new Thread(this::run, "quorate-leader-" + election);
        thread.setDaemon(true);
    }

    static Leadership start(Locks locks, String election, Duration pause, Task task) {
        if (election.isEmpty() || pause.isNegative()) {
            throw new IllegalArgumentException(
                    "an election needs a name, and a pause that is not negative");
        }
        // the loop would retry such a name for ever
        if (election.length() > Locks.NAME_LENGTH_MAX
                || !StandardCharsets.UTF_8.newEncoder().canEncode(election)) {
            throw new IllegalArgumentException(
                    "the name of an election is valid Unicode of at most "
                            + Locks.NAME_LENGTH_MAX
                            + " characters");
        }
        Leadership leadership = new Leadership(locks, election, pause, task);
        leadership.thread.start();
        return leadership;
    }

    /// Whether this process certainly leads now.
    public boolean isLeader() {
        Candidacy candidacy = current;
        return candidacy != null && candidacy.isLeader();
    }

    /// Interrupts the task, and waits up to 10 seconds for it. The process resigns only when the
    /// task has returned.
    @Override
    public void close() {
        closed.countDown();
        if (!thread.equals(Thread.currentThread())) {
            thread.interrupt();
            try {
                thread.join(WAIT.toMillis());
            } catch (InterruptedException interrupt) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void run() {
        String lastFailure = "";
        while (!isClosed() && locks.isOpen()) {
            try {
                stand();
                lastFailure = "";
            } catch (RuntimeException failure) {
                if (!isClosed() && locks.isOpen() && !failure.toString().equals(lastFailure)) {
                    LOG.log(Level.WARNING, "Campaign for " + election + " is retried: " + failure);
                }
                lastFailure = failure.toString();
                pause(RETRY_MILLIS);
            }
        }
    }

    private void stand() {
        Candidacy candidacy = locks.campaign(election, "");
        current = candidacy;
        try {
            CompletableFuture<Void> lost = candidacy.lost();
            var _ = lost.thenRun(() -> interrupt(candidacy));
            while (!isClosed() && !lost.isDone() && locks.isOpen()) {
                if (candidacy.awaitElected(WAIT) && !isClosed() && candidacy.isLeader()) {
                    runTask(candidacy);
                }
            }
        } catch (InterruptedException _) {
            // the caller's loop finds out which
        } finally {
            endTerm();
            candidacy.close();
        }
    }

    private void runTask(Candidacy candidacy) {
        try {
            task.run(new Term(candidacy));
        } catch (Throwable failure) {
            if (!isClosed() && candidacy.isLeader()) {
                LOG.log(Level.WARNING, "Exception in the task of " + election, failure);
            }
        }
        // a task may swallow the interrupt of a loss, or leave one of its own
        Thread.interrupted();
        if (!isClosed() && candidacy.isLeader()) {
            pause(TimeUnit.MILLISECONDS.convert(pause));
        }
    }

    /// A late notification must not interrupt the next term.
    private synchronized void interrupt(Candidacy lost) {
        if (lost.equals(current)) {
            thread.interrupt();
        }
    }

    private synchronized void endTerm() {
        current = null;
        Thread.interrupted();
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void pause(long millis) {
        try {
            var _ = closed.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            // the caller's loop finds out which
        }
    }
}
