package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.core.CoreOptions;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.redis.RedisModel;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Scripts and transactions create more collections than one entry can, under keys that they do not
/// declare. The number of their log entries must not depend on the number of keys, and they stay
/// atomic while they compete and vShards move.
public final class WideRequests extends PlainPortStore {
    private static final int KEYS = 1_100;
    private static final int CONTENDED_KEYS = 70;

    /// Two runs lock 32 single slots each, with one entry to lock a slot and one to release it. The
    /// rest is for whole groups, and for the parts of a commit.
    private static final int SCATTERED_ENTRIES_MAX = 2 * 32 * 2 + 32;

    private static final int TAGGED_ENTRIES_MAX = 16;

    public WideRequests(SimCluster cluster) {
        super(cluster);
    }

    /// A call that increments a field in each of some hashes, and returns the sum of the results.
    static String script(String prefix, int keys) {
        String text =
                "local n=0 for i=1,ARGV[1] do n=n+redis.call('hincrby',KEYS[1]..i,'f',1) end return"
                        + " n";
        return "eval " + text.replace(' ', '\t') + " 1 " + prefix + " " + keys;
    }

    @Override
    public void run() {
        measure(script("{script}", KEYS), ":" + KEYS, TAGGED_ENTRIES_MAX);
        measure(
                IntStream.range(0, KEYS)
                        .mapToObj(i -> "hincrby {multi}" + i + " f 1")
                        .collect(Collectors.joining(";")),
                RedisModel.array(Collections.nCopies(KEYS, ":1")),
                TAGGED_ENTRIES_MAX);
        int scattered = random.pick(List.of(200, KEYS));
        measure(script("job", scattered), ":" + scattered, SCATTERED_ENTRIES_MAX);
        compete();
    }

    private void measure(String call, String reply, int entriesMax) {
        long before = entries();
        expect(connect(random.pick(nodes())), call, reply).send();
        new ClusterRest(this).await();
        long entries = entries() - before;
        if (entries > entriesMax) {
            throw cluster.unsafe("%d log entries for %.100s".formatted(entries, call));
        }
        count("measured requests");
    }

    /// The length of the logs of all groups with keys.
    private long entries() {
        return new ClusterRest(this)
                .view().routing().groups().stream()
                        .skip(1)
                        .mapToLong(group ->
                                cluster.status(group.voters().getFirst().node(), group.id())
                                        .orElseThrow()
                                        .appliedIndex())
                        .sum();
    }

    private void compete() {
        List<String> replies = new ArrayList<>();
        repeat(Duration.ofMillis(300), new MoveOperator(this)::act);
        for (NodeId node : nodes().subList(0, 2)) {
            connect(node).call(script("shared", CONTENDED_KEYS), replies::add).send();
        }
        cluster.await(
                "competing scripts", ClusterRest.LIMIT, () -> inFlight() == 0 ? "" : "they wait");
        stop();
        if (!replies.containsAll(List.of(":" + CONTENDED_KEYS, ":" + 2 * CONTENDED_KEYS))) {
            throw cluster.unsafe("competing scripts reply " + replies);
        }
        count("competitions");
    }

    @Override
    public CoreOptions configure(CoreOptions usual) {
        return usual.withTransactions(LargeValues.LIMITS);
    }
}
