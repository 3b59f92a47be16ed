package dev.quorate.internal.node.boundary;

import java.util.function.Supplier;

/// Marks the thread that runs an entity's handler. A handler may run several times, and holds up
/// its group, so it must not call the cluster.
public final class HandlerScope {
    private static final ScopedValue<Runnable> CHECK = ScopedValue.newInstance();

    private HandlerScope() {}

    /// Runs a handler.
    ///
    /// @param check runs before each call to the cluster, and throws to refuse it
    public static <T> T call(Runnable check, Supplier<T> handler) {
        return ScopedValue.where(CHECK, check).call(handler::get);
    }

    /// Precedes a call to the cluster.
    public static void requireOutside() {
        if (CHECK.isBound()) {
            CHECK.get().run();
        }
    }
}
