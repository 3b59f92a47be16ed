package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.rows.keyspace.Semantics;

/// The replies of Redis to refused commands.
public final class Refusals {
    private Refusals() {}

    /// The error with the refusal's present text.
    public static Reply reply(RefusedWrite refused) {
        return new Reply.Failure(String.valueOf(refused.getMessage()));
    }

    /// The reply to a refused command, after which its script or transaction continues.
    ///
    /// @throws LimitExceeded if the refusal ends the entry
    public static Reply reply(Semantics rules, RefusedWrite refused) {
        if (refused instanceof LimitExceeded && rules.rollsBackAtLimits()) {
            throw refused;
        }
        return rules.hasRedisErrors() ? reply(refused) : new Reply.Failure(refused.formerText());
    }

    /// The reply for an invalid request.
    public static Reply reply(Semantics rules, RefusedException refused) {
        String text =
                rules.hasRedisErrors()
                        ? String.valueOf(refused.getMessage())
                        : refused.formerText();
        return reply(rules, refused.isLimit() ? new LimitExceeded(text) : new RefusedWrite(text));
    }

    /// The reply to a write that was rolled back.
    public static Reply ofWrite(LimitExceeded limit, String prefix) {
        if (limit.isLargeReply()) {
            return new Reply.TooLarge(limit.largeReplyBytes());
        }
        return limit.needsOtherSlots()
                ? new Reply.OtherSlots(prefix + limit.getMessage())
                : new Reply.Failure(prefix + limit.getMessage());
    }
}
