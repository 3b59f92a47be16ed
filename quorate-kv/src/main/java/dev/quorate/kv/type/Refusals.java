package dev.quorate.kv.type;

import dev.quorate.kv.keyspace.LimitExceeded;
import dev.quorate.kv.keyspace.RefusedWrite;
import dev.quorate.kv.keyspace.Semantics;
import dev.quorate.listener.request.RefusedException;
import dev.quorate.listener.resp.Reply;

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
