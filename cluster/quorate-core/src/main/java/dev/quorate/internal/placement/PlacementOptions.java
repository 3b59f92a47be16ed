package dev.quorate.internal.placement;

import dev.quorate.metadata.Founding;
import dev.quorate.metadata.GroupInfo;

/// Limits on concurrent placement changes.
///
/// @param metadataMembersMax most members of group 0, 1..15
/// @param movesMax groups whose replicas may move at the same time, including moves begun earlier
/// @param arrivalsPerNodeMax replicas that may move to one node at the same time
public record PlacementOptions(int metadataMembersMax, int movesMax, int arrivalsPerNodeMax) {
    /// The defaults.
    public static final PlacementOptions DEFAULT =
            new PlacementOptions(Founding.METADATA_MEMBERS_MAX, 8, 2);

    public PlacementOptions {
        if (metadataMembersMax < 1
                || metadataMembersMax > GroupInfo.MEMBERS_MAX
                || movesMax < 1
                || arrivalsPerNodeMax < 1) {
            throw new IllegalArgumentException(
                    "placement needs room for at least one member, move and arrival");
        }
    }
}
