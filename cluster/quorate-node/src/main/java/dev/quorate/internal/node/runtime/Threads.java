package dev.quorate.internal.node.runtime;

import java.time.Duration;

/// Waits for threads without being interrupted.
public final class Threads {
    private Threads() {}

    /// Waits until `thread` has ended; restores the interrupt flag of the caller.
    public static void join(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive() && thread != Thread.currentThread()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Like [#join(Thread)], with a time limit.
    ///
    /// @return whether there is nothing more to wait for
    static boolean join(Thread thread, Duration limit) {
        boolean interrupted = Thread.interrupted();
        try {
            return thread.equals(Thread.currentThread()) || thread.join(limit);
        } catch (InterruptedException _) {
            interrupted = true;
            return false;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
