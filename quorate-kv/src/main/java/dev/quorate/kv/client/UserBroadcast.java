package dev.quorate.kv.client;

import dev.quorate.node.Cluster;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;

/// Makes the other nodes enforce a change of users before it is acknowledged. Otherwise they would
/// honour a revoked right until group 0 reaches them. Thread-safe.
final class UserBroadcast {
    private static final Duration DEADLINE = Duration.ofSeconds(3);

    /// Its request and result are empty.
    private record Refresh(Runnable action) implements NodeOperation<Bytes, Bytes> {
        @Override
        public String name() {
            return "quorate.kv.users";
        }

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

    private final Cluster cluster;
    private final Refresh refresh;

    /// @param enforce confirms the users of this node, and applies them to its clients; blocks
    UserBroadcast(Cluster cluster, Runnable enforce) {
        this.cluster = cluster;
        refresh = new Refresh(enforce);
        Queries queries = cluster.queries();
        if (queries != null) {
            queries.replace(refresh);
        }
    }

    /// Blocks until the reachable nodes enforce the present users. A node that does not reply gets
    /// them from group 0, or stops serving when its confirmation is too old.
    void await() {
        Queries queries = cluster.queries();
        List<NodeId> others = cluster.view().otherLiveNodes();
        if (queries == null || others.isEmpty() || cluster.version() < ClusterVersion.V5) {
            return;
        }
        try {
            var _ = queries.within(DEADLINE).callEach(others, refresh, Bytes.EMPTY);
        } catch (RejectedException _) {
            // this node stops, or runs too many queries; the change is stored
        }
    }
}
