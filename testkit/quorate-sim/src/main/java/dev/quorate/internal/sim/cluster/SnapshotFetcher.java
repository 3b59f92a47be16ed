package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.types.GroupId;
import java.util.TreeMap;

/// Fetches snapshots for a node, each as a whole after a random delay. The transfer in pieces is
/// not simulated.
public final class SnapshotFetcher {
    private final SimNode node;
    private final SimNetwork network;
    private final SimSnapshots snapshots;
    private final TreeMap<GroupId, Long> begun = new TreeMap<>();
    boolean isBlocked;

    SnapshotFetcher(SimNode node, SimNetwork network, SimSnapshots snapshots) {
        this.node = node;
        this.network = network;
        this.snapshots = snapshots;
    }

    void fetch(NodeEffect.FetchSnapshot fetch) {
        GroupId group = fetch.group();
        long mine = snapshots.begin(group);
        begun.merge(group, 1L, Long::sum);
        node.plan(
                node.random().nextLong(1_000_000L, 300_000_000L),
                () -> {
                    if (!snapshots.isCurrent(group, mine)) {
                        return;
                    }
                    SimSnapshots.Content content =
                            isBlocked ? null : network.fetch(node.id(), fetch.from(), fetch);
                    if (content == null) {
                        node.post(
                                new NodeInput.SnapshotFailed(
                                        group, fetch.meta(), fetch.from() + " does not serve it"));
                    } else {
                        snapshots.stage(group, fetch.meta(), content);
                        node.post(new NodeInput.SnapshotFetched(group, fetch.meta()));
                    }
                });
    }

    /// Number of fetches that were started for a group.
    public long count(GroupId group) {
        return begun.getOrDefault(group, 0L);
    }
}
