package dev.quorate.types;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The causes that have no field in the results and frames of released builds, and so travel as a
/// marker inside a sentence. The markers are part of those formats, and never change; the rest of a
/// sentence may. No other code searches a sentence for a cause.
///
/// @hidden
public enum MarkedCause {
    /// The sender reaches no majority of a group. The group's name precedes the marker.
    NO_QUORUM(" has no quorum: "),

    /// The result of a query does not fit one message.
    RESULT_TOO_LARGE("the result of one node exceeds "),

    /// The quota of sequences is used up.
    SEQUENCES_FULL("Drop unused sequences with sequences().drop."),

    /// An idempotency key or a request id has the result of another request.
    KEY_REUSED("the idempotency key was used for another request"),

    /// The cluster is a standby.
    STANDBY("this cluster is a standby, "),

    /// The cluster is closed in favor of its standby.
    HANDED_OVER("this cluster is handed over to its standby, ");

    private static final Pattern CODE =
            Pattern.compile("(?:entry [0-9]+ of the batch: )?([A-Z_]+): (.*)", Pattern.DOTALL);

    private final String marker;

    /// A sentence that begins with the name of a constant.
    public record Coded(String code, String detail) {
        /// The sentence.
        public String sentence() {
            return code + ": " + detail;
        }
    }

    MarkedCause(String marker) {
        this.marker = marker;
    }

    /// The words to put into a sentence with this cause.
    public String marker() {
        return marker;
    }

    /// Whether a sentence has this cause.
    public boolean isIn(String sentence) {
        return sentence.contains(marker);
    }

    /// The rest of a sentence from the word before the marker; empty without this cause.
    public String clauseIn(String sentence) {
        int at = sentence.indexOf(marker);
        return at < 0 ? "" : sentence.substring(sentence.lastIndexOf(' ', at - 1) + 1);
    }

    /// The code of a rejection by group 0; null if it has none.
    public static @Nullable Coded codeIn(String sentence) {
        Matcher parts = CODE.matcher(sentence);
        return parts.matches() ? new Coded(parts.group(1), parts.group(2)) : null;
    }

    /// The answer of a service that has thrown an unexpected exception.
    public static String serviceFailure(String service, String exception) {
        return "the service " + service + " threw " + exception;
    }

    /// Whether a sentence is from [#serviceFailure].
    public static boolean isServiceFailure(String service, String sentence) {
        return sentence.startsWith(serviceFailure(service, ""));
    }
}
