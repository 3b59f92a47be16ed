package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.kvsim.store.PipelineClient;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;

/// Gives two keys in different slots one expiry time, and reads them until they are gone, while
/// vShards move and other keys are written. A request must find both or neither, and a key that a
/// request has missed must not return.
public class ExpiringPairs extends PlainPortStore {
    private static final String SCRIPT =
            "return{redis.call('get',KEYS[1]),redis.call('get',ARGV[1])}";

    /// Ways to read the keys `%1$s` and `%2$s`: without locks and with them, declared or not.
    private static final List<String> READS =
            List.of(
                    "mget %1$s %2$s",
                    "get %1$s;get %2$s",
                    "getex %1$s;set %2$s v xx keepttl get",
                    "eval " + SCRIPT + " 1 %1$s %2$s",
                    "eval_ro " + SCRIPT + " 1 %1$s %2$s");

    private final List<String> reads;
    private long lastPair;

    public ExpiringPairs(SimCluster cluster) {
        this(cluster, READS);
    }

    ExpiringPairs(SimCluster cluster, List<String> reads) {
        super(cluster);
        this.reads = reads;
    }

    @Override
    public void run() {
        for (NodeId node : nodes()) {
            PlainClient client = connect(node);
            repeat(Duration.ofMillis(40), () -> begin(client));
        }
        PlainClient writer = connect(random.pick(nodes()));
        repeat(
                Duration.ofMillis(random.pick(List.of(20, 500))),
                () -> writer.call("incr " + random.pick(CrossSlotMix.TAGS), _ -> {}).send());
        repeat(Duration.ofMillis(random.pick(List.of(300, 2_000))), new MoveOperator(this)::act);
        cluster.storm(1);
        stop();
        new ClusterRest(this).await();
    }

    private void begin(PlainClient client) {
        if (client.isIdle()) {
            String one = random.pick(CrossSlotMix.TAGS) + "a" + ++lastPair;
            String other = random.pick(CrossSlotMix.TAGS) + "b" + lastPair;
            client.call(
                            "set %1$s v px %3$d;set %2$s v px %3$d"
                                    .formatted(one, other, 10 + random.nextInt(60)),
                            reply -> {
                                if (reply.equals("[+OK,+OK]")) {
                                    read(client, one, other);
                                }
                            })
                    .send();
        }
    }

    private void read(PlainClient client, String one, String other) {
        String request = random.pick(reads).formatted(one, other);
        client.call(
                        request,
                        reply -> {
                            if (reply.equals("[nil,nil]")) {
                                count("expired pairs");
                                requireGone(client, random.nextBoolean() ? one : other);
                            } else if (reply.equals("[v,v]")
                                    || PipelineClient.isEndedByMerge(reply)) {
                                count("live pairs");
                                read(client, other, one);
                            } else {
                                throw cluster.unsafe(
                                        "for keys with one expiry time, "
                                                + request
                                                + " replies "
                                                + reply);
                            }
                        })
                .send();
    }

    private void requireGone(PlainClient client, String key) {
        client.call(
                        "get " + key,
                        reply -> {
                            if (reply.equals("v")) {
                                throw cluster.unsafe(key + " has returned after its expiry");
                            }
                        })
                .send();
    }
}
