package dev.quorate.metadata;

import dev.quorate.internal.metadata.NodeBoot;

/// The time for which a node owns its values in the registry without renewing its claim.
///
/// @param expiresAtMicros log time at which the session may be ended
public record NodeSession(NodeBoot boot, long expiresAtMicros) {
    /// Longest session without renewal, in microseconds of log time: an hour.
    public static final long MICROS_MAX = 3_600_000_000L;

    public NodeSession {
        GroupInfo.requireNotNegative("expiry", expiresAtMicros);
    }
}
