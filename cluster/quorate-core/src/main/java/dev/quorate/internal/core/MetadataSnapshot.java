package dev.quorate.internal.core;

import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;
import dev.quorate.types.ReplicaId;

/// The complete state of group 0 at one index, as one of its replicas has applied it. A node stores
/// it on disk and offers it to followers.
///
/// @param replica that applied it: another replica on the same node must not start from it (rule
///   R6)
/// @param position of the last entry that it includes
/// @param stampMicros that entry's log time
/// @param state as [dev.quorate.metadata.MetadataState#encode()] writes it
public record MetadataSnapshot(
        ReplicaId replica, LogPosition position, long stampMicros, Bytes state) {
    public MetadataSnapshot {
        if (position.index() < 1) {
            throw new IllegalArgumentException(
                    "a metadata snapshot needs an applied entry, not " + position);
        }
    }
}
