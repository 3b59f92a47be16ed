package dev.quorate.api;

import dev.quorate.types.MarkedCause;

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
        if (MarkedCause.STANDBY.isIn(rejection.sentence())) {
            return STANDBY;
        }
        return MarkedCause.HANDED_OVER.isIn(rejection.sentence()) ? HANDED_OVER : ACTIVE;
    }
}
