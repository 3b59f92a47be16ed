package dev.quorate.internal.kvsim.cluster;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.kvsim.redis.RedisPorts;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.server.ClientInitializer;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.call.ResultLimits;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.node.Procedures;
import dev.quorate.service.Services;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The listeners of a program's nodes, and the connections that clients have to them.
public final class ClientPorts implements ProcessPorts {
    private static final String BALANCER = "balancer:1";

    public final SimProgram program;
    final Procedures procedures;
    public ResultLimits results = ResultLimits.NONE;

    /// On cluster ports, clients learn the leaders and call them. Plain ports forward.
    public ListenerRole role = ListenerRole.PLAIN;

    private final TreeMap<NodeId, Listening> listening = new TreeMap<>();
    private final List<SimSocket> sockets = new ArrayList<>();

    private record Listening(StoreProcess process, ClientInitializer listener) {}

    public ClientPorts(SimProgram program, Procedures procedures) {
        this.program = program;
        this.procedures = procedures;
        program.ports = this;
    }

    /// The addresses of all nodes, or that of a load balancer.
    public List<String> addresses() {
        return program.random.chance(0.25)
                ? List.of(BALANCER)
                : IntStream.rangeClosed(1, program.cluster.config().nodes())
                        .mapToObj(node -> node + ":1")
                        .toList();
    }

    /// Ends the faults of nodes, and waits until all listen.
    public void awaitNodes() {
        SimCluster cluster = program.cluster;
        cluster.simulation().heal();
        cluster.await(
                "all nodes to listen",
                ClusterRest.LIMIT,
                () ->
                        listening.size() == cluster.config().nodes()
                                ? ""
                                : "only " + listening.keySet() + " do");
    }

    @Override
    public void listen(StoreProcess process, StateMachineFactory machines) {
        program.cluster.useClusterTime(process.id, process.node);
        process.node.startRemote(machines, procedures, results);
        ListenerOptions options =
                RespChannel.options(
                        role, role == ListenerRole.PLAIN ? 1 : (int) process.id.value());
        // a node with services has no store
        listening.put(
                process.id,
                new Listening(
                        process,
                        machines instanceof Services
                                ? ClientInitializer.withoutStore(
                                        process.node,
                                        options,
                                        new ClientRegistry(process.node, options),
                                        options.listeners().getFirst())
                                : role == ListenerRole.PLAIN
                                        ? RedisPorts.of(process).listen(role)
                                        : RespChannel.listener(process.node, options)));
    }

    /// A new connection; null if the node does not listen.
    public @Nullable SimSocket connect(String address, Consumer<byte[]> received, Runnable reset) {
        if (listening.isEmpty()) {
            return null;
        }
        Listening node =
                address.equals(BALANCER)
                        ? program.random.pick(List.copyOf(listening.values()))
                        : listening.get(
                                new NodeId(Long.parseLong(address.replaceFirst("node:|:1$", ""))));
        if (node == null) {
            return null;
        }
        SimSocket socket =
                new SimSocket(program.cluster, node.process(), node.listener(), received, reset);
        sockets.add(socket);
        return socket;
    }

    @Override
    public void pump(NodeId node) {
        for (SimSocket socket : List.copyOf(sockets)) {
            if (socket.node.id.equals(node)) {
                socket.pump();
            }
        }
        sockets.removeIf(socket -> !socket.isOpen());
    }

    @Override
    public void crashed(NodeId node) {
        listening.remove(node);
        sockets.stream().filter(socket -> socket.node.id.equals(node)).forEach(SimSocket::crash);
        sockets.removeIf(socket -> !socket.isOpen());
    }

    /// Whether commands of earlier attempts are still on their way.
    public boolean hasLateCommands() {
        return sockets.stream().anyMatch(SimSocket::isStalled);
    }

    public int connections() {
        return sockets.size();
    }
}
