package dev.quorate.internal.kvsim.cluster;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.RevivedUsers;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.node.recovery.RecoveryWriter;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.recovery.SurvivingUsers;
import dev.quorate.internal.recovery.Survivors;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.storage.JournalReader;
import dev.quorate.metadata.JoinTokenState;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.VShardMove;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.GroupStep;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.RecoveryRefused;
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
public final class Disaster implements Survivors {
    /// Far less than in production, where it costs one entry each.
    private static final long INDEX_GAP = 8;

    private static final RegistryKey SEQUENCE =
            new RegistryKey(IssuedNumbers.SEQUENCE, "orders", "");

    private static final Bytes TOKEN = Bytes.utf8("t".repeat(32));

    /// The settings of users by name. Only the first keeps its access.
    private static final List<Map.Entry<String, String>> USERS =
            List.of(
                    Map.entry("redis:kept", ClusterSettings.REDIS_USER + "kept"),
                    Map.entry("redis:app", ClusterSettings.REDIS_USER + "app"),
                    Map.entry("admin:amy", ClusterSettings.ADMIN_USER + "amy"),
                    Map.entry(SurvivingUsers.DEFAULT, ClusterSettings.REDIS_USER + "default"));

    private final Map<NodeId, JournalReader> journals = new TreeMap<>();
    private final SimProgram program;
    private final SimCluster cluster;
    private final List<NodeId> all;
    private final List<NodeId> survivors;
    private final boolean usesCredentials;

    /// The part that depends on the program.
    public interface Judge {
        /// Calls [Disaster#decide], while all nodes are down.
        RecoveryDecision decide(Survivors survivors);

        /// Checks that a replica of the owner has all writes up to the reported log time.
        void verify(VShardId vshard, long certainMicros, StateMachine replica);
    }

    public static RecoveryDecision decide(Survivors survivors) {
        return RecoveryDecision.of(survivors, INDEX_GAP, Long.MAX_VALUE);
    }

    public Disaster(SimProgram program) {
        this.program = program;
        cluster = program.cluster;
        all = LongStream.rangeClosed(1, cluster.config().nodes()).mapToObj(NodeId::new).toList();
        List<NodeId> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, program.random);
        survivors =
                shuffled
                        .subList(
                                0,
                                1
                                        + program.random.nextInt(
                                                all.size()
                                                        - (cluster.config().replicas() == 3
                                                                ? 2
                                                                : 1)))
                        .stream()
                        .sorted()
                        .toList();
        usesCredentials = cluster.isOneIn(8);
    }

    /// Makes survivors miss what follows, all of it or the entries of one group, while vShards
    /// move.
    public void fallBehind() {
        cluster.simulation().heal().run(Duration.ofMillis(300));
        if (usesCredentials) {
            cluster.propose(
                    program.random.pick(all),
                    new JoinTokenTransition.Register(TOKEN, Long.MAX_VALUE));
            setUsers(USERS, "on #old");
            cluster.simulation().run(Duration.ofMillis(300));
        }
        GroupId missed = new GroupId(program.random.nextInt(cluster.config().groups() + 1));
        boolean splits = missed.equals(GroupId.METADATA);
        MetadataView view = Objects.requireNonNull(cluster.view());
        if (splits) {
            cluster.propose(program.random.pick(all), new MoveOperator(program).creation(view));
        }
        if (program.random.chance(0.3)) {
            cluster.simulation().crash(program.random.pick(survivors));
        } else {
            survivors.forEach(node -> cluster.simulation().dropMessages(missed, node));
        }
        GroupId target = splits ? view.routing().nextGroup() : missed;
        program.repeat(Duration.ofMillis(150), () -> moveTo(target));
        cluster.propose(
                program.random.pick(all),
                new RegistryChange.Put(
                        SEQUENCE, Bytes.utf8("1000"), /* owner= */ null, RegistryChange.ABSENT));
        if (usesCredentials) {
            cluster.propose(program.random.pick(all), new JoinTokenTransition.MarkAborted(TOKEN));
            setUsers(USERS.subList(1, USERS.size()), "");
        }
    }

    private void setUsers(List<Map.Entry<String, String>> users, String value) {
        cluster.propose(
                program.random.pick(all),
                new MetadataEntry.Batch(
                        users.stream()
                                .map(user ->
                                        new MetadataEntry.SetClusterSetting(user.getValue(), value))
                                .toList()));
    }

    private void moveTo(GroupId target) {
        MetadataView view = cluster.view();
        VShardId vshard = program.random.pick(StoreDraws.VSHARDS);
        GroupId source = view == null ? null : view.routing().groupOf(vshard);
        if (source != null) {
            cluster.propose(
                    program.random.pick(all),
                    new VShardMove.Prepare(vshard, source, target, VShardMove.PAUSE_MICROS));
        }
    }

    /// Loses the nodes, recovers the cluster and checks it.
    ///
    /// @return false if the recovery was refused or is not needed, so that the run ends
    public boolean strike(Judge judge) {
        program.stop();
        program.lateSteps.stop();
        long lastNumber = lastNumber();
        boolean wasWithdrawn = hasToken(JoinTokenState.Lifecycle.ABORTED);
        String lineage =
                ArchiveSettings.lineage(
                        Objects.requireNonNullElse(cluster.view(), MetadataView.EMPTY));
        List<NodeId> lost = all.stream().filter(node -> !survivors.contains(node)).toList();
        lost.forEach(cluster::retire);
        if (program.random.chance(0.3)) {
            revoke(lost);
        }
        all.forEach(cluster.simulation()::crash);

        survivors.forEach(node -> journals.put(node, cluster.readJournal(node)));
        RecoveryDecision decision;
        try {
            decision = judge.decide(this);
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
        SurvivingUsers users = SurvivingUsers.of(this);
        decision = usesCredentials ? revoking(decision, users) : decision;
        cluster.event(
                "recovery from "
                        + survivors
                        + ": "
                        + decision.vshards().subList(0, StoreDraws.VSHARDS.size()));
        // twice, as after a crash before its end
        for (int left = 1 + program.random.nextInt(2); left > 0; left--) {
            write(decision);
        }
        cluster.simulation().heal();
        ClusterRest rest = new ClusterRest(program);
        rest.await();
        // states that differ only in keys that expire soon cannot be told apart
        cluster.simulation().run(Duration.ofMillis(1_200));
        rest.await();

        for (VShardId vshard : StoreDraws.VSHARDS) {
            judge.verify(
                    vshard,
                    decision.vshards().get(vshard.value()).certainMicros(),
                    rest.owners(vshard).getFirst());
        }
        if (lastNumber() < lastNumber) {
            throw cluster.unsafe("after the recovery a sequence issues " + lastNumber + " again");
        }
        if (wasWithdrawn && hasToken(JoinTokenState.Lifecycle.ISSUED)) {
            throw cluster.unsafe("after the recovery a withdrawn join token is valid again");
        }
        requireRevoked(users);
        confirmUsers(decision, users);
        requireMarked(decision, lineage);
        program.count("recoveries");
        if (decision.vshards().stream().anyMatch(found -> found.copiedFrom() != null)) {
            program.count("recoveries with copies");
        }
        return true;
    }

    private static RecoveryDecision revoking(RecoveryDecision decision, SurvivingUsers users) {
        List<String> revoked =
                USERS.stream()
                        .skip(1)
                        .map(Map.Entry::getKey)
                        .filter(users.names()::contains)
                        .toList();
        return users.revoke(decision, revoked, "new");
    }

    private void requireRevoked(SurvivingUsers before) {
        Map<String, String> settings = Objects.requireNonNull(cluster.view()).settings();
        List<String> found =
                USERS.stream().map(user -> settings.getOrDefault(user.getValue(), "")).toList();
        String kept = before.stored(USERS.getFirst().getKey());
        if (usesCredentials && !found.equals(List.of(kept, "", "", "new"))) {
            throw cluster.unsafe("after a recovery that revokes users they are " + found);
        }
    }

    /// A user that was not revoked is listed if group 0 may lack entries (rule U6).
    private void confirmUsers(RecoveryDecision decision, SurvivingUsers before) {
        String kept = USERS.getFirst().getKey();
        boolean mayBeRevived =
                !decision.plan().finding(GroupId.METADATA).isComplete()
                        && !before.stored(kept).isEmpty();
        List<String> listed = RevivedUsers.in(Objects.requireNonNull(cluster.view()).settings());
        // an open user default is listed if some node has had a Redis listener
        List<String> others =
                listed.stream()
                        .filter(name -> usesCredentials || !name.equals(SurvivingUsers.DEFAULT))
                        .toList();
        if (!others.equals(mayBeRevived ? List.of(kept) : List.of())) {
            throw cluster.unsafe("after the recovery the unconfirmed users are " + listed);
        }
        if (!listed.isEmpty()) {
            cluster.propose(
                    survivors.getFirst(),
                    new MetadataEntry.SetClusterSetting(RevivedUsers.SETTING, ""));
        }
    }

    /// Tasks wait (rule M13), and stored positions are invalid if a group may lack entries.
    private void requireMarked(RecoveryDecision decision, String earlierLineage) {
        MetadataView view = Objects.requireNonNull(cluster.view());
        if (TaskPause.causeIn(view).isEmpty()) {
            throw cluster.unsafe("after the recovery tasks run without an operator");
        }
        if (!decision.plan().findings().stream().allMatch(GroupFinding::isComplete)
                && ArchiveSettings.lineage(view).equals(earlierLineage)) {
            throw cluster.unsafe(
                    "the recovery may have lost writes, but the data's history has the same name");
        }
    }

    private boolean hasToken(JoinTokenState.Lifecycle lifecycle) {
        MetadataView view = cluster.view();
        JoinTokenState token = view == null ? null : view.tokens().token(TOKEN);
        return token != null && token.lifecycle() == lifecycle;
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

    /// An operator needs longer than the clocks differ.
    @Override
    public long nowMicros() {
        return cluster.simulation().trueTimeMicros() + 60_000_000;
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
        return program.create(group);
    }
}
