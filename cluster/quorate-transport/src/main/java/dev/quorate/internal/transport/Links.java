package dev.quorate.internal.transport;

import dev.quorate.internal.transport.quic.QuicProtocol;
import dev.quorate.internal.transport.tcp.TcpProtocol;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.NodeId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encrypted, mutually authenticated links from a node to its peers. Broken links are
/// re-established automatically.
///
/// A link is one-way: frames to a peer travel on the connection that this node dialled, and frames
/// from the peer on the connection that the peer dialled. So [Listener#linkUp] reports the outgoing
/// direction only, and frames may arrive from a peer that is currently unreachable.
///
/// While the link to a peer does not work, its frames pass a third node that reaches both. The peer
/// then counts as up. A change of route that may have lost frames is reported like a reconnect.
///
/// Frames are delivered at most once. They keep their order within one lane of one route, but not
/// across lanes or after a reconnect. All methods may be called from any thread, and only [#close]
/// blocks.
public interface Links extends AutoCloseable {
    /// The version of framing and headers.
    int PROTOCOL = 1;

    /// Lanes of a link. Lane 0 carries traffic that must not wait behind bulk data: votes,
    /// heartbeats, reads.
    int LANES = 4;

    /// Longest frame, in bytes; a longer one is a protocol error and closes the link.
    int FRAME_BYTES_MAX = Limits.FRAME_BYTES_MAX;

    /// Starts to listen, over QUIC (RFC 9000). No peer is dialled before [#peers] is called.
    ///
    /// @throws IllegalStateException if QUIC is not available on this machine; the message gives
    ///   the reason
    /// @throws IllegalArgumentException if the identity belongs to another node or cluster
    /// @throws java.io.UncheckedIOException if the address cannot be bound
    static Links overQuic(LinksOptions options, LiveIdentity identity, Listener listener) {
        return NodeLinks.start(new QuicProtocol(), options, identity, listener);
    }

    /// Like [#overQuic], over TCP, for networks that block UDP. All nodes of a cluster must use the
    /// same protocol.
    static Links overTcp(LinksOptions options, LiveIdentity identity, Listener listener) {
        return NodeLinks.start(new TcpProtocol(), options, identity, listener);
    }

    /// Queues whole frames for a peer. Each frame is a little-endian 32-bit length (1 to
    /// [#FRAME_BYTES_MAX], itself excluded) and that many bytes. The transport takes ownership of
    /// the buffer, from its position to its limit.
    ///
    /// @param lane 0 to [#LANES] - 1
    /// @return false if the link is down or its queue is full; the frames are then dropped
    /// @throws IllegalArgumentException if the lane does not exist or the buffer does not hold
    ///   whole frames
    boolean send(NodeId to, int lane, ByteBuffer frames);

    /// Sets the peers and their last known addresses; an entry for this node is ignored. Links to
    /// removed peers are closed, links to changed addresses are re-established, and the
    /// certificates of all open connections are checked against the pins again. So call this after
    /// a pin has changed, too.
    ///
    /// An unresolved address is looked up before each dial.
    void peers(Map<NodeId, InetSocketAddress> addresses);

    /// Sets the position up to which this node's journal is forced. Peers receive it with the next
    /// keepalive, and refuse this node if it restarts with a shorter journal (rule R7).
    void journalReached(JournalPosition journal);

    /// Whether frames can be sent to a peer, directly or through a relay.
    boolean isLinked(NodeId peer);

    /// State and counters of all links, by node.
    List<LinkStats> stats();

    /// The use of relays, by node.
    default List<RelayStats> relays() {
        return List.of();
    }

    /// Transfers of data that is too large for frames, on separate connections.
    BulkLinks bulk();

    /// The port on which this node serves bulk transfers; 0 if it serves none.
    default int bulkPort() {
        return 0;
    }

    /// The event loop of all links, if they share one because this machine has few processors. A
    /// node should use it for other short tasks too: what a task sends is then sent by the same
    /// thread. Ends with the links. Null if there are several, or none.
    default @Nullable SharedLoop sharedLoop() {
        return null;
    }

    /// The address on which this node listens.
    InetSocketAddress localAddress();

    /// Closes all links and releases the port. Blocks for a few seconds at most. The listener is
    /// not called afterwards.
    @Override
    void close();

    /// Receives events of the links. Called from several transport threads at once; must not block.
    interface Listener {
        /// The peer has answered hello: frames can be sent to it.
        void linkUp(NodeId peer);

        /// The link is down; frames in flight may be lost.
        void linkDown(NodeId peer, String cause);

        /// One frame, without its length; valid only during the call, little-endian. Calls for one
        /// peer never overlap.
        void received(NodeId from, ByteBuffer frame);

        /// A peer refuses this node permanently: it was removed from the cluster, or has lost data
        /// and must not continue. The peer's identity has been verified.
        default void turnedAway(NodeId by, String why) {}

        /// A link was refused because `copy`, which is this node or a verified peer, does not run
        /// in its latest directory. Called at each attempt.
        default void copyRefused(NodeId copy, String why) {}

        /// This node refused a connection, or a peer refused one of this node; for the log and for
        /// status. Repetitions are suppressed and counted.
        ///
        /// @param who address of the other side, and its name if known
        void refused(String who, String cause);
    }
}
