package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Finds out whether a cluster is at rest, and gives access to its replicas then.
public final class ClusterRest {
    public static final Duration LIMIT = Duration.ofSeconds(60);

    private final SimProgram program;
    private final SimCluster cluster;

    public ClusterRest(SimProgram program) {
        this.program = program;
        cluster = program.cluster;
    }

    /// Waits until no client, move or replica is busy.
    public void await() {
        cluster.await("the cluster to come to rest", LIMIT, this::unfinished);
    }

    /// Waits until each node knows that its links are up. Before that, its replies are delayed.
    public void awaitLinks() {
        cluster.await(
                "all links",
                LIMIT,
                () -> program.nodes().stream().allMatch(this::hasAllLinks) ? "" : "one is down");
    }

    public boolean hasAllLinks(NodeId node) {
        return program.nodes().stream()
                .allMatch(peer -> peer.equals(node) || cluster.hasLink(node, peer));
    }

    public MetadataView view() {
        return Objects.requireNonNull(cluster.view());
    }

    public String unfinished() {
        MetadataView view = view();
        if (program.inFlight() > 0 || !view.founded()) {
            return "clients wait";
        }
        if (!view.vshardMoves().equals(VShardMoves.EMPTY)) {
            return view.vshardMoves() + " among " + view.routing().groups();
        }
        for (GroupInfo group : view.routing().groups()) {
            List<GroupStatus> replicas =
                    program.nodes().stream()
                            .flatMap(node -> cluster.status(node, group.id()).stream())
                            .toList();
            GroupStatus leader =
                    replicas.stream()
                            .filter(one -> one.role() == RaftEffect.RoleName.LEADER)
                            .max(Comparator.comparingLong(GroupStatus::term))
                            .orElse(null);
            if (leader == null || hosts(group.id()).isEmpty()) {
                return group.id() + " has no leader";
            }
            for (NodeId node : hosts(group.id())) {
                GroupStatus replica = cluster.status(node, group.id()).orElse(null);
                if (replica == null
                        || cluster.hasGoneBack(node, group.id())
                        || replica.term() != leader.term()
                        || replica.appliedIndex() != leader.last().index()) {
                    return group.id() + " lags on " + node;
                }
            }
        }
        return "";
    }

    private List<NodeId> hosts(GroupId group) {
        return Objects.requireNonNull(view().routing().group(group)).voters().stream()
                .map(Member::node)
                .filter(program.nodes()::contains)
                .toList();
    }

    public List<StoredMachine> machines(GroupId group) {
        return hosts(group).stream()
                .flatMap(node -> Stream.ofNullable(cluster.machines(node).get(group)))
                .toList();
    }

    /// The replicas of the group that owns a vShard.
    public List<StoredMachine> owners(VShardId vshard) {
        return machines(Objects.requireNonNull(view().routing().groupOf(vshard)));
    }

    /// A lock or open commit that remains; empty for none.
    public String locks() {
        return view().routing().groups().stream()
                .flatMap(group -> machines(group.id()).stream())
                .flatMap(machine -> new LockTable(machine.remembered()).asEvents().stream())
                .map(Object::toString)
                .findFirst()
                .orElse("");
    }
}
