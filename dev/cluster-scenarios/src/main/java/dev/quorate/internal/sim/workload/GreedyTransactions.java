package dev.quorate.internal.sim.workload;

import dev.quorate.internal.node.SteppedNode;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.RejectedException;
import dev.quorate.node.TransactionClient;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/// Runs one kind of greedy client after the other beside modest ones. There are no faults, so any
/// exception of a modest client, snapshot or backup ends the run.
public final class GreedyTransactions {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final long MILLI = 1_000_000;
    private static final NodeId FIRST = new NodeId(1);

    private final SimCluster cluster;
    private final ServiceNodes nodes;
    private final Prng random;
    private int calls;
    private int loops;

    private interface Operation extends BiConsumer<SteppedNode, TransactionClient> {}

    public GreedyTransactions(SimCluster cluster, ServiceNodes nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
        random = cluster.random();
    }

    /// Plays all kinds.
    public void play() {
        longTransaction();
        overlappingTransactions();
        slowBodyInABatch();
        slowSnapshots();
        longComputation();
        longReading();
    }

    /// The snapshot and the backup wait for it, and form no convoy.
    private void longTransaction() {
        once(anyNode(), 0, holding("slow", random.nextInt(4_000, 9_000)));
        snapshotAndBackup();
        besideModestClients(1_500);
    }

    /// At every moment some transaction holds a lock, and yet the snapshot and the backup get
    /// theirs.
    private void overlappingTransactions() {
        snapshotAndBackup();
        for (int i = 0; i < 12; i++) {
            repeat(anyNode(), 0, holding("long" + i, random.nextInt(500, 1_200)));
        }
        besideModestClients(5_000);
    }

    private void snapshotAndBackup() {
        once(anyNode(), random.nextInt(200, 900), (_, client) -> client.snapshot(_ -> 0));
        once(
                anyNode(),
                random.nextInt(200, 900),
                (node, _) -> node.backupCut().atOneMoment(Duration.ofSeconds(20), _ -> 0));
    }

    /// The first transaction makes the next two wait, so that they share a run.
    private void slowBodyInABatch() {
        once(FIRST, 0, holding("hot", 600));
        once(FIRST, 300, within(2_500, (_, client) -> add(client, "hot")));
        once(FIRST, 400, holding("hot", 8_000));
        besideModestClients(1_500);
    }

    private void slowSnapshots() {
        long bodyMillis = random.pick(List.of(400, 3_000, 6_000));
        Operation greedy =
                (node, client) -> {
                    try {
                        client.withDeadline(Duration.ofSeconds(45))
                                .snapshot(_ -> sleep(node, bodyMillis));
                    } catch (RejectedException refused) {
                        cluster.event("slow snapshot: " + refused.getMessage());
                    }
                };
        once(
                FIRST,
                0,
                (node, client) -> {
                    greedy.accept(node, client);
                    sleep(node, 3_000);
                });
        if (random.chance(0.5)) {
            once(new NodeId(cluster.config().nodes()), 0, greedy);
        }
        if (bodyMillis < 1_000) {
            repeat(FIRST, 10, greedy);
        }
        repeat(FIRST, 2_000, within(15_000, (_, client) -> client.snapshot(_ -> 0)));
        besideModestClients(5_000);
    }

    /// The body outlasts the deadline of writers, and both succeed.
    private void longComputation() {
        once(
                anyNode(),
                1_000,
                (node, client) ->
                        client.withDeadline(MINUTE)
                                .snapshot(all -> readAll(all) + sleep(node, 6_000)));
        besideModestClients(5_000);
    }

    /// Writers wait for a body that needs its locks to the end, as the manual says.
    private void longReading() {
        once(
                anyNode(),
                1_000,
                (node, client) ->
                        client.withDeadline(MINUTE)
                                .snapshot(all -> {
                                    for (int i = 0; i < 12; i++) {
                                        sleep(node, 400);
                                        all.read(BankModel.BANKS.getFirst(), "read" + i, false);
                                    }
                                    return 0;
                                }));
        repeat(anyNode(), 200, (_, client) -> add(client.withDeadline(MINUTE), "patient"));
        awaitClients();
    }

    private static long readAll(ClusterSnapshot all) {
        return all.readEach(BankModel.BANKS.getFirst(), true).size();
    }

    private void besideModestClients(long millisMax) {
        for (int i = 0; i < 3; i++) {
            String key = "modest" + i;
            repeat(anyNode(), 500, within(millisMax, (_, client) -> add(client, key)));
        }
        awaitClients();
    }

    private void awaitClients() {
        cluster.await(
                "all clients to end",
                MINUTE.multipliedBy(3),
                () -> calls + loops == 0 ? "" : calls + " calls and " + loops + " loops");
    }

    private static void add(TransactionClient client, String key) {
        client.transact(
                List.of(key, key + "/2"),
                tx -> tx.write(BankModel.BANKS.getFirst(), key, new TimedAccounts.Add(1)));
    }

    private static Operation holding(String key, long millis) {
        return (node, client) ->
                client.withDeadline(MINUTE).transact(List.of(key), _ -> sleep(node, millis));
    }

    private Operation within(long millisMax, Operation operation) {
        return (node, client) -> {
            long sinceNanos = node.scheduler().nanos();
            operation.accept(node, client);
            long millis = (node.scheduler().nanos() - sinceNanos) / MILLI;
            if (millis > millisMax) {
                throw cluster.unsafe(
                        "a modest client has waited %d ms; the limit is %d"
                                .formatted(millis, millisMax));
            }
        };
    }

    private static long sleep(SteppedNode node, long millis) {
        node.scheduler().sleep(millis * MILLI);
        return millis;
    }

    private NodeId anyNode() {
        return new NodeId(1L + random.nextInt(cluster.config().nodes()));
    }

    private void once(NodeId on, long delayMillis, Operation operation) {
        calls++;
        nodes.spawn(
                on,
                (node, client) -> {
                    sleep(node, delayMillis);
                    operation.accept(node, client);
                    calls--;
                });
    }

    /// Repeats an operation until those of [#once] have ended.
    private void repeat(NodeId on, long pauseMillis, Operation operation) {
        loops++;
        nodes.spawn(
                on,
                (node, client) -> {
                    while (calls > 0) {
                        operation.accept(node, client);
                        sleep(node, pauseMillis);
                    }
                    loops--;
                });
    }
}
