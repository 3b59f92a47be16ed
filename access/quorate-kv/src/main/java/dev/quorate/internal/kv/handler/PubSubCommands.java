package dev.quorate.internal.kv.handler;

import static dev.quorate.internal.listener.request.CommandFlag.LOADING;
import static dev.quorate.internal.listener.request.CommandFlag.NOSCRIPT;
import static dev.quorate.internal.listener.request.CommandFlag.STALE;

import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.client.StoreConnectionContext;
import dev.quorate.internal.kv.handler.CommandPlanner.Call;
import dev.quorate.internal.kv.pubsub.PubSub;
import dev.quorate.internal.kv.pubsub.Subscriber;
import dev.quorate.internal.kv.pubsub.SubscriberNodes;
import dev.quorate.internal.kv.pubsub.Topic;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.ChannelUse;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.InTransaction;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/// Executes the commands about messages.
final class PubSubCommands {
    private static final CommandFamily<CommandPlanner> PUBSUB =
            new CommandFamily<>(CommandGroup.PUBSUB);

    /// The definitions of these commands.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    PUBSUB.command("psubscribe", -2, CommandFlag.PUBSUB, NOSCRIPT, LOADING, STALE)
                            .channels(ChannelUse.PATTERNS)
                            .forSubscribers()
                            .doc("2.0.0", "O(N)", "Subscribes to channels by patterns.")
                            .runs(call -> call.server().pubSub().subscribe(call, Topic.PATTERN)),
                    PUBSUB.command("pubsub", -2, CommandFlag.PUBSUB, NOSCRIPT, LOADING, STALE)
                            .subcommands("channels help numpat numsub shardchannels shardnumsub")
                            .doc("2.8.0", "O(N)", "Tells about subscriptions.")
                            .differs("Of all nodes on the plain port, otherwise of this node.")
                            .runs(call -> call.server().pubSub().describe(call.request())),
                    PUBSUB.command("punsubscribe", -1, CommandFlag.PUBSUB, NOSCRIPT, LOADING, STALE)
                            .forSubscribers()
                            .doc("2.0.0", "O(N)", "Ends subscriptions by patterns.")
                            .runs(call -> call.server().pubSub().unsubscribe(call, Topic.PATTERN)),
                    PUBSUB.command("ssubscribe", -2, CommandFlag.PUBSUB, NOSCRIPT, LOADING, STALE)
                            .keys(1, -1)
                            .channels(ChannelUse.ALL)
                            .forSubscribers()
                            .inTransaction(InTransaction.REFUSED)
                            .doc("7.0.0", "O(N)", "Subscribes to shard channels.")
                            .runs(call ->
                                    call.server().pubSub().subscribe(call, Topic.SHARD_CHANNEL)),
                    PUBSUB.command("subscribe", -2, CommandFlag.PUBSUB, NOSCRIPT, LOADING, STALE)
                            .channels(ChannelUse.ALL)
                            .forSubscribers()
                            .doc("2.0.0", "O(N)", "Subscribes to channels.")
                            .runs(call -> call.server().pubSub().subscribe(call, Topic.CHANNEL)),
                    PUBSUB.command("sunsubscribe", -1, CommandFlag.PUBSUB, NOSCRIPT, LOADING, STALE)
                            .keys(1, -1)
                            .forSubscribers()
                            .inTransaction(InTransaction.REFUSED)
                            .doc("7.0.0", "O(N)", "Ends subscriptions.")
                            .runs(call ->
                                    call.server().pubSub().unsubscribe(call, Topic.SHARD_CHANNEL)),
                    PUBSUB.command("unsubscribe", -1, CommandFlag.PUBSUB, NOSCRIPT, LOADING, STALE)
                            .forSubscribers()
                            .doc("2.0.0", "O(N)", "Ends subscriptions.")
                            .runs(call -> call.server().pubSub().unsubscribe(call, Topic.CHANNEL)));

    private static final long CONFIRMATION_BYTES = 64;
    private static final long LISTING_BYTES = 64 << 10;
    private static final Bytes ALL = Bytes.utf8("*");

    private final StoreClients clients;
    private final PubSub pubSub;
    private final ShardRoute route;

    PubSubCommands(StoreClients clients, ShardRoute route) {
        this.clients = clients;
        this.pubSub = clients.pubSub();
        this.route = route;
    }

    private static List<Bytes> names(Call call) throws RefusedException {
        List<Bytes> names = List.copyOf(call.request().subList(1, call.request().size()));
        RequestSize.checkChannels(names);
        return names;
    }

    /// Changes of subscriptions are confirmed by messages, not by a reply.
    private Plan subscribe(Call call, Topic topic) throws RefusedException {
        List<Bytes> names = names(call);
        StoreConnectionContext session = call.session();
        Subscriber subscriber = session.subscriber();
        Reply moved =
                topic == Topic.SHARD_CHANNEL ? route.redirection(DataRequests.slotOf(names)) : null;
        if (moved != null) {
            return new Plan.Answer(moved);
        }
        subscriber.subscribesWith(topic, call.spec());
        session.silence();
        return new Plan.Exclusive(
                () ->
                        pubSub.subscribe(subscriber, topic, names)
                                .thenApply(_ -> {
                                    // its rights may have changed meanwhile
                                    clients.checkRights(session);
                                    return Reply.OK;
                                }),
                CONFIRMATION_BYTES,
                true);
    }

    private Plan unsubscribe(Call call, Topic topic) throws RefusedException {
        List<Bytes> names = names(call);
        Subscriber subscriber = call.session().subscriber();
        call.session().silence();
        return new Plan.Exclusive(
                () -> {
                    pubSub.unsubscribe(subscriber, topic, names);
                    return CompletableFuture.completedFuture(Reply.OK);
                },
                CONFIRMATION_BYTES,
                true);
    }

    /// `PUBSUB …`.
    private Plan describe(List<Bytes> request) throws RefusedException {
        List<Bytes> rest = List.copyOf(request.subList(2, request.size()));
        return switch (CommandSpec.lower(request.get(1))) {
            case "channels" -> channels(Topic.CHANNEL, rest);
            case "shardchannels" -> channels(Topic.SHARD_CHANNEL, rest);
            case "numsub" -> counts(Topic.CHANNEL, rest);
            case "shardnumsub" -> counts(Topic.SHARD_CHANNEL, rest);
            case "numpat" ->
                    asking(
                            new SubscriberNodes.Subscriptions(Topic.PATTERN, List.of(), ALL),
                            found -> new Reply.Int(found.size()));
            default -> throw ConnectionContext.unknownSubcommand("PUBSUB", request.get(1));
        };
    }

    private Plan channels(Topic topic, List<Bytes> patterns) throws RefusedException {
        if (patterns.size() > 1) {
            throw RefusedException.syntax();
        }
        RequestSize.checkChannels(patterns);
        return asking(
                new SubscriberNodes.Subscriptions(
                        topic, List.of(), patterns.isEmpty() ? ALL : patterns.getFirst()),
                found ->
                        new Reply.Sequence(
                                found.keySet().stream().<Reply>map(Reply.Bulk::new).toList()));
    }

    private Plan counts(Topic topic, List<Bytes> channels) {
        return asking(
                new SubscriberNodes.Subscriptions(topic, channels, Bytes.EMPTY),
                found ->
                        new Reply.Sequence(
                                channels.stream()
                                        .flatMap(channel ->
                                                Stream.<Reply>of(
                                                        new Reply.Bulk(channel),
                                                        new Reply.Int(
                                                                found.getOrDefault(channel, 0L))))
                                        .toList()));
    }

    private Plan asking(
            SubscriberNodes.Subscriptions asked, Function<Map<Bytes, Long>, Reply> reply) {
        if (!route.spansSlots()) {
            return new Plan.Answer(
                    reply.apply(pubSub.nodes().subscribers(asked, /* isEverywhere= */ false)));
        }
        return new Plan.Exclusive(
                () ->
                        CompletableFuture.supplyAsync(
                                () ->
                                        reply.apply(
                                                pubSub.nodes()
                                                        .subscribers(
                                                                asked, /* isEverywhere= */ true)),
                                route.scheduler()::spawn),
                LISTING_BYTES,
                true);
    }
}
