package dev.quorate.internal.kvsim.redis;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.transaction.KeyLookup;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.listener.server.ClientInitializer;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The listeners of the store in one process.
public final class RedisPorts {
    private final StoreProcess process;
    private final Map<ListenerRole, ClientInitializer> listeners =
            new EnumMap<>(ListenerRole.class);
    private @Nullable StoreClients clients;

    private RedisPorts(StoreProcess process) {
        this.process = process;
    }

    /// Those of a process.
    public static RedisPorts of(StoreProcess process) {
        return process.part(RedisPorts.class, RedisPorts::new);
    }

    /// Starts queries that serve reads on views.
    public void startLookups(StateMachineFactory machines) {
        process.startQueries(
                        QueryLimits.of(256, 1 << 20, 0),
                        process.node.newTransactionClient(machines))
                .host
                .register(KeyLookup.OPERATION);
    }

    /// Starts a listener, unless it runs.
    public ClientInitializer listen(ListenerRole role) {
        return listeners.computeIfAbsent(
                role, _ -> RespChannel.listener(process.node, role, clients()));
    }

    /// All listeners share it, as in a server.
    private StoreClients clients() {
        if (clients == null) {
            clients = new StoreClients(process.node, RespChannel.options(ListenerRole.PLAIN));
        }
        return clients;
    }

    public RespChannel connect(ListenerRole role) {
        return new RespChannel(listen(role));
    }
}
