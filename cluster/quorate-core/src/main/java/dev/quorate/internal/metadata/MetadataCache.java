package dev.quorate.internal.metadata;

import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VShardMove;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// A node's copy of the state of group 0, with recent changes, which are not part of the replicated
/// state.
///
/// One thread owns it. Others may call [#view], [#state] and [#appliedIndex].
public final class MetadataCache {
    /// Number of changes of each kind that are kept; older ones are dropped.
    public static final int HISTORY_MAX = 1024;

    /// A change and the index of its entry.
    public record Recorded<T>(long index, T change) {}

    private volatile MetadataState state = MetadataState.EMPTY;
    private final Deque<Recorded<TopologyChange>> topologyHistory = new ArrayDeque<>();
    private final Deque<Recorded<RoutingChange>> routingHistory = new ArrayDeque<>();

    /// Creates an empty cache.
    public MetadataCache() {}

    /// The current view.
    public MetadataView view() {
        return state.view();
    }

    /// The current state, for a snapshot.
    public MetadataState state() {
        return state;
    }

    /// Index of the last entry applied; 0 before the first.
    public long appliedIndex() {
        return state.index();
    }

    /// Number of applied catalog changes.
    public long catalogEntriesApplied() {
        return view().catalogEntriesApplied();
    }

    /// The topology changes applied here since the start, oldest first, at most [#HISTORY_MAX].
    public List<Recorded<TopologyChange>> topologyHistory() {
        return List.copyOf(topologyHistory);
    }

    /// The routing changes applied here since the start, oldest first, at most [#HISTORY_MAX].
    public List<Recorded<RoutingChange>> routingHistory() {
        return List.copyOf(routingHistory);
    }

    /// Replaces the state by a snapshot's.
    ///
    /// @throws IllegalArgumentException if the snapshot is not newer
    public void install(MetadataState snapshot) {
        if (snapshot.index() <= state.index()) {
            throw new IllegalArgumentException(
                    "a snapshot at " + snapshot.index() + " is not newer than " + state.index());
        }
        state = snapshot;
    }

    void publish(MetadataState next) {
        state = next;
    }

    /// Records the changes of an applied entry.
    void record(long index, MetadataEntry entry) {
        switch (entry) {
            case MetadataEntry.Batch batch -> {
                for (MetadataEntry child : batch.entries()) {
                    record(index, child);
                }
            }
            case CatalogEntry.Once once -> record(index, once.entry());
            case TopologyChange change -> remember(topologyHistory, index, change);
            case RoutingChange change -> remember(routingHistory, index, change);
            case MetadataEntry.CatalogDdl _,
                    MigrationChange.Abort _,
                    MetadataEntry.ClusterVersionBump _,
                    MetadataEntry.DenyNode _,
                    MetadataEntry.PinNodeIdentity _,
                    MetadataEntry.RevokeIdentity _,
                    MetadataEntry.CatalogDdlAudited _,
                    MetadataEntry.SurrogateAlloc _,
                    CatalogEntry.Checkpoint _,
                    CatalogEntry.Unchanged _,
                    RegistryChange _,
                    DescriptorChange _,
                    MigrationChange.Checkpoint _,
                    VShardMove _,
                    GroupMerge _,
                    RestoreStep _,
                    Decision _,
                    CaTrustChange _,
                    JoinTokenTransition _,
                    NodeKeyChange _,
                    MetadataEntry.SetClusterSetting _,
                    MetadataEntry.DropUnusedSettings _,
                    MetadataEntry.SetPlacement _ -> {}
        }
    }

    private static <T> void remember(Deque<Recorded<T>> history, long index, T change) {
        if (history.size() == HISTORY_MAX) {
            history.removeFirst();
        }
        history.addLast(new Recorded<>(index, change));
    }
}
