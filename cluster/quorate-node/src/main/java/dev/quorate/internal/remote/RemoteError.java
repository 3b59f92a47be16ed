package dev.quorate.internal.remote;

import dev.quorate.api.Outcome;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.message.Refusal;
import dev.quorate.node.RejectedException;
import dev.quorate.node.ServiceFullException;
import dev.quorate.node.UnknownException;
import java.util.concurrent.CompletionException;

/// The error reply to a client's command: a code, a space, and the message.
public final class RemoteError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Code code;

    /// What the error says about this attempt. The names are part of the protocol.
    public enum Code {
        /// Not applied, and a retry fails again. The message begins with a kind.
        INVALID,
        /// The result of the message: it has failed. The message begins with a kind.
        FAILED,
        /// The result of the message: its handler has refused it. The message is the simple name of
        /// the reason's class, and its JSON.
        REFUSED,
        /// Not applied; a retry may succeed.
        TRYAGAIN,
        /// Not applied, because the client has many calls with one of its keys here. The message
        /// identifies that key.
        BACKLOG,
        /// It may have been applied, or may still be.
        UNKNOWN,
        /// Not applied, because a quota is used up.
        LIMIT,
        /// The user lacks a right, or does not own the session.
        NOPERM,
        /// The session has ended for good.
        ENDED,
        /// The claim was released, or can no longer be made under its number.
        RELEASED,
        /// The changes after the position are not kept any more.
        COMPACTED
    }

    /// Creates the error, without a stack trace.
    public RemoteError(Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    /// An argument that cannot be used.
    public static RemoteError malformed(String sentence) {
        return new RemoteError(Code.INVALID, "MALFORMED " + sentence);
    }

    /// The refusal of a handler.
    static RemoteError of(EntityResult.Refused refused) {
        return new RemoteError(Code.REFUSED, refused.kind() + " " + refused.reason().toUtf8());
    }

    /// The refusal of a service.
    static RemoteError refusal(String sentence) {
        return of(EntityResult.Refused.of("", EntityFormats.STANDARD, new Refusal(sentence)));
    }

    /// The error for a request that the cluster has not applied.
    public static RemoteError of(Outcome.Rejected rejected) {
        return rejected.retry() != Outcome.Retry.NEVER
                ? new RemoteError(Code.TRYAGAIN, rejected.sentence())
                : new RemoteError(Code.INVALID, rejected.code() + " " + rejected.sentence());
    }

    /// The error for any failure of a call. An unexpected one proves nothing about its effect.
    public static RemoteError of(Throwable failure) {
        return switch (failure) {
            case RemoteError error -> error;
            case CompletionException wrapper when wrapper.getCause() != null ->
                    of(wrapper.getCause());
            case ServiceFullException full ->
                    new RemoteError(Code.LIMIT, full.outcome().sentence());
            case RejectedException rejected -> of(rejected.outcome());
            case EntityException reused when reused.kind() == EntityException.Kind.KEY_REUSED ->
                    new RemoteError(Code.FAILED, reused.kind() + " " + reused.getMessage());
            case EntityException invalid ->
                    new RemoteError(Code.INVALID, invalid.kind() + " " + invalid.getMessage());
            case UnknownException unknown ->
                    new RemoteError(Code.UNKNOWN, String.valueOf(unknown.getMessage()));
            default -> new RemoteError(Code.UNKNOWN, "the node has failed: " + failure);
        };
    }

    /// The first word of the reply.
    public Code code() {
        return code;
    }
}
