package dev.quorate.internal.listener.topology;

import dev.quorate.node.ClusterView;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A [ClusterView] in terms of Redis Cluster, where each address is either a master or the replica
/// of one master.
///
/// A Quorate node leads some groups and follows in others. So its address `redis.listen` is a
/// master if it leads any, and its address `redis.replica` is always a replica. A replica belongs
/// to the nearest master before it, by node id, of which it has data; requests for other data are
/// forwarded.
///
/// A leader without a Redis listener is represented by this node, which forwards requests to it.
/// The slots of a group without a leader are assigned to its last known or preferred leader: Redis
/// also reports failed owners, and clients reject a slot map with gaps.
///
/// @param nodes all addresses, by node
/// @param ranges all slots, ascending; empty until the cluster's state is known
/// @param owners the leader, or last known leader, of each group
/// @param masters the master of each replica
public record Topology(
        ClusterView view,
        List<Node> nodes,
        List<Range> ranges,
        Map<GroupId, NodeId> owners,
        Map<Node, Node> masters) {
    private static final long REPLICA_BIT = 1L << 63;

    /// One address.
    ///
    /// @param redisId 40 hexadecimal digits
    /// @param address null if the node has no Redis listener
    /// @param onlyReads whether this is the node's address for reads from replicas
    public record Node(
            NodeId id,
            String redisId,
            @Nullable HostPort address,
            boolean linkUp,
            boolean onlyReads) {}

    /// Consecutive slots with the same master.
    ///
    /// @param first first slot
    /// @param last last slot, inclusive
    public record Range(int first, int last, Node master) {
        int slots() {
            return last - first + 1;
        }
    }

    public Topology {
        nodes = List.copyOf(nodes);
        ranges = List.copyOf(ranges);
        owners = Collections.unmodifiableMap(owners);
        masters = Collections.unmodifiableMap(masters);
    }

    /// Translates a view.
    ///
    /// @param self address announced for this node
    /// @param before owners in the previous view
    /// @param replicas addresses for reads from replicas
    public static Topology of(
            ClusterView view,
            HostPort self,
            Map<GroupId, NodeId> before,
            Map<NodeId, String> replicas) {
        Map<NodeId, Node> nodes = new TreeMap<>();
        for (ClusterView.Node node : view.nodes()) {
            boolean own = node.id().equals(view.self());
            nodes.put(
                    node.id(),
                    new Node(
                            node.id(),
                            redisId(view, node.id().value()),
                            own ? self : HostPort.parse(node.client()),
                            own || node.linkUp(),
                            false));
        }
        nodes.computeIfAbsent(
                view.self(), id -> new Node(id, redisId(view, id.value()), self, true, false));
        List<Node> all = new ArrayList<>();
        for (Node node : nodes.values()) {
            all.add(node);
            HostPort replica = HostPort.parse(replicas.getOrDefault(node.id(), ""));
            if (replica != null) {
                String redisId = redisId(view, node.id().value() | REPLICA_BIT);
                all.add(new Node(node.id(), redisId, replica, node.linkUp(), true));
            }
        }
        Map<GroupId, NodeId> owners = owners(view, before);
        List<Range> ranges = ranges(view, nodes, owners);
        return new Topology(view, all, ranges, owners, masters(view, all, ranges, owners));
    }

    private static Map<Node, Node> masters(
            ClusterView view, List<Node> nodes, List<Range> ranges, Map<GroupId, NodeId> owners) {
        TreeMap<NodeId, Node> leading = new TreeMap<>();
        ranges.forEach(range -> leading.put(range.master().id(), range.master()));
        Map<Node, Node> masters = new HashMap<>();
        for (Node node : nodes) {
            if (node.address() == null || leading.containsValue(node)) {
                continue;
            }
            TreeSet<NodeId> followed = new TreeSet<>();
            for (ClusterView.Group group : view.groups()) {
                NodeId owner = owners.get(group.id());
                if (owner != null
                        && leading.containsKey(owner)
                        && group.replicas().contains(node.id())) {
                    followed.add(owner);
                }
            }
            if (followed.size() > 1) {
                followed.remove(node.id());
            }
            NodeId before = followed.lower(node.id());
            if (!followed.isEmpty()) {
                masters.put(node, leading.get(before == null ? followed.last() : before));
            }
        }
        return masters;
    }

    private static Map<GroupId, NodeId> owners(ClusterView view, Map<GroupId, NodeId> before) {
        Map<GroupId, NodeId> owners = new TreeMap<>();
        for (ClusterView.Group group : view.groups()) {
            NodeId last = before.get(group.id());
            if (group.leader() != null) {
                owners.put(group.id(), group.leader());
            } else if (last != null && group.replicas().contains(last)) {
                owners.put(group.id(), last);
            } else if (!group.replicas().isEmpty()) {
                // the preferred leader
                owners.put(group.id(), group.replicas().getFirst());
            }
        }
        return owners;
    }

    /// Node id in Redis's format: the first 24 hexadecimal digits of the cluster id, then the 16 of
    /// the node id, whose first bit is set for a replica.
    private static String redisId(ClusterView view, long node) {
        return view.cluster().toString().substring(0, 24) + String.format("%016x", node);
    }

    /// This node, as its listener with this role presents it.
    public Node self(ListenerRole role) {
        Node self = null;
        for (Node node : nodes) {
            if (node.id().equals(view.self()) && (self == null || role == ListenerRole.REPLICA)) {
                self = node;
            }
        }
        if (self == null) {
            throw new IllegalStateException("this node is missing in its own view");
        }
        return self;
    }

    /// Slot ranges of a master; none for a replica.
    public List<Range> rangesOf(Node node) {
        return ranges.stream().filter(range -> range.master().equals(node)).toList();
    }

    /// The master of a replica; null for a master.
    public @Nullable Node masterOf(Node node) {
        return masters.get(node);
    }

    /// The replicas of a master.
    public List<Node> replicasOf(Node master) {
        return nodes.stream().filter(node -> master.equals(masters.get(node))).toList();
    }

    /// Number of slots that are assigned to a node.
    public int slotsAssigned() {
        return ranges.stream().mapToInt(Range::slots).sum();
    }

    /// Number of slots whose group has a leader now.
    public int slotsServed() {
        int vshards = 0;
        for (int vshard = 0; vshard < view.groupOfVShard().size(); vshard++) {
            ClusterView.Group group = view.groupOf(new VShardId(vshard));
            vshards += group != null && group.leader() != null ? 1 : 0;
        }
        return vshards * KeySlot.PER_VSHARD;
    }

    /// Number of nodes that serve slots.
    public long leaders() {
        return ranges.stream().map(Range::master).distinct().count();
    }

    private static List<Range> ranges(
            ClusterView view, Map<NodeId, Node> nodes, Map<GroupId, NodeId> owners) {
        List<Range> ranges = new ArrayList<>();
        for (int vshard = 0; vshard < view.groupOfVShard().size(); vshard++) {
            ClusterView.Group group = view.groupOf(new VShardId(vshard));
            NodeId owner = group == null ? null : owners.get(group.id());
            if (owner == null) {
                continue;
            }
            Node master = nodes.get(owner);
            if (master == null || master.address() == null) {
                master = nodes.get(view.self());
            }
            if (master == null) {
                throw new IllegalStateException("this node is missing in its own view");
            }
            int first = vshard * KeySlot.PER_VSHARD;
            append(ranges, new Range(first, first + KeySlot.PER_VSHARD - 1, master));
        }
        return ranges;
    }

    private static void append(List<Range> ranges, Range next) {
        if (!ranges.isEmpty()) {
            Range last = ranges.getLast();
            if (last.last() + 1 == next.first() && last.master().equals(next.master())) {
                ranges.set(ranges.size() - 1, new Range(last.first(), next.last(), last.master()));
                return;
            }
        }
        ranges.add(next);
    }
}
