package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kv.transaction.ViewReads;
import dev.quorate.internal.kvsim.cluster.SimEngine;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.internal.listener.client.CommandOrder;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.server.ClientInitializer;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The store with connections to the plain port, whose replies go to callbacks. Its nodes must not
/// crash.
public abstract class PlainPortStore extends SimProgram {
    private static final StoreMachine.Sizes SIZES =
            new StoreMachine.Sizes(200_000, 1_000, BurstClients.KEPT_BYTES);

    private final Map<StoreProcess, ClientInitializer> listeners = new HashMap<>();
    private final Map<NodeId, StoreClients> registries = new HashMap<>();
    private final List<PlainClient> clients = new ArrayList<>();

    PlainPortStore(SimCluster cluster) {
        super(cluster);
    }

    /// Runs the clients and their checks on a cluster that is at rest.
    public abstract void run();

    /// A connection that sends its queued calls as one pipeline.
    static final class PlainClient {
        private final RespChannel channel;
        private final List<RedisCall> queued = new ArrayList<>();
        private final ArrayDeque<Consumer<String>> callbacks = new ArrayDeque<>();

        private PlainClient(RespChannel channel) {
            this.channel = channel;
        }

        /// Queues a command, or a transaction whose commands are separated by semicolons.
        PlainClient call(String commands, Consumer<String> callback) {
            queued.add(
                    new RedisCall(
                            RedisCall.Kind.WRITE,
                            new VShardId(0),
                            Stream.of(commands.split(";"))
                                    .map(line -> List.of(line.split(" ")))
                                    .toList()));
            callbacks.add(callback);
            return this;
        }

        void send() {
            channel.send(queued);
            queued.clear();
        }

        /// See [RespChannel#stopReading].
        Runnable stopReading() {
            return channel.stopReading();
        }

        boolean isIdle() {
            return callbacks.isEmpty();
        }
    }

    PlainClient connect(NodeId node) {
        clients.add(
                new PlainClient(
                        new RespChannel(Objects.requireNonNull(listeners.get(process(node))))));
        return clients.getLast();
    }

    /// Queues a call that must have this reply.
    PlainClient expect(PlainClient client, String commands, String expected) {
        return client.call(
                commands,
                reply -> {
                    if (!reply.equals(expected)) {
                        throw cluster.unsafe("%.100s replies %.200s".formatted(commands, reply));
                    }
                });
    }

    /// The memory that the clients of a node hold.
    long heldBytes(NodeId node) {
        return Objects.requireNonNull(registries.get(node)).counters().heldBytes();
    }

    /// The options of a node's listener.
    ListenerOptions options() {
        return RespChannel.options(ListenerRole.PLAIN).withOrder(CommandOrder.CONNECTION);
    }

    ViewReads.Sizes viewSizes() {
        return ViewReads.Sizes.DEFAULT;
    }

    @Override
    public void prepare(StoreProcess process) {
        ListenerOptions options = options();
        StoreClients registry = new StoreClients(process.node, options);
        registries.put(process.id, registry);
        listeners.put(process, RespChannel.listener(process.node, options, registry, viewSizes()));
    }

    @Override
    public int inFlight() {
        return clients.stream().mapToInt(client -> client.callbacks.size()).sum();
    }

    @Override
    public void receive() {
        for (PlainClient client : clients) {
            client.channel.receive().forEach(reply -> client.callbacks.remove().accept(reply));
        }
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new StoreMachine(
                group, SIZES, StoreMachine.Observer.NONE, new SimEngine(), KvStateMachine::new);
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return StoredRows.of(snapshot).hash();
    }

    @Override
    public int versionOf(Bytes command) {
        return DataRequests.versionOf(command);
    }
}
