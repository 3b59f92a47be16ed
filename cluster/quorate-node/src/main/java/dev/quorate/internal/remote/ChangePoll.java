package dev.quorate.internal.remote;

import dev.quorate.api.Outcome;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.ServiceRequests;
import dev.quorate.internal.service.WatchCursor;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One long poll of a client's watch: steps a [WatchCursor] until it has changes, or the time is
/// over. The client keeps the position, so the next poll may go to another node. Thread-safe.
final class ChangePoll {
    private final ServedCluster cluster;
    private final RemoteTarget target;
    private final String key;
    private final VShardId vshard;
    private final WatchCursor cursor;
    private final CompletableFuture<RemoteData.Changes> result = new CompletableFuture<>();
    private final long untilNanos;

    /// Null until a replica has confirmed the position.
    private volatile Watch.@Nullable Position confirmed;

    private volatile String lastFailure = "its group has not replied";
    private volatile CompletableFuture<?> inFlight = result;

    ChangePoll(
            ServedCluster cluster,
            RemoteTarget target,
            String key,
            Watch.Position after,
            Duration limit) {
        this.cluster = cluster;
        this.target = target;
        this.key = key;
        vshard = ServiceRequests.vshardOf(key);
        cursor = new WatchCursor(after.epoch(), after.index(), cluster.scheduler().randomId());
        untilNanos = cluster.scheduler().nanos() + limit.toNanos();
    }

    CompletableFuture<RemoteData.Changes> start() {
        var _ = result.whenComplete((_, _) -> inFlight.cancel(false));
        next();
        return result;
    }

    private void next() {
        if (!result.isDone()) {
            execute(cursor.next(cluster.shards().epochOf(vshard), /* canFollow= */ true));
        }
    }

    private void execute(WatchCursor.Step step) {
        long leftNanos = untilNanos - cluster.scheduler().nanos();
        switch (step) {
            case WatchCursor.Step.Deliver changes -> deliver(changes);
            case WatchCursor.Step.Moved _ when cursor.isOfOtherHistory() ->
                    result.completeExceptionally(
                            new RemoteError(
                                    RemoteError.Code.COMPACTED,
                                    "this position is of another cluster, or from before a restore"
                                            + " or a recovery: read again, and watch from that"
                                            + " position"));
            case WatchCursor.Step.Gone _, WatchCursor.Step.Moved _ ->
                    result.completeExceptionally(
                            new RemoteError(
                                    RemoteError.Code.COMPACTED,
                                    "the changes after this position are not kept any more: read"
                                            + " again, and watch from that position"));
            case WatchCursor.Step.Refused(Outcome.Rejected refusal) ->
                    result.completeExceptionally(RemoteError.of(refusal));
            case WatchCursor.Step.Ask _, WatchCursor.Step.Pause _ when leftNanos <= 0 -> expire();
            case WatchCursor.Step.Ask ask -> ask(ask, Duration.ofNanos(leftNanos));
            case WatchCursor.Step.Pause(long nanos) ->
                    cluster.scheduler().after(Math.min(nanos, leftNanos), this::next);
        }
    }

    private void ask(WatchCursor.Step.Ask ask, Duration left) {
        Watch.Replica replica = ask.asksLeader() ? Watch.Replica.LEADER : Watch.Replica.ANY;
        Bytes query = target.changesQuery(key, ask.request());
        CompletableFuture<Outcome> asked =
                cluster.shards()
                        .withoutRetries() // a retry needs the new epoch
                        .ask(vshard, query, replica.level(), left, replica.reach());
        inFlight = asked;
        var _ =
                asked.thenAccept(
                                outcome -> {
                                    if (outcome instanceof Outcome.Rejected refusal) {
                                        lastFailure = refusal.sentence();
                                    }
                                    execute(
                                            cursor.replied(
                                                    ask,
                                                    outcome,
                                                    cluster.shards().epochOf(vshard)));
                                })
                        .exceptionally(failure -> {
                            result.completeExceptionally(failure);
                            return null;
                        });
    }

    private void deliver(WatchCursor.Step.Deliver next) {
        Watch.Position position = new Watch.Position(next.epoch(), next.upTo());
        confirmed = position;
        if (next.changes().isEmpty()) {
            next();
            return;
        }
        // decoding runs the application's code, which must stay off the reactor's thread
        cluster.scheduler()
                .spawn(() -> {
                    try {
                        List<RemoteEvent> events = new ArrayList<>();
                        next.changes().stream()
                                .map(target::eventOf)
                                .filter(Objects::nonNull)
                                .forEach(events::add);
                        result.complete(new RemoteData.Changes(position, events));
                    } catch (Throwable undecodable) {
                        result.completeExceptionally(
                                new RemoteError(
                                        RemoteError.Code.TRYAGAIN,
                                        "this node's program cannot decode a change, so ask a newer"
                                                + " one: "
                                                + UserCode.describe(undecodable)));
                    }
                });
    }

    /// A node that is cut off must not let the client believe that nothing changes.
    private void expire() {
        Watch.Position position = confirmed;
        if (position == null) {
            result.completeExceptionally(
                    new RemoteError(
                            RemoteError.Code.TRYAGAIN,
                            "the changes of this key are not available here: " + lastFailure));
        } else {
            result.complete(new RemoteData.Changes(position, List.of()));
        }
    }
}
