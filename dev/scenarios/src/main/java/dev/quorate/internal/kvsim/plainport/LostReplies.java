package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.kvsim.redis.RedisModel;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Connections of one node send pipelines of reads and writes, while that node gets no reply to
/// some of its commits, and later to none of its requests.
///
/// Each write increments a key of its own. It must take effect once if it was acknowledged, never
/// if it was refused, and at most once if its outcome is unknown (rules R21 and R31).
public final class LostReplies extends PlainPortStore {
    private static final NodeId COORDINATOR = new NodeId(1);

    /// By attempt, whether all replies to its commit are lost.
    private final Map<Long, Boolean> attempts = new HashMap<>();

    private final Set<Long> unanswered = new HashSet<>();

    /// The reply to the write of each key.
    private final Map<String, String> replies = new TreeMap<>();

    private int lossesLeft = 2;
    private boolean losesAll;
    private long lastKey;

    public LostReplies(SimCluster cluster) {
        super(cluster);
    }

    @Override
    public void run() {
        ClusterRest rest = new ClusterRest(this);
        // replies of the node's own leaders do not cross the network
        rest.view()
                .routing()
                .groups()
                .forEach(group -> cluster.simulation().transfer(group.id(), new NodeId(2)));
        List<PlainClient> clients =
                List.of(connect(COORDINATOR), connect(COORDINATOR), connect(COORDINATOR));
        repeat(
                Duration.ofMillis(60),
                () -> clients.stream().filter(PlainClient::isIdle).forEach(this::pipeline));
        repeat(Duration.ofMillis(random.pick(List.of(300, 2_000))), new MoveOperator(this)::act);
        cluster.storm(0.5);
        stop();
        rest.await();

        lossesLeft = 0;
        losesAll = true;
        watch(clients.getFirst());
        // the leaders are alive, so the node takes them for busy, and retries for over a minute
        cluster.await("the end of WATCH", Duration.ofMinutes(2), rest::unfinished);
        rest.await();

        replies.forEach((key, reply) ->
                clients.getFirst().call("get " + key, value -> check(key, reply, value)));
        clients.getFirst().send();
        rest.await();
    }

    private String newKey() {
        return random.pick(CrossSlotMix.TAGS) + ++lastKey;
    }

    private void pipeline(PlainClient client) {
        for (int left = 2 + random.nextInt(2); left > 0; left--) {
            String key = newKey();
            client.call("incr " + key, reply -> replies.put(key, reply));
            client.call("get " + newKey(), _ -> {});
        }
        client.send();
    }

    /// Sends a transaction without waiting for the reply to its `WATCH`.
    private void watch(PlainClient client) {
        String watched = newKey();
        String key = newKey();
        client.call(
                "watch " + watched,
                reply -> {
                    losesAll = false;
                    count(reply.equals(RedisModel.OK) ? "watches" : "failed watches");
                });
        client.call("incr " + watched, reply -> replies.put(watched, reply));
        client.call(
                "incr " + key + ";get " + key,
                reply -> {
                    if (Objects.equals(replies.get(watched), ":1") && reply.startsWith("[")) {
                        throw cluster.unsafe("EXEC ignores a change of the watched key " + watched);
                    }
                });
        client.send();
    }

    private void check(String key, String reply, String value) {
        boolean isApplied = value.equals("1");
        boolean isUnknown = reply.startsWith("-UNKNOWN");
        boolean isRight =
                isApplied
                        ? isUnknown || reply.equals(":1")
                        : value.equals(RedisModel.NIL) && reply.startsWith("-");
        if (!isRight) {
            throw cluster.unsafe(
                    "one INCR of %s has replied %s, and left %s".formatted(key, reply, value));
        }
        count(isUnknown && isApplied ? "applied writes in doubt" : "writes");
    }

    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        if (from.equals(COORDINATOR)
                && message instanceof PeerMessage.Forward forward
                && forward.kind() == PeerMessage.RequestKind.SESSION_WRITE
                && GroupEntry.decode(forward.payload())
                        instanceof GroupEntry.Transaction(TransactionEntry.Commit commit)
                && attempts.computeIfAbsent(
                        commit.attempt().id(), _ -> random.chance(0.3) && lossesLeft-- > 0)) {
            unanswered.add(forward.requestId());
        }
        return to.equals(COORDINATOR)
                && message instanceof PeerMessage.Answer answer
                && (losesAll || unanswered.contains(answer.requestId()));
    }
}
