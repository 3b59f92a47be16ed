package dev.quorate.kvsim;

import dev.quorate.kv.route.ListenerRole;
import dev.quorate.kv.server.ClientInitializer;
import dev.quorate.node.SteppedNode;
import dev.quorate.sim.SimCluster;
import dev.quorate.sim.SimScheduler;
import dev.quorate.types.NodeId;
import java.util.EnumMap;
import java.util.Map;

/// One running process of a node: its Redis listeners, and virtual time for their retries and for
/// blocking operations.
final class StoreProcess extends SimScheduler {
    final NodeId id;
    final SteppedNode node;

    private final Map<ListenerRole, ClientInitializer> listeners =
            new EnumMap<>(ListenerRole.class);

    /// @param afterStep lets connections continue after a timer or a reply
    StoreProcess(SimCluster cluster, NodeId id, Runnable afterStep) {
        super(cluster, id, afterStep);
        this.id = id;

        node = new SteppedNode(cluster.id(), id, this, this::post, 0, CommandMix.VSHARDS);
    }

    RespChannel connect(ListenerRole role) {
        return new RespChannel(
                listeners.computeIfAbsent(role, _ -> RespChannel.listener(node, role)));
    }
}
