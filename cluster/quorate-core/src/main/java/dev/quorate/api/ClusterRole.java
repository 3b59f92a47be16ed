package dev.quorate.api;

import java.util.Arrays;

/// Whether a cluster serves clients, and if not, why.
public enum ClusterRole {
    /// It serves clients.
    ACTIVE,
    /// It follows the archive of another cluster, and serves no clients until it is promoted.
    STANDBY,
    /// It is closed, so that its standby can take its place.
    HANDED_OVER;

    /// The role that is the cause of a rejection; [#ACTIVE] for any other cause.
    public static ClusterRole causing(Outcome.Rejected rejection) {
        return Arrays.stream(values())
                .filter(role -> role.cause() == rejection.cause())
                .findFirst()
                .orElse(ACTIVE);
    }

    /// The cause with which a cluster in this role rejects calls.
    public Outcome.Cause cause() {
        return switch (this) {
            case ACTIVE -> Outcome.Cause.OTHER;
            case STANDBY -> Outcome.Cause.STANDBY;
            case HANDED_OVER -> Outcome.Cause.HANDED_OVER;
        };
    }
}
