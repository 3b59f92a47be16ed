package dev.quorate.internal.sim.history;

/// One operation on a register, as its client saw it.
///
/// @param argument the written value; unique in the run
/// @param expected the value that a compare-and-set requires
/// @param observed the register's value before the operation, according to the answer
/// @param callNanos simulated time of the request
/// @param returnNanos simulated time of the answer; [Long#MAX_VALUE] if there was none: the
///   operation may take effect at any later time, or never
public record Operation(
        Kind kind, long argument, long expected, long observed, long callNanos, long returnNanos) {
    /// What an operation does.
    public enum Kind {
        /// Reads the value.
        READ,
        /// Replaces the value.
        WRITE,
        /// Replaces the value if it equals the expected one; reads it in any case.
        COMPARE_AND_SET,
    }

    /// Whether there was an answer.
    public boolean isAnswered() {
        return returnNanos != Long.MAX_VALUE;
    }

    /// Whether the answer is correct if the register held `value`.
    boolean fits(long value) {
        return !isAnswered() || observed == value;
    }

    /// The value after the operation.
    long after(long value) {
        return switch (kind) {
            case READ -> value;
            case WRITE -> argument;
            case COMPARE_AND_SET -> expected == value ? argument : value;
        };
    }
}
