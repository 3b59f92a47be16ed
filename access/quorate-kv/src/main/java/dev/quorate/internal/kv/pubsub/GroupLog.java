package dev.quorate.internal.kv.pubsub;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.service.ChangeReport;
import dev.quorate.node.ClusterView;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// The changes in the log of one group. A group may lose its last vShard before they are read, so
/// it is asked directly. Where that is not possible, a request goes to a vShard that the group owns
/// now, and a reply of another group is dropped: its indexes mean other entries.
///
/// @param query encodes the request for the changes after an index
/// @param behind called for each reply that had no room for all changes
record GroupLog(ServedCluster cluster, GroupId group, LongFunction<Bytes> query, Runnable behind)
        implements Watch.Source {
    /// Shorter replies are complete.
    private static final int FULL_BYTES = 16 << 10;

    @Override
    public CompletableFuture<Outcome> after(long index, Watch.Replica replica) {
        CompletableFuture<Outcome> asked =
                ask(
                        cluster,
                        group,
                        query.apply(index),
                        replica.level(),
                        Watch.WAIT,
                        replica.reach());
        return GivingUp.on(asked, asked.thenApply(this::noted));
    }

    /// The groups that can be asked now.
    static List<GroupId> all(ServedCluster cluster) {
        ClusterView view = cluster.view();
        return Stream.concat(
                        view.groupOfVShard().stream(),
                        view.groups().stream()
                                .map(ClusterView.Group::id)
                                .filter(id ->
                                        !id.equals(GroupId.METADATA) && cluster.group(id) != null))
                .distinct()
                .sorted()
                .toList();
    }

    /// Asks one group.
    static CompletableFuture<Outcome> ask(
            ServedCluster cluster,
            GroupId group,
            Bytes query,
            ReadLevel level,
            Duration time,
            Reach reach) {
        ReplicatedGroup direct = cluster.group(group);
        if (direct != null && cluster.view().group(group) != null) {
            return direct.ask(query, level, time, reach);
        }
        int vshard = cluster.view().groupOfVShard().indexOf(group);
        if (vshard < 0) {
            return CompletableFuture.completedFuture(
                    new Outcome.Rejected(
                            Outcome.Code.REFUSED,
                            Outcome.Retry.NEVER,
                            null,
                            group + " has no vShard"));
        }
        CompletableFuture<Outcome> asked =
                cluster.shards()
                        .withoutRetries()
                        .ask(new VShardId(vshard), query, level, time, reach);
        return GivingUp.on(
                asked,
                asked.thenApply(outcome ->
                        outcome instanceof Outcome.Applied applied && !applied.group().equals(group)
                                ? new Outcome.Unknown("v" + vshard + " has left " + group)
                                : outcome));
    }

    private Outcome noted(Outcome outcome) {
        if (outcome instanceof Outcome.Applied applied
                && applied.result().length() > FULL_BYTES
                && ChangeReport.decode(applied.result()) instanceof ChangeReport.Changes report
                && report.upTo() < applied.at().index()) {
            behind.run();
        }
        return outcome;
    }

    @Override
    public boolean isOpen() {
        return cluster.shards().isOpen();
    }
}
