package dev.quorate.internal.listener.client;

import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.remote.RemoteCalls;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What the listeners of a server share: ids, counters and memory of their clients. Thread-safe.
public class ClientRegistry {
    private final ClientMemory memory;
    private final ClientMemory largeMemory;
    private final ClientMemory retryMemory;
    private final ClientMemory waitMemory;
    private final TransactionMemory transactionMemory;
    private final LiveCounters counters;
    private final CommandStats commandStats = new CommandStats();
    private final SlowLog slowLog;
    private final Users users;
    private final @Nullable RemoteCalls remote;
    private final SettingBroadcast broadcast;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<ConnectionContext, Channel> connected =
            new ConcurrentSkipListMap<>(Comparator.comparingLong(ConnectionContext::id));
    private final int connectionsLimit;
    private volatile int connectionsMax;
    private volatile Duration idle;

    /// Creates the registry of a server without clients.
    public ClientRegistry(ServedCluster cluster, ListenerOptions options) {
        this(cluster, options, RemoteCalls.of(cluster));
    }

    /// Creates the registry, with the given calls for the commands `Q.*`.
    @SuppressWarnings("this-escape") // the callbacks use only this class, and find no clients yet
    public ClientRegistry(
            ServedCluster cluster, ListenerOptions options, @Nullable RemoteCalls remote) {
        this.remote = remote;
        this.users = new Users(options.users(), options.password(), this::disconnectUsers);
        this.memory = new ClientMemory(options.clientBytesMax());
        this.retryMemory = new ClientMemory(options.clientBytesMax() / 4);
        this.waitMemory = new ClientMemory(options.clientBytesMax() / 2);
        this.largeMemory = new ClientMemory(options.clientBytesMax() / 4 * 3);
        this.transactionMemory = new TransactionMemory(options.clientBytesMax() / 2);
        this.counters = new LiveCounters(() -> memory.usedBytes() + transactionMemory.usedBytes());
        this.connectionsLimit = options.connectionsMax();
        this.connectionsMax = connectionsLimit;
        this.idle = options.idle();
        this.slowLog = new SlowLog(options.slowThreshold(), options.slowLogLength());
        this.broadcast =
                new SettingBroadcast(
                        cluster,
                        "quorate.kv.users",
                        () -> {
                            cluster.scheduler().join(users.confirm());
                            disconnectUsers();
                        });
    }

    /// What executes the commands `Q.*` of all ports; null if the server does not run in a node.
    public @Nullable RemoteCalls remote() {
        return remote;
    }

    /// Counters since the start.
    public KvCounters counters() {
        return counters.counters();
    }

    public ClientMemory memory() {
        return memory;
    }

    /// The memory for large requests and replies, so that small ones never wait for them.
    public ClientMemory largeMemory() {
        return largeMemory;
    }

    /// The memory for small commands that run again because their reply was larger than expected.
    public ClientMemory retryMemory() {
        return retryMemory;
    }

    /// The part of [#memory] that waits of commands `Q.*` may hold. The rest stays free for the
    /// commands that end them.
    public ClientMemory waitMemory() {
        return waitMemory;
    }

    /// The memory for queued commands and watched keys.
    public TransactionMemory transactionMemory() {
        return transactionMemory;
    }

    /// Whether a connection waits for memory for a request or a reply.
    public boolean isShortOfMemory() {
        return memory.isShort() || retryMemory.isShort() || largeMemory.isShort();
    }

    public LiveCounters liveCounters() {
        return counters;
    }

    public long nextId() {
        return lastId.incrementAndGet();
    }

    public CommandStats commandStats() {
        return commandStats;
    }

    /// The latest slow commands.
    public SlowLog slowLog() {
        return slowLog;
    }

    /// Keeps the users confirmed, so that connected clients need not wait for that. If that has
    /// failed for too long, disconnects the subscribers and ends waiting commands: they receive
    /// data without further requests. To be called regularly; does not block.
    public void confirmUsers() {
        if (users.areDefined() && !connected.isEmpty()) {
            var _ =
                    users.confirm()
                            .thenAccept(isCurrent -> {
                                if (!isCurrent && !users.isRecent()) {
                                    disconnectSubscribers();
                                    connected.keySet().forEach(ConnectionContext::checkWaits);
                                    connected
                                            .keySet()
                                            .forEach(session ->
                                                    session.unblock(users.unconfirmed()));
                                }
                            });
        }
    }

    private void disconnectSubscribers() {
        connected.forEach((session, channel) ->
                channel.eventLoop()
                        .execute(() -> {
                            if (session.subscriptions() > 0) {
                                var _ = channel.close();
                            }
                        }));
    }

    /// Blocks until this node, and the others that it reaches, enforce a change of users.
    public void enforceUsers() {
        disconnectUsers();
        broadcast.await();
    }

    private void disconnectUsers() {
        connected.keySet().forEach(this::checkRights);
    }

    /// Disconnects a client whose login has ended, or that may not receive all of its messages now.
    /// Ends a waiting command that has lost a right.
    public void checkRights(ConnectionContext session) {
        Channel channel = connected.get(session);
        if (channel != null && !session.mayStay()) {
            var _ = channel.close();
        }
        session.unblockIfRevoked();
    }

    public Users users() {
        return users;
    }

    /// Registers a client until its connection is closed.
    public void add(ConnectionContext session, Channel channel) {
        connected.put(session, channel);
        channel.closeFuture().addListener(_ -> connected.remove(session));
    }

    /// All clients, by id.
    public List<ConnectionContext> sessions() {
        return List.copyOf(connected.keySet());
    }

    /// Disconnects the clients that match, except `own`.
    ///
    /// @return number of clients that match, `own` included
    public long kill(Predicate<ConnectionContext> matching, ConnectionContext own) {
        long killed = 0;
        for (ConnectionContext client : sessions()) {
            if (matching.test(client)) {
                killed++;
                // at once, so that the next command does not find it
                Channel channel = client.id() == own.id() ? null : connected.remove(client);
                if (channel != null) {
                    var _ = channel.close();
                }
            }
        }
        return killed;
    }

    /// The event that ends a connection after its pending replies, so that its client uses another
    /// node (ADR 72).
    ///
    /// @param isForAll otherwise it ends only the connections of subscribers and blocked clients
    public record Eviction(String cause, boolean isForAll) {}

    /// Passes an eviction to the connections of a listener.
    public void evict(ListenerRole role, Eviction eviction) {
        connected.forEach((session, channel) -> {
            if (session.role() == role) {
                channel.pipeline().fireUserEventTriggered(eviction);
            }
        });
    }

    /// Begins to close all connections.
    public void disconnectAll() {
        for (Channel channel : connected.values()) {
            var _ = channel.close();
        }
    }

    /// Limit of simultaneous clients.
    public int connectionsMax() {
        return connectionsMax;
    }

    /// Changes the limit until the next start.
    ///
    /// @return false if it is above the one at the start, for which resources were counted
    public boolean connectionsMax(long max) {
        boolean allowed = max >= 1 && max <= connectionsLimit;
        if (allowed) {
            connectionsMax = (int) max;
        }
        return allowed;
    }

    /// Time after which an idle client is disconnected; zero for never.
    public Duration idle() {
        return idle;
    }

    /// Changes this time for new clients, until the next start.
    public void idle(Duration time) {
        idle = time;
    }
}
