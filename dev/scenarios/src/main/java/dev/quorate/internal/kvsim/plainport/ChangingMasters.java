package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RedisPorts;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.listener.topology.Topology;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A cluster client sends commands on all keys to the masters of its slot map. Unless one of them
/// replies with an error, no key may be left out (ADR 31).
public final class ChangingMasters extends PlainPortStore {
    private static final long FOLLOW_NANOS = 250_000_000;
    private static final Pattern KEY = Pattern.compile("k\\d+");
    private static final List<String> KEYS =
            IntStream.range(0, 60).mapToObj(number -> "k" + number).toList();

    private enum Story {
        /// A node comes back and takes groups, while the client keeps its map.
        RETURN,
        /// No group has a leader.
        NO_LEADERS,
        /// A leader has no cluster port.
        NO_PORT
    }

    private final Story story = random.pick(List.of(Story.values()));
    private final ClusterRest rest = new ClusterRest(this);

    /// Connections whose replies are due.
    private final Map<RespChannel, List<String>> waiting = new LinkedHashMap<>();

    public ChangingMasters(SimCluster cluster) {
        super(cluster);
    }

    public SimConfig config() {
        SimConfig drawn = StoreScenario.STORE_CALM.config(random);
        return new SimConfig(
                3,
                3 + random.nextInt(4),
                3,
                drawn.timing(),
                RaftConfig.Limits.DEFAULT,
                drawn.limits(),
                drawn.shell(),
                drawn.load());
    }

    @Override
    public void prepare(StoreProcess process) {
        super.prepare(process);
        follow(process);
    }

    private void follow(StoreProcess process) {
        RedisPorts.of(process).listen(ListenerRole.CLUSTER).dispatcher().followCluster();
        process.after(FOLLOW_NANOS, () -> follow(process));
    }

    @Override
    public void receive() {
        super.receive();
        waiting.forEach((channel, replies) -> replies.addAll(channel.receive()));
    }

    @Override
    public void run() {
        count(story.name());
        NodeId odd = random.pick(nodes());
        List<NodeId> others = new ArrayList<>(nodes());
        others.remove(odd);
        NodeId entry = others.getFirst();
        PlainClient writer = connect(entry);
        KEYS.forEach(key -> expect(writer, "set " + key + " v", "+OK"));
        writer.send();
        rest.await();
        switch (story) {
            case RETURN -> bringBack(odd, entry);
            case NO_LEADERS -> loseLeaders(entry);
            case NO_PORT -> {
                closePort(odd);
                cluster.simulation().transfer(groupOf(KEYS.getFirst()), odd);
                requireEachKeyOnce(entry);
                requireFlush(masters(entry), writer);
            }
        }
    }

    private void closePort(NodeId node) {
        NodeInfo known = recordOf(node);
        cluster.propose(
                node,
                new TopologyChange.ChangeAddresses(
                        node, known.incarnation(), known.linksAddress(), "", known.addresses()));
        cluster.await(
                "the address of " + node + " to be removed",
                ClusterRest.LIMIT,
                () -> recordOf(node).clientAddress());
    }

    private NodeInfo recordOf(NodeId node) {
        return Objects.requireNonNull(rest.view().topology().node(node));
    }

    private void bringBack(NodeId returning, NodeId entry) {
        cluster.simulation().crash(returning).run(Duration.ofSeconds(10));
        rest.await();
        List<NodeId> stale = masters(entry);
        Map<String, NodeId> before = new TreeMap<>();
        KEYS.forEach(key -> before.put(key, leaderOf(key)));
        cluster.simulation().restart(returning).run(Duration.ofSeconds(20L * random.nextInt(2)));
        for (int round = 0; round < 12; round++) {
            cluster.simulation()
                    .transfer(groupOf(random.pick(KEYS)), returning)
                    .run(Duration.ofMillis(1 + random.nextInt(round < 8 ? 300 : 10_000)));
            String command = random.pick(List.of("keys *", "scan 0 count 10000"));
            List<String> replies = ask(stale, command);
            if (replies.stream().anyMatch(reply -> reply.startsWith("-"))) {
                continue;
            }
            for (String key : KEYS) {
                // a change between two masters of the map can fall between their replies
                NodeId now = leaderOf(key);
                boolean isJudged = now.equals(returning) || now.equals(before.get(key));
                require(
                        !isJudged || keysIn(replies).contains(key),
                        "`%s` on %s lacks %s of %s".formatted(command, stale, key, now));
            }
            count("listings");
        }
        if (random.nextBoolean()) {
            rest.await();
            requireFlush(stale, connect(entry));
        } else {
            requireEachKeyOnce(entry);
        }
    }

    private void loseLeaders(NodeId entry) {
        List<NodeId> masters = masters(entry);
        for (NodeId from : nodes()) {
            nodes().stream()
                    .filter(to -> !to.equals(from))
                    .forEach(to -> cluster.simulation().cut(from, to));
        }
        cluster.simulation().run(Duration.ofSeconds(10));
        for (String command : List.of("keys *", "scan 0", "dbsize", "randomkey", "flushall")) {
            List<String> replies = ask(masters, command);
            require(
                    replies.stream().anyMatch(reply -> reply.startsWith("-")),
                    "without leaders, `" + command + "` replies " + replies);
        }
        cluster.simulation().heal();
    }

    /// Once no client can have an old map.
    private void requireEachKeyOnce(NodeId entry) {
        List<NodeId> masters;
        List<NodeId> leaders;
        do {
            leaders = KEYS.stream().map(this::leaderOf).toList();
            cluster.simulation().run(Duration.ofSeconds(125));
            masters = masters(entry);
        } while (!leaders.equals(KEYS.stream().map(this::leaderOf).toList()));
        List<String> found = keysIn(ask(masters, "keys *"));
        require(
                found.size() == KEYS.size() && found.containsAll(KEYS),
                "KEYS on " + masters + " finds " + found);
        List<String> sizes = ask(masters, "dbsize");
        require(
                sizes.stream().mapToInt(size -> Integer.parseInt(size.substring(1))).sum()
                        == KEYS.size(),
                "DBSIZE replies " + sizes);
        count("exact listings");
    }

    private void requireFlush(List<NodeId> masters, PlainClient reader) {
        List<String> replies = ask(masters, "flushall");
        if (replies.stream().allMatch("+OK"::equals)) {
            KEYS.forEach(key -> expect(reader, "exists " + key, ":0"));
            reader.send();
            rest.await();
            count("flushes");
        }
    }

    /// The masters in the slot map of a node.
    private List<NodeId> masters(NodeId node) {
        return RedisPorts.of(process(node))
                .listen(ListenerRole.CLUSTER)
                .dispatcher()
                .topology()
                .ranges()
                .stream()
                .map(Topology.Range::master)
                .map(Topology.Node::id)
                .distinct()
                .toList();
    }

    private List<String> ask(List<NodeId> masters, String command) {
        List<String> replies = new ArrayList<>();
        for (NodeId master : masters) {
            RespChannel channel = RedisPorts.of(process(master)).connect(ListenerRole.CLUSTER);
            waiting.put(channel, replies);
            channel.send(
                    List.of(
                            new RedisCall(
                                    RedisCall.Kind.WRITE,
                                    new VShardId(0),
                                    List.of(List.of(command.split(" "))))));
        }
        receive();
        cluster.await(
                "the replies to " + command,
                ClusterRest.LIMIT,
                () -> replies.size() == masters.size() ? "" : "one is missing");
        waiting.keySet().forEach(RespChannel::close);
        waiting.clear();
        return replies;
    }

    private static List<String> keysIn(List<String> replies) {
        return KEY.matcher(replies.toString()).results().map(MatchResult::group).toList();
    }

    private GroupId groupOf(String key) {
        VShardId vshard = KeySlot.vshardOf(Bytes.utf8(key).toByteArray());
        return Objects.requireNonNull(rest.view().routing().groupOf(vshard));
    }

    private NodeId leaderOf(String key) {
        GroupId group = groupOf(key);
        cluster.await(
                "a leader of " + group,
                ClusterRest.LIMIT,
                () -> cluster.simulation().leader(group).isPresent() ? "" : "it has none");
        return cluster.simulation().leader(group).orElseThrow();
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw cluster.unsafe(otherwise + " in the story " + story);
        }
    }
}
