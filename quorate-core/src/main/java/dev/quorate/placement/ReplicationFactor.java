package dev.quorate.placement;

import dev.quorate.metadata.ClusterSettings;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import java.util.List;

/// Changes of the replication factor. A cluster that was founded with one or two nodes keeps that
/// many replicas when nodes join, until an operator chooses another number.
public final class ReplicationFactor {
    /// The fewest replicas with which a group survives the failure of a node.
    public static final int FAULT_TOLERANT = 3;

    private ReplicationFactor() {}

    /// Whether there are enough nodes to survive a failure but too few replicas, and no operator
    /// has chosen that.
    public static boolean isOutgrown(MetadataView view) {
        int factor = Placement.replicationFactor(view);
        return factor < FAULT_TOLERANT
                && nodes(view) >= FAULT_TOLERANT
                && !choice(factor)
                        .value()
                        .equals(view.settings().get(ClusterSettings.CHOSEN_FACTOR));
    }

    /// The entry that sets the factor.
    ///
    /// @throws IllegalArgumentException if there are too few nodes, or groups would lose their
    ///   fault tolerance
    public static MetadataEntry change(MetadataView view, int factor) {
        int present = Placement.replicationFactor(view);
        int lowest = Math.min(present, FAULT_TOLERANT);
        if (factor < lowest) {
            throw new IllegalArgumentException(
                    "The replication factor is %d and cannot be lowered below %d: the failure of one node could lose data."
                            .formatted(present, lowest));
        }
        if (factor > Math.max(present, nodes(view))) {
            throw new IllegalArgumentException(
                    "A replication factor of %d needs as many nodes, and only %d can take replicas. Add nodes first."
                            .formatted(factor, nodes(view)));
        }
        return new MetadataEntry.Batch(
                List.of(
                        new MetadataEntry.SetClusterSetting(
                                ClusterSettings.REPLICATION_FACTOR, Integer.toString(factor)),
                        choice(factor)));
    }

    /// The entry that records an operator's choice.
    public static MetadataEntry.SetClusterSetting choice(int factor) {
        return new MetadataEntry.SetClusterSetting(
                ClusterSettings.CHOSEN_FACTOR, Integer.toString(factor));
    }

    private static int nodes(MetadataView view) {
        return new NodeInventory(view, SilentNodes.NONE).usable().size();
    }
}
