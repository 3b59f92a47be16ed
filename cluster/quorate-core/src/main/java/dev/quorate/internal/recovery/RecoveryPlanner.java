package dev.quorate.internal.recovery;

import dev.quorate.api.ClusterRole;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.HostedServices;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.RevivedUsers;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.metadata.rules.ClientRules;
import dev.quorate.internal.metadata.rules.TokenRules;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.GroupStep;
import dev.quorate.recovery.LockFinding;
import dev.quorate.recovery.LogExtension;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.recovery.VShardFinding;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Makes a [RecoveryDecision].
public final class RecoveryPlanner {
    private static final int SETTINGS_ADDED_MAX = 8;

    private final Survivors survivors;
    private final List<SurvivingReplica> replicas = new ArrayList<>();
    private final MetadataState metadata;
    private final MetadataView view;

    public RecoveryPlanner(Survivors survivors) {
        this.survivors = survivors;
        for (NodeId node : survivors.nodes()) {
            for (StoredReplica stored : survivors.stored(node)) {
                replicas.add(
                        new SurvivingReplica(
                                node,
                                stored,
                                appliedIndex(survivors, node, stored.replica().group())));
            }
        }
        metadata = metadataOf(survivors);
        view = metadata.view();
    }

    /// The state at the end of the best surviving log of group 0.
    public static MetadataState metadataOf(Survivors survivors) {
        List<SurvivingReplica> all = new ArrayList<>();
        for (NodeId node : survivors.nodes()) {
            long applied = appliedIndex(survivors, node, GroupId.METADATA);
            survivors.stored(node).stream()
                    .filter(stored -> stored.replica().group().equals(GroupId.METADATA))
                    .forEach(stored -> all.add(new SurvivingReplica(node, stored, applied)));
        }
        SurvivingReplica zero = GroupFinding.of(GroupId.METADATA, all).best();
        if (zero == null) {
            throw new RecoveryRefused(
                    "none of these directories has a usable replica of the metadata (group 0); add"
                            + " the directory of another surviving node, or restore a backup");
        }
        return MetadataReplay.of(
                survivors.savedMetadata(zero.node()),
                from -> survivors.read(zero.node(), GroupId.METADATA, from));
    }

    private static long appliedIndex(Survivors survivors, NodeId node, GroupId group) {
        if (group.equals(GroupId.METADATA)) {
            MetadataSnapshot saved = survivors.savedMetadata(node);
            return saved == null ? 0 : saved.position().index();
        }
        return survivors.appliedIndex(node, group);
    }

    private List<SurvivingReplica> replicasOf(GroupId group) {
        return replicas.stream().filter(one -> one.group().equals(group)).toList();
    }

    public RecoveryDecision decide(long indexGap, long copyBytesMax) {
        requireOpen();
        RecoveryPlan first = RecoveryPlan.of(metadata, survivors.nodes(), replicas, indexGap);
        try (SurvivingData data =
                new SurvivingData(survivors, replicas, dataGroups(first), view, copyBytesMax)) {
            boolean mayHaveMoved = view.version() >= ShardChange.VERSION && data.replay();
            if (first.steps().isEmpty()
                    && !(mayHaveMoved
                            && first.lost().isEmpty()
                            && OwnerRepair.isNeeded(view, data))) {
                return new RecoveryDecision(first, asRouted(data), List.of(), List.of());
            }
            if (data.isForeign() && hasOwnerChanges()) {
                throw RecoveryRefused.needsMachines(
                        "vShards have moved or were restored, and the logs have commands that this"
                                + " program cannot apply");
            }
            if (data.isForeign() && new HostedServices(view).hasAny()) {
                // without a replay, the locks of open transactions would not be repaired (rule K8)
                throw RecoveryRefused.needsMachines(
                        "the logs have messages of entities or services whose handlers this program"
                                + " lacks");
            }
            long lostIndexes = Math.max(0, data.lastEpoch() - view.index());
            RecoveryPlan plan =
                    RecoveryPlan.of(metadata, survivors.nodes(), replicas, indexGap + lostIndexes);
            return decide(plan, data, mayHaveMoved);
        } catch (UnknownCommand unknown) {
            RecoveryRefused refused =
                    RecoveryRefused.needsMachines(String.valueOf(unknown.getMessage()));
            refused.initCause(unknown);
            throw refused;
        }
    }

    /// A recovery would open the vShards (rule S10).
    private void requireOpen() {
        ClosedState closed = ClosedState.in(view);
        if (closed != null) {
            throw new RecoveryRefused(
                    closed.role() == ClusterRole.STANDBY
                            ? "this cluster is a standby, whose data may be between two states:"
                                    + " found a new one, and run `quorate standby follow` there, or"
                                    + " `quorate restore --at latest` if the source is lost too"
                            : "this cluster is handed over to its standby, so a recovery could make"
                                    + " both writable: promote the standby, with --force if it must"
                                    + " be, or restore the archive into a new cluster");
        }
    }

    /// See [RecoveryDecision#ofMetadata].
    public RecoveryDecision decideForMetadata() {
        RecoveryPlan plan = RecoveryPlan.of(metadata, survivors.nodes(), replicas);
        if (!plan.lost().isEmpty() || !plan.steps().isEmpty()) {
            throw new RecoveryRefused(
                    "this needs the directories of all nodes, but lacks those of " + plan.lost());
        }
        LogExtension zero = tail(plan, plan.finding(GroupId.METADATA)).extension();
        return new RecoveryDecision(plan, List.of(), List.of(zero), List.of());
    }

    /// Whether a vShard could have two owners, or none, if the logs were not replayed.
    private boolean hasOwnerChanges() {
        return !view.vshardMoves().rows().isEmpty()
                || RestoreState.in(view.settings()) != null
                || VShardId.all().stream()
                        .anyMatch(vshard ->
                                !view.routing()
                                        .isFirstOwner(
                                                Objects.requireNonNull(
                                                        view.routing().groupOf(vshard)),
                                                vshard))
                || replicas.stream()
                        .flatMap(one -> one.entries(survivors))
                        .anyMatch(entry ->
                                GroupEntry.in(entry) instanceof GroupEntry.Move(ShardChange change)
                                        && !(change instanceof ShardChange.Pause));
    }

    private RecoveryDecision decide(RecoveryPlan plan, SurvivingData data, boolean mayHaveMoved) {
        List<RecoveryDecision.Dropped> dropped =
                replicas.stream()
                        .filter(one -> one.group().compareTo(view.routing().nextGroup()) >= 0)
                        .map(one -> new RecoveryDecision.Dropped(one.group(), one.member()))
                        .toList();
        if (!mayHaveMoved && !dropped.isEmpty()) {
            throw new RecoveryRefused(
                    "the surviving metadata does not know "
                            + dropped.getFirst().group()
                            + ": its split was lost; restore a backup");
        }
        LogTail zero = tail(plan, plan.finding(GroupId.METADATA));
        Map<GroupId, LogTail> tails = new TreeMap<>();
        List<MetadataEntry> entries = new ArrayList<>();
        List<VShardFinding> vshards = asRouted(data);
        List<LockFinding> locks = List.of();
        if (mayHaveMoved) {
            plan.findings().stream()
                    .skip(1)
                    .forEach(found -> tails.put(found.group(), tail(plan, found)));
            LockRepair unlocking = data.lockRepair();
            locks =
                    unlocking.run((group, step) -> {
                        LogTail tail = tails.get(group);
                        if (tail != null) {
                            data.state(group)
                                    .apply(tail.add(Entry.Kind.SESSION_COMMAND, step.encode()));
                        } else {
                            data.applyUnlogged(group, step.encode(), lastMicros());
                        }
                    });
            OwnerRepair repair = new OwnerRepair(view, data, tails, zero.nextIndex());
            vshards = repair.run(unlocking);
            endOperations(entries);
            for (VShardId vshard : repair.reassigned()) {
                entries.add(
                        new RoutingChange.ReassignVShard(
                                vshard,
                                vshards.get(vshard.value()).group(),
                                survivors.nodes().getFirst(),
                                0));
            }
        }
        if (!plan.finding(GroupId.METADATA).isComplete()) {
            allowForLostMetadata(entries);
        }
        // a data group may lack writes although group 0 is complete
        if (!entries.isEmpty() || !plan.findings().stream().allMatch(GroupFinding::isComplete)) {
            entries.add(
                    new MetadataEntry.SetClusterSetting(
                            ArchiveSettings.RECOVERED, Long.toString(lastMicros())));
        }
        if (PastFeature.OUTBOX.isIn(view.version())) {
            entries.add(TaskPause.after("a recovery"));
        }
        if (!entries.isEmpty()) {
            MetadataEntry batch = new MetadataEntry.Batch(entries);
            NodeRemoval.requireAccepted(metadata, zero.nextIndex(), batch);
            zero.add(Entry.Kind.COMMAND, MetadataCodec.encode(batch));
        }
        tails.put(GroupId.METADATA, zero);
        return new RecoveryDecision(
                plan,
                vshards,
                tails.values().stream().map(LogTail::extension).toList(),
                dropped,
                locks);
    }

    /// The data groups of the plan, and those that only the survivors have.
    private List<GroupFinding> dataGroups(RecoveryPlan plan) {
        Stream<GroupFinding> unlisted =
                replicas.stream()
                        .map(SurvivingReplica::group)
                        .distinct()
                        .filter(group -> view.routing().group(group) == null)
                        .map(group ->
                                GroupFinding.of(
                                        group,
                                        replicasOf(group).stream()
                                                .filter(one -> !one.hasLostState())
                                                .toList()));
        return Stream.concat(plan.findings().stream().skip(1), unlisted).toList();
    }

    private List<VShardFinding> asRouted(SurvivingData data) {
        return VShardId.all().stream()
                .map(vshard -> {
                    GroupId group = Objects.requireNonNull(view.routing().groupOf(vshard));
                    return new VShardFinding(vshard, group, data.certainMicros(group), null);
                })
                .toList();
    }

    private LogTail tail(RecoveryPlan plan, GroupFinding found) {
        GroupStep step =
                plan.steps().stream()
                        .filter(one -> one.group().equals(found.group()))
                        .findFirst()
                        .orElse(null);

        GroupInfo info = Objects.requireNonNull(view.routing().group(found.group()));
        return new LogTail(found, step, RecoveryPlan.of(info, replicas), lastMicros());
    }

    private long lastMicros() {
        return replicas.stream()
                .mapToLong(one -> one.stored().log().lastStampMicros())
                .max()
                .orElse(0);
    }

    /// Skips or ends what the lost entries of group 0 may have issued, used or withdrawn.
    private void allowForLostMetadata(List<MetadataEntry> entries) {
        entries.addAll(IssuedNumbers.skipping(view, survivors.nowMicros()));
        entries.addAll(ClientRules.afterLoss(view));
        entries.addAll(TokenRules.afterLoss(view, survivors.nodes()));
        String revived =
                RevivedUsers.of(
                        view.settings(),
                        view.topology().nodes().stream()
                                .anyMatch(node -> !node.clientAddress().isEmpty()));
        // the limit of settings must not prevent a recovery
        if (!revived.isEmpty()
                && view.settings().size() + SETTINGS_ADDED_MAX <= ClusterSettings.COUNT_MAX) {
            entries.add(new MetadataEntry.SetClusterSetting(RevivedUsers.SETTING, revived));
        }
    }

    private void endOperations(List<MetadataEntry> entries) {
        for (VShardMoves.Row move : view.vshardMoves().rows()) {
            entries.add(new VShardMove.Cancel(move.vshard(), move.epoch()));
            entries.add(new VShardMove.Cancelled(move.vshard(), move.epoch()));
        }
        RestoreState restore = RestoreState.in(view.settings());
        if (restore != null) {
            entries.add(restore.at(RestoreState.Stage.CANCELLED).stored());
        }
    }
}
