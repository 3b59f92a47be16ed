package dev.quorate.node.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeState;
import dev.quorate.node.RejectedException;
import dev.quorate.types.NodeId;
import java.util.List;

/// The rolling upgrade of a cluster: its version decides what may be written to disk and sent to
/// other nodes, and rises only when every node supports more. Thread-safe.
public final class ClusterUpgrade {
    private final MetadataClient metadata;

    /// Used by [dev.quorate.node.Quorate].
    public ClusterUpgrade(GroupZero zero, NodeBoot self) {
        metadata = new MetadataClient(zero, self);
    }

    /// A node's range of versions.
    ///
    /// @param oldest supported by its build
    /// @param newest supported by its build
    public record Support(NodeId node, int oldest, int newest) {}

    /// The state of an upgrade.
    ///
    /// @param version in use: nothing newer is written
    /// @param reachable newest version that all nodes support
    /// @param isManual whether an operator finalizes upgrades, and not the cluster itself
    public record Progress(int version, int reachable, boolean isManual, List<Support> nodes) {}

    /// The state as this node has seen it.
    public Progress progress() {
        MetadataView view = metadata.view();
        return new Progress(
                view.version(),
                Upgrade.reachable(view),
                Upgrade.isManual(view),
                view.topology().nodes().stream()
                        .filter(node -> node.state() != NodeState.DECOMMISSIONED)
                        .map(node -> new Support(node.id(), node.wire().min(), node.wire().max()))
                        .toList());
    }

    /// Decides who finalizes upgrades from now on.
    ///
    /// @param mode `manual` for operators, with [#complete]; `auto` for the cluster itself
    /// @throws RejectedException if it is another word
    public void mode(String mode) {
        long _ =
                metadata.commit(
                        new MetadataEntry.SetClusterSetting(
                                ClusterSettings.UPGRADE_FINALIZE, mode));
    }

    /// Raises the cluster's version to the newest that all nodes support. Builds that do not
    /// support it are refused from then on.
    ///
    /// @return the version in use
    /// @throws RejectedException if nodes with an older build prevent that
    public int complete() {
        MetadataView view = metadata.current();
        MetadataEntry.ClusterVersionBump raise = Upgrade.finalization(view);
        List<NodeId> older = Upgrade.olderNodes(view);
        if (!older.isEmpty()) {
            throw new RejectedException(
                    new Outcome.Rejected(
                            Outcome.Code.REFUSED,
                            Outcome.Retry.NEVER,
                            /* leader= */ null,
                            "the upgrade cannot be finalized while %s run an older build: upgrade or remove these nodes; the cluster stays at version %d"
                                    .formatted(older, view.version())));
        }
        if (raise != null) {
            int target = raise.to();
            try {
                long _ = metadata.commit(raise);
            } catch (RejectedException refused) {
                if (metadata.view().version() < target) {
                    throw refused;
                }
            }
        }
        return metadata.view().version();
    }
}
