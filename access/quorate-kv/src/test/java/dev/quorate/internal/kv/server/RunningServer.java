package dev.quorate.internal.kv.server;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A server of a [FakeCluster] on free ports, with clients. All of them are closed after each test.
public final class RunningServer implements AfterEachCallback {
    private final FakeCluster cluster = new FakeCluster();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final KvServer server;

    /// @param roles of the listeners
    public RunningServer(ListenerRole... roles) {
        this(
                ListenerOptions.of(
                        Stream.of(roles)
                                .map(role -> new ListenerOptions.Listener(role, "127.0.0.1", 0))
                                .toArray(ListenerOptions.Listener[]::new)));
    }

    public RunningServer(ListenerOptions options) {
        open.push(cluster);
        server = start(options);
    }

    /// Starts another node's server.
    public KvServer start(ListenerOptions options) {
        try {
            KvServer started = KvServer.start(cluster, options);
            open.push(started);
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public FakeCluster cluster() {
        return cluster;
    }

    public KvServer server() {
        return server;
    }

    /// A client of the only listener.
    public Client connect() {
        return connect(server);
    }

    public Client connect(KvServer other) {
        try {
            return closedLater(new Client(other.address()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Client connect(ListenerRole role) {
        try {
            return closedLater(new Client(server.address(role)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Client closedLater(Client client) {
        open.push(client);
        return client;
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
