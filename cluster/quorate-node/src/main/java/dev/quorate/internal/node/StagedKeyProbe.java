package dev.quorate.internal.node;

import dev.quorate.internal.node.peer.PeerBook;
import dev.quorate.node.Queries;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Asks nodes whether they have a staged key on disk. The reply is 1 if so, otherwise 0.
record StagedKeyProbe(PeerBook peers, Queries queries) implements NodeOperation<Bytes, Long> {
    private static final Duration REPLY = Duration.ofSeconds(2);

    /// The nodes among these that reply in time, and have the key.
    Set<NodeId> storing(List<NodeId> nodes, Bytes key) {
        Map<NodeId, Long> replies = new TreeMap<>(queries.within(REPLY).callEach(nodes, this, key));
        replies.values().removeIf(reply -> reply == 0);
        return replies.keySet();
    }

    @Override
    public String name() {
        return "quorate.admin.staged-key";
    }

    @Override
    public Codec<Bytes> requests() {
        return Formats.BYTES;
    }

    @Override
    public Codec<Long> results() {
        return Formats.LONG;
    }

    @Override
    public Long run(Bytes key, Budget budget) {
        return peers.hasStored(key) ? 1L : 0L;
    }
}
