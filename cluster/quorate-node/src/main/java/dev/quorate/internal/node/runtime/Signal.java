package dev.quorate.internal.node.runtime;

import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Wakes one sleeping thread when there is work. Costs callers almost nothing while it is awake.
final class Signal {
    private volatile boolean asleep;
    private volatile Thread sleeper = Thread.currentThread();

    /// Wakes the sleeper; called after work was added. Any thread.
    void raise() {
        // without the fence, the added work could become visible only after this check, and the
        // sleeper would sleep although there is work
        VarHandle.fullFence();
        if (asleep) {
            asleep = false;
            LockSupport.unpark(sleeper);
        }
    }

    /// Sleeps until raised or until `nanos` have passed, and only if `nothingToDo`. May return
    /// early. Only the owning thread calls this.
    void sleep(long nanos, BooleanSupplier nothingToDo) {
        if (nanos <= 0) {
            return;
        }
        sleeper = Thread.currentThread();
        asleep = true;
        VarHandle.fullFence();
        if (nothingToDo.getAsBoolean()) {
            LockSupport.parkNanos(this, nanos);
        }
        asleep = false;
    }
}
