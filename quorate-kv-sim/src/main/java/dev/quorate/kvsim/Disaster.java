package dev.quorate.kvsim;

import dev.quorate.api.StateMachine;
import dev.quorate.core.StoredReplica;
import dev.quorate.node.recovery.ClusterRecovery;
import dev.quorate.raft.Entry;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.MetadataReplay;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.recovery.SurvivingReplica;
import dev.quorate.sim.SimCluster;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Loses some nodes permanently, recovers the cluster from the others, and compares the report of
/// the recovery with what each vShard holds afterwards.
final class Disaster {
    private final SimStore store;
    private final SimCluster cluster;
    private final List<NodeId> all;
    private final List<NodeId> survivors;

    /// Entries that no replica had applied before the disaster.
    private final List<StoreOracle.Effect> tails = new ArrayList<>();

    Disaster(SimStore store) {
        this.store = store;
        cluster = store.cluster;
        all = LongStream.rangeClosed(1, cluster.config().nodes()).mapToObj(NodeId::new).toList();
        List<NodeId> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, store.random);
        survivors =
                shuffled.subList(0, 1 + store.random.nextInt(all.size() - 2)).stream()
                        .sorted()
                        .toList();
    }

    /// Makes a survivor miss what follows: all of it, or the entries of some groups.
    void fallBehind() {
        NodeId node = store.random.pick(survivors);
        cluster.simulation().heal();
        if (store.random.chance(0.4)) {
            cluster.simulation().crash(node);
        } else {
            cluster.simulation()
                    .dropMessages(
                            new GroupId(store.random.nextInt(cluster.config().groups() + 1)), node);
        }
    }

    /// @return false if the recovery was refused or is not needed, so that the run ends
    boolean strike() {
        store.stop();
        store.lateSteps.stop();
        all.forEach(cluster.simulation()::crash);
        all.stream().filter(node -> !survivors.contains(node)).forEach(cluster::retire);

        store.oracle.divert(tails::add);
        List<SurvivingReplica> found = new ArrayList<>();
        for (NodeId node : survivors)
            for (StoredReplica stored : cluster.readJournal(node).replicas()) {
                GroupId group = stored.replica().group();
                var kept = cluster.savedMetadata(node);
                var machine = cluster.machines(node).get(group);
                found.add(
                        new SurvivingReplica(
                                node,
                                stored,
                                group.value() == 0 && kept != null
                                        ? kept.position().index()
                                        : machine == null ? 0 : machine.durableApplied()));
            }
        var zero =
                GroupFinding.of(
                                GroupId.METADATA,
                                found.stream().filter(o -> o.group().value() == 0).toList())
                        .best();
        if (zero == null) return false;
        var reader = cluster.readJournal(zero.node());
        var meta =
                MetadataReplay.of(
                        cluster.savedMetadata(zero.node()),
                        from -> reader.read(GroupId.METADATA, from, 1 << 20));
        RecoveryPlan plan;
        try {
            plan = RecoveryPlan.of(meta, survivors, found);
        } catch (RecoveryRefused r) {
            return false;
        }
        if (plan.steps().isEmpty()) return false;
        long[] certain = new long[4];
        for (VShardId v : CommandMix.VSHARDS) {
            var f = plan.finding(meta.view().routing().groupOf(v));
            certain[v.value()] =
                    f.best() == null
                            ? 0
                            : f.state() != GroupFinding.State.INCOMPLETE
                                    ? Long.MAX_VALUE
                                    : cluster
                                            .readJournal(f.best().node())
                                            .read(f.group(), Math.max(1, f.certainIndex()), 1)
                                            .stream()
                                            .mapToLong(Entry::stampMicros)
                                            .findFirst()
                                            .orElse(0);
        }
        for (var step : plan.steps())
            ClusterRecovery.write(cluster.rewriteJournal(step.leader().node()), step);
        cluster.simulation().heal();
        FinalChecks checks = new FinalChecks(store);
        checks.awaitRest();
        store.oracle.divert(null);
        for (VShardId vshard : CommandMix.VSHARDS) {
            verify(vshard, certain[vshard.value()], checks.owners(vshard).getFirst());
        }
        store.count("recoveries");
        return true;
    }

    /// The vShard holds an earlier state of the model, with all writes up to the reported time. The
    /// model continues from it.
    private void verify(VShardId vshard, long certainMicros, StateMachine replica) {
        long micros = store.oracle.laterMicros();
        List<RedisCall> reads = store.commands.whole(vshard);
        List<String> found = store.oracle.direct.read(replica, reads, micros);
        ShardHistory history = store.oracle.history(vshard);
        for (ShardHistory.State state : history.from(0).reversed()) {
            for (ShardHistory.State candidate : withTails(vshard, state)) {
                if (candidate.replies(reads, micros).equals(found)) {
                    history.add(new ShardHistory.State(candidate.keys(), 0));
                    history.acknowledged = history.version();
                    return;
                }
            }
            if (state.stampMicros() <= certainMicros) {
                break;
            }
        }
        throw cluster.unsafe(
                "after the recovery %s should have all writes up to log time %d, but holds %s; the model has %s"
                        .formatted(vshard, certainMicros, found, history.latest()));
    }

    /// A state, and that state followed by the entries that the recovery has committed in one
    /// group.
    private List<ShardHistory.State> withTails(VShardId vshard, ShardHistory.State state) {
        Map<GroupId, ShardHistory.State> extended = new TreeMap<>();
        for (StoreOracle.Effect effect : tails) {
            if (effect.vshard().equals(vshard)) {
                extended.put(
                        effect.group(), effect.after(extended.getOrDefault(effect.group(), state)));
            }
        }
        return Stream.concat(extended.values().stream(), Stream.of(state)).toList();
    }
}
