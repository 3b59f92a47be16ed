package dev.quorate.internal.node.liveness;

import dev.quorate.internal.transport.Links;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;

/// Sends the failure detector's datagrams as frames of the links. They are therefore encrypted,
/// authenticated by the sender's key, and refused from revoked nodes; no further port is needed.
///
/// A datagram to a peer without a link is lost. The failure detector then probes that peer through
/// other nodes.
public final class LinkDatagrams implements Datagrams {
    private static final int URGENT_LANE = 0;

    private final Links links;

    /// @param links opened and closed by the caller
    public LinkDatagrams(Links links) {
        this.links = links;
    }

    @Override
    public void send(NodeId to, ByteBuffer datagram) {
        if (!links.isLinked(to)) {
            return;
        }
        PeerMessage.Gossip message =
                new PeerMessage.Gossip(Bytes.read(datagram, datagram.remaining()));
        ByteBuffer frame = ByteBuffer.allocate(PeerCodec.encodedBytes(message));
        PeerCodec.encode(message, frame);
        var _ = links.send(to, URGENT_LANE, frame.flip());
    }
}
