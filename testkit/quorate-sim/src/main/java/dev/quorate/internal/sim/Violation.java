package dev.quorate.internal.sim;

/// A failed check in a simulated run. The message contains the command that replays the run, and
/// its last events.
public sealed class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Violation(String message, Throwable cause) {
        super(message, cause);
    }

    Violation(String message) {
        super(message);
    }

    /// An event that must never happen.
    public static final class SafetyViolation extends Violation {
        private static final long serialVersionUID = 1L;

        /// For the other packages of this module.
        public SafetyViolation(String message) {
            super(message);
        }

        /// For the other packages of this module.
        public SafetyViolation(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /// An event that must happen did not, within its time limit.
    public static final class LivenessViolation extends Violation {
        private static final long serialVersionUID = 1L;

        /// For the other packages of this module.
        public LivenessViolation(String message) {
            super(message);
        }
    }
}
