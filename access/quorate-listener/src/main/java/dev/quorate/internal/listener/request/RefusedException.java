package dev.quorate.internal.listener.request;

import dev.quorate.internal.listener.resp.Reply;
import org.jspecify.annotations.Nullable;

/// The request is invalid or unsupported: it is answered with this error and has no effect.
public final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    /// What a user lacks the right to do.
    public enum Reason {
        /// To log in under a name.
        AUTH,
        /// To execute a command.
        COMMAND,
        /// To access a key.
        KEY,
        /// To use a channel.
        CHANNEL
    }

    /// A refusal because of the rules for a user.
    ///
    /// @param object name of the command, key or channel
    public record Denial(Reason reason, String object) {}

    private final transient @Nullable Denial denial;
    private final boolean isLimit;

    private @Nullable String formerText;
    private transient Reply.@Nullable AnyError reply;

    private RefusedException(String text) {
        this(text, null, /* isLimit= */ false);
    }

    private RefusedException(String text, @Nullable Denial denial, boolean isLimit) {
        // part of normal operation: no stack trace
        super(text, null, false, false);
        this.denial = denial;
        this.isLimit = isLimit;
    }

    /// A step of the request has this error as its reply.
    public static RefusedException of(Reply.AnyError error) {
        RefusedException refused = new RefusedException(error.text());
        refused.reply = error;
        return refused;
    }

    /// The reply to the request.
    public Reply.AnyError reply() {
        return reply == null ? new Reply.Failure(String.valueOf(getMessage())) : reply;
    }

    /// The user lacks a right.
    ///
    /// @param text the whole error message, including its code
    public static RefusedException denied(Reason reason, String object, String text) {
        return new RefusedException(text, new Denial(reason, object), /* isLimit= */ false);
    }

    /// Which right the user lacks; null if the request is refused for another reason.
    public @Nullable Denial denial() {
        return denial;
    }

    /// The request is refused for another reason.
    ///
    /// @param text the whole error message, including its code
    public static RefusedException because(String text) {
        return new RefusedException(text);
    }

    /// The request exceeds a limit that a single Redis server does not have.
    ///
    /// @param text the whole error message, including its code
    public static RefusedException limit(String text) {
        return new RefusedException(text, null, /* isLimit= */ true);
    }

    /// Whether it was made by [#limit].
    public boolean isLimit() {
        return isLimit;
    }

    /// An option is unknown or incomplete.
    public static RefusedException syntax() {
        return new RefusedException("ERR syntax error");
    }

    /// An argument should be an integer.
    public static RefusedException notAnInteger() {
        return new RefusedException("ERR value is not an integer or out of range");
    }

    /// The number of arguments is wrong.
    public static RefusedException arity(String command) {
        return new RefusedException("ERR wrong number of arguments for '" + command + "' command");
    }

    /// An expiry is out of range.
    public static RefusedException expireTime(String command) {
        return new RefusedException("ERR invalid expire time in '" + command + "' command");
    }

    /// Sets the text that log entries before cluster version 5 have for this error.
    public RefusedException formerly(String text) {
        formerText = text;
        return this;
    }

    /// See [#formerly].
    public String formerText() {
        return formerText == null ? String.valueOf(getMessage()) : formerText;
    }
}
