package dev.quorate.kvsim;

import dev.quorate.api.StateMachine;
import dev.quorate.core.MetadataSnapshot;
import dev.quorate.core.StoredReplica;
import dev.quorate.metadata.IssuedNumbers;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.VShardMove;
import dev.quorate.node.recovery.RecoveryWriter;
import dev.quorate.raft.Entry;
import dev.quorate.recovery.GroupStep;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.recovery.Survivors;
import dev.quorate.sim.SimCluster;
import dev.quorate.sim.StoredMachine;
import dev.quorate.storage.Journal;
import dev.quorate.storage.JournalReader;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Loses some nodes permanently, recovers the cluster from the others, and compares the report of
/// the recovery with what each vShard holds afterwards.
final class Disaster implements Survivors {
    /// Far less than in production, where it costs one entry each.
    private static final long INDEX_GAP = 8;

    private static final RegistryKey SEQUENCE =
            new RegistryKey(IssuedNumbers.SEQUENCE, "orders", "");

    private final Map<NodeId, JournalReader> journals = new TreeMap<>();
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
                shuffled
                        .subList(
                                0,
                                1
                                        + store.random.nextInt(
                                                all.size()
                                                        - (cluster.config().replicas() == 3
                                                                ? 2
                                                                : 1)))
                        .stream()
                        .sorted()
                        .toList();
    }

    /// Makes survivors miss what follows, all of it or the entries of one group, while vShards
    /// move.
    void fallBehind() {
        cluster.simulation().heal().run(Duration.ofMillis(300));
        GroupId missed = new GroupId(store.random.nextInt(cluster.config().groups() + 1));
        boolean splits = missed.equals(GroupId.METADATA);
        MetadataView view = Objects.requireNonNull(cluster.view());
        if (splits) {
            cluster.propose(store.random.pick(all), new MoveOperator(store).creation(view));
        }
        if (store.random.chance(0.3)) {
            cluster.simulation().crash(store.random.pick(survivors));
        } else {
            survivors.forEach(node -> cluster.simulation().dropMessages(missed, node));
        }
        GroupId target = splits ? view.routing().nextGroup() : missed;
        store.repeat(Duration.ofMillis(150), () -> moveTo(target));
        cluster.propose(
                store.random.pick(all),
                new RegistryChange.Put(
                        SEQUENCE, Bytes.utf8("1000"), /* owner= */ null, RegistryChange.ABSENT));
    }

    private void moveTo(GroupId target) {
        MetadataView view = cluster.view();
        VShardId vshard = store.random.pick(CommandMix.VSHARDS);
        GroupId source = view == null ? null : view.routing().groupOf(vshard);
        if (source != null) {
            cluster.propose(
                    store.random.pick(all),
                    new VShardMove.Prepare(vshard, source, target, VShardMove.PAUSE_MICROS));
        }
    }

    /// Loses the nodes, recovers the cluster and checks it.
    ///
    /// @return false if the recovery was refused or is not needed, so that the run ends
    boolean strike() {
        store.stop();
        store.lateSteps.stop();
        long lastNumber = lastNumber();
        List<NodeId> lost = all.stream().filter(node -> !survivors.contains(node)).toList();
        lost.forEach(cluster::retire);
        if (store.random.chance(0.3)) {
            revoke(lost);
        }
        all.forEach(cluster.simulation()::crash);

        store.oracle.divert(tails::add);
        survivors.forEach(node -> journals.put(node, cluster.readJournal(node)));
        RecoveryDecision decision;
        try {
            decision = RecoveryDecision.of(this, INDEX_GAP, Long.MAX_VALUE);
        } catch (RecoveryRefused refused) {
            if (Stream.of("has its majority", "was installing", "usable replica", "never founded")
                    .noneMatch(String.valueOf(refused.getMessage())::contains)) {
                throw refused;
            }
            return false;
        }
        if (!decision.isNeeded()) {
            return false;
        }
        cluster.event(
                "recovery from "
                        + survivors
                        + ": "
                        + decision.vshards().subList(0, CommandMix.VSHARDS.size()));
        // twice, as after a crash before its end
        for (int left = 1 + store.random.nextInt(2); left > 0; left--) {
            write(decision);
        }
        cluster.simulation().heal();
        FinalChecks checks = new FinalChecks(store);
        checks.awaitRest();
        // states that differ only in keys that expire soon cannot be told apart
        cluster.simulation().run(Duration.ofMillis(1_200));
        checks.awaitRest();
        store.oracle.divert(null);
        for (VShardId vshard : CommandMix.VSHARDS) {
            verify(
                    vshard,
                    decision.vshards().get(vshard.value()).certainMicros(),
                    checks.owners(vshard).getFirst());
        }
        if (lastNumber() < lastNumber) {
            throw cluster.unsafe("after the recovery a sequence issues " + lastNumber + " again");
        }
        store.count("recoveries");
        if (decision.vshards().stream().anyMatch(found -> found.copiedFrom() != null)) {
            store.count("recoveries with copies");
        }
        return true;
    }

    private long lastNumber() {
        MetadataView view = cluster.view();
        return view == null ? 0 : IssuedNumbers.last(view, SEQUENCE.name());
    }

    /// What the manual asks for while group 0 has its majority.
    private void revoke(List<NodeId> lost) {
        cluster.simulation().heal().run(Duration.ofMillis(600));
        lost.forEach(node ->
                cluster.propose(
                        survivors.getFirst(),
                        new MetadataEntry.DenyNode(
                                node, "lost", List.of(), MetadataEntry.DenyNode.Care.FORCED)));
        cluster.simulation().run(Duration.ofMillis(50));
    }

    private void write(RecoveryDecision decision) {
        decision.plan().steps().stream()
                .filter(GroupStep::isNew)
                .forEach(step -> cluster.machines(step.leader().node()).remove(step.group()));
        Map<NodeId, Journal> open = new TreeMap<>();
        RecoveryWriter.write(decision, node -> open.computeIfAbsent(node, cluster::rewriteJournal));
    }

    @Override
    public List<NodeId> nodes() {
        return survivors;
    }

    @Override
    public List<StoredReplica> stored(NodeId node) {
        return Objects.requireNonNull(journals.get(node)).replicas();
    }

    @Override
    public @Nullable MetadataSnapshot savedMetadata(NodeId node) {
        return cluster.savedMetadata(node);
    }

    @Override
    public List<Entry> read(NodeId node, GroupId group, long fromIndex) {
        return Objects.requireNonNull(journals.get(node)).read(group, fromIndex, 1 << 12);
    }

    @Override
    public StateMachine scratch(NodeId node, GroupId group) {
        StoredMachine stored = cluster.machines(node).get(group);
        return stored == null ? blank(group) : stored.copy();
    }

    @Override
    public StateMachine blank(GroupId group) {
        return store.create(group);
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
