package dev.quorate.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.machine.CauseWords;

/// Ends a query on the node that runs it. The caller gets the same outcome.
public final class QueryFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Outcome.Rejected outcome;

    /// Creates the exception for an outcome.
    public QueryFailure(Outcome.Rejected outcome) {
        super(outcome.sentence());
        this.outcome = outcome;
    }

    /// A failure that a retry would repeat.
    public static QueryFailure permanent(Outcome.Code code, String message) {
        return new QueryFailure(new Outcome.Rejected(code, Outcome.Retry.NEVER, null, message));
    }

    /// A failure after which another replica is asked, or the same one later.
    public static QueryFailure temporary(Outcome.Code code, String message) {
        return new QueryFailure(new Outcome.Rejected(code, Outcome.Retry.LATER, null, message));
    }

    /// A node has lost its part of the query. A job starts again.
    public static QueryFailure lost(String message) {
        return temporary(Outcome.Code.STOPPING, message);
    }

    /// A reply exceeds the limit of one message.
    public static QueryFailure resultTooLarge(long bytesMax) {
        return new QueryFailure(
                new Outcome.Rejected(
                        Outcome.Code.REFUSED,
                        Outcome.Retry.NEVER,
                        null,
                        CauseWords.RESULT_TOO_LARGE
                                + bytesMax
                                + " bytes; ask for fewer or smaller values",
                        Outcome.Cause.RESULT_TOO_LARGE));
    }

    /// The code, the retry class and the message.
    public Outcome.Rejected outcome() {
        return outcome;
    }
}
