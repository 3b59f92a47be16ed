package dev.quorate.internal.listener.client;

import dev.quorate.internal.node.ServedCluster;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;

/// Makes the other nodes apply a change of users or of a setting before it is acknowledged.
/// Otherwise they would keep the old value, such as a revoked right, until group 0 reaches them.
/// Thread-safe.
public final class SettingBroadcast {
    /// How long a change waits for another node.
    public static final Duration DEADLINE = Duration.ofSeconds(3);

    /// Its request and result are empty.
    private record Refresh(String name, Runnable action) implements NodeOperation<Bytes, Bytes> {

        @Override
        public Codec<Bytes> requests() {
            return Formats.of(BytesWriter::bytes, BytesReader::bytes);
        }

        @Override
        public Codec<Bytes> results() {
            return requests();
        }

        @Override
        public Bytes run(Bytes request, Budget budget) {
            action.run();
            return Bytes.EMPTY;
        }
    }

    private final ServedCluster cluster;
    private final Refresh refresh;

    /// @param operation its name, equal on all nodes
    /// @param enforce waits for the present value, and applies it to the clients of this node
    public SettingBroadcast(ServedCluster cluster, String operation, Runnable enforce) {
        this.cluster = cluster;
        refresh = new Refresh(operation, enforce);
        Queries queries = cluster.queries();
        if (queries != null) {
            queries.replace(refresh);
        }
    }

    /// Blocks until the reachable nodes enforce the present value. A node that does not reply gets
    /// it from group 0.
    public void await() {
        Queries queries = cluster.queries();
        List<NodeId> others = cluster.view().otherLiveNodes();
        if (queries == null || others.isEmpty()) {
            return;
        }
        try {
            var _ = queries.within(DEADLINE).callEach(others, refresh, Bytes.EMPTY);
        } catch (RejectedException _) {
            // this node stops, or runs too many queries; the change is stored
        }
    }
}
