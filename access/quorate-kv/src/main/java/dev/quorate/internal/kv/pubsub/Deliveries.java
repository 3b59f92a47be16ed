package dev.quorate.internal.kv.pubsub;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.types.Backoff;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Holds back the reply to a command that has published, until every node with subscribers has
/// delivered its messages and their subscribers have room for more, or until the nodes have made no
/// progress for a second. So later messages cannot overtake them through another group, and
/// publishers cannot outrun the nodes. All waiting commands share each round of questions.
/// Thread-safe.
public final class Deliveries {
    private static final long WAIT_NANOS = 1_000_000_000;
    private static final long PAUSE_NANOS_MIN = 200_000;
    private static final long PAUSE_NANOS_MAX = 5_000_000;

    private final ServedCluster cluster;
    private final SubscriberNodes nodes;

    // guarded by this
    private final List<Waiter> arrived = new ArrayList<>();
    private boolean isRunning;

    /// Whether the last round has found a node that follows the logs.
    private volatile boolean hasFollowers;

    private final class Waiter {
        final CompletableFuture<Map<Destination, Long>> done = new CompletableFuture<>();
        final Map<Destination, Long> receivers = new LinkedHashMap<>();
        long endNanos = cluster.scheduler().nanos() + WAIT_NANOS;
        long delivered = Long.MAX_VALUE;
        final int slot;
        final GroupId group;
        final boolean countsAllNodes;
        @Nullable CompletableFuture<Long> lastIndex;

        Waiter(int slot, boolean countsAllNodes) {
            this.slot = slot;
            this.countsAllNodes = countsAllNodes;
            group = cluster.view().groupOfVShard().get(KeySlot.vshardOfSlot(slot).value());
        }

        /// The read also makes the leader send its commit index, which the followers need.
        CompletableFuture<Long> lastIndex() {
            if (lastIndex == null) {
                lastIndex =
                        cluster.shards()
                                .ask(
                                        KeySlot.vshardOfSlot(slot),
                                        QueryCodec.encode(new KvQuery.LastMessage(slot)),
                                        ReadLevel.LINEARIZABLE,
                                        Duration.ofNanos(WAIT_NANOS),
                                        Reach.FORWARD)
                                .handle((outcome, _) ->
                                        outcome instanceof Outcome.Applied applied
                                                        && ReplyCodec.decode(applied.result())
                                                                instanceof Reply.Int(long index)
                                                ? index
                                                : 0L);
            }
            return lastIndex;
        }
    }

    Deliveries(ServedCluster cluster, SubscriberNodes nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
    }

    /// Waits for the messages that were written to the group of a slot.
    ///
    /// @param countsAllNodes false to count the receivers on this node only
    /// @return the receivers of these channels; never fails
    public CompletableFuture<Map<Destination, Long>> await(
            int slot, List<Destination> channels, boolean countsAllNodes) {
        Waiter waiter = new Waiter(slot, countsAllNodes);
        channels.forEach(channel -> waiter.receivers.put(channel, 0L));
        if (hasFollowers) {
            var _ = waiter.lastIndex();
        }
        boolean starts;
        synchronized (this) {
            arrived.add(waiter);
            starts = !isRunning;
            isRunning = true;
        }
        if (starts) {
            cluster.scheduler().spawn(this::run);
        }
        return waiter.done;
    }

    private void run() {
        List<Waiter> waiting = new ArrayList<>();
        Backoff backoff = new Backoff(PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        while (takeArrived(waiting)) {
            int before = waiting.size();
            round(waiting);
            if (waiting.size() < before) {
                backoff.reset();
            }
            if (!waiting.isEmpty()) {
                cluster.scheduler().sleep(backoff.nextNanos(cluster.scheduler().nanos()));
            }
        }
    }

    private synchronized boolean takeArrived(List<Waiter> waiting) {
        waiting.addAll(arrived);
        arrived.clear();
        isRunning = !waiting.isEmpty();
        return isRunning;
    }

    /// Asks all nodes once, and removes the waiters that are done.
    private void round(List<Waiter> waiting) {
        List<GroupId> groups = waiting.stream().map(waiter -> waiter.group).distinct().toList();
        Map<Destination, Integer> positions = new LinkedHashMap<>();
        waiting.forEach(waiter ->
                waiter.receivers
                        .keySet()
                        .forEach(channel ->
                                positions.putIfAbsent(channel, groups.size() + positions.size())));
        List<List<Long>> answers =
                nodes.progress(
                        new SubscriberNodes.Progress(groups, List.copyOf(positions.keySet())));
        hasFollowers = answers.stream().anyMatch(node -> node.getFirst() != Long.MAX_VALUE);
        waiting.removeIf(waiter -> {
            List<List<Long>> counted = waiter.countsAllNodes ? answers : answers.subList(0, 1);
            // a subscriber may leave as soon as it has the message
            waiter.receivers.replaceAll((channel, most) ->
                    Math.max(
                            most,
                            column(counted, Objects.requireNonNull(positions.get(channel))).sum()));
            long delivered = column(answers, groups.indexOf(waiter.group)).min().orElseThrow();
            boolean isThere =
                    delivered == Long.MAX_VALUE
                            || delivered >= waiter.lastIndex().getNow(Long.MAX_VALUE);
            if (!isThere && delivered > waiter.delivered && waiter.lastIndex().isDone()) {
                waiter.endNanos = cluster.scheduler().nanos() + WAIT_NANOS;
            }
            waiter.delivered = delivered;
            boolean isCongested =
                    waiter.receivers.keySet().stream()
                            .map(channel ->
                                    Objects.requireNonNull(positions.get(channel))
                                            + positions.size())
                            .anyMatch(position -> column(answers, position).sum() > 0);
            boolean isDone =
                    (isThere && !isCongested) || cluster.scheduler().nanos() - waiter.endNanos >= 0;
            return isDone && waiter.done.complete(waiter.receivers);
        });
    }

    private static LongStream column(List<List<Long>> answers, int position) {
        return answers.stream().mapToLong(node -> node.get(position));
    }
}
