package dev.quorate.internal.core;

import dev.quorate.internal.raft.InvariantBroken;
import dev.quorate.internal.raft.Raft;
import java.util.Arrays;
import java.util.List;

/// Diagnostic report of a halted replica: the failure and its last state.
final class HaltReport {
    private static final int FRAMES_MAX = 6;

    private HaltReport() {}

    static String dump(RuntimeException broken, Raft raft) {
        String what =
                broken instanceof InvariantBroken
                        ? String.valueOf(broken.getMessage())
                        : broken + " at " + where(broken);
        return what + "; " + state(raft);
    }

    private static List<String> where(RuntimeException bug) {
        return Arrays.stream(bug.getStackTrace())
                .limit(FRAMES_MAX)
                .map(StackTraceElement::toString)
                .toList();
    }

    /// Renders the state defensively: it may be what is broken.
    private static String state(Raft raft) {
        try {
            return raft.toString();
        } catch (RuntimeException unreadable) {
            return "its state cannot be shown: " + unreadable;
        }
    }
}
