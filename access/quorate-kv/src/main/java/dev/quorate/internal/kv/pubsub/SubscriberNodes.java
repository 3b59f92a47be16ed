package dev.quorate.internal.kv.pubsub;

import dev.quorate.internal.node.ServedCluster;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Asks all running nodes about their subscribers. A node that does not answer within a second has
/// none. Methods block; thread-safe.
public final class SubscriberNodes {
    private static final Duration DEADLINE = Duration.ofSeconds(1);
    private static final List<Topic> TOPICS = List.of(Topic.values());
    private static final Codec<List<Long>> NUMBERS =
            Formats.of(
                    (out, all) -> Formats.writeAll(out, all, out::i64),
                    in -> Formats.readAll(in, BytesReader::i64));

    /// Asks for the last delivered log index of each group, and then the receivers of each channel,
    /// and then how many of these are congested.
    record Progress(List<GroupId> groups, List<Destination> channels) {}

    /// Asks for the numbers of subscribers.
    ///
    /// @param names empty for all that match the pattern
    /// @param pattern a [Glob]
    public record Subscriptions(Topic topic, List<Bytes> names, Bytes pattern) {}

    private record Local<Q, P>(
            String name, Codec<Q> requests, Codec<P> results, Function<Q, P> body)
            implements NodeOperation<Q, P> {
        @Override
        public P run(Q request, Budget budget) {
            return body.apply(request);
        }
    }

    private final ServedCluster cluster;
    private final Local<Progress, List<Long>> progress;
    private final Local<List<Long>, List<Long>> pause;
    private final Set<GroupId> pausing = ConcurrentHashMap.newKeySet();
    private final Local<Subscriptions, List<Map.Entry<Bytes, Long>>> subscriptions;

    SubscriberNodes(ServedCluster cluster, PubSub own) {
        this.cluster = cluster;
        progress =
                new Local<>(
                        "quorate.kv.delivered",
                        Formats.of(SubscriberNodes::write, SubscriberNodes::progressOf),
                        NUMBERS,
                        own::progress);
        subscriptions =
                new Local<>(
                        "quorate.kv.subscriptions",
                        Formats.of(
                                (out, asked) ->
                                        out.choice(TOPICS, asked.topic())
                                                .list(asked.names())
                                                .bytes(asked.pattern()),
                                in -> new Subscriptions(in.choice(TOPICS), in.list(), in.bytes())),
                        Formats.of(
                                (out, all) ->
                                        Formats.writeAll(
                                                out,
                                                all,
                                                one -> out.bytes(one.getKey()).i64(one.getValue())),
                                in ->
                                        Formats.readAll(
                                                in, one -> Map.entry(one.bytes(), one.i64()))),
                        own::subscriptions);
        pause =
                new Local<>(
                        "quorate.kv.pause",
                        NUMBERS,
                        NUMBERS,
                        groups -> {
                            groups.forEach(group -> own.backpressure().pause(new GroupId(group)));
                            return List.of();
                        });
        Queries queries = cluster.queries();
        if (queries != null) {
            queries.replace(progress, subscriptions, pause);
        }
    }

    private static void write(BytesWriter out, Progress asked) {
        Formats.writeAll(out, asked.groups(), group -> out.i64(group.value()));
        Formats.writeAll(
                out, asked.channels(), one -> out.choice(TOPICS, one.topic()).bytes(one.channel()));
    }

    private static Progress progressOf(BytesReader in) {
        return new Progress(
                Formats.readAll(in, one -> new GroupId(one.i64())),
                Formats.readAll(in, one -> new Destination(one.choice(TOPICS), one.bytes())));
    }

    /// The answers of the nodes, that of this one first.
    List<List<Long>> progress(Progress asked) {
        return ask(progress, asked);
    }

    /// Asks all nodes to slow down the writers of a group. Does not block.
    void pause(GroupId group) {
        if (pausing.add(group)) {
            cluster.scheduler()
                    .spawn(() -> {
                        try {
                            ask(pause, List.of(group.value()));
                        } finally {
                            pausing.remove(group);
                        }
                    });
        }
    }

    /// The clients of all nodes that get a message of a channel.
    public long receivers(Bytes channel, boolean isSharded) {
        Destination to = new Destination(isSharded ? Topic.SHARD_CHANNEL : Topic.CHANNEL, channel);
        return progress(new Progress(List.of(), List.of(to))).stream()
                .mapToLong(List::getFirst)
                .sum();
    }

    /// The subscribers by name.
    ///
    /// @param isEverywhere false for those of this node only, which does not block
    public Map<Bytes, Long> subscribers(Subscriptions asked, boolean isEverywhere) {
        Map<Bytes, Long> sums = new LinkedHashMap<>();
        for (var node :
                isEverywhere
                        ? ask(subscriptions, asked)
                        : List.of(subscriptions.body().apply(asked))) {
            node.forEach(one -> sums.merge(one.getKey(), one.getValue(), Long::sum));
        }
        return sums;
    }

    private <Q, P> List<P> ask(Local<Q, P> operation, Q request) {
        List<P> answers = new ArrayList<>(List.of(operation.body().apply(request)));
        List<NodeId> others = cluster.view().otherLiveNodes();
        Queries queries = cluster.queries();
        if (queries != null && !others.isEmpty()) {
            try {
                answers.addAll(
                        queries.within(DEADLINE).callEach(others, operation, request).values());
            } catch (RejectedException _) {
                // this node stops, or runs too many queries
            }
        }
        return answers;
    }
}
