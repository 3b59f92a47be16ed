package dev.quorate.internal.kv;

import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.handler.CommandDispatcher;
import dev.quorate.internal.kv.server.ShardCommands;
import dev.quorate.internal.listener.client.KvCounters;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.SlowLog;
import dev.quorate.internal.listener.server.ListenerServer;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.remote.RemoteCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Redis listeners of a node with the store. Thread-safe.
///
/// @see <a href="https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/">Redis
///   cluster specification</a>
public final class KvServer implements AutoCloseable {
    private final StoreClients clients;
    private final ListenerServer server;

    private KvServer(StoreClients clients, ListenerServer server) {
        this.clients = clients;
        this.server = server;
    }

    /// Starts the listeners and serves `cluster`.
    ///
    /// @throws IOException if an address cannot be bound
    public static KvServer start(ServedCluster cluster, ListenerOptions requested)
            throws IOException {
        return start(cluster, requested, RemoteCalls.of(cluster));
    }

    /// Starts the listeners, with the given calls for the commands `Q.*`.
    public static KvServer start(
            ServedCluster cluster, ListenerOptions requested, @Nullable RemoteCalls remote)
            throws IOException {
        ListenerOptions options = ListenerServer.withinDescriptors(requested);
        StoreClients clients = new StoreClients(cluster, options, remote);
        // the dispatcher's callbacks never block
        ServedCluster direct = cluster.completingOn(Runnable::run);
        return new KvServer(
                clients,
                ListenerServer.start(
                        options,
                        clients,
                        port ->
                                ShardCommands.listener(
                                        new CommandDispatcher(direct, options, clients, port))));
    }

    /// Address of the first listener.
    public InetSocketAddress address() {
        return server.address();
    }

    /// Address of the listener with this role; null if there is none.
    public @Nullable InetSocketAddress address(ListenerRole role) {
        return server.address(role);
    }

    /// Counters since the start.
    public KvCounters counters() {
        return clients.counters();
    }

    /// The latest slow commands.
    public SlowLog slowLog() {
        return clients.slowLog();
    }

    /// Stops listening and disconnects all clients. Their commands in flight may still be executed.
    @Override
    public void close() {
        server.close();
    }
}
