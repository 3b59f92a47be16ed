package dev.quorate.internal.metadata;

import dev.quorate.api.Outcome;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.stream.Stream;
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
        return Math.max(
                view.version(), members(view).mapToInt(node -> node.wire().max()).min().orElse(0));
    }

    /// The entry that finalizes the upgrade; null when there is none, or when an operator is to
    /// decide. A pure function of the view: the entry may be proposed repeatedly.
    ///
    /// In the manual mode, a cluster that no node would serve rises only as far as it must (rule
    /// O2).
    public static MetadataEntry.@Nullable ClusterVersionBump next(MetadataView view) {
        if (!isManual(view)) {
            return finalization(view);
        }
        return !ClusterVersion.isServed(view.version()) && ClusterVersion.isServed(reachable(view))
                ? new MetadataEntry.ClusterVersionBump(view.version(), ClusterVersion.OLDEST_SERVED)
                : null;
    }

    /// Whether an operator finalizes upgrades.
    public static boolean isManual(MetadataView view) {
        return MANUAL.equals(view.settings().get(ClusterSettings.UPGRADE_FINALIZE));
    }

    /// Why this build serves no clients of a founded cluster, and what to do; empty if it does
    /// (rule O1).
    public static String whyNotServed(MetadataView view) {
        if (view.version() == 0 || ClusterVersion.isServed(view.version())) {
            return "";
        }
        List<NodeId> older = nodesBelow(view, ClusterVersion.OLDEST_SERVED);
        String remedy;
        if (!older.isEmpty()) {
            remedy =
                    "stop all nodes with a release before 0.4.0, and start %s with this one. If one is lost, run `quorate nodes remove` and join a new node"
                            .formatted(older);
        } else {
            remedy = "the version is being raised, so try again soon";
        }
        return "the cluster has version %d, and this release serves clients from version %d on: %s"
                .formatted(view.version(), ClusterVersion.OLDEST_SERVED, remedy);
    }

    /// The reply to a request for which [#whyNotServed] has a cause; otherwise null.
    public static Outcome.@Nullable Rejected rejection(MetadataView view) {
        String cause = whyNotServed(view);
        return cause.isEmpty()
                ? null
                : new Outcome.Rejected(
                        Outcome.Code.CHANGE_UNDER_WAY,
                        Outcome.Retry.LATER,
                        /* leader= */ null,
                        cause);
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
        return nodesBelow(view, members(view).mapToInt(node -> node.wire().max()).max().orElse(0));
    }

    private static List<NodeId> nodesBelow(MetadataView view, int version) {
        return members(view).filter(node -> node.wire().max() < version).map(NodeInfo::id).toList();
    }

    private static Stream<NodeInfo> members(MetadataView view) {
        return view.topology().nodes().stream()
                .filter(node -> node.state() != NodeState.DECOMMISSIONED);
    }
}
