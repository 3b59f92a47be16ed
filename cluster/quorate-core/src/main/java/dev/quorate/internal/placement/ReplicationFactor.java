package dev.quorate.internal.placement;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.SettingVersions;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import java.util.List;

/// Changes of the replication factor. A cluster with a lower factor than three keeps it when nodes
/// join, until an operator chooses another.
public final class ReplicationFactor {
    /// The fewest replicas with which a group survives the failure of a node, and the default.
    public static final int FAULT_TOLERANT = 3;

    private ReplicationFactor() {}

    /// Whether there are fewer replicas than nodes and than three, and no operator has chosen that.
    public static boolean isOutgrown(MetadataView view) {
        int factor = Placement.replicationFactor(view);
        return factor < FAULT_TOLERANT
                && nodes(view) > factor
                && !choice(factor)
                        .value()
                        .equals(view.settings().get(ClusterSettings.CHOSEN_FACTOR));
    }

    /// The entry that sets the factor. Group 0 rejects it if the factor was set after the view.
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
        // groups grow towards three replicas when nodes join
        int now = factor == FAULT_TOLERANT ? Math.min(factor, nodes(view)) : factor;
        if (now > Math.max(present, nodes(view))) {
            throw new IllegalArgumentException(
                    "A replication factor of %d needs as many nodes, and only %d can take replicas. Add nodes first."
                            .formatted(factor, nodes(view)));
        }
        if (factor > present) {
            requireAllowedNodes(view, now);
        }
        MetadataEntry.SetClusterSetting setting =
                new MetadataEntry.SetClusterSetting(
                        ClusterSettings.REPLICATION_FACTOR, Integer.toString(factor));
        MetadataEntry guarded =
                SettingVersions.versioned(setting, SettingVersions.of(setting.key(), view));
        boolean hasVersions = MetadataCodec.versionOf(guarded) <= view.version();
        return new MetadataEntry.Batch(List.of(hasVersions ? guarded : setting, choice(factor)));
    }

    /// Placement would put the further replicas on nodes that the operator has excluded.
    private static void requireAllowedNodes(MetadataView view, int factor) {
        NodeInventory inventory = new NodeInventory(view, SilentNodes.NONE);
        for (GroupInfo group : view.routing().groups()) {
            long allowed =
                    inventory.usable().stream()
                            .filter(node -> inventory.isAllowed(group, node))
                            .count();
            if (allowed < factor) {
                throw new IllegalArgumentException(
                        "A replication factor of %d needs as many nodes, and only %d satisfy the constraints of %s. Label or add nodes first."
                                .formatted(factor, allowed, group.id()));
            }
        }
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
