package dev.quorate.node;

import dev.quorate.api.ClusterRole;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The cluster as this node sees it. Thread-safe.
public interface Cluster {
    /// The newest view.
    ClusterView view();

    /// Addresses that nodes have registered for a purpose, such as `admin`. At least as new as the
    /// last [#view] that the caller got.
    Map<NodeId, String> addresses(String purpose);

    /// The [dev.quorate.internal.types.ClusterVersion] as far as this node has applied group 0. It
    /// only rises, so an entry of this version may be proposed at any later time.
    int version();

    /// Why writes that add data to a vShard are refused for lack of disk space, as a sentence; null
    /// if they are not.
    @Nullable String growthRefusal(VShardId vshard);

    /// Whether the cluster serves clients, as far as this node has seen. Does not block.
    ClusterRole role();

    /// Shards of the whole cluster.
    Shards shards();

    /// A group, addressed directly, also while it has no vShard; null if this cluster offers none.
    @Nullable ReplicatedGroup group(GroupId group);

    /// Queries over many vShards; null if this is no node.
    @Nullable Queries queries();

    /// The same cluster, with futures that complete on `executor` instead of virtual threads.
    ///
    /// @param executor with `Runnable::run`, the caller's code runs on the node's reactor thread:
    ///   this saves a change of threads for each request, but code that blocks there stops the node
    Cluster completingOn(Executor executor);
}
