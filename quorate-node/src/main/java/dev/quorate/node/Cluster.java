package dev.quorate.node;

import dev.quorate.api.ClusterRole;
import dev.quorate.metadata.ClosedState;
import dev.quorate.node.call.RemoteParts;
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

    /// The [dev.quorate.types.ClusterVersion] as far as this node has applied group 0. It only
    /// rises, so an entry of this version may be proposed at any later time.
    int version();

    /// Why writes that add data to a vShard are refused for lack of disk space, as a sentence; null
    /// if they are not.
    @Nullable String growthRefusal(VShardId vshard);

    /// Why this node has been unable to serve for seconds, while other nodes may be able to; empty
    /// otherwise. Does not block.
    ///
    /// @hidden
    String whyClientsLeave();

    /// Why the cluster serves no clients; null if it does. Does not block.
    ///
    /// @hidden
    @Nullable ClosedState closed();

    /// Whether the cluster serves clients, as far as this node has seen. Does not block.
    default ClusterRole role() {
        ClosedState closed = closed();
        return closed == null ? ClusterRole.ACTIVE : closed.role();
    }

    /// Whether the cluster is open, and has neither an archive, a source, nor a written entity or
    /// service. So is one that is about to become a standby.
    ///
    /// @hidden
    boolean isNew();

    /// The id of the cluster whose standby this one is, or was until its promotion; empty for none.
    ///
    /// @hidden
    String source();

    /// Time and timers for code that retries requests to this cluster.
    default Scheduler scheduler() {
        return Scheduler.system();
    }

    /// This node's wall clock, corrected by those of the others, in microseconds since the epoch.
    ///
    /// @hidden
    long clusterMicros();

    /// Shards of the whole cluster.
    Shards shards();

    /// A group, addressed directly, also while it has no vShard; null if this cluster offers none.
    @Nullable ReplicatedGroup group(GroupId group);

    /// Queries over many vShards; null if this is no node.
    @Nullable Queries queries();

    /// What a listener needs for the calls of clients; null if this is no node.
    ///
    /// @hidden
    @Nullable RemoteParts remoteParts();

    /// The same cluster, with futures that complete on `executor` instead of virtual threads.
    ///
    /// @param executor with `Runnable::run`, the caller's code runs on the node's reactor thread:
    ///   this saves a change of threads for each request, but code that blocks there stops the node
    Cluster completingOn(Executor executor);
}
