package dev.quorate.node.coordination;

import dev.quorate.internal.coordination.Coordinator;
import dev.quorate.internal.node.coordination.Appliers;
import dev.quorate.internal.types.Backoff;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.node.Queries;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// All of group 0 as this node has applied it: nodes, routing, moves, join tokens, leases, settings
/// and the catalog. Thread-safe.
public final class ClusterMetadata {
    private static final Duration REPLY = Duration.ofSeconds(2);
    private static final long POLL_NANOS_MAX = 200_000_000;

    private final Appliers appliers;
    private final @Nullable Queries queries;
    private final AppliedProbe probe = new AppliedProbe();

    /// Creates metadata that cannot ask other nodes.
    public ClusterMetadata(Appliers appliers) {
        this(appliers, null);
    }

    /// Used by [dev.quorate.node.Quorate].
    public ClusterMetadata(Appliers appliers, @Nullable Queries queries) {
        this.appliers = appliers;
        this.queries = queries;
        if (queries != null) {
            queries.register(probe);
        }
    }

    /// The current view. It includes every change that was made through this node; other nodes may
    /// be ahead.
    public MetadataView view() {
        return appliers.view();
    }

    /// Registers an applier that begins with the current state: `register(applier, 0)`.
    public Subscription register(MetadataApplier applier) {
        return register(applier, 0);
    }

    /// Passes every committed entry of group 0 to an applier, in order, on a thread of its own.
    ///
    /// - Delivery continues after the index that [MetadataApplier#apply] has returned.
    /// - A new applier gets the current state first, through [MetadataApplier#install]. So does one
    ///   whose next entry this node no longer keeps: it keeps the last 8,192, up to 16 MiB. All get
    ///   it when a restore has replaced the catalog.
    /// - An applier without `install` gets the entries instead. If they are not kept, it fails with
    ///   [dev.quorate.internal.metadata.InstallUnsupported], unless it is new and there was no DDL
    ///   yet.
    /// - Entries that were rejected or are Raft's own arrive without data. The data of the others
    ///   is read with [dev.quorate.metadata.CommittedEntry#changes].
    /// - An exception ends the subscription, is logged, and degrades the node's health until the
    ///   subscription is closed. So does, while it lasts, a stall of 10 seconds.
    ///
    /// A report, such as `ReassignVShard`, may be in the log twice.
    ///
    /// @param after index of the last entry that the applier has applied in this cluster; 0 for
    ///   none
    public Subscription register(MetadataApplier applier, long after) {
        return appliers.start(new Appliers.Registration(Appliers.Source.METADATA, applier, after));
    }

    /// Waits until all appliers and catalog listeners of this node have applied an index, such as
    /// the result of [Catalog#propose]. At least one must be registered. An applier must not call
    /// this.
    ///
    /// @return false if the limit has passed
    /// @throws IllegalStateException if one of them has failed before the index
    /// @throws dev.quorate.node.UnknownException if the node stops
    public boolean awaitApplied(long index, Duration limit) throws InterruptedException {
        return appliers.awaitApplied(index, System.nanoTime() + Coordinator.nanos(limit));
    }

    /// Like [#awaitApplied], for every node of the cluster. A node that is down is waited for until
    /// it is removed.
    ///
    /// @param limit the last request to other nodes may take two seconds more
    /// @return false if the limit has passed; [#nodesBehind] names the cause
    public boolean awaitAppliedOnAllNodes(long index, Duration limit) throws InterruptedException {
        long untilNanos = System.nanoTime() + Coordinator.nanos(limit);
        Backoff backoff = new Backoff(1_000_000, POLL_NANOS_MAX);
        // after the local wait, the view has all nodes that have joined before the index
        while (appliers.awaitApplied(index, untilNanos)) {
            if (nodesBehind(index).isEmpty()) {
                return true;
            }
            LockSupport.parkNanos(backoff.nextNanos(System.nanoTime()));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (untilNanos - System.nanoTime() <= 0) {
                break;
            }
        }
        return false;
    }

    /// The nodes that do not confirm within two seconds that they have applied an index. That
    /// includes nodes that are down, or have no applier yet.
    public List<NodeId> nodesBehind(long index) {
        List<NodeInfo> members =
                view().topology().nodes().stream()
                        .filter(node -> node.state() != NodeState.DECOMMISSIONED)
                        .toList();
        List<NodeId> asked = members.stream().map(NodeInfo::id).toList();
        Map<NodeId, Long> replies =
                queries == null ? Map.of() : queries.within(REPLY).callEach(asked, probe, index);
        return members.stream()
                .map(NodeInfo::id)
                .filter(node -> replies.getOrDefault(node, 0L) == 0)
                .toList();
    }

    /// Replies 1 if the appliers of a node have applied an index, otherwise 0.
    private final class AppliedProbe implements NodeOperation<Long, Long> {
        @Override
        public String name() {
            return "quorate.metadata.applied";
        }

        @Override
        public Codec<Long> requests() {
            return Formats.LONG;
        }

        @Override
        public Codec<Long> results() {
            return Formats.LONG;
        }

        @Override
        public Long run(Long index, Budget budget) {
            return appliers.haveApplied(index) ? 1L : 0L;
        }
    }
}
