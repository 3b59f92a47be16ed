package dev.quorate.internal.sim.history;

/// One operation on a list, as its client saw it.
///
/// @param value the appended number, unique in the run; 0 for a read
/// @param length length of the list before the append, or as read; -1 for an append without an
///   answer
/// @param callNanos simulated time of the request
/// @param returnNanos simulated time of the answer; [Long#MAX_VALUE] if there was none: the append
///   may take effect at any later time, or never
public record ListOperation(long value, int length, long callNanos, long returnNanos) {
    /// A read that returned `length` numbers.
    public static ListOperation read(int length, long callNanos, long returnNanos) {
        return new ListOperation(0, length, callNanos, returnNanos);
    }

    /// An append without an answer.
    public static ListOperation unanswered(long value, long callNanos) {
        return new ListOperation(value, -1, callNanos, Long.MAX_VALUE);
    }

    boolean isRead() {
        return value == 0;
    }

    boolean isAnswered() {
        return returnNanos != Long.MAX_VALUE;
    }
}
