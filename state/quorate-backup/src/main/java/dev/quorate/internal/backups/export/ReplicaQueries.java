package dev.quorate.internal.backups.export;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.backup.ArchiveHeartbeat;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Asks single replicas about their recordings. This node's own first catch up with their leaders.
public record ReplicaQueries(
        Function<GroupId, ReplicatedGroup> groups, Scheduler scheduler, NodeId self) {
    /// The last heartbeat of the archive's writer; [ArchiveHeartbeat#NONE] if it is not known.
    /// Blocks.
    public ArchiveHeartbeat heartbeat(MetadataView view) {
        List<GroupId> all = ReplicaFollower.dataGroups(view);
        if (all.isEmpty()) {
            return ArchiveHeartbeat.NONE;
        }
        List<NodeId> replicas =
                Objects.requireNonNull(view.routing().group(all.getFirst())).members().stream()
                        .map(Member::node)
                        .toList();
        NodeId asked =
                replicas.contains(self)
                        ? self
                        : replicas.get((int) (scheduler.randomId() % replicas.size()));
        return scheduler.join(ask(all.getFirst(), RecordedQuery.ofHeartbeat(asked)))
                        instanceof Outcome.Applied reply
                ? ArchiveHeartbeat.decode(reply.result())
                : ArchiveHeartbeat.NONE;
    }

    /// Whether the rows are known to be those of an application's engine. Blocks.
    public boolean hasEngine(MetadataView view) {
        return ClusterExport.formatsIn(view, groups, scheduler)
                .orElse(List.of())
                .contains(ExportRequest.ENGINE);
    }

    CompletableFuture<Outcome> ask(GroupId group, RecordedQuery query) {
        boolean isOwn = query.replica().equals(self);
        return groups.apply(group)
                .askInternal(
                        query,
                        isOwn ? ReadLevel.LINEARIZABLE : ReadLevel.LOCAL,
                        ArchiveClient.ARCHIVE_REQUEST,
                        isOwn ? Reach.HERE : Reach.FORWARD);
    }
}
