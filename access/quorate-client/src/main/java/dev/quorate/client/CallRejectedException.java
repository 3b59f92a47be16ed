package dev.quorate.client;

import dev.quorate.message.NotAppliedException;

/// No attempt of a client's call was applied, and none will be; or its handler has failed, and was
/// undone.
public final class CallRejectedException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    private final String code;

    CallRejectedException(String code, String sentence) {
        super(code + " " + sentence);
        this.code = code;
    }

    /// The cause: `TRYAGAIN`, `INVALID`, `FAILED`, `LIMIT`, `COMPACTED`, `WRONGPASS`, `NOAUTH`,
    /// `NOPERM`, `CLOSED`, or another first word of a node's error.
    public String code() {
        return code;
    }

    /// Whether the same call may succeed later.
    public boolean isRetryable() {
        return code.equals("TRYAGAIN") || code.equals("LIMIT");
    }

    @Override
    public Retry retry() {
        return isRetryable() ? Retry.SAFE : Retry.NEVER;
    }
}
