package dev.quorate.internal.remote;

import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.RemoteParts;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A node's calls for clients. They check no rights, except through a [RemoteCaller]. No method
/// blocks or throws: futures fail with a [RemoteError], and may complete on any thread. Cancelling
/// one ends its wait.
///
/// @param logMicros the node's estimate of log time
public record RemoteCalls(
        RemoteData data,
        RemoteCoordination coordination,
        RemoteParts parts,
        LongSupplier logMicros) {
    /// Creates the calls of a node; all ports of a listener share them.
    ///
    /// @return null if the cluster is no node
    public static @Nullable RemoteCalls of(ServedCluster cluster) {
        RemoteParts parts = cluster.remoteParts();
        return parts == null
                ? null
                : new RemoteCalls(
                        new RemoteData(parts),
                        new ServedCoordination(parts),
                        parts,
                        parts.zero()::nowMicros);
    }
}
