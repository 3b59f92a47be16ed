package dev.quorate.kv.state;

/// A command exceeds a limit that a single Redis server does not have. Applications do not expect
/// that, so the whole entry is rolled back ([Semantics#rollsBackAtLimits]).
final class LimitExceeded extends RefusedWrite {
    private static final long serialVersionUID = 1L;

    /// @param text the reply, including its code
    LimitExceeded(String text) {
        super(text);
    }

    /// The reply would be too large.
    static LimitExceeded ofReply(long bytesMax) {
        return new LimitExceeded("ERR reply exceeds " + bytesMax + " bytes");
    }
}
