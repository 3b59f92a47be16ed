package dev.quorate.internal.client.core;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Limits the calls to one key that a client has in progress. Further ones wait here in their
/// order, so that a slow key takes neither all places of the connections, nor the client's share of
/// remembered results (rule G1).
final class KeyWindows {
    static final int WRITES_MAX = 256;

    /// Reads may wait for a change.
    static final int READS_MAX = 4_096;

    /// Of the transactions that a node has refused for the backlog of one key.
    static final int YIELDED_MAX = 128;

    private static final int MESSAGE_AT = 3;

    private final Map<Target, Window> windows = new HashMap<>();

    /// @param message of a read; empty for writes
    private record Target(String subject, String key, String message, int runningMax) {}

    /// The writes to one key, or its reads with one message.
    final class Window {
        private final Target target;
        private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
        private int running;

        private Window(Target target) {
            this.target = target;
        }

        /// Runs `start` now, or when the call has its turn.
        void enter(Runnable start) {
            if (running < target.runningMax()) {
                running++;
                start.run();
            } else {
                waiting.add(start);
            }
        }

        /// The call that has entered with `start` has ended.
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
        if (key == null || !command.runsHandler()) {
            return null;
        }
        String message = command.isWrite() ? "" : command.words().get(MESSAGE_AT);
        int runningMax = command.isWrite() ? WRITES_MAX : READS_MAX;
        return windows.computeIfAbsent(
                new Target(command.subject(), key, message, runningMax), Window::new);
    }

    /// The window of a transaction that has yielded. Only a node knows the keys of a procedure, and
    /// which of them is busy.
    Window ofBacklog(ClientCommand command, String backlog) {
        return windows.computeIfAbsent(
                new Target(command.subject(), backlog, "", YIELDED_MAX), Window::new);
    }
}
