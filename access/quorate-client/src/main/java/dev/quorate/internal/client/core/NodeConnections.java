package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The connections of a client: opens them when they are needed, chooses one for each attempt, and
/// closes those whose node is silent, and those that are not needed any more.
final class NodeConnections {
    private static final long SECOND = ClientTime.SECOND_NANOS;
    private static final long CHECK_NANOS = SECOND / 4;
    private static final long PROBE_NANOS = SECOND;
    private static final long SILENCE_NANOS = 5 * SECOND / 2;
    private static final long REFRESH_NANOS = 10 * SECOND;
    private static final long FAILING_NANOS = 5 * SECOND;
    private static final int CONNECTING_MAX = 3;
    private static final int PER_NODE_MAX = 8;
    private static final int WAITING_PER_NODE_MAX = 64;

    /// Another node is tried only if the last one has not accepted the client within this time.
    private static final long STAGGER_NANOS = SECOND / 5;

    private static final long IDLE_NANOS = 20 * SECOND;
    private static final String TOO_OLD =
            "it is no node of Quorate 0.4.0 or later, or its upgrade is not finalized: upgrade all"
                    + " nodes, and run `quorate upgrade finalize`";

    private static final List<String> REFUSED_LOGINS =
            List.of("WRONGPASS", "NOAUTH", "NOPERM", "DENIED");

    final ClusterMap map;
    final ClusterSearch search;
    private final Runnable onMove;
    private final ClientSettings settings;
    private final ClientNetwork network;
    private final ClientTimers timers;
    private final RandomGenerator random;
    private final Map<Long, NodeConnection> open = new LinkedHashMap<>();
    private final Map<String, Outage> outages = new LinkedHashMap<>();
    final WaitingCalls waiting = new WaitingCalls();
    private final ClientObserver observer;
    private boolean isComparing;
    private long lastId;
    private long refreshNanos;
    private boolean isChecking;

    /// Whether it connects without a call, because the application follows the state.
    boolean staysConnected;

    /// The failures of an address since its last login.
    ///
    /// @param isFinal whether the node has refused this client, so that waiting does not help
    private record Outage(
            int failures, long retryNanos, RespValue.Failure cause, boolean isFinal) {}

    /// @param onMove runs when the client has left its cluster for another one
    NodeConnections(
            ClientSettings settings,
            ClientNetwork network,
            ClientTimers timers,
            RandomGenerator random,
            ClientObserver observer,
            Runnable onMove) {
        this.onMove = onMove;
        this.observer = observer;
        this.settings = settings;
        this.network = network;
        this.timers = timers;
        this.random = random;
        map = new ClusterMap(settings.addresses());
        search = new ClusterSearch(timers, this::connectToSeeds);
        refreshNanos = timers.nanos();
    }

    /// A connection for an attempt; null while there is none.
    ///
    /// @param avoided the address of an attempt that has failed; used only if no other one is ready
    @Nullable NodeConnection choose(ClientCommand command, String avoided) {
        NodeConnection chosen = isComparing ? null : find(command, avoided);
        if (chosen != null) {
            chosen.usedNanos = timers.nanos();
        }
        return chosen;
    }

    private @Nullable NodeConnection find(ClientCommand command, String avoided) {
        String leader = command.key() == null ? null : map.leaderOf(command.key());
        if (leader != null && avoided.isEmpty()) {
            NodeConnection direct = readyAt(leader, command);
            if (direct != null) {
                return direct;
            }
            connect(leader, command);
        }
        // retries go round all nodes; other commands stay with one, which keeps their order
        List<String> all = map.addresses();
        int first = all.indexOf(avoided) + 1;
        NodeConnection ready =
                avoided.isEmpty()
                        ? oldest(one -> isUsable(one, command) && one.failingSince == null)
                        : null;
        int shift = avoided.isEmpty() && ready == null ? random.nextInt(all.size()) : 0;
        for (int i = 0; i < all.size() && ready == null; i++) {
            String address = all.get((first + shift + i) % all.size());
            if (address.equals(avoided) && isOpeningAnother(command.pool(), avoided)) {
                break;
            }
            ready = readyAt(address, command);
            if (ready == null && mayTryAnother(command.pool())) {
                connect(address, command);
            }
        }
        return ready;
    }

    /// Whether a retry should wait for a connection to another node, which may soon be ready.
    private boolean isOpeningAnother(ClientCommand.Pool pool, String avoided) {
        return oldest(one ->
                one.pool == pool
                        && !one.isReady()
                        && !one.address.equals(avoided)
                        && timers.nanos() - one.usedNanos < PROBE_NANOS / 2)
                != null;
    }

    private boolean mayTryAnother(ClientCommand.Pool pool) {
        int connecting = 0;
        for (NodeConnection one : open.values()) {
            if (one.pool == pool
                    && !one.isReady()
                    && (timers.nanos() - one.usedNanos < STAGGER_NANOS
                            || ++connecting >= CONNECTING_MAX)) {
                return false;
            }
        }
        return true;
    }

    private @Nullable NodeConnection oldest(Predicate<NodeConnection> fits) {
        for (NodeConnection one : open.values()) {
            if (fits.test(one)) {
                return one;
            }
        }
        return null;
    }

    private @Nullable NodeConnection readyAt(String address, ClientCommand command) {
        return oldest(one -> one.address.equals(address) && isUsable(one, command));
    }

    private static boolean isUsable(NodeConnection one, ClientCommand command) {
        return one.pool == command.pool()
                && one.isReady()
                && (one.hasRoomFor(command) || command.kind() == ClientCommand.Kind.SESSION);
    }

    /// Opens a connection, unless one to this address is being opened, or has just failed.
    private void connect(String address, ClientCommand command) {
        ClientCommand.Pool pool = command.pool();
        boolean mayWait =
                pool == ClientCommand.Pool.WAITS || command.kind() == ClientCommand.Kind.READ;
        int count = 0;
        for (NodeConnection one : open.values()) {
            if (one.address.equals(address) && one.pool == pool) {
                if (!one.isReady()) {
                    return;
                }
                count++;
            }
        }
        Outage outage = outages.get(address);
        if (count < (mayWait ? WAITING_PER_NODE_MAX : PER_NODE_MAX)
                && (outage == null || timers.nanos() - outage.retryNanos() >= 0)) {
            open(address, pool);
        }
    }

    private NodeConnection open(String address, ClientCommand.Pool pool) {
        NodeConnection created =
                new NodeConnection(++lastId, address, pool, settings.login(), network);
        created.heardNanos = timers.nanos();
        created.usedNanos = timers.nanos();
        open.put(created.id, created);
        planCheck();
        return created;
    }

    /// Leaves out the addresses for which an earlier search still waits.
    private List<Long> connectToSeeds() {
        List<Long> ids = new ArrayList<>();
        for (String seed : map.seeds()) {
            if (oldest(one -> one.isSearching && one.address.equals(seed)) == null) {
                NodeConnection created = open(seed, ClientCommand.Pool.SESSION);
                created.isSearching = true;
                ids.add(created.id);
            }
        }
        return ids;
    }

    /// Runs an action once, when [#choose] may have another result for a command.
    ///
    /// @param number see [WaitingCalls#nextNumber]
    void await(ClientCommand command, long number, Runnable action) {
        waiting.add(WaitingCalls.Room.of(command), number, action);
        planCheck();
    }

    /// Whether some node has accepted this client.
    boolean isConnected() {
        return oldest(NodeConnection::isReady) != null;
    }

    boolean isOpen(NodeConnection connection) {
        return open.containsKey(connection.id);
    }

    /// The error with which a node has refused this client, if no other node may still accept it.
    RespValue.@Nullable Failure refusal() {
        return open.isEmpty()
                ? outages.values().stream()
                        .filter(Outage::isFinal)
                        .map(Outage::cause)
                        .findFirst()
                        .orElse(null)
                : null;
    }

    /// Why [#choose] has no connection.
    String whyNone() {
        return outages.isEmpty()
                ? "no node of " + map.addresses() + " has replied, or had room for the command"
                : outages.values().stream()
                        .map(outage -> outage.cause().message())
                        .collect(Collectors.joining("; "));
    }

    void received(long id, byte[] bytes, int length) {
        NodeConnection connection = open.get(id);
        if (connection == null) {
            return;
        }
        connection.add(bytes, length, timers.nanos());
        try {
            RespValue value = connection.next();
            for (; value != null && open.containsKey(id); value = connection.next()) {
                if (value instanceof RespValue.Push push) {
                    pushed(connection, new RespValue.Items(push.values()));
                } else {
                    untagged(connection, value);
                }
            }
        } catch (IllegalStateException unusable) {
            disconnected(id, String.valueOf(unusable.getMessage()), /* isFinal= */ true);
        }
    }

    private void pushed(NodeConnection connection, RespValue push) {
        if (!push.at(0).equals(new RespValue.Text("q.reply"))) {
            return;
        }
        RespValue reply = push.at(2);
        NodeConnection.Attempt attempt = connection.take(push.at(1).number());
        if (attempt != null) {
            attempt.replied(reply);
        }
        waiting.wakeFirst(connection.pool, attempt != null && attempt.isRead());
    }

    private void untagged(NodeConnection connection, RespValue reply) {
        if (reply instanceof RespValue.Failure failure) {
            boolean isOld = failure.message().startsWith("unknown command");
            String cause =
                    switch (isOld ? "" : failure.code()) {
                        case "", "INVALID" -> TOO_OLD;
                        case "NOAUTH" -> "it needs a login: give the client a user and a password";
                        case "WRONGPASS" ->
                                "the password of the user "
                                        + settings.login().stream().findFirst().orElse("default")
                                        + " is wrong, or that user is missing or off";
                        default -> failure.message();
                    };
            drop(
                    connection,
                    failure.code(),
                    cause,
                    isOld || REFUSED_LOGINS.contains(failure.code()));
            return;
        }
        connection.countUntagged();
        if (connection.isReady()) {
            loggedIn(connection, reply);
        }
    }

    /// The client leaves its cluster only if that is closed, or serves it no more (rule C14).
    private void loggedIn(NodeConnection connection, RespValue info) {
        if (!ClusterMap.hasProtocol(info)) {
            // not final: a node that replays its log passes through earlier cluster versions
            drop(connection, "TRYAGAIN", TOO_OLD, /* isFinal= */ false);
            return;
        }
        connection.hasProtocol3 = ClusterMap.hasProtocol3(info);
        boolean isBetter =
                isComparing
                        && !ClusterMap.isOfNewCluster(info)
                        && !info.at(1).text().equals(map.cluster());
        ClusterMap.Relation relation =
                isBetter ? ClusterMap.Relation.SUCCESSOR : map.relationOf(info);
        boolean moves =
                relation == ClusterMap.Relation.SUCCESSOR
                        && (isBetter || map.isClosed() || !isServedBeside(connection));
        if (!moves && (connection.isSearching || relation != ClusterMap.Relation.OWN)) {
            drop(
                    connection,
                    "TRYAGAIN",
                    "it belongs to a closed cluster, or to one that this client's has replaced",
                    /* isFinal= */ false);
            return;
        }
        String former = map.cluster();
        map.update(info, timers.now(), connection.isLoginBrief);
        if (outages.remove(connection.address) != null) {
            observer.reconnected(connection.address);
        }
        outages.keySet().retainAll(map.addresses());
        refreshNanos = connection.isLoginBrief ? refreshNanos : timers.nanos() + REFRESH_NANOS;
        if (moves) {
            connection.isSearching = false;
            leave(former, connection);
        } else if (former.isEmpty() && ClusterMap.isOfNewCluster(info) && map.seeds().size() > 1) {
            compareClusters();
        }
        waiting.wakeAll();
    }

    /// Holds all calls back until the other addresses have replied: one may lead to the cluster
    /// with the data, whose standby this one is going to be (rule C14).
    private void compareClusters() {
        isComparing = true;
        search.then(() -> {
            isComparing = false;
            waiting.wakeAll();
        });
    }

    private boolean isServedBeside(NodeConnection connection) {
        return oldest(one -> one.id != connection.id && one.isReady() && one.failingSince == null)
                != null;
    }

    /// Closes the connections to the former cluster. Their attempts end before any is sent again.
    private void leave(String former, NodeConnection kept) {
        List<NodeConnection> others =
                open.values().stream().filter(one -> one.id != kept.id).toList();
        open.keySet().retainAll(List.of(kept.id));
        outages.clear();
        for (NodeConnection one : others) {
            one.close()
                    .forEach(attempt -> attempt.broke(one.address + ": its cluster was replaced"));
        }
        if (!isComparing) {
            observer.clusterChanged(former, map.cluster());
            onMove.run();
        }
        search.end();
    }

    void disconnected(long id, String cause, boolean isFinal) {
        NodeConnection connection = open.get(id);
        if (connection != null) {
            drop(connection, isFinal ? "INVALID" : "TRYAGAIN", cause, isFinal);
        }
    }

    private void drop(NodeConnection connection, String code, String cause, boolean isFinal) {
        open.remove(connection.id);
        if (connection.isSearching) {
            var _ = connection.close();
            search.missed(connection.id);
            waiting.wakeAll();
            return;
        }
        Outage before = outages.get(connection.address);
        int failures = before == null ? 1 : before.failures() + 1;
        String sentence = connection.address + ": " + cause;
        if (before == null) {
            observer.connectionLost(connection.address, cause);
        }
        outages.put(
                connection.address,
                new Outage(
                        failures,
                        timers.nanos() + ClientTimers.backoffNanos(failures, SECOND, random),
                        new RespValue.Failure(code, sentence),
                        isFinal));
        refreshSoon();
        connection.close().forEach(attempt -> attempt.broke(sentence));
        waiting.wakeAll();
    }

    /// Notes whether a node could serve a command.
    void served(NodeConnection connection, boolean asksForRetry) {
        if (!asksForRetry) {
            connection.failingSince = null;
        } else if (connection.failingSince == null) {
            connection.failingSince = timers.now();
            refreshSoon();
        } else if (map.addresses().size() == 1
                && timers.nanos() - connection.failingSince.nanos() > FAILING_NANOS) {
            // a load balancer chooses another node only for a new connection
            timers.after(0, () -> disconnected(connection.id, "it serves no command", false));
        }
    }

    /// Asks for `Q.INFO` at the next check.
    void refreshSoon() {
        refreshNanos = timers.nanos();
    }

    void planCheck() {
        if (!isChecking && (staysConnected || !open.isEmpty() || !waiting.isEmpty())) {
            isChecking = true;
            long dueNanos = timers.nanos() + CHECK_NANOS;
            timers.after(CHECK_NANOS, () -> check(timers.nanos() - dueNanos));
        }
    }

    /// @param lateNanos for which this process did not run; replies may wait in its sockets
    private void check(long lateNanos) {
        isChecking = false;
        for (NodeConnection one : List.copyOf(open.values())) {
            one.heardNanos = Math.min(timers.nanos() - one.heardNanos, lateNanos) + one.heardNanos;
            long silentNanos = one.isWaiting() ? timers.nanos() - one.heardNanos : 0;
            // a login may need TLS, and a confirmation of the user by group 0
            if (silentNanos > (one.isReady() ? 1 : 4) * SILENCE_NANOS) {
                disconnected(one.id, "it does not reply", /* isFinal= */ false);
            } else if (silentNanos > PROBE_NANOS && one.isReady() && !one.isProbed) {
                probe(one);
            } else if (isSpare(one)) {
                open.remove(one.id);
                var _ = one.close();
            }
        }
        if (staysConnected && !isConnected()) {
            var _ = choose(ClientCommand.of(ClientCommand.Kind.CONTROL, "Q.INFO"), "");
        }
        if (timers.nanos() - refreshNanos >= 0) {
            refresh();
        }
        waiting.wakeAll();
        planCheck();
    }

    /// Asks for the leaders; without calls, only for the nodes.
    private void refresh() {
        NodeConnection any =
                open.values().stream()
                        .filter(NodeConnection::isReady)
                        .min(
                                Comparator.comparing((NodeConnection one) ->
                                                one.pool != ClientCommand.Pool.CALLS)
                                        .thenComparing(one -> one.failingSince != null))
                        .orElse(null);
        if (any != null) {
            if (map.isClosed()) {
                search.then(() -> {});
            }
            refreshNanos = timers.nanos() + (staysConnected ? 2 * PROBE_NANOS : REFRESH_NANOS);
            probe(any, /* wantsLeaders= */ any.pool == ClientCommand.Pool.CALLS);
        }
    }

    /// Whether a connection is idle, and another one is ready.
    private boolean isSpare(NodeConnection one) {
        return !one.isWaiting()
                && timers.nanos() - one.usedNanos > IDLE_NANOS
                && oldest(other -> other.isReady() && other.id != one.id) != null;
    }

    /// Asks for `Q.INFO`, unless that was done since the connection's last bytes.
    void probe(NodeConnection connection) {
        probe(connection, /* wantsLeaders= */ false);
    }

    private void probe(NodeConnection connection, boolean wantsLeaders) {
        if (connection.isProbed) {
            return;
        }
        connection.isProbed = true;
        boolean isBrief = !wantsLeaders;
        connection.send(
                NodeConnection.info(isBrief),
                timers.nanos(),
                new NodeConnection.Attempt() {
                    @Override
                    public void replied(RespValue reply) {
                        if (reply instanceof RespValue.Failure failure) {
                            if (REFUSED_LOGINS.contains(failure.code())) {
                                untagged(connection, failure);
                            }
                        } else {
                            map.update(reply, timers.now(), isBrief);
                        }
                    }

                    @Override
                    public void broke(String cause) {}
                });
    }

    int count() {
        return open.size();
    }

    void close() {
        staysConnected = false;
        search.end();
        open.values().forEach(NodeConnection::close);
        open.clear();
        waiting.clear();
    }
}
