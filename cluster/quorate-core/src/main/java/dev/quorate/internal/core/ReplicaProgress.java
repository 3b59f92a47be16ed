package dev.quorate.internal.core;

/// How a replica keeps up with its group.
///
/// @param isCurrent whether it has a leader, is not far behind it, and makes progress
/// @param hasCaughtUp whether it has been current at some time since the node started or created it
/// @param diskHangs whether its node's journal has completed no write for seconds
/// @param fetchFailure why the snapshot that it needs could not be fetched; otherwise empty
/// @param replaysHandlers whether its log has, or may get, messages whose handlers run at apply
public record ReplicaProgress(
        boolean isCurrent,
        boolean hasCaughtUp,
        boolean diskHangs,
        String fetchFailure,
        boolean replaysHandlers) {

    /// For a replica that replays no handlers.
    public ReplicaProgress(
            boolean isCurrent, boolean hasCaughtUp, boolean diskHangs, String fetchFailure) {
        this(isCurrent, hasCaughtUp, diskHangs, fetchFailure, /* replaysHandlers= */ false);
    }

    /// For a replica of which nothing is known that speaks against it.
    public static final ReplicaProgress CURRENT = new ReplicaProgress(true, true, false, "");
}
