package dev.quorate.internal.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.entity.EntityException;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;

/// Converts outcomes to exceptions.
public final class Outcomes {
    private Outcomes() {}

    /// The successful outcome.
    ///
    /// @throws RejectedException or [UnknownException] for the others; an [EntityException] if the
    ///   write has the idempotency key of another one
    public static Outcome.Applied applied(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied -> applied;
            case Outcome.Rejected reused
                    when reused.code() == Outcome.Code.INVALID
                            && reused.cause() == Outcome.Cause.KEY_REUSED ->
                    throw new EntityException(EntityException.Kind.KEY_REUSED, reused.sentence());
            case Outcome.Rejected rejected -> throw new RejectedException(rejected);
            case Outcome.Unknown(String sentence) -> throw new UnknownException(sentence);
        };
    }
}
