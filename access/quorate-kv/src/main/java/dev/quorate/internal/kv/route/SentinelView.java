package dev.quorate.internal.kv.route;

import dev.quorate.internal.listener.topology.HostPort;
import dev.quorate.node.ClusterView;
import dev.quorate.types.NodeId;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster in the terms of Redis Sentinel (docs/adr/0072). Pure.
///
/// @param ports the plain port of each node that has one; each acts as a sentinel
public record SentinelView(ClusterView cluster, SortedMap<NodeId, HostPort> ports) {
    /// Creates a view.
    ///
    /// @param registered the plain ports in group 0
    /// @param own where this node listens, in case that it has not registered its port
    public static SentinelView of(ClusterView cluster, Map<NodeId, String> registered, String own) {
        SortedMap<NodeId, HostPort> ports = new TreeMap<>();
        for (ClusterView.Node node : cluster.nodes()) {
            String otherwise = node.id().equals(cluster.self()) ? own : "";
            HostPort port = HostPort.parse(registered.getOrDefault(node.id(), otherwise));
            if (port != null) {
                ports.put(node.id(), port);
            }
        }
        return new SentinelView(cluster, ports);
    }

    /// The node that clients should use: the leader of the first group whose leader has a plain
    /// port, otherwise this node.
    ///
    /// @return null if this node is cut off from all groups, so that clients ask another one
    public @Nullable NodeId master() {
        boolean canServe = false;
        for (ClusterView.Group group : cluster.groups()) {
            NodeId leader = group.leader();
            long reachable = group.replicas().stream().filter(this::isReachable).count();
            if (reachable > group.replicas().size() / 2) {
                canServe = true;
                if (leader != null && isReachable(leader) && ports.containsKey(leader)) {
                    return leader;
                }
            }
        }
        return canServe && ports.containsKey(cluster.self()) ? cluster.self() : null;
    }

    /// The port of the [#master].
    public @Nullable HostPort masterPort() {
        NodeId master = master();
        return master == null ? null : ports.get(master);
    }

    public boolean isReachable(NodeId id) {
        ClusterView.Node node = cluster.node(id);
        return node != null
                && node.linkUp()
                && node.reach() != ClusterView.Reach.DEAD
                && node.reach() != ClusterView.Reach.LEFT;
    }
}
