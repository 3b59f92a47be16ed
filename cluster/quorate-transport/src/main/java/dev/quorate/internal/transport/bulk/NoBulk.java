package dev.quorate.internal.transport.bulk;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.BulkFailure;
import dev.quorate.internal.transport.BulkLinks;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;

/// Bulk transfers of a node without links: every fetch fails, and no peer can send requests.
public final class NoBulk implements BulkLinks {
    @Override
    public Transfer fetch(NodeId from, Bytes request, long offset, Sink sink) {
        BulkFailure failure =
                new BulkFailure(BulkFailure.Code.LINK, Retry.NEVER, "this node has no links");
        Thread.ofVirtual().start(() -> sink.failed(failure));
        return () -> {};
    }

    @Override
    public void serve(Server server) {}
}
