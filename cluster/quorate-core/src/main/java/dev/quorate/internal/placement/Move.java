package dev.quorate.internal.placement;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// A planned change of one group's replicas.
///
/// @param leaving the replica to remove; null for none
/// @param to the node that gets a replica; null for none
record Move(
        GroupInfo group,
        @Nullable Member leaving,
        @Nullable NodeId to,
        PlacementStep.Reason reason) {
    /// Whether another target node would do as well.
    boolean isFree() {
        return switch (reason) {
            case LOST, DRAIN, FILL, QUARANTINED, CONSTRAINT, SPREAD, BALANCE -> to != null;
            case WITHDRAWN, TRIM, LEADER, UNABLE, MAINTENANCE, SLOW, LOAD, LISTEN, PREFERENCE ->
                    false;
        };
    }
}
