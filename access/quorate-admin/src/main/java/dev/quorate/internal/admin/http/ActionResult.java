package dev.quorate.internal.admin.http;

/// Result of an operator's request.
///
/// @param code why it was refused, as one word; empty otherwise
/// @param sentence the result, for people
public record ActionResult(Result outcome, String code, String sentence) {
    /// Kind of result.
    public enum Result {
        /// It was done.
        DONE,
        /// It was refused and will not happen.
        REFUSED,
        /// It was started; the outcome is unknown.
        UNKNOWN,
    }

    /// The request was done.
    public static ActionResult done(String sentence) {
        return new ActionResult(Result.DONE, "", sentence);
    }

    /// The request was refused and will not happen.
    public static ActionResult refused(String code, String sentence) {
        return new ActionResult(Result.REFUSED, code, sentence);
    }

    /// The request was started; the outcome is unknown.
    public static ActionResult unknown(String sentence) {
        return new ActionResult(Result.UNKNOWN, "", sentence);
    }
}
