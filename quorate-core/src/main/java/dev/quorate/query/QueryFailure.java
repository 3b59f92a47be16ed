package dev.quorate.query;

import dev.quorate.api.Outcome;
import dev.quorate.types.MarkedCause;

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
        return permanent(
                Outcome.Code.REFUSED,
                MarkedCause.RESULT_TOO_LARGE.marker()
                        + bytesMax
                        + " bytes; ask for fewer or smaller values");
    }

    /// Whether a query has ended with [#resultTooLarge], on a node of any release.
    public static boolean isResultTooLarge(Outcome.Rejected outcome) {
        return MarkedCause.RESULT_TOO_LARGE.isIn(outcome.sentence());
    }

    /// The code, the retry class and the message.
    public Outcome.Rejected outcome() {
        return outcome;
    }
}
