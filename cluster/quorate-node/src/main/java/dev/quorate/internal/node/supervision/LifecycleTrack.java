package dev.quorate.internal.node.supervision;

import dev.quorate.node.Lifecycle;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds a node's lifecycle state and accepts only legal transitions. Thread-safe.
final class LifecycleTrack {
    private static final Logger LOG = LoggerFactory.getLogger(LifecycleTrack.class);

    private final AtomicReference<Lifecycle> state =
            new AtomicReference<>(new Lifecycle.Starting());

    Lifecycle state() {
        return state.get();
    }

    /// Changes the state to `next`.
    ///
    /// @return false if the transition is illegal or changes nothing
    boolean move(Lifecycle next) {
        while (true) {
            Lifecycle now = state.get();
            if (now.equals(next) || !now.mayBecome(next)) {
                return false;
            }
            if (state.compareAndSet(now, next)) {
                LOG.info("This node is {}", next.describe());
                return true;
            }
        }
    }
}
