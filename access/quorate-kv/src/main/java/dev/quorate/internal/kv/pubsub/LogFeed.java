package dev.quorate.internal.kv.pubsub;

import static dev.quorate.internal.raft.RaftConfig.Timing.CLOCK_DRIFT_PERCENT_MAX;
import static dev.quorate.internal.raft.RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.CompactedException;
import dev.quorate.node.Watch;
import dev.quorate.service.Change;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Everything of one kind that the logs of all groups contain from now on, such as messages. Each
/// group's part comes once and in order. Thread-safe.
final class LogFeed {
    private static final Duration POSITION = Duration.ofSeconds(1);
    private static final long LATER_NANOS = 200_000_000;

    /// At least twice the allowed skew, even by a fast monotonic clock.
    private static final long SKEW_WAIT_NANOS =
            2 * CLOCK_SKEW_MICROS_MAX * 1_000 * (100 + CLOCK_DRIFT_PERCENT_MAX) / 100;

    private final ServedCluster cluster;
    private final LongFunction<KvQuery> query;
    private final Receiver receiver;
    private final Runnable lost;
    private final Consumer<GroupId> behind;
    private final Map<GroupId, Watch> watches = new TreeMap<>();

    /// Where to continue with groups that are not watched now. Other groups are new.
    private final Map<GroupId, Long> positions = new TreeMap<>();

    /// The first log time that counts; 0 for groups that had a leader at the start.
    private final Map<GroupId, Long> firstMicros = new TreeMap<>();

    private @Nullable CompletableFuture<Void> ready;

    /// The result for all further callers of [#start] while it is not ready.
    private @Nullable CompletableFuture<EarlierChanges> joined;

    /// Number of the present start, so that events of earlier ones are recognized.
    private long run;

    /// Receives what a group's log contains, on one thread per group.
    interface Receiver {
        void received(GroupId group, Change change);
    }

    /// Divides a group's log into what was written before a call, and the rest.
    ///
    /// @param after the last index that is known to be earlier
    /// @param sinceMicros the first log time that counts; 0 if the index is exact
    private record Start(long after, long sinceMicros) {}

    /// @param query asks for what follows after an index
    /// @param lost called when something may have been missed, because this node was too slow
    /// @param behind called while a group has more than one reply can carry
    LogFeed(
            ServedCluster cluster,
            LongFunction<KvQuery> query,
            Receiver receiver,
            Runnable lost,
            Consumer<GroupId> behind) {
        this.behind = behind;
        this.cluster = cluster;
        this.query = query;
        this.receiver = receiver;
        this.lost = lost;
    }

    /// Starts, unless it runs already.
    ///
    /// @return completes when nothing written from then on will be missed, with what the caller
    ///   must leave out because an earlier call began this start
    synchronized CompletableFuture<EarlierChanges> start() {
        CompletableFuture<Void> starting = ready;
        if (starting == null) {
            run++;
            joined = null;
            List<CompletableFuture<Void>> groups = new ArrayList<>();
            positions.clear();
            firstMicros.clear();
            GroupLog.all(cluster).forEach(group -> groups.add(begin(run, group)));
            starting = CompletableFuture.allOf(groups.toArray(CompletableFuture[]::new));
            ready = starting;
            followView(run);
        } else if (!starting.isDone()) {
            // the feed's positions may be from before this call
            if (joined == null) {
                joined = starting.thenCompose(_ -> findEarlierChanges());
            }
            return joined;
        }
        return starting.thenApply(_ -> EarlierChanges.NONE);
    }

    private CompletableFuture<EarlierChanges> findEarlierChanges() {
        Map<GroupId, CompletableFuture<Start>> starts = new TreeMap<>();
        GroupLog.all(cluster).forEach(group -> starts.put(group, findStart(group)));
        EarlierChanges earlier =
                (group, change) -> {
                    CompletableFuture<Start> start = starts.get(group);
                    return start != null
                            && (change.index() <= start.join().after()
                                    || isEarlier(change, start.join().sinceMicros()));
                };
        return CompletableFuture.allOf(starts.values().toArray(CompletableFuture[]::new))
                .thenApply(_ -> earlier);
    }

    synchronized void stop() {
        run++;
        ready = null;
        watches.values().forEach(Watch::close);
        watches.clear();
    }

    /// The index up to which a group's part was received; [Long#MAX_VALUE] if the feed does not
    /// run.
    synchronized long position(GroupId group) {
        Watch watch = watches.get(group);
        if (ready == null || !ready.isDone()) {
            return Long.MAX_VALUE;
        }
        return watch == null ? positions.getOrDefault(group, 0L) : watch.index();
    }

    /// Follows a group from its present position.
    private CompletableFuture<Void> begin(long started, GroupId group) {
        return findStart(group)
                .thenAccept(start -> {
                    synchronized (this) {
                        if (run == started) {
                            firstMicros.put(group, start.sinceMicros());
                            follow(started, group, start.after());
                        }
                    }
                });
    }

    private CompletableFuture<Start> findStart(GroupId group) {
        long calledNanos = cluster.scheduler().nanos();
        return position(group, ReadLevel.LOCAL, Reach.HERE)
                .thenCompose(own ->
                        position(group, ReadLevel.LINEARIZABLE, Reach.FORWARD)
                                .thenCompose(index ->
                                        index < 0
                                                ? findStartByTime(Math.max(own, 0), calledNanos)
                                                : CompletableFuture.completedFuture(
                                                        new Start(index, 0))));
    }

    /// A group without a leader starts at the position of this node's replica, or else at its
    /// beginning. What was written before the call is left out by its time, and the leader's clock
    /// may be ahead or behind. So the first time is the allowed skew away from both ends of a wait.
    private CompletableFuture<Start> findStartByTime(long after, long calledNanos) {
        CompletableFuture<Void> waited = new CompletableFuture<>();
        cluster.scheduler()
                .after(
                        Math.max(0, calledNanos + SKEW_WAIT_NANOS - cluster.scheduler().nanos()),
                        () -> waited.complete(null));
        return waited.thenApply(
                _ -> new Start(after, cluster.clusterMicros() - CLOCK_SKEW_MICROS_MAX));
    }

    /// Whether a change was written before the start. Placeholders have no time. A first time in
    /// the future comes from a clock that has been corrected since.
    private boolean isEarlier(Change change, long sinceMicros) {
        return change.stampMicros() != 0
                && change.stampMicros() < sinceMicros
                && sinceMicros <= cluster.clusterMicros();
    }

    /// The last applied index; -1 if there is no answer. From this query on, the replica keeps a
    /// burst for the feed.
    private CompletableFuture<Long> position(GroupId group, ReadLevel level, Reach reach) {
        return GroupLog.ask(
                        cluster, group, QueryCodec.encode(query.apply(-1)), level, POSITION, reach)
                .handle((outcome, _) ->
                        outcome instanceof Outcome.Applied applied ? applied.at().index() : -1L);
    }

    private synchronized void follow(long started, GroupId group, long after) {
        if (run != started) {
            return;
        }
        long sinceMicros = firstMicros.getOrDefault(group, 0L);
        Watch watch =
                Watch.start(
                        new GroupLog(
                                cluster,
                                group,
                                index -> QueryCodec.encode(query.apply(index)),
                                () -> behind.accept(group)),
                        after,
                        change -> {
                            if (!isEarlier(change, sinceMicros)) {
                                receiver.received(group, change);
                            }
                        },
                        cluster.scheduler());
        watches.put(group, watch);
        var _ =
                watch.ended()
                        .exceptionally(failure -> {
                            ended(started, group, failure);
                            return null;
                        });
    }

    private void ended(long started, GroupId group, Throwable failure) {
        synchronized (this) {
            Watch watch = watches.get(group);
            if (run != started || watch == null) {
                return;
            }
            watches.remove(group);
            positions.put(group, watch.index());
        }
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        // otherwise the group was removed, or is followed again
        boolean hasGap =
                cause instanceof CompactedException
                        || cluster.view().groupOfVShard().contains(group);
        if (hasGap && cluster.shards().isOpen()) {
            lost.run();
        }
    }

    /// Begins to follow groups that are created later.
    private void followView(long started) {
        cluster.scheduler()
                .after(
                        LATER_NANOS,
                        () -> {
                            synchronized (this) {
                                if (run != started) {
                                    return;
                                }
                                if (ready != null && ready.isDone()) {
                                    GroupLog.all(cluster)
                                            .forEach(group -> {
                                                long after = positions.getOrDefault(group, 0L);
                                                if (!watches.containsKey(group)) {
                                                    follow(started, group, after);
                                                }
                                            });
                                }
                            }
                            followView(started);
                        });
    }
}
