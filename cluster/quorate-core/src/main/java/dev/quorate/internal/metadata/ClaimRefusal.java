package dev.quorate.internal.metadata;

import dev.quorate.api.Outcome;
import dev.quorate.metadata.MetadataOutcome;
import org.jspecify.annotations.Nullable;

/// Why a [dev.quorate.metadata.ClientChange] is rejected. Its sentence begins with the name of the
/// constant and a colon, which [dev.quorate.internal.machine.CauseWords] reads.
public enum ClaimRefusal {
    /// The session or timed lock has ended for good.
    ENDED(MetadataOutcome.Code.EXPIRED, Outcome.Cause.CLAIM_ENDED),
    /// The claim does not exist, and never will.
    RELEASED(MetadataOutcome.Code.EXPIRED, Outcome.Cause.CLAIM_RELEASED),
    /// It belongs to another user.
    NOPERM(MetadataOutcome.Code.INVALID, Outcome.Cause.CLAIM_NOPERM),
    /// The number belongs to a claim on another name.
    NUMBER_IN_USE(MetadataOutcome.Code.INVALID, Outcome.Cause.CLAIM_NUMBER_IN_USE),
    /// A quota is used up.
    LIMIT(MetadataOutcome.Code.LIMIT_REACHED, Outcome.Cause.CLAIM_LIMIT),
    /// Another holder has the timed lock, or the lock that was tried.
    HELD(MetadataOutcome.Code.CONFLICT, Outcome.Cause.CLAIM_HELD),
    /// The entry was under way for too long.
    LATE(MetadataOutcome.Code.STALE, Outcome.Cause.CLAIM_LATE);

    private final MetadataOutcome.Code code;
    private final Outcome.Cause cause;

    ClaimRefusal(MetadataOutcome.Code code, Outcome.Cause cause) {
        this.code = code;
        this.cause = cause;
    }

    /// The rejection with this cause.
    public MetadataOutcome.Rejected because(String sentence) {
        return new MetadataOutcome.Rejected(code, name() + ": " + sentence);
    }

    /// The cause of a rejection; null if it has none of these.
    public static @Nullable ClaimRefusal of(Outcome.Rejected rejected) {
        for (ClaimRefusal refusal : values()) {
            if (refusal.cause == rejected.cause()) {
                return refusal;
            }
        }
        return null;
    }
}
