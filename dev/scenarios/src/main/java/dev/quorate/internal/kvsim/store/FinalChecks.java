package dev.quorate.internal.kvsim.store;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// What must hold once faults and operators have stopped.
public final class FinalChecks {
    private static final Duration LIMIT = ClusterRest.LIMIT;

    private final SimStore store;
    private final SimCluster cluster;
    private final ClusterRest rest;

    public FinalChecks(SimStore store) {
        this.store = store;
        cluster = store.cluster;
        rest = new ClusterRest(store);
    }

    /// Every operation ends, every vShard serves, every replica equals the model, and deleting all
    /// keys frees all rows.
    public void run(BackupOperator backups) {
        store.stop();
        store.lateSteps.stop();
        cluster.simulation().heal();
        cluster.await("all operations to end", LIMIT, () -> backups.settle() + rest.unfinished());
        for (VShardId vshard : StoreDraws.VSHARDS) {
            serve(() -> store.commands.call(RedisCall.Kind.WRITE, vshard, "incrby @n N"), backups);
            serve(() -> store.commands.call(RedisCall.Kind.READ, vshard, "get @n"), backups);
        }
        cluster.await("replicas to be equal", LIMIT, () -> backups.settle() + rest.unfinished());
        StoreDraws.VSHARDS.forEach(this::requireModel);
        serve(() -> RedisCall.FLUSHALL, backups);
        cluster.await("all rows to be removed", LIMIT, this::leftovers);
    }

    private void serve(Supplier<RedisCall> calls, BackupOperator backups) {
        boolean[] isServed = {false};
        VShardId vshard = calls.get().vshard();
        cluster.await(
                calls.get() + " to be served",
                LIMIT,
                () -> {
                    if (!isServed[0] && backups.settle().isEmpty() && store.admin.inFlight() == 0) {
                        store.admin.send(
                                List.of(calls.get()), isExecuted -> isServed[0] = isExecuted);
                    }
                    return isServed[0] ? "" : "it is refused; " + ownership(vshard);
                });
    }

    /// What the groups have recorded about a vShard, for failure messages.
    private String ownership(VShardId vshard) {
        StringBuilder text =
                new StringBuilder("routed to " + rest.view().routing().groupOf(vshard));
        for (GroupInfo group : rest.view().routing().groups()) {
            rest.machines(group.id()).stream()
                    .limit(1)
                    .forEach(one ->
                            text.append(
                                    ", "
                                            + group.id()
                                            + " "
                                            + new ShardTable(one.remembered()).row(vshard)));
        }
        return text.toString();
    }

    private void requireModel(VShardId vshard) {
        long micros = store.oracle.laterMicros();
        List<RedisCall> reads = store.commands.whole(vshard);
        List<String> expected = store.oracle.history(vshard).latest().replies(reads, micros);
        for (StoredMachine replica : rest.owners(vshard)) {
            List<String> found = store.oracle.direct.read(replica, reads, micros);
            if (!found.equals(expected)) {
                throw cluster.unsafe(
                        "a replica of %s holds %s instead of %s"
                                .formatted(vshard, found, expected));
            }
        }
        if (rest.owners(vshard).stream().map(StoredMachine::stateHash).distinct().count() != 1) {
            throw cluster.unsafe("the replicas of " + vshard + " differ in their rows");
        }
    }

    private String leftovers() {
        String busy = rest.unfinished();
        if (!busy.isEmpty()) {
            return busy;
        }
        // a write with an unknown outcome may have arrived after FLUSHALL
        if (StoreDraws.VSHARDS.stream()
                .map(store.oracle::history)
                .anyMatch(history -> history.cleared < history.version())) {
            store.admin.send(List.of(RedisCall.FLUSHALL), _ -> {});
            return "keys are left";
        }
        for (GroupInfo group : rest.view().routing().groups()) {
            for (StoredMachine replica : rest.machines(group.id())) {
                if (StoredRows.of(replica).userRows() > 0) {
                    return group.id() + " has " + StoredRows.of(replica);
                }
            }
        }
        return "";
    }
}
