package dev.quorate.metadata;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state of the cluster's metadata as of one index of group 0's log. Immutable and replaced as
/// a whole, so that a reader never sees a partial change.
///
/// @param index the last entry it reflects; 0 before the first
/// @param stampMicros log time of that entry, in microseconds since the epoch
/// @param version the version of the wire and entry formats that the cluster may use; 0 before
///   founding
/// @param catalogEntriesApplied number of applied [MetadataEntry.CatalogDdl] entries
/// @param nextReplicaId the id for the next new replica
/// @param settings cluster-wide settings by name
/// @param trust the authorities that sign certificates of nodes
/// @param identities staged and revoked node keys
/// @param tokens the join tokens
/// @param descriptors leases on descriptor versions
/// @param surrogateHighWater the highest number allocated by [MetadataEntry.SurrogateAlloc]
/// @param migrations moves of replicas in progress
/// @param vshardMoves moves of vShards between groups in progress
/// @param catalog the changes of the embedding application's catalog
/// @param registry named values, some of them owned by nodes
/// @param decisions why replicas, leaders and vShards are where they are
public record MetadataView(
        long index,
        long stampMicros,
        int version,
        long catalogEntriesApplied,
        long nextReplicaId,
        ClusterTopology topology,
        RoutingTable routing,
        SortedMap<String, String> settings,
        CaTrust trust,
        Identities identities,
        TokenStateMirror tokens,
        DescriptorTable descriptors,
        long surrogateHighWater,
        MigrationStateTable migrations,
        VShardMoves vshardMoves,
        CatalogHistory catalog,
        RegistryTable registry,
        DecisionLog decisions) {
    /// The view before the first entry.
    public static final MetadataView EMPTY =
            new MetadataView(
                    0,
                    0,
                    0,
                    0,
                    1,
                    ClusterTopology.EMPTY,
                    RoutingTable.EMPTY,
                    Collections.emptySortedMap(),
                    CaTrust.EMPTY,
                    Identities.EMPTY,
                    TokenStateMirror.EMPTY,
                    DescriptorTable.EMPTY,
                    0,
                    MigrationStateTable.EMPTY,
                    VShardMoves.EMPTY,
                    CatalogHistory.EMPTY,
                    RegistryTable.EMPTY,
                    DecisionLog.EMPTY);

    public MetadataView {
        GroupInfo.requireNotNegative("index", index);
        GroupInfo.requireNotNegative("catalog counter", catalogEntriesApplied);
        GroupInfo.requireNotNegative("surrogate", surrogateHighWater);
        if (version < 0 || version > VersionRange.VERSION_MAX) {
            throw new IllegalArgumentException("cluster version out of range: " + version);
        }
        if (nextReplicaId < 1) {
            throw new IllegalArgumentException("replica ids are positive: " + nextReplicaId);
        }
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    }

    /// Whether a founding batch has been applied.
    public boolean founded() {
        return settings.containsKey(ClusterSettings.CLUSTER_ID);
    }

    /// The owner of the key. Links check it for every certificate, and again whenever the view
    /// changes.
    public KeyOwner ownerOf(Bytes spkiSha256) {
        Identities.RevokedKey revoked = identities.revocation(spkiSha256);
        if (revoked != null) {
            return new KeyOwner.Revoked(revoked.reason());
        }
        for (NodeInfo node : topology.nodes()) {
            if (node.spkiPin().equals(spkiSha256)) {
                return new KeyOwner.Member(node.id());
            }
        }
        NodeId staged = identities.stagedBy(spkiSha256);
        if (staged != null) {
            return new KeyOwner.Member(staged);
        }
        JoinTokenState token = tokens.boundTo(spkiSha256);
        JoinTokenState.Presenter presenter = token == null ? null : token.presenter();
        // a node that has left cannot return with the same token
        return token == null || presenter == null || topology.stateOf(presenter.node()) != null
                ? new KeyOwner.Unknown()
                : new KeyOwner.Arriving(presenter.node(), token.hash());
    }

    /// Whether the node's pinned key was revoked, so that no node accepts it.
    public boolean isRevoked(NodeId id) {
        NodeInfo node = topology.node(id);
        return node != null && identities.revocation(node.spkiPin()) != null;
    }

    /// The reason why a node with this key permanently no longer belongs to the cluster; null if it
    /// does, or if this view may only be outdated.
    public @Nullable String whyGone(NodeId id, Bytes spkiSha256) {
        Identities.RevokedKey revoked = identities.revocation(spkiSha256);
        if (topology.stateOf(id) == NodeState.REMOVED) {
            return revoked != null && revoked.reason().equals(Identities.RECOVERY_REASON)
                    ? "it was declared " + revoked.reason()
                    : "it has left the cluster, or was removed from it";
        }
        Bytes staged = identities.stagedKey(id);
        // during a change of keys the staged one may still be valid
        boolean hasAnother =
                !staged.equals(spkiSha256)
                        && !staged.isEmpty()
                        && identities.revocation(staged) == null;
        return revoked == null || hasAnother ? null : "its key was revoked: " + revoked.reason();
    }

    /// Whether both views are equal except for index and log time.
    public boolean sameFacts(MetadataView other) {
        return at(0, Long.MAX_VALUE).equals(other.at(0, Long.MAX_VALUE));
    }

    /// Whether only locks or sessions have changed since an earlier view. These changes are
    /// frequent, and few parts of a node depend on them. The time depends on the number of changes.
    public boolean differsOnlyInLocksFrom(MetadataView earlier) {
        return registry.differsOnlyInLocksFrom(earlier.registry)
                && with(earlier.index, earlier.stampMicros, migrations, earlier.registry)
                        .equals(earlier);
    }

    /// A copy for a later entry that changed nothing.
    MetadataView at(long nextIndex, long nextStampMicros) {
        return with(nextIndex, Math.max(stampMicros, nextStampMicros), migrations, registry);
    }

    /// A copy with other replica moves.
    public MetadataView withMigrations(MigrationStateTable next) {
        return with(index, stampMicros, next, registry);
    }

    private MetadataView with(
            long nextIndex,
            long nextStampMicros,
            MigrationStateTable next,
            RegistryTable nextRegistry) {
        return new MetadataView(
                nextIndex,
                nextStampMicros,
                version,
                catalogEntriesApplied,
                nextReplicaId,
                topology,
                routing,
                settings,
                trust,
                identities,
                tokens,
                descriptors,
                surrogateHighWater,
                next,
                vshardMoves,
                catalog,
                nextRegistry,
                decisions);
    }
}
