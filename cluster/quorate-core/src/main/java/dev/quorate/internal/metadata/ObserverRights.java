package dev.quorate.internal.metadata;

import dev.quorate.api.Outcome;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VShardMove;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// Keeps observers from changing who has access to the cluster (rule F6). The node that receives
/// their requests checks this. Pure.
///
/// A role is fixed by the entry that adds the node, so an outdated view knows it, or does not know
/// the node at all.
public final class ObserverRights {
    private ObserverRights() {}

    /// The refusal of a request that gives access; null if the sender may make it.
    public static Outcome.@Nullable Rejected refusal(MetadataView view, NodeId sender) {
        if (view.topology().node(sender) == null) {
            return new Outcome.Rejected(
                    Outcome.Code.CHANGE_UNDER_WAY,
                    Outcome.Retry.LATER,
                    /* leader= */ null,
                    "the receiving node does not know the role of " + sender + "; try again later");
        }
        return isObserver(view, sender)
                ? new Outcome.Rejected(
                        Outcome.Code.UNSUPPORTED,
                        Outcome.Retry.NEVER,
                        /* leader= */ null,
                        sender
                                + " is an observer, which cannot change users or admit nodes; use"
                                + " another node")
                : null;
    }

    /// Whether the view has this node as an observer.
    public static boolean isObserver(MetadataView view, NodeId node) {
        NodeInfo known = view.topology().node(node);
        return known != null && known.isObserver();
    }

    /// Whether an entry changes a credential, admits a key, or makes an observer a voter.
    public static boolean givesAccess(MetadataView view, NodeId sender, MetadataEntry entry) {
        return switch (entry) {
            case MetadataEntry.Batch batch ->
                    !isFounding(batch)
                            && batch.entries().stream()
                                    .anyMatch(child -> givesAccess(view, sender, child));
            case CatalogEntry.Once once -> givesAccess(view, sender, once.entry());
            case MetadataEntry.SetClusterSetting setting ->
                    ClusterSettings.isCredential(setting.key());
            case JoinTokenTransition.Register _,
                    JoinTokenTransition.BeginInFlight _,
                    TopologyChange.Join _,
                    MetadataEntry.PinNodeIdentity _,
                    CaTrustChange.Establish _,
                    CaTrustChange.Stage _ ->
                    true;
            case NodeKeyChange.Stage stage -> !stage.node().equals(sender);
            case TopologyChange.Rejoin rejoin ->
                    mayBeObserver(view, rejoin.node()) && !rejoin.info().isObserver();
            case TopologyChange.ChangeLabels change ->
                    mayBeObserver(view, change.node())
                            && !NodeInfo.NO.equals(change.labels().get(NodeInfo.VOTER));
            case MetadataEntry.CatalogDdl _,
                    MetadataEntry.CatalogDdlAudited _,
                    MetadataEntry.ClusterVersionBump _,
                    MetadataEntry.DenyNode _,
                    MetadataEntry.RevokeIdentity _,
                    MetadataEntry.DropUnusedSettings _,
                    MetadataEntry.SetPlacement _,
                    MetadataEntry.SurrogateAlloc _,
                    CaTrustChange _,
                    CatalogEntry _,
                    Decision _,
                    DescriptorChange _,
                    GroupMerge _,
                    JoinTokenTransition _,
                    MigrationChange _,
                    NodeKeyChange _,
                    RegistryChange _,
                    RestoreStep _,
                    RoutingChange _,
                    TopologyChange _,
                    VShardMove _ ->
                    false;
        };
    }

    private static boolean mayBeObserver(MetadataView view, NodeId node) {
        return view.topology().node(node) == null || isObserver(view, node);
    }

    /// No view knows the sender of the founding batch, and a founded cluster rejects all of it.
    private static boolean isFounding(MetadataEntry.Batch batch) {
        return !batch.entries().isEmpty()
                && batch.entries().getFirst() instanceof MetadataEntry.SetClusterSetting first
                && first.key().equals(ClusterSettings.CLUSTER_ID);
    }
}
