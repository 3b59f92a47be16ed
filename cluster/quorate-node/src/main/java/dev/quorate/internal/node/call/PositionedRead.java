package dev.quorate.internal.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The result of a query, and the position from which its key can be watched.
public record PositionedRead(Bytes result, Watch.Position position) {
    /// Sends a query, and again if its vShard has moved meanwhile: the index of the reply could
    /// belong to either log.
    ///
    /// @return fails with a [dev.quorate.node.RejectedException] or an
    ///   [dev.quorate.node.UnknownException]
    public static CompletableFuture<PositionedRead> of(
            ServedCluster cluster,
            ClientNode.Versions versions,
            RolloutGate.Need need,
            VShardId vshard,
            Bytes query,
            ReadLevel level,
            Duration limit) {
        CompletableFuture<PositionedRead> read = new CompletableFuture<>();
        Function<Duration, CompletableFuture<Outcome>> ask =
                left -> cluster.shards().ask(vshard, query, level, left, versions.reachOfReads());
        send(
                cluster,
                vshard,
                cluster.scheduler().nanos() + limit.toNanos(),
                time -> versions.whenActive(need, time, ask, refusal -> refusal),
                read);
        return read;
    }

    private static void send(
            ServedCluster cluster,
            VShardId vshard,
            long untilNanos,
            Function<Duration, CompletableFuture<Outcome>> ask,
            CompletableFuture<PositionedRead> read) {
        long epoch = cluster.shards().epochOf(vshard);
        CompletableFuture<Outcome> asked =
                ask.apply(Duration.ofNanos(Math.max(1, untilNanos - cluster.scheduler().nanos())));
        var _ = GivingUp.on(asked, read);
        var _ =
                asked.thenAccept(
                                outcome -> {
                                    Outcome.Applied applied = Outcomes.applied(outcome);
                                    if (epoch == cluster.shards().epochOf(vshard)) {
                                        Watch.Position at =
                                                new Watch.Position(epoch, applied.at().index());
                                        read.complete(new PositionedRead(applied.result(), at));
                                    } else {
                                        send(cluster, vshard, untilNanos, ask, read);
                                    }
                                })
                        .exceptionally(failure -> {
                            read.completeExceptionally(failure);
                            return null;
                        });
    }
}
