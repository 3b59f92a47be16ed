package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.types.NodeId;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Holds the connections that peers dialled, up to a limit per peer; the newest are kept.
///
/// Owned by its event loop; methods for any thread are marked.
public final class Acceptor {
    /// Receives peers' connections and frames, on the event loop.
    public interface Handler {
        /// A peer's hello was accepted.
        ///
        /// @param from the peer's address
        void peerConnected(Hello hello, SocketAddress from);

        /// A peer sent a frame; valid only during the call.
        ///
        /// @throws Refused if peers may not send frames here
        void received(NodeId from, ByteBuffer frame) throws Refused;
    }

    /// Limit of connections without a hello; more are refused.
    private static final int WAITING_MAX = 256;

    private final EventLoop loop;
    private final Handler handler;
    private final int perPeerMax;
    private final Set<AcceptedConnection> waiting = new HashSet<>();
    private final Map<NodeId, Deque<AcceptedConnection>> open = new TreeMap<>();
    // replaced connections that may still deliver frames; at most one per peer
    private final Map<NodeId, AcceptedConnection> outgoing = new TreeMap<>();

    /// @param perPeerMax connections of one peer; a newer one replaces the oldest
    public Acceptor(EventLoop loop, Handler handler, int perPeerMax) {
        this.loop = loop;
        this.handler = handler;
        this.perPeerMax = perPeerMax;
    }

    EventLoop loop() {
        return loop;
    }

    /// Closes connections of removed peers and of peers whose pin has changed. From any thread.
    public void peers(Set<NodeId> peers) {
        loop.execute(() -> {
            for (AcceptedConnection connection : all()) {
                NodeId peer = connection.peer();
                if (peer != null && !peers.contains(peer)) {
                    forget(connection);
                    connection.close(RefusalCode.REPLACED, peer + " is not a peer of this node");
                } else {
                    connection.verifyAgain();
                }
            }
        });
    }

    /// Checks all peers' certificates against the current pins and roots. From any thread.
    public void verifyAgain() {
        loop.execute(() -> all().forEach(AcceptedConnection::verifyAgain));
    }

    /// Certificate of a peer's newest connection, or null without one. From any thread.
    public CompletableFuture<@Nullable X509Certificate> certificateOf(NodeId peer) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Deque<AcceptedConnection> known = open.get(peer);
                    return known == null ? null : known.getLast().certificate();
                },
                loop);
    }

    /// Closes all connections. From any thread.
    public void close() {
        loop.execute(() -> {
            List<AcceptedConnection> all = all();
            all.addAll(waiting);
            for (AcceptedConnection connection : all) {
                connection.close(RefusalCode.CLOSED, "this node is shutting down");
            }
        });
    }

    /// Registers a connection without a hello; false if there are too many.
    boolean register(AcceptedConnection connection) {
        return waiting.size() < WAITING_MAX && waiting.add(connection);
    }

    void remove(AcceptedConnection connection) {
        waiting.remove(connection);
        forget(connection);
    }

    /// Registers a connection whose hello was answered.
    void opened(AcceptedConnection connection, Hello hello) {
        waiting.remove(connection);
        Deque<AcceptedConnection> known =
                open.computeIfAbsent(hello.node(), _ -> new ArrayDeque<>());
        known.addLast(connection);
        if (known.size() > perPeerMax) {
            AcceptedConnection oldest = known.removeFirst();
            if (oldest.boot() == hello.nonce()) {
                // the same process replaces its connection, and closes the old one itself when it
                // is done
                oldest = outgoing.put(hello.node(), oldest);
            }
            if (oldest != null) {
                oldest.close(RefusalCode.REPLACED, "a newer connection took over");
            }
        }
        handler.peerConnected(hello, connection.remote());
    }

    /// A peer sent a frame.
    public void received(NodeId from, ByteBuffer frame) throws Refused {
        handler.received(from, frame);
    }

    private void forget(AcceptedConnection connection) {
        open.values().removeIf(known -> known.remove(connection) && known.isEmpty());
        outgoing.values().removeIf(known -> known == connection);
    }

    private List<AcceptedConnection> all() {
        List<AcceptedConnection> all = new ArrayList<>();
        open.values().forEach(all::addAll);
        all.addAll(outgoing.values());
        return all;
    }
}
