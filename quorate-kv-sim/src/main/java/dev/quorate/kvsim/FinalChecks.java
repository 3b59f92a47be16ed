package dev.quorate.kvsim;

import dev.quorate.core.GroupStatus;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.raft.RaftEffect;
import dev.quorate.shard.ShardTable;
import dev.quorate.sim.SimCluster;
import dev.quorate.sim.StoredMachine;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What must hold once faults and operators have stopped.
final class FinalChecks {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final SimStore store;
    private final SimCluster cluster;

    FinalChecks(SimStore store) {
        this.store = store;
        cluster = store.cluster;
    }

    /// Every operation ends, every vShard serves, every replica equals the model, and deleting all
    /// keys frees all rows.
    void run(BackupOperator backups) {
        store.stop();
        store.lateSteps.stop();
        cluster.simulation().heal();
        cluster.await("all operations to end", LIMIT, () -> backups.settle() + unfinished());
        for (VShardId vshard : CommandMix.VSHARDS) {
            serve(() -> store.commands.call(RedisCall.Kind.WRITE, vshard, "incrby @n N"), backups);
            serve(() -> store.commands.call(RedisCall.Kind.READ, vshard, "get @n"), backups);
        }
        cluster.await("replicas to be equal", LIMIT, () -> backups.settle() + unfinished());
        CommandMix.VSHARDS.forEach(this::requireModel);
        serve(() -> RedisCall.FLUSHALL, backups);
        cluster.await("all rows to be removed", LIMIT, this::leftovers);
    }

    /// Waits until no client, move or replica is busy.
    void awaitRest() {
        cluster.await("the cluster to come to rest", LIMIT, this::unfinished);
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
        StringBuilder text = new StringBuilder("routed to " + view().routing().groupOf(vshard));
        for (GroupInfo group : view().routing().groups()) {
            machines(group.id()).stream()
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

    private MetadataView view() {
        return Objects.requireNonNull(cluster.view());
    }

    private String unfinished() {
        MetadataView view = view();
        if (store.inFlight() > 0 || !view.founded()) {
            return "clients wait";
        }
        if (!view.vshardMoves().equals(VShardMoves.EMPTY)) {
            return view.vshardMoves() + " among " + view.routing().groups();
        }
        for (GroupInfo group : view.routing().groups()) {
            List<GroupStatus> replicas =
                    store.nodes().stream()
                            .flatMap(node -> cluster.status(node, group.id()).stream())
                            .toList();
            GroupStatus leader =
                    replicas.stream()
                            .filter(one -> one.role() == RaftEffect.RoleName.LEADER)
                            .max(Comparator.comparingLong(GroupStatus::term))
                            .orElse(null);
            if (leader == null || hosts(group.id()).isEmpty()) {
                return group.id() + " has no leader";
            }
            for (NodeId node : hosts(group.id())) {
                GroupStatus replica = cluster.status(node, group.id()).orElse(null);
                if (replica == null
                        || replica.term() != leader.term()
                        || replica.appliedIndex() != leader.last().index()) {
                    return group.id() + " lags on " + node;
                }
            }
        }
        return "";
    }

    private List<NodeId> hosts(GroupId group) {
        return Objects.requireNonNull(view().routing().group(group)).voters().stream()
                .map(Member::node)
                .filter(store.nodes()::contains)
                .toList();
    }

    private List<StoredMachine> machines(GroupId group) {
        return hosts(group).stream()
                .flatMap(node -> Stream.ofNullable(cluster.machines(node).get(group)))
                .toList();
    }

    /// The replicas of the group that owns a vShard.
    List<StoredMachine> owners(VShardId vshard) {
        return machines(Objects.requireNonNull(view().routing().groupOf(vshard)));
    }

    private void requireModel(VShardId vshard) {
        long micros = store.oracle.laterMicros();
        List<RedisCall> reads = store.commands.whole(vshard);
        List<String> expected = store.oracle.history(vshard).latest().replies(reads, micros);
        for (StoredMachine replica : owners(vshard)) {
            List<String> found = store.oracle.direct.read(replica, reads, micros);
            if (!found.equals(expected)) {
                throw cluster.unsafe(
                        "a replica of %s holds %s instead of %s"
                                .formatted(vshard, found, expected));
            }
        }
        if (owners(vshard).stream().map(StoredMachine::stateHash).distinct().count() != 1) {
            throw cluster.unsafe("the replicas of " + vshard + " differ in their rows");
        }
    }

    private String leftovers() {
        String busy = unfinished();
        if (!busy.isEmpty()) {
            return busy;
        }
        // a write with an unknown outcome may have arrived after FLUSHALL
        if (CommandMix.VSHARDS.stream()
                .map(store.oracle::history)
                .anyMatch(history -> history.cleared < history.version())) {
            store.admin.send(List.of(RedisCall.FLUSHALL), _ -> {});
            return "keys are left";
        }
        for (GroupInfo group : view().routing().groups()) {
            for (StoredMachine replica : machines(group.id())) {
                if (StoredRows.of(replica).userRows() > 0) {
                    return group.id() + " has " + StoredRows.of(replica);
                }
            }
        }
        return "";
    }
}
