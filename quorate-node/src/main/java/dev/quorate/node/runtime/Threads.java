package dev.quorate.node.runtime;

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
}
