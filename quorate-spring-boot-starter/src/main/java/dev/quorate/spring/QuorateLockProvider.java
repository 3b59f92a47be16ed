package dev.quorate.spring;

import dev.quorate.lock.Locks;
import dev.quorate.lock.TimedLock;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/// ShedLock on timed locks. Their times count on the cluster's clock, so those of the applications
/// need not agree. Thread-safe.
public final class QuorateLockProvider implements ExtensibleLockProvider {
    private final Locks locks;

    /// Uses the locks of a client or a node.
    public QuorateLockProvider(Locks locks) {
        this.locks = locks;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        return locks.tryLockFor(configuration.getName(), configuration.getLockAtMostFor())
                .map(lock -> new Held(configuration, lock));
    }

    private static final class Held extends AbstractSimpleLock {
        private final TimedLock lock;
        private final long sinceNanos = System.nanoTime();

        Held(LockConfiguration configuration, TimedLock lock) {
            super(configuration);
            this.lock = lock;
        }

        @Override
        protected void doUnlock() {
            Duration rest =
                    lockConfiguration
                            .getLockAtLeastFor()
                            .minusNanos(System.nanoTime() - sinceNanos);
            lock.keepFor(rest.isNegative() ? Duration.ZERO : rest);
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration next) {
            return lock.keepFor(next.getLockAtMostFor())
                    ? Optional.of(new Held(next, lock))
                    : Optional.empty();
        }
    }
}
