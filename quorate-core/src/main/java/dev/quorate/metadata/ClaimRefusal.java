package dev.quorate.metadata;

import dev.quorate.types.MarkedCause;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Why a [ClientChange] is rejected. Only the sentence of a rejection reaches the proposer's node,
/// so it begins with the name of the constant and a colon.
///
/// @hidden
public enum ClaimRefusal {
    /// The session or timed lock has ended for good.
    ENDED(MetadataOutcome.Code.EXPIRED),
    /// The claim does not exist, and never will.
    RELEASED(MetadataOutcome.Code.EXPIRED),
    /// It belongs to another user.
    NOPERM(MetadataOutcome.Code.INVALID),
    /// The number belongs to a claim on another name.
    NUMBER_IN_USE(MetadataOutcome.Code.INVALID),
    /// A quota is used up.
    LIMIT(MetadataOutcome.Code.LIMIT_REACHED),
    /// Another holder has the timed lock, or the lock that was tried.
    HELD(MetadataOutcome.Code.CONFLICT),
    /// The entry was under way for too long.
    LATE(MetadataOutcome.Code.STALE);

    private final MetadataOutcome.Code code;

    ClaimRefusal(MetadataOutcome.Code code) {
        this.code = code;
    }

    /// The rejection with this cause.
    public MetadataOutcome.Rejected because(String sentence) {
        return new MetadataOutcome.Rejected(
                code, new MarkedCause.Coded(name(), sentence).sentence());
    }

    /// The cause of a rejection; null if it has none of these.
    public static @Nullable ClaimRefusal in(String sentence) {
        MarkedCause.Coded coded = MarkedCause.codeIn(sentence);
        for (ClaimRefusal refusal : values()) {
            if (coded != null && coded.code().equals(refusal.name())) {
                return refusal;
            }
        }
        return null;
    }

    /// The sentence of a rejection with this cause, without the cause.
    public String detail(String sentence) {
        return Objects.requireNonNull(MarkedCause.codeIn(sentence)).detail();
    }
}
