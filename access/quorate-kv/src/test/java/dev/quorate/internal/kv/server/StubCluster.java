package dev.quorate.internal.kv.server;

import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.node.Queries;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// An open cluster of the latest version, which has only the view and the shards of a test.
public abstract class StubCluster implements ServedCluster {
    @Override
    public Map<NodeId, String> addresses(String purpose) {
        return Map.of();
    }

    @Override
    public int version() {
        return ClusterVersion.LATEST;
    }

    @Override
    public @Nullable String growthRefusal(VShardId vshard) {
        return null;
    }

    @Override
    public String whyClientsLeave() {
        return "";
    }

    @Override
    public @Nullable ClosedState closed() {
        return null;
    }

    @Override
    public boolean isNew() {
        return false;
    }

    @Override
    public String source() {
        return "";
    }

    @Override
    public long clusterMicros() {
        return scheduler().wallMicros();
    }

    @Override
    public @Nullable ReplicatedGroup group(GroupId group) {
        return null;
    }

    @Override
    public @Nullable Queries queries() {
        return null;
    }

    @Override
    public @Nullable RemoteParts remoteParts() {
        return null;
    }

    @Override
    public ServedCluster completingOn(Executor executor) {
        return this;
    }
}
