package dev.quorate.internal.node;

import dev.quorate.api.ClusterRole;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.node.Cluster;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The cluster as listeners and state machines need it: of a real node, or a simulated one.
/// Thread-safe.
public interface ServedCluster extends Cluster {
    /// Why this node has been unable to serve for seconds, while other nodes may be able to; empty
    /// otherwise. Does not block.
    String whyClientsLeave();

    /// Why the cluster serves no clients; null if it does. Does not block.
    @Nullable ClosedState closed();

    @Override
    default ClusterRole role() {
        ClosedState closed = closed();
        return closed == null ? ClusterRole.ACTIVE : closed.role();
    }

    /// Whether the cluster is open, and has neither an archive, a source, nor a written entity or
    /// service. So is one that is about to become a standby.
    boolean isNew();

    /// The id of the cluster whose standby this one is, or was until its promotion; empty for none.
    String source();

    /// Time and timers for code that retries requests to this cluster.
    default Scheduler scheduler() {
        return SystemScheduler.INSTANCE;
    }

    /// This node's wall clock, corrected by those of the others, in microseconds since the epoch.
    long clusterMicros();

    /// What a listener needs for the calls of clients; null if this is no node.
    @Nullable RemoteParts remoteParts();

    @Override
    ServedCluster completingOn(Executor executor);
}
