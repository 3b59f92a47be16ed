package dev.quorate.internal.coordination;

import dev.quorate.api.Outcome;

/// How a [CoordinationCall] has ended.
public sealed interface CallResult {
    /// It has succeeded.
    ///
    /// @param value defined by the call; otherwise 0
    record Done(long value) implements CallResult {}

    /// What it waited for has not happened within its limit, or cannot happen any more.
    record Missed() implements CallResult {}

    /// It has had no effect, and never will.
    record Refused(Outcome.Rejected outcome) implements CallResult {
        Refused(Outcome.Code code, Outcome.Retry retry, String message) {
            this(new Outcome.Rejected(code, retry, /* leader= */ null, message));
        }
    }

    /// It may have had an effect, or may still have one.
    record InDoubt(String message) implements CallResult {}
}
