package dev.quorate.internal.node.peer;

import dev.quorate.internal.transport.BulkLinks;
import dev.quorate.internal.transport.LinkStats;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.bulk.NoBulk;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.NodeId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/// The links of a node without a links address: sends nothing and has no peers.
public final class DisabledLinks implements Links {
    @Override
    public boolean send(NodeId to, int lane, ByteBuffer frames) {
        return false;
    }

    @Override
    public void peers(Map<NodeId, InetSocketAddress> addresses) {}

    @Override
    public void journalReached(JournalPosition journal) {}

    @Override
    public boolean isLinked(NodeId peer) {
        return false;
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
