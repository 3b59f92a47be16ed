package dev.quorate.internal.kv.pubsub;

import dev.quorate.internal.kv.command.PublishedMessage;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.resp.Glob;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.node.ClusterView;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Subscriptions of the clients of this node, and the delivery of messages to them.
///
/// A message is an entry in a group's log, whichever node it was sent to. While there are
/// subscribers, the node follows the logs of all groups. So a client gets each message once, in the
/// order of its channel, until it is disconnected. Thread-safe.
public final class PubSub {
    private static final String LOST = "this node was too slow to follow the messages";

    private final ServedCluster cluster;
    private final LogFeed messages;
    private final LogFeed keyChanges;
    private final Map<Topic, Map<Bytes, Set<Subscriber>>> subscribers = new EnumMap<>(Topic.class);
    private final SubscriberNodes nodes;
    private final Deliveries deliveries;
    private final Backpressure backpressure;
    private KeyspaceEvents events = KeyspaceEvents.NONE;

    /// Number of clients whose subscription has begun but is not confirmed.
    private int joining;

    /// How often messages of unknown channels were lost.
    private long losses;

    /// How often events were lost.
    private long eventLosses;

    public PubSub(ServedCluster cluster) {
        this.cluster = cluster;
        backpressure = new Backpressure(cluster.scheduler());
        nodes = new SubscriberNodes(cluster, this);
        // publishers wait for their messages, but other writers not for their events
        messages =
                new LogFeed(
                        cluster,
                        after -> new KvQuery.Messages(after, /* namesLost= */ true),
                        this::published,
                        this::lost,
                        _ -> {});
        keyChanges =
                new LogFeed(
                        cluster,
                        KvQuery.Events::new,
                        this::keyChanged,
                        this::eventsLost,
                        nodes::pause);
        for (Topic topic : Topic.values()) {
            subscribers.put(topic, new LinkedHashMap<>());
        }
        deliveries = new Deliveries(cluster, nodes);
    }

    /// The subscribers of all nodes.
    public SubscriberNodes nodes() {
        return nodes;
    }

    /// Lets publishers wait for their messages.
    public Deliveries deliveries() {
        return deliveries;
    }

    /// Slows down writers.
    public Backpressure backpressure() {
        return backpressure;
    }

    List<Long> progress(SubscriberNodes.Progress asked) {
        List<Long> numbers = new ArrayList<>();
        asked.groups().forEach(group -> numbers.add(messages.position(group)));
        asked.channels().forEach(one -> numbers.add(receivers(one.topic(), one.channel())));
        asked.channels().forEach(one -> numbers.add(congested(one)));
        return numbers;
    }

    List<Map.Entry<Bytes, Long>> subscriptions(SubscriberNodes.Subscriptions asked) {
        Glob glob = new Glob(asked.pattern());
        Stream<Bytes> names =
                asked.names().isEmpty()
                        ? names(asked.topic()).stream().filter(glob::matches)
                        : asked.names().stream().distinct();
        return names.map(name -> Map.entry(name, subscribers(asked.topic(), name))).toList();
    }

    private Map<Bytes, Set<Subscriber>> of(Topic topic) {
        return subscribers.getOrDefault(topic, Map.of());
    }

    /// Subscribes a client.
    ///
    /// @return completes when no later message will be missed, and the confirmations are queued
    public CompletableFuture<Void> subscribe(Subscriber client, Topic topic, List<Bytes> names) {
        long lossesBefore;
        long eventLossesBefore;
        synchronized (this) {
            joining++;
            lossesBefore = losses;
            eventLossesBefore = eventLosses;
        }
        CompletableFuture<EarlierChanges> ready = messages.start();
        if (notifies()) {
            ready = ready.thenCombine(keyChanges.start(), EarlierChanges::plus);
        }
        return ready.handle((earlier, failure) -> {
            client.leaveOut(failure == null ? earlier : EarlierChanges.NONE);
            add(client, topic, names, lossesBefore, eventLossesBefore);
            return null;
        });
    }

    private synchronized void add(
            Subscriber client,
            Topic topic,
            List<Bytes> names,
            long lossesBefore,
            long eventLossesBefore) {
        joining--;
        boolean hasLost =
                losses != lossesBefore
                        || (eventLosses != eventLossesBefore
                                && names.stream()
                                        .anyMatch(name -> KeyspaceEvents.mayReach(topic, name)));
        if (hasLost) {
            // the feeds that it waited for were stopped
            client.fail(LOST);
        }
        if (client.isClosed() || hasLost) {
            stopIfUnused();
            return;
        }
        for (Bytes name : names) {
            of(topic).computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(client);
            client.names(topic).add(name);
            client.changed(topic.subscribe(), topic, name);
        }
    }

    /// Ends subscriptions.
    ///
    /// @param names empty for all of the topic
    public synchronized void unsubscribe(Subscriber client, Topic topic, List<Bytes> names) {
        List<Bytes> ended = names.isEmpty() ? new ArrayList<>(client.names(topic)) : names;
        for (Bytes name : ended) {
            remove(client, topic, name);
            client.changed(topic.unsubscribe(), topic, name);
        }
        if (ended.isEmpty()) {
            client.changed(topic.unsubscribe(), topic, null);
        }
        stopIfUnused();
    }

    private void remove(Subscriber client, Topic topic, Bytes name) {
        client.names(topic).remove(name);
        Set<Subscriber> others = of(topic).get(name);
        if (others != null && others.remove(client) && others.isEmpty()) {
            of(topic).remove(name);
        }
    }

    private void stopIfUnused() {
        if (joining == 0 && subscribers.values().stream().allMatch(Map::isEmpty)) {
            messages.stop();
            keyChanges.stop();
        }
    }

    /// Whether rules allow all subscriptions of a client.
    public synchronized boolean allows(AccessRules rules, Subscriber client) {
        for (Topic topic : Topic.values()) {
            for (Bytes name : client.names(topic)) {
                if (!client.maySubscribe(rules, topic, name)) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Ends all subscriptions of a client without messages about that.
    public synchronized void leave(Subscriber client) {
        for (Topic topic : Topic.values()) {
            for (Bytes name : List.copyOf(client.names(topic))) {
                remove(client, topic, name);
            }
        }
        if (client.reset()) {
            stopIfUnused();
        }
    }

    /// Number of clients that have subscribed to a name.
    public synchronized long subscribers(Topic topic, Bytes name) {
        return of(topic).getOrDefault(name, Set.of()).size();
    }

    /// Number of subscriptions on this node that a message reaches.
    public synchronized long receivers(Topic topic, Bytes channel) {
        return reached(topic, channel).mapToLong(Set::size).sum();
    }

    private synchronized long congested(Destination to) {
        return reached(to.topic(), to.channel())
                .flatMap(Set::stream)
                .filter(Subscriber::isCongested)
                .count();
    }

    /// The subscribers of a channel, and those of each pattern that matches it.
    private Stream<Set<Subscriber>> reached(Topic topic, Bytes channel) {
        Stream<Set<Subscriber>> direct = Stream.ofNullable(of(topic).get(channel));
        return topic != Topic.CHANNEL
                ? direct
                : Stream.concat(
                        direct,
                        of(Topic.PATTERN).entrySet().stream()
                                .filter(pattern -> new Glob(pattern.getKey()).matches(channel))
                                .map(Map.Entry::getValue));
    }

    /// Names that have subscribers.
    public synchronized List<Bytes> names(Topic topic) {
        return List.copyOf(of(topic).keySet());
    }

    private void published(GroupId group, Change change) {
        Bytes message = change.content();
        Topic topic = PublishedMessage.isSharded(message) ? Topic.SHARD_CHANNEL : Topic.CHANNEL;
        if (PublishedMessage.isPlaceholder(message)) {
            lost(topic, change.key());
        } else {
            deliver(
                    topic,
                    change.key(),
                    PublishedMessage.of(message).content(),
                    client -> client.wants(group, change));
        }
    }

    private synchronized void lost(Topic topic, Bytes channel) {
        reached(topic, channel).flatMap(Set::stream).forEach(client -> client.fail(LOST));
    }

    /// Sends a message of this node to its subscribers on the plain port, without a log entry.
    public synchronized void announce(Bytes channel, Bytes content, boolean toPatterns) {
        deliverByName(Topic.CHANNEL, channel, content, Subscriber::hasAllKeys);
        if (toPatterns) {
            deliverByPattern(channel, content, Subscriber::hasAllKeys);
        }
    }

    private synchronized void deliver(
            Topic topic, Bytes channel, Bytes content, Predicate<Subscriber> isFor) {
        deliverByName(topic, channel, content, isFor);
        if (topic == Topic.CHANNEL) {
            deliverByPattern(channel, content, isFor);
        }
    }

    private void deliverByName(
            Topic topic, Bytes channel, Bytes content, Predicate<Subscriber> isFor) {
        List<Reply> message =
                List.of(
                        Reply.text(topic.message()),
                        new Reply.Bulk(channel),
                        new Reply.Bulk(content));
        send(of(topic).getOrDefault(channel, Set.of()), message, isFor);
    }

    private void deliverByPattern(Bytes channel, Bytes content, Predicate<Subscriber> isFor) {
        for (Map.Entry<Bytes, Set<Subscriber>> pattern : of(Topic.PATTERN).entrySet()) {
            if (new Glob(pattern.getKey()).matches(channel)) {
                send(
                        pattern.getValue(),
                        List.of(
                                Reply.text(Topic.PATTERN.message()),
                                new Reply.Bulk(pattern.getKey()),
                                new Reply.Bulk(channel),
                                new Reply.Bulk(content)),
                        isFor);
            }
        }
    }

    private static void send(
            Collection<Subscriber> receivers, List<Reply> message, Predicate<Subscriber> isFor) {
        for (Subscriber receiver : receivers) {
            if (isFor.test(receiver)) {
                receiver.send(message);
            }
        }
    }

    private void keyChanged(GroupId group, Change change) {
        KeyspaceEvents wanted;
        synchronized (this) {
            wanted = events;
        }
        ClusterView.Group present = cluster.view().group(group);
        boolean isHere = present != null && cluster.view().self().equals(present.leader());
        Predicate<Subscriber> isFor =
                client -> (isHere || client.hasAllKeys()) && client.wants(group, change);
        wanted.visit(change, (channel, content) -> deliver(Topic.CHANNEL, channel, content, isFor));
    }

    private synchronized boolean notifies() {
        return !events.text().isEmpty();
    }

    /// The setting `notify-keyspace-events`.
    public synchronized String events() {
        return events.text();
    }

    /// Changes the setting on this node.
    ///
    /// @return completes when no later event will be missed
    public CompletableFuture<Void> changeEvents(KeyspaceEvents wanted) {
        boolean hasSubscribers;
        synchronized (this) {
            events = wanted;
            hasSubscribers =
                    joining > 0 || subscribers.values().stream().anyMatch(all -> !all.isEmpty());
        }
        return hasSubscribers && notifies()
                ? keyChanges.start().thenAccept(_ -> {})
                : CompletableFuture.completedFuture(null);
    }

    private synchronized void eventsLost() {
        eventLosses++;
        keyChanges.stop(); // the next subscription starts it
        subscribers.forEach((topic, all) ->
                all.forEach((name, clients) -> {
                    if (KeyspaceEvents.mayReach(topic, name)) {
                        clients.forEach(client -> client.fail(LOST));
                    }
                }));
    }

    /// Messages of unknown channels were missed: all clients must subscribe again, as after any
    /// lost connection.
    synchronized void lost() {
        losses++;
        messages.stop();
        keyChanges.stop();
        for (Map<Bytes, Set<Subscriber>> topic : subscribers.values()) {
            topic.values().forEach(all -> all.forEach(client -> client.fail(LOST)));
        }
    }
}
