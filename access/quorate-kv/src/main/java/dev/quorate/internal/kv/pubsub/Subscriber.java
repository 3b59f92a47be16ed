package dev.quorate.internal.kv.pubsub;

import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Subscriptions of one client, and the messages that its connection has not sent yet.
/// Subscriptions are changed by [PubSub] only. Thread-safe.
public final class Subscriber {
    /// Size of unread messages from which on their publishers wait.
    private static final long CONGESTED_BYTES = 8L << 20;

    private final AtomicLong unreadBytes = new AtomicLong();
    private final Map<Topic, Set<Bytes>> names = new EnumMap<>(Topic.class);
    private final Queue<List<Reply>> unsent = new ConcurrentLinkedQueue<>();
    private final Map<Topic, CommandSpec> commands = new ConcurrentHashMap<>();
    private final boolean hasAllKeys;
    private volatile EarlierChanges earlier = EarlierChanges.NONE;
    private volatile int subscriptions;
    private volatile String failure = "";
    private volatile boolean closed;
    private volatile Runnable wake = () -> {};

    /// @param hasAllKeys whether to report events of all keys, and not only of those that this node
    ///   leads
    public Subscriber(boolean hasAllKeys) {
        this.hasAllKeys = hasAllKeys;
        for (Topic topic : Topic.values()) {
            names.put(topic, new LinkedHashSet<>());
        }
    }

    boolean hasAllKeys() {
        return hasAllKeys;
    }

    /// Leaves out what was written before a new subscription, unless an older one needs it.
    void leaveOut(EarlierChanges changes) {
        if (subscriptions == 0) {
            earlier = changes;
        }
    }

    boolean wants(GroupId group, Change change) {
        return !earlier.contains(group, change);
    }

    /// Sets what is called, on any thread, when there is something to send.
    public void onMessage(Runnable action) {
        wake = action;
    }

    /// Records the command whose right the subscriptions of a topic need.
    public void subscribesWith(Topic topic, CommandSpec command) {
        commands.put(topic, command);
    }

    /// Whether the client could subscribe to a name again.
    boolean maySubscribe(AccessRules rules, Topic topic, Bytes name) {
        CommandSpec command = commands.get(topic);
        try {
            if (command != null) {
                rules.check(
                        command, List.of(Bytes.utf8(command.name()), name), ClusterVersion.LATEST);
            }
            return rules.mayUse(name, topic == Topic.PATTERN);
        } catch (RefusedException _) {
            return false;
        }
    }

    /// Number of subscriptions.
    public int subscriptions() {
        return subscriptions;
    }

    /// Names of the subscriptions of a topic.
    Set<Bytes> names(Topic topic) {
        return names.getOrDefault(topic, Set.of());
    }

    /// Forgets the subscriptions, which have ended, and unsent messages.
    ///
    /// @return whether there were any subscriptions
    boolean reset() {
        boolean had = subscriptions > 0;
        subscriptions = 0;
        for (List<Reply> message = poll(); message != null; message = poll()) {
            read(sizeOf(message));
        }
        return had;
    }

    /// Confirms a change of the subscriptions.
    ///
    /// @param name null if there was nothing to end
    void changed(String command, Topic topic, @Nullable Bytes name) {
        subscriptions = names.values().stream().mapToInt(Set::size).sum();
        int sharded = names(Topic.SHARD_CHANNEL).size();
        send(
                List.of(
                        Reply.text(command),
                        name == null ? Reply.NIL : new Reply.Bulk(name),
                        new Reply.Int(
                                topic == Topic.SHARD_CHANNEL ? sharded : subscriptions - sharded)));
    }

    /// Queues a message.
    void send(List<Reply> message) {
        unreadBytes.addAndGet(sizeOf(message));
        unsent.add(message);
        wake.run();
    }

    /// The next message to send; null if there is none.
    public @Nullable List<Reply> poll() {
        return unsent.poll();
    }

    /// What a message counts for until it is [#read].
    public static long sizeOf(List<Reply> message) {
        return message.stream().mapToLong(Reply::sizeBytes).sum();
    }

    /// Polled messages of this size have left the node.
    public void read(long bytes) {
        unreadBytes.addAndGet(-bytes);
    }

    /// Whether so many messages wait for the client that their publishers must wait, too.
    public boolean isCongested() {
        return !closed && unreadBytes.get() > CONGESTED_BYTES;
    }

    /// Messages were lost, so the client must be disconnected.
    void fail(String reason) {
        failure = reason;
        wake.run();
    }

    /// The client has disconnected.
    public void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    /// Why the client must be disconnected; empty if it need not.
    public String failure() {
        return failure;
    }
}
