package dev.quorate.spring;

import dev.quorate.lock.FencedLock;
import dev.quorate.lock.Locks;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/// Spring Integration's locks: reentrant, and owned by a thread. The text of a key is the name of
/// its lock. Only held locks use memory. Thread-safe.
public final class QuorateLockRegistry implements LockRegistry<Lock> {
    private final Locks locks;
    private final Map<Owner, Holding> holdings = new ConcurrentHashMap<>();

    private record Owner(Thread thread, String name) {}

    private record Holding(FencedLock lock, int count) {}

    /// Uses the locks of a client or a node.
    public QuorateLockRegistry(Locks locks) {
        this.locks = locks;
    }

    /// The lock of a key. Its `unlock`, and a further `lock` of its owner, throw a
    /// [ConcurrentModificationException] if it was lost meanwhile.
    @Override
    public Lock obtain(Object key) {
        return new Named(key.toString());
    }

    /// The fencing token of a lock that this thread holds.
    public long token(Object key) {
        return held(new Owner(Thread.currentThread(), key.toString())).lock().token();
    }

    private Holding held(Owner owner) {
        Holding holding = holdings.get(owner);
        if (holding == null) {
            throw new IllegalMonitorStateException(
                    "this thread does not hold the lock " + owner.name());
        }
        return holding;
    }

    private final class Named implements Lock {
        private final String name;

        Named(String name) {
            this.name = name;
        }

        @Override
        public void lock() {
            uninterruptibly(ChronoUnit.FOREVER.getDuration());
        }

        @Override
        public boolean tryLock() {
            return uninterruptibly(Duration.ZERO);
        }

        private boolean uninterruptibly(Duration limit) {
            boolean isInterrupted = false;
            try {
                while (true) {
                    try {
                        return acquire(limit);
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

        @Override
        public void lockInterruptibly() throws InterruptedException {
            acquire(ChronoUnit.FOREVER.getDuration());
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return acquire(Duration.ofNanos(Math.max(0, unit.toNanos(time))));
        }

        private boolean acquire(Duration limit) throws InterruptedException {
            Owner owner = new Owner(Thread.currentThread(), name);
            Holding known = holdings.get(owner);
            if (known != null) {
                requireHeld(known.lock().isHeld());
                holdings.put(owner, new Holding(known.lock(), known.count() + 1));
                return true;
            }
            Optional<? extends FencedLock> taken =
                    limit.equals(ChronoUnit.FOREVER.getDuration())
                            ? Optional.of(locks.lock(name))
                            : locks.tryLock(name, limit);
            taken.ifPresent(lock -> holdings.put(owner, new Holding(lock, 1)));
            return taken.isPresent();
        }

        @Override
        public void unlock() {
            Owner owner = new Owner(Thread.currentThread(), name);
            Holding holding = held(owner);
            if (holding.count() > 1) {
                holdings.put(owner, new Holding(holding.lock(), holding.count() - 1));
                return;
            }
            holdings.remove(owner);
            boolean isHeld = holding.lock().isHeld();
            holding.lock().close();
            requireHeld(isHeld);
        }

        private void requireHeld(boolean isHeld) {
            if (!isHeld) {
                throw new ConcurrentModificationException(
                        "the lock "
                                + name
                                + " was lost, so another process may have held it meanwhile");
            }
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("a lock of the cluster has no conditions");
        }
    }
}
