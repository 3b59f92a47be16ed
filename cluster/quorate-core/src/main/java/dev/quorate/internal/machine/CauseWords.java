package dev.quorate.internal.machine;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Cause;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The only reader of causes in sentences, for the formats that have no field for a [Cause]: frames
/// between nodes, decisions of group 0, stored answers of services, and [Outcome.Unknown]. Nodes of
/// 0.4.0 write and read the same words, so these never change; the rest of a sentence may.
///
/// Code that creates a rejection with a cause puts its words into the sentence. Code that handles
/// one reads [Rejected#cause].
public final class CauseWords {
    /// Follows the name of the group.
    public static final String NO_QUORUM = " has no quorum: ";

    public static final String RESULT_TOO_LARGE = "the result of one node exceeds ";
    public static final String SEQUENCES_FULL = "Drop unused sequences with sequences().drop.";
    public static final String KEY_REUSED = "the idempotency key was used for another request";
    public static final String STANDBY = "this cluster is a standby, ";
    public static final String HANDED_OVER = "this cluster is handed over to its standby, ";

    /// Begins its sentence.
    public static final String OUTBOX_FULL = "the outbox of entity ";

    /// The first match counts.
    private static final List<Map.Entry<String, Cause>> ANYWHERE =
            List.of(
                    Map.entry(STANDBY, Cause.STANDBY),
                    Map.entry(HANDED_OVER, Cause.HANDED_OVER),
                    Map.entry(RESULT_TOO_LARGE, Cause.RESULT_TOO_LARGE),
                    Map.entry(KEY_REUSED, Cause.KEY_REUSED),
                    Map.entry(SEQUENCES_FULL, Cause.SEQUENCES_FULL),
                    Map.entry(NO_QUORUM, Cause.NO_QUORUM));

    /// A rejected claim begins with the name of its cause, without `CLAIM_`.
    private static final Pattern CLAIM =
            Pattern.compile(
                    "(?:entry [0-9]+ of the batch: )?"
                            + "(ENDED|RELEASED|NOPERM|NUMBER_IN_USE|LIMIT|HELD|LATE): ");

    private CauseWords() {}

    /// The rejection that was decoded from a format without causes.
    public static Rejected decoded(
            Code code, Retry retry, @Nullable NodeId leader, String sentence) {
        return new Rejected(code, retry, leader, sentence, causeIn(sentence));
    }

    /// The cause of any outcome; [Cause#OTHER] for a success.
    public static Cause causeOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied _ -> Cause.OTHER;
            case Rejected rejected -> rejected.cause();
            case Outcome.Unknown(String sentence) -> causeIn(sentence);
        };
    }

    private static Cause causeIn(String sentence) {
        Matcher claim = CLAIM.matcher(sentence);
        if (claim.lookingAt()) {
            return Cause.valueOf("CLAIM_" + claim.group(1));
        }
        if (sentence.startsWith(OUTBOX_FULL)) {
            return Cause.OUTBOX_FULL;
        }
        for (Map.Entry<String, Cause> words : ANYWHERE) {
            if (sentence.contains(words.getKey())) {
                return words.getValue();
            }
        }
        return Cause.OTHER;
    }

    /// The part of a sentence that names the missing voters; empty for another cause.
    public static String lostQuorum(Rejected rejected) {
        String sentence = rejected.sentence();
        return rejected.cause() == Cause.NO_QUORUM
                ? sentence.substring(sentence.lastIndexOf(' ', sentence.indexOf(NO_QUORUM) - 1) + 1)
                : "";
    }

    /// The sentence of a rejected claim, without the name of its cause.
    public static String claimDetail(Rejected rejected) {
        Matcher claim = CLAIM.matcher(rejected.sentence());
        return rejected.sentence().substring(claim.lookingAt() ? claim.end() : 0);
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
