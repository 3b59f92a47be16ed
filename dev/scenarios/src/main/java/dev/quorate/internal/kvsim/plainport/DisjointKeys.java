package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.core.NodeCore;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.kvsim.transactions.ListWorkspace;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Clients run transactions and pipelines on keys of their own, which all lie in two slots. None
/// may wait for a lock. Their grants overlap without a break, and must not starve commands that
/// need a whole slot.
public final class DisjointKeys extends PlainPortStore {
    private static final int CLIENTS = 9;
    private static final String ONE = CrossSlotMix.TAGS.getFirst();
    private static final String OTHER = CrossSlotMix.TAGS.get(2);
    private static final long WAIT_NANOS_MAX = 500_000_000;

    private final List<NodeCore> cores = new ArrayList<>();
    private boolean isRunning;
    private boolean mayWait;
    private int lastKey;

    public DisjointKeys(SimCluster cluster) {
        super(cluster);
    }

    @Override
    public void run() {

        isRunning = true;
        for (int i = 0; i < CLIENTS; i++) {
            write(connect(nodes().get(i % nodes().size())));
        }
        cluster.await("transactions", ClusterRest.LIMIT, () -> lastKey > 60 ? "" : "too few");
        mayWait = true;
        for (int round = 1; round <= 3; round++) {
            requireEnd(List.of("eval_ro return(7) 1 " + ONE), ":7");
            requireEnd(List.of("incr " + ONE, "incr " + OTHER), ":" + round);
        }
        useUndeclaredKey();
        isRunning = false;
        new ClusterRest(this).await();
        PlainClient reader = connect(random.pick(nodes()));
        for (int key = 1; key <= lastKey; key++) {
            expect(reader, "lrange " + ONE + key + " 0 -1", "[" + key + "]");
        }
        reader.send();
        new ClusterRest(this).await();
    }

    /// Each call creates a list in both slots, and the next one follows its reply.
    private void write(PlainClient client) {
        int key = ++lastKey;
        String one = "rpush " + ONE + key + " " + key;
        String other = "rpush " + OTHER + key + " " + key;
        String first = random.nextBoolean() ? one : other;
        String second = first.equals(one) ? other : one;
        boolean isPipeline = random.nextBoolean();
        if (isPipeline) {
            expect(client, first, ":1");
            expect(client, second, ":1");
            expect(client, "set " + ONE + "s" + key + " v", "+OK");
        }
        client.call(
                        isPipeline ? "set " + OTHER + "s" + key + " v" : first + ";" + second,
                        reply -> {
                            if (!reply.equals(isPipeline ? "+OK" : "[:1,:1]")) {
                                throw cluster.unsafe(
                                        "the call on key " + key + " replies " + reply);
                            }
                            count(isPipeline ? "pipelines" : "transactions");
                            if (isRunning) {
                                cluster.after(random.nextLong(500_000), () -> write(client));
                            }
                        })
                .send();
    }

    /// Sends commands at once, each on a connection of its own.
    private void requireEnd(List<String> commands, String reply) {
        List<PlainClient> senders = new ArrayList<>();
        for (String command : commands) {
            senders.add(expect(connect(random.pick(nodes())), command, reply));
            senders.getLast().send();
        }
        cluster.await(
                commands + " beside overlapping grants",
                Duration.ofNanos(WAIT_NANOS_MAX),
                () -> senders.stream().allMatch(PlainClient::isIdle) ? "" : "no reply");
        count("whole slots");
    }

    /// No Redis command uses a key that it does not name, so this job does.
    private void useUndeclaredKey() {
        LockSet declared = LockSet.ofKeys(LockSet.keyOf(0, Bytes.utf8("declared")));
        Function<SlotAccess, ListWorkspace> workspace =
                access -> {
                    access.lockKey(0, Bytes.utf8("other"));
                    if (access.holdsKeys()) {
                        throw new IllegalStateException("a key is used without a lock");
                    }
                    return ListWorkspace.CREATE.apply(access);
                };
        CompletableFuture<Boolean> result =
                Objects.requireNonNull(
                                TransactionRunner.of(process(random.pick(nodes())).node.shards()))
                        .run(
                                new TransactionJob<>(
                                        TransactionJob.Mode.SHARED,
                                        0,
                                        declared,
                                        List.of(),
                                        workspace,
                                        _ -> true,
                                        ClusterRest.LIMIT,
                                        _ -> List.of(),
                                        /* awaitsResult= */ false));
        cluster.await(
                "a job with an undeclared key",
                ClusterRest.LIMIT,
                () -> result.isDone() ? "" : "no result");
        var _ = result.join();
    }

    @Override
    public void observe(NodeCore core) {
        cores.add(core);
    }

    @Override
    public void turned(NodeId node) {
        for (NodeCore core : cores) {
            int waits = core.queuedTransactions();
            for (TransactionStatus.Group group : core.transactions().groups()) {
                waits += group.waiterCount();
                if (group.holderCount() > 2) {
                    count("shared slots");
                }
            }
            if (waits > 0 && !mayWait) {
                throw cluster.unsafe(waits + " requests wait for locks on other keys");
            }
        }
    }
}
