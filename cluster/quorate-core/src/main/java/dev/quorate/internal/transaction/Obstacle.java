package dev.quorate.internal.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.internal.machine.CauseWords;

/// Why a transaction has not ended yet. Its rejection at the deadline names the last one.
record Obstacle(String sentence, Outcome.Cause cause) {
    Obstacle(String sentence) {
        this(sentence, Outcome.Cause.OTHER);
    }

    /// The obstacle of a step that was rejected, or whose outcome is unknown.
    static Obstacle of(Outcome failure) {
        return new Obstacle(
                failure instanceof Outcome.Rejected refusal
                        ? refusal.sentence()
                        : ((Outcome.Unknown) failure).sentence(),
                CauseWords.causeOf(failure));
    }
}
