package dev.quorate.internal.kv.rdb;

import java.io.IOException;

/// Bytes cannot be read as RDB. The message continues a sentence that starts with their name, as in
/// "dump.rdb is truncated: ...".
public final class RdbException extends IOException {
    private static final long serialVersionUID = 1L;

    /// Why the bytes cannot be read.
    public enum Reason {
        /// They end too early.
        TRUNCATED,
        /// They contradict the format or their checksum.
        DAMAGED,
        /// They have another format, or a newer version of this one.
        UNSUPPORTED,
        /// They expand to more than the caller accepts.
        TOO_LARGE
    }

    private final Reason reason;

    RdbException(Reason reason, String predicate) {
        super(predicate);
        this.reason = reason;
    }

    static RdbException damaged(String finding) {
        return new RdbException(Reason.DAMAGED, "is damaged: " + finding);
    }

    /// Why the bytes cannot be read.
    public Reason reason() {
        return reason;
    }
}
