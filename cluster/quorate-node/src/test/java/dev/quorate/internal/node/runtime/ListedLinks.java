package dev.quorate.internal.node.runtime;

import dev.quorate.internal.transport.BulkLinks;
import dev.quorate.internal.transport.LinkStats;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.bulk.NoBulk;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.NodeId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Links that end in a list.
final class ListedLinks implements Links {
    final List<PeerMessage> said = new ArrayList<>();
    boolean full;

    @Override
    public boolean send(NodeId to, int lane, ByteBuffer frames) {
        if (full) {
            return false;
        }
        while (frames.hasRemaining()) {
            int bytes = frames.order(ByteOrder.LITTLE_ENDIAN).getInt();
            said.add(PeerCodec.decode(frames.slice(frames.position(), bytes)));
            frames.position(frames.position() + bytes);
        }
        return true;
    }

    @Override
    public void peers(Map<NodeId, InetSocketAddress> addresses) {}

    @Override
    public void journalReached(JournalPosition journal) {}

    @Override
    public boolean isLinked(NodeId peer) {
        return true;
    }

    @Override
    public List<LinkStats> stats() {
        return List.of();
    }

    @Override
    public BulkLinks bulk() {
        return new NoBulk();
    }

    @Override
    public InetSocketAddress localAddress() {
        return InetSocketAddress.createUnresolved("none", 0);
    }

    @Override
    public void close() {}
}
