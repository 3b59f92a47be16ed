package dev.quorate.internal.node;

import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Queries;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.Shards;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// A node whose calls on vShards complete on another executor.
record ClusterOnExecutor(AssembledNode node, Shards shards) implements ServedCluster {
    @Override
    public ClusterView view() {
        return node.view();
    }

    @Override
    public Map<NodeId, String> addresses(String purpose) {
        return node.addresses(purpose);
    }

    @Override
    public int version() {
        return node.version();
    }

    @Override
    public @Nullable String growthRefusal(VShardId vshard) {
        return node.growthRefusal(vshard);
    }

    @Override
    public String whyClientsLeave() {
        return node.whyClientsLeave();
    }

    @Override
    public long clusterMicros() {
        return node.clusterMicros();
    }

    @Override
    public @Nullable ClosedState closed() {
        return node.closed();
    }

    @Override
    public String source() {
        return node.source();
    }

    @Override
    public boolean isNew() {
        return node.isNew();
    }

    @Override
    public Queries queries() {
        return node.queries();
    }

    @Override
    public ReplicatedGroup group(GroupId group) {
        return node.group(group);
    }

    @Override
    public RemoteParts remoteParts() {
        return node.remoteParts();
    }

    @Override
    public ServedCluster completingOn(Executor another) {
        return node.completingOn(another);
    }
}
