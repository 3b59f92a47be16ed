package dev.quorate.kv.pubsub;

import dev.quorate.api.Outcome;
import dev.quorate.node.Cluster;
import dev.quorate.node.GivingUp;
import dev.quorate.node.Watch;
import dev.quorate.service.ChangeReport;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// The changes in the log of one group. Requests are routed by vShard, so each goes to one that the
/// group owns now, and a reply of another group is dropped: its indexes mean other entries.
///
/// @param query encodes the request for the changes after an index
/// @param behind called for each reply that had no room for all changes
record GroupLog(Cluster cluster, GroupId group, LongFunction<Bytes> query, Runnable behind)
        implements Watch.Source {
    /// Shorter replies are complete.
    private static final int FULL_BYTES = 16 << 10;

    @Override
    public CompletableFuture<Outcome> after(long index, Watch.Replica replica) {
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
                Watch.source(cluster.shards().withoutRetries(), new VShardId(vshard), query)
                        .after(index, replica);
        return GivingUp.on(
                asked,
                asked.thenApply(outcome ->
                        outcome instanceof Outcome.Applied applied && !applied.group().equals(group)
                                ? new Outcome.Unknown("v" + vshard + " has left " + group)
                                : noted(outcome)));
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
