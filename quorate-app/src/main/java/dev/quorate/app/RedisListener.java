package dev.quorate.app;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.storage.SystemError;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the Redis server once the node is ready. Until then, clients get a refused connection and
/// try another node; if they were accepted earlier, this node could not serve their slots.
final class RedisListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RedisListener.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration LEADING_WAIT = Duration.ofSeconds(5);

    private final Quorate quorate;
    private final ListenerOptions options;
    private final Thread opener;
    private final CompletableFuture<String> failed = new CompletableFuture<>();
    private @Nullable KvServer server;
    private boolean closed;
    private long leadingSinceNanos = System.nanoTime();

    private RedisListener(Quorate quorate, ListenerOptions options) {
        this.quorate = quorate;
        this.options = options;
        opener = Thread.ofPlatform().daemon().name("quorate-redis-start").unstarted(this::open);
    }

    ListenerOptions options() {
        return options;
    }

    /// Starts a thread that waits for the node and then starts the listener.
    ///
    /// @throws IOException if an address is in use
    static RedisListener begin(Quorate quorate, ListenerOptions options) throws IOException {
        for (ListenerOptions.Listener address : options.listeners()) {
            requireFree(new InetSocketAddress(address.host(), address.port()));
        }
        RedisListener listener = new RedisListener(quorate, options);
        listener.opener.start();
        return listener;
    }

    /// Fails at the start of the node if the address is in use, rather than when it is ready.
    private static void requireFree(InetSocketAddress bind) throws IOException {
        InetAddress host = bind.getAddress();
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(host, bind.getPort()));
        } catch (IOException e) {
            throw new IOException(
                    "The Redis address "
                            + bind.getHostString()
                            + ":"
                            + bind.getPort()
                            + " cannot be bound: "
                            + e.getMessage(),
                    e);
        }
    }

    private void open() {
        // keys can be served before group 0 has registered this start
        while (!quorate.awaitReady(POLL_INTERVAL)
                && !quorate.lifecycle().serving()
                && !leadsWithoutListener()) {
            if (isClosed() || !quorate.lifecycle().alive()) {
                return;
            }
        }
        boolean logged = false;
        while (!startServer(!logged)) {
            logged = true;
            LockSupport.parkNanos(this, POLL_INTERVAL.toNanos());
        }
    }

    /// Whether this node has led groups for a while although it is not ready. Then one of its
    /// groups cannot be served, and the clients of the other groups must not wait for it.
    private boolean leadsWithoutListener() {
        ClusterView view = quorate.view();
        boolean leads =
                view.groups().stream()
                        .anyMatch(group ->
                                !group.id().equals(GroupId.METADATA)
                                        && view.self().equals(group.leader()));
        if (!leads) {
            leadingSinceNanos = System.nanoTime();
        }
        return leads && System.nanoTime() - leadingSinceNanos >= LEADING_WAIT.toNanos();
    }

    /// Starts the server.
    ///
    /// @return false if no file descriptors are free: retry later
    private synchronized boolean startServer(boolean logs) {
        if (closed) {
            return true;
        }
        try {
            server = KvServer.start(quorate.internal(), options);
            LOG.info("Redis listener started on {}", text(server.address()));
            return true;
        } catch (IOException | RuntimeException | Error e) {
            if (isOutOfDescriptors(e)) {
                if (logs) {
                    LOG.warn("Redis listener not started yet: no free file descriptors", e);
                }
                return false;
            }
            LOG.error("Redis listener cannot be started", e);
            failed.complete("the Redis listener cannot be started: " + e.getMessage());
            return true;
        }
    }

    private static boolean isOutOfDescriptors(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (SystemError.isOutOfDescriptors(cause.getMessage())) {
                return true;
            }
        }
        return false;
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /// The running server; null until it has started.
    synchronized @Nullable KvServer server() {
        return server;
    }

    /// Completes with the reason if the server cannot be started.
    CompletableFuture<String> failed() {
        return failed;
    }

    @Override
    public void close() {
        KvServer open;
        synchronized (this) {
            closed = true;
            open = server;
        }
        if (open != null) {
            open.close();
        }
    }

    /// `host:port`.
    static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }
}
