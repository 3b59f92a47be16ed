package dev.quorate.kv.keyspace;

/// A command exceeds a limit that a single Redis server does not have. Applications do not expect
/// that, so the whole entry is rolled back ([Semantics#rollsBackAtLimits]).
public final class LimitExceeded extends RefusedWrite {
    private static final long serialVersionUID = 1L;

    /// @param text the reply, including its code
    public LimitExceeded(String text) {
        super(text);
    }

    /// The reply would be too large.
    public static LimitExceeded ofReply(long bytesMax) {
        return new LimitExceeded("ERR reply exceeds " + bytesMax + " bytes");
    }
}
