package dev.quorate.listener;

import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.server.ClientInitializer;
import dev.quorate.internal.listener.server.ListenerServer;
import dev.quorate.internal.listener.server.ListenerSettings;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.ConfigRefused;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the entities, services, procedures and locks of a node to clients that are not nodes,
/// without the Redis store. Thread-safe.
///
/// ```java
/// try (Quorate node = Quorate.start(config, Entities.of(CUSTOMER));
///         QuorateListener listener = QuorateListener.start(node)) { … }
/// ```
///
/// The node's settings `redis.*` configure it, and the node announces those addresses to its
/// cluster.
///
/// It needs neither RocksDB nor Lua. Close it before the node. Besides `Q.*` it serves `ACL`,
/// `AUTH`, `CLIENT`, `COMMAND`, `ECHO`, `HELLO`, `INFO`, `PING`, `QUIT`, `RESET`, `SELECT 0`,
/// `SLOWLOG` and `TIME`.
public final class QuorateListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuorateListener.class);

    private final ListenerServer server;

    private QuorateListener(ListenerServer server) {
        this.server = server;
    }

    /// Listens at once. Until the node is ready, clients get errors that make them try again.
    ///
    /// @throws ConfigRefused if the node has neither `redis.listen` nor `redis.plain`, or only a
    ///   part of the settings for TLS
    /// @throws IOException if an address cannot be bound, or the password or a file for TLS cannot
    ///   be used
    public static QuorateListener start(Quorate node) throws IOException {
        ListenerOptions options = ListenerServer.withinDescriptors(ListenerSettings.options(node));
        if (options.listeners().isEmpty()) {
            throw new ConfigRefused(
                    "this node has no address for clients: set redis.listen or redis.plain");
        }
        ClientRegistry clients = new ClientRegistry(node.internal(), options);
        ListenerServer server =
                ListenerServer.start(
                        options,
                        clients,
                        port ->
                                ClientInitializer.withoutStore(
                                        node.internal(), options, clients, port));
        LOG.info(
                "Client listener started on {}:{}",
                server.address().getHostString(),
                server.address().getPort());
        return new QuorateListener(server);
    }

    /// The bound address of `redis.listen`, or else of `redis.plain`.
    public InetSocketAddress address() {
        return server.address();
    }

    /// Stops listening and disconnects all clients. Their commands in flight may still be executed,
    /// and their sessions continue on other nodes.
    @Override
    public void close() {
        server.close();
    }
}
