package dev.quorate.spring;

import dev.quorate.internal.lock.Holders;
import dev.quorate.lock.Locks;
import dev.quorate.lock.TimedLock;
import dev.quorate.message.NotAppliedException;
import dev.quorate.message.UnknownOutcomeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/// ShedLock on timed locks. Their times count on the cluster's clock, so those of the applications
/// need not agree. Thread-safe.
public final class QuorateLockProvider implements ExtensibleLockProvider, AutoCloseable {
    private static final long RETRY_NANOS = 200_000_000;

    private final Locks locks;
    private final Holders jobs = new Holders();

    /// Uses the locks of a client or a node.
    public QuorateLockProvider(Locks locks) {
        this.locks = locks;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        if (jobs.isStopping()) {
            return Optional.empty();
        }
        return locks.tryLockFor(configuration.getName(), configuration.getLockAtMostFor())
                .flatMap(lock -> {
                    Job job = new Job(configuration, Thread.currentThread());
                    if (jobs.add(job, job.thread)) {
                        return Optional.of(new Held(configuration, lock, job));
                    }
                    lock.keepFor(Duration.ZERO);
                    return Optional.empty();
                });
    }

    /// Interrupts the jobs that still run, and waits up to 10 seconds until they have released
    /// their locks. Spring calls it before it closes the client or the node.
    @Override
    public void close() {
        var _ = jobs.stop(Holders.GRACE);
    }

    /// The thread that runs a job under its lock.
    private static final class Job implements Holders.Claim {
        final Thread thread;
        private final String name;
        private volatile long untilNanos;
        private volatile boolean isDone;

        Job(LockConfiguration configuration, Thread thread) {
            this.thread = thread;
            name = configuration.getName();
            extend(configuration);
        }

        void extend(LockConfiguration configuration) {
            untilNanos = System.nanoTime() + configuration.getLockAtMostFor().toNanos();
        }

        @Override
        public boolean isLost() {
            return System.nanoTime() - untilNanos > 0;
        }

        @Override
        public boolean isFirst() {
            return !isLost();
        }

        @Override
        public boolean isWatched() {
            return false;
        }

        @Override
        public CompletableFuture<?> reportLoss() {
            if (!isLost() && !thread.equals(Thread.currentThread())) {
                thread.interrupt();
            }
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public String toString() {
            return "timed lock " + name;
        }
    }

    private final class Held extends AbstractSimpleLock {
        private final TimedLock lock;
        private final Job job;
        private final long sinceNanos = System.nanoTime();

        Held(LockConfiguration configuration, TimedLock lock, Job job) {
            super(configuration);
            this.job = job;
            this.lock = lock;
        }

        @Override
        protected void doUnlock() {
            job.isDone = true;
            Duration rest =
                    lockConfiguration
                            .getLockAtLeastFor()
                            .minusNanos(System.nanoTime() - sinceNanos);
            try {
                lock.keepFor(rest.isNegative() ? Duration.ZERO : rest);
            } finally {
                jobs.remove(job);
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration next) {
            if (!keepThroughOutage(next.getLockAtMostFor())) {
                jobs.remove(job);
                return Optional.empty();
            }
            job.extend(next);
            return Optional.of(new Held(next, lock, job));
        }

        /// Retries for as long as the lock lasts: after one exception, ShedLock's
        /// `KeepAliveLockProvider` never extends it again.
        private boolean keepThroughOutage(Duration time) {
            while (true) {
                try {
                    return lock.keepFor(time);
                } catch (NotAppliedException | UnknownOutcomeException failure) {
                    LockSupport.parkNanos(RETRY_NANOS);
                    if (job.isLost()
                            || job.isDone
                            || jobs.isStopping()
                            || !locks.isOpen()
                            || Thread.currentThread().isInterrupted()) {
                        throw failure;
                    }
                }
            }
        }
    }
}
