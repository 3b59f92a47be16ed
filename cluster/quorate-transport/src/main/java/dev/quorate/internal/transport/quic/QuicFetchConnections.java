package dev.quorate.internal.transport.quic;

import dev.quorate.internal.transport.LinksOptions;
import dev.quorate.internal.transport.bulk.BulkFetch;
import dev.quorate.internal.transport.bulk.FetchConnections;
import dev.quorate.internal.transport.link.Background;
import dev.quorate.internal.transport.link.LinkContext;
import dev.quorate.types.NodeId;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Fetches transfers over QUIC: one connection per peer, opened on demand, with one stream per
/// transfer.
final class QuicFetchConnections implements FetchConnections {
    private final LinkContext context;
    private final QuicDialler dialler;
    private final Map<NodeId, BulkLink> links = new TreeMap<>();

    QuicFetchConnections(LinkContext context) {
        this.context = context;
        LinksOptions options = context.options();
        this.dialler =
                new QuicDialler(options, Background.loop("quorate-bulk-dial-" + options.self()), 1);
    }

    @Override
    public EventLoop loop() {
        return dialler.loop();
    }

    @Override
    public void begin(NodeId peer, InetSocketAddress address, BulkFetch fetch) {
        links.computeIfAbsent(peer, _ -> new BulkLink(context, dialler, peer))
                .begin(address, fetch);
    }

    @Override
    public void peers(Set<NodeId> peers) {
        for (NodeId known : new TreeSet<>(links.keySet())) {
            BulkLink link = links.get(known);
            if (link != null && !peers.contains(known)) {
                links.remove(known);
                link.close(known + " is not a peer of this node");
            } else if (link != null) {
                link.verifyAgain();
            }
        }
    }

    @Override
    public void verifyAgain() {
        links.values().forEach(BulkLink::verifyAgain);
    }

    @Override
    public void closeAll(String cause) {
        links.values().forEach(link -> link.close(cause));
        links.clear();
    }

    @Override
    public void end() {
        dialler.close();
    }
}
