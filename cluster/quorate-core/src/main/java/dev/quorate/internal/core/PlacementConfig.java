package dev.quorate.internal.core;

import dev.quorate.internal.placement.PlacementOptions;
import java.time.Duration;

/// Settings by which the leader of group 0 places replicas.
///
/// @param lostAfter time without an answer after which a node's replicas are replaced
/// @param options limits on concurrent moves
public record PlacementConfig(Duration lostAfter, PlacementOptions options) {
    /// Replaces the replicas of a node after five minutes: a restart, even a slow one, moves
    /// nothing.
    public static final PlacementConfig DEFAULT =
            new PlacementConfig(Duration.ofMinutes(5), PlacementOptions.DEFAULT);

    public PlacementConfig {
        if (lostAfter.isNegative() || lostAfter.isZero()) {
            throw new IllegalArgumentException("lostAfter must be positive: " + lostAfter);
        }
    }
}
