package dev.quorate.internal.client.core;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Limits the writes to one key that a client has in progress. Further ones wait here in their
/// order, so that a slow key takes neither all places of the connections, nor the client's share of
/// remembered results (rule G1).
final class KeyWindows {
    static final int RUNNING_MAX = 256;

    private final Map<Target, Window> windows = new HashMap<>();

    private record Target(String subject, String key) {}

    /// The writes to one key.
    final class Window {
        private final Target target;
        private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
        private int running;

        private Window(Target target) {
            this.target = target;
        }

        /// Runs `start` now, or when the write has its turn.
        void enter(Runnable start) {
            if (running < RUNNING_MAX) {
                running++;
                start.run();
            } else {
                waiting.add(start);
            }
        }

        /// The write that has entered with `start` has ended.
        void leave(Runnable start) {
            if (waiting.remove(start)) {
                return;
            }
            if (!waiting.isEmpty()) {
                waiting.removeFirst().run();
            } else if (--running == 0) {
                windows.remove(target);
            }
        }
    }

    /// The window that a command must enter at once; null if it needs none.
    @Nullable Window of(ClientCommand command) {
        String key = command.key();
        return key == null || !command.isWrite()
                ? null
                : windows.computeIfAbsent(new Target(command.subject(), key), Window::new);
    }
}
