package dev.quorate.metadata;

import dev.quorate.types.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when the cluster switches to a newer version of its formats: only after every node
/// supports it. Until then each node can return to its old build; afterwards the old build is
/// refused.
///
/// An old build is refused by the format version of the node's `catalog` file, by the entries
/// `Join` and `Rejoin`, and by the links of other nodes.
public final class Upgrade {
    /// Value of [ClusterSettings#UPGRADE_FINALIZE] that keeps the old version until an operator
    /// changes it.
    public static final String MANUAL = "manual";

    private Upgrade() {}

    /// The newest version that every node supports; the cluster's own when there is no newer one.
    public static int reachable(MetadataView view) {
        int newest = WireRange.VERSION_MAX;
        boolean any = false;
        for (NodeInfo node : view.topology().nodes()) {
            if (node.state() != NodeState.DECOMMISSIONED) {
                newest = Math.min(newest, node.wire().max());
                any = true;
            }
        }
        return any ? Math.max(view.version(), newest) : view.version();
    }

    /// The entry that finalizes the upgrade; null when there is none, or when an operator is to
    /// decide. A pure function of the view: the entry may be proposed repeatedly.
    public static MetadataEntry.@Nullable ClusterVersionBump next(MetadataView view) {
        boolean manual = MANUAL.equals(view.settings().get(ClusterSettings.UPGRADE_FINALIZE));
        return manual ? null : finalization(view);
    }

    /// The entry by which an operator finalizes the upgrade manually; null when there is nothing to
    /// finalize.
    public static MetadataEntry.@Nullable ClusterVersionBump finalization(MetadataView view) {
        int reachable = reachable(view);
        return reachable > view.version()
                ? new MetadataEntry.ClusterVersionBump(view.version(), reachable)
                : null;
    }

    /// The nodes that support fewer versions than some other node.
    public static List<NodeId> olderNodes(MetadataView view) {
        List<NodeInfo> nodes =
                view.topology().nodes().stream()
                        .filter(node -> node.state() != NodeState.DECOMMISSIONED)
                        .toList();
        int newest = nodes.stream().mapToInt(node -> node.wire().max()).max().orElse(0);
        return nodes.stream().filter(node -> node.wire().max() < newest).map(NodeInfo::id).toList();
    }
}
