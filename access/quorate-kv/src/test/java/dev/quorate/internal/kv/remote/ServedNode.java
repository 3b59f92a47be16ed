package dev.quorate.internal.kv.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.remote.RemoteCalls;
import dev.quorate.internal.remote.RemoteCoordination;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Json;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.service.TransactionalState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A real node with a service and procedures. Its listeners and their clients are closed after each
/// test.
final class ServedNode implements AfterEachCallback {
    private static final Service<Long, Long, String> STOCK =
            Json.service("stock", StockCounts::new);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    record Move(String from, String to, long count) implements Write<String> {}

    record Version(boolean fails) implements Read<Integer> {}

    /// A command adds to a count. A query pads the count to a length; a reply is a text.
    static final class StockCounts
            implements TransactionalState<Long, Long, String, Map<String, Long>> {
        private final Map<String, Long> counts = new TreeMap<>();

        @Override
        public String apply(ServiceCommand<Long> change) {
            if (counts.getOrDefault(change.key(), 0L) + change.command() < 0) {
                throw new CommandRefused("not enough\n" + change.key());
            }
            long count = counts.merge(change.key(), change.command(), Long::sum);
            return count + " ".repeat(change.key().startsWith("wide") ? 200_000 : 0);
        }

        @Override
        public String query(String key, Long padding) {
            return counts.getOrDefault(key, 0L) + " ".repeat(padding.intValue());
        }

        @Override
        public Map<String, Long> save() {
            return counts;
        }

        @Override
        public Map<String, Long> save(String key) {
            return counts.containsKey(key) ? Map.of(key, counts.get(key)) : Map.of();
        }

        @Override
        public void load(Map<String, Long> saved) {
            counts.putAll(saved);
        }

        @Override
        public Collection<String> keys() {
            return counts.keySet();
        }

        @Override
        public void add(Map<String, Long> saved) {
            counts.putAll(saved);
        }

        @Override
        public void remove(String key) {
            counts.remove(key);
        }
    }

    static Quorate start(Path directory) {
        Quorate node = Quorate.startSingle(directory, Services.of(STOCK));
        node.register(
                Procedures.of()
                        .transaction(
                                Move.class,
                                move -> List.of(move.from(), move.to()),
                                (tx, move) -> {
                                    var _ = tx.write(STOCK, move.from(), -move.count());
                                    return tx.write(STOCK, move.to(), move.count());
                                })
                        .query(
                                Version.class,
                                (own, version) -> {
                                    if (version.fails()) {
                                        throw new IllegalStateException("secret");
                                    }
                                    return own.version();
                                }));
        return node;
    }

    static ListenerOptions options(ListenerRole role) {
        return ListenerOptions.of(new ListenerOptions.Listener(role, "127.0.0.1", 0))
                .withThreads(1);
    }

    KvServer listen(ServedCluster cluster, ListenerOptions options) throws IOException {
        KvServer server = KvServer.start(cluster, options);
        open.push(server);
        return server;
    }

    /// A client that speaks RESP3.
    Client connect(KvServer server) throws IOException {
        Client client = new Client(server.address());
        open.push(client);
        assertThat(client.call("HELLO 3")).startsWith("%");
        return client;
    }

    /// A client of a new user with these rules.
    Client logIn(KvServer server, String user, String rules) throws IOException {
        Client client = connect(server);
        assertThat(client.call("ACL SETUSER " + user + " on nopass " + rules)).isEqualTo("+OK");
        assertThat(client.call("AUTH " + user + " x")).isEqualTo("+OK");
        return client;
    }

    /// A server of the node with other calls for locks.
    KvServer listen(
            Quorate node, @Nullable RemoteCoordination coordination, ListenerOptions options)
            throws IOException {
        RemoteCalls own = RemoteCalls.of(node.internal());
        KvServer server =
                KvServer.start(
                        node.internal(),
                        options,
                        new RemoteCalls(own.data(), coordination, own.parts(), own.logMicros()));
        open.push(server);
        return server;
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
