package dev.quorate.internal.admin.metrics;

import dev.quorate.entity.EntitySize;
import dev.quorate.internal.backups.jobs.ArchiveProgress;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.entity.wire.TableReport;
import dev.quorate.internal.node.health.ProblemList;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.internal.transport.LinkStats;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ClusterView;
import dev.quorate.node.NodeStatus;
import dev.quorate.node.QueryStatus;
import dev.quorate.node.ServiceSizes;
import dev.quorate.node.coordination.ReplicaChecks;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Everything that the metrics of a node are read from, at one instant.
///
/// @param version version of the program
/// @param ready whether the node should receive requests
/// @param certificateEnd when the node's certificate expires; null on a node without links
public record NodeFigures(
        String version,
        boolean ready,
        NodeStatus status,
        ClusterView view,
        MetadataView metadata,
        List<LinkStats> links,
        DiskUsage disk,
        ArchiveProgress archive,
        List<ReplicaChecks.GroupReport> checks,
        TransactionStatus transactions,
        QueryStatus queries,
        ServiceSizes services,
        Map<String, EntitySize> entities,
        OutboxReport outbox,
        TableReport tables,
        @Nullable Instant certificateEnd,
        ProblemList problems,
        @Nullable Instant lastBackup) {
    public NodeFigures {
        links = List.copyOf(links);
    }
}
