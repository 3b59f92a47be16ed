package dev.quorate.internal.kv.route;

import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.listener.topology.Topology;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.node.ClusterView;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The vShards for which one listener answers commands on all keys. A cluster client sends such a
/// command to each master of its slot map, and cannot notice that no reply covers a vShard (ADR
/// 31). Thread-safe.
public final class MasterShards {
    /// How long a client may use an outdated slot map: twice the refresh period of Lettuce.
    private static final long OUTDATED_NANOS = Duration.ofMinutes(2).toNanos();

    private final Supplier<Topology> topology;
    private final ListenerRole role;
    private final Scheduler scheduler;
    private final ArrayDeque<Outdated> outdated = new ArrayDeque<>();
    private @Nullable SlotMap current;

    /// @param masters the master of each vShard, by its number
    /// @param asked the masters without repetitions, to which a client with this map sends commands
    /// @param own the master for which this listener answers
    private record SlotMap(List<NodeId> masters, Set<NodeId> asked, NodeId own) {
        boolean isOwn(int vshard) {
            return vshard < masters.size() && masters.get(vshard).equals(own);
        }
    }

    /// A map that clients may still have.
    private record Outdated(SlotMap map, long sinceNanos) {}

    public MasterShards(Supplier<Topology> topology, ListenerRole role, Scheduler scheduler) {
        this.topology = topology;
        this.role = role;
        this.scheduler = scheduler;
    }

    /// Notes a change of the slot map. To be called regularly.
    public synchronized void follow() {
        if (role != ListenerRole.PLAIN) {
            var _ = follow(topology.get());
        }
    }

    /// The vShards that this listener's master leads now; all on the plain port.
    public KeyspaceScope led() {
        if (role == ListenerRole.PLAIN) {
            return counted();
        }
        Topology now = topology.get();
        NodeId own = ownMaster(now);
        return new KeyspaceScope(
                now.view(),
                vshard -> {
                    ClusterView.Group group = now.view().groupOf(new VShardId(vshard));
                    return group != null && own.equals(group.leader());
                });
    }

    /// The vShards that this listener counts. Each has exactly one master, also without a leader.
    public KeyspaceScope counted() {
        Topology now = topology.get();
        return role == ListenerRole.PLAIN
                ? new KeyspaceScope(now.view(), _ -> true)
                : new KeyspaceScope(now.view(), mapOf(now)::isOwn);
    }

    /// The vShards that this listener lists or flushes: also those that it has recently lost to a
    /// node which was no master then, so that clients with an outdated map do not ask it.
    public KeyspaceScope listed() {
        return role == ListenerRole.PLAIN ? counted() : withLost();
    }

    private synchronized KeyspaceScope withLost() {
        Topology now = topology.get();
        SlotMap map = follow(now);
        BitSet lost = new BitSet();
        for (Outdated old : outdated) {
            if (!old.map().asked().containsAll(map.asked())) {
                IntStream.range(0, map.masters().size())
                        .filter(old.map()::isOwn)
                        .filter(vshard -> !old.map().asked().contains(map.masters().get(vshard)))
                        .forEach(lost::set);
            }
        }
        return new KeyspaceScope(now.view(), vshard -> map.isOwn(vshard) || lost.get(vshard));
    }

    private SlotMap follow(Topology now) {
        long nanos = scheduler.nanos();
        SlotMap map = mapOf(now);
        if (current != null && !current.equals(map)) {
            outdated.add(new Outdated(current, nanos));
        }
        current = map;
        outdated.removeIf(old -> nanos - old.sinceNanos() > OUTDATED_NANOS);
        return map;
    }

    private SlotMap mapOf(Topology now) {
        NodeId self = now.view().self();
        Set<NodeId> withPort =
                now.nodes().stream()
                        .filter(node -> !node.onlyReads() && node.address() != null)
                        .map(Topology.Node::id)
                        .collect(Collectors.toSet());
        List<NodeId> owners =
                now.view().groupOfVShard().stream()
                        .map(group -> now.owners().getOrDefault(group, self))
                        .toList();
        // each node announces itself for a leader without a port, but only one may count its keys
        NodeId proxy =
                owners.stream().filter(withPort::contains).min(NodeId::compareTo).orElse(self);
        List<NodeId> masters =
                owners.stream().map(owner -> withPort.contains(owner) ? owner : proxy).toList();
        return new SlotMap(masters, Set.copyOf(masters), ownMaster(now));
    }

    private NodeId ownMaster(Topology now) {
        Topology.Node self = now.self(role);
        Topology.Node master = role == ListenerRole.REPLICA ? now.masterOf(self) : null;
        return (master == null ? self : master).id();
    }
}
