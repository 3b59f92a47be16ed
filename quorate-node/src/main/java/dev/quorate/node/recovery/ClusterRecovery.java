package dev.quorate.node.recovery;

import dev.quorate.core.ReplicaRecord;
import dev.quorate.core.StoredReplica;
import dev.quorate.metadata.MetadataState;
import dev.quorate.node.config.QuorateConfig.JournalSettings;
import dev.quorate.node.directory.RecoveryMark;
import dev.quorate.raft.Entry;
import dev.quorate.raft.HardState;
import dev.quorate.raft.Restored;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.GroupStep;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.recovery.SurvivingReplica;
import dev.quorate.storage.FileDisk;
import dev.quorate.storage.Journal;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recovers a cluster that lost the majority of a group for ever.
///
/// [#apply] writes the decision to all directories before it changes the first journal, and removes
/// it after the last. Repeated after a crash, it continues with that decision, and writes nothing
/// twice.
public final class ClusterRecovery {
    private static final int ENTRIES_AT_ONCE = 4096;

    private final List<SurvivingNode> nodes;
    private final StoppedMachines machines;
    private final RecoveryPlan plan;
    private final @Nullable RecoveryMark begun;

    private ClusterRecovery(
            List<SurvivingNode> nodes,
            StoppedMachines machines,
            RecoveryPlan plan,
            @Nullable RecoveryMark begun) {
        this.nodes = nodes;
        this.machines = machines;
        this.plan = plan;
        this.begun = begun;
    }

    /// Reads the directories of all surviving nodes and makes a plan. Changes no data.
    ///
    /// @throws RecoveryRefused if the cluster cannot be recovered from them
    public static ClusterRecovery read(List<Path> directories, StoppedMachines machines) {
        List<SurvivingNode> nodes =
                directories.stream().map(root -> new SurvivingNode(root, machines)).toList();
        requireOneCluster(nodes);
        for (SurvivingNode node : nodes) {
            if (Files.exists(node.directory().recovery())) {
                RecoveryMark begun = RecoveryMark.load(node.directory().recovery());
                RecoveryPlan decided = new RecoveryPlan(List.of(), List.of(), begun.steps());
                return new ClusterRecovery(nodes, machines, decided, begun);
            }
        }
        List<SurvivingReplica> replicas =
                nodes.stream().flatMap(node -> node.replicas().stream()).toList();
        RecoveryPlan plan =
                RecoveryPlan.of(
                        metadata(nodes, replicas),
                        nodes.stream().map(node -> node.catalog().self()).toList(),
                        replicas);
        return new ClusterRecovery(nodes, machines, plan, /* begun= */ null);
    }

    /// What remains of each group, and which nodes will be removed; only the steps if an earlier
    /// recovery was interrupted.
    public RecoveryPlan plan() {
        return plan;
    }

    /// Whether an earlier recovery was interrupted, which [#apply] completes.
    public boolean isBegun() {
        return begun != null;
    }

    /// Log time of the last entry of a group that is certainly there, in microseconds since the
    /// epoch; 0 if unknown.
    public long certainMicros(GroupFinding finding) {
        SurvivingReplica best = finding.best();
        return best == null
                ? 0
                : node(best.node()).stampMicros(finding.group(), finding.certainIndex());
    }

    /// Recovers the cluster. Afterwards its nodes can be started.
    ///
    /// @param nowMillis wall clock, which names the copies
    /// @return the copies of the directories before the first change
    public List<Path> apply(long nowMillis) throws IOException {
        ClusterId cluster = nodes.getFirst().catalog().cluster();
        RecoveryMark mark =
                begun == null ? new RecoveryMark(cluster, nowMillis, plan.steps()) : begun;
        for (GroupStep step : mark.steps()) {
            node(step.leader().node());
        }
        for (SurvivingNode node : nodes) {
            mark.save(node.directory().recovery());
        }
        List<Path> copies = new ArrayList<>();
        for (SurvivingNode node : nodes) {
            copies.add(DirectoryCopy.make(node.directory().root(), mark.decidedMillis()));
        }
        for (SurvivingNode node : nodes) {
            change(node, mark.steps());
        }
        for (SurvivingNode node : nodes) {
            RecoveryMark.delete(node.directory().recovery());
        }
        return copies;
    }

    private void change(SurvivingNode node, List<GroupStep> steps) {
        NodeId self = node.catalog().self();
        for (GroupStep step : steps) {
            // the node may have had an earlier replica of a group that is lost
            if (step.isNew()
                    && step.leader().node().equals(self)
                    && !step.group().equals(GroupId.METADATA)) {
                machines.discard(node.config(), step.group());
            }
        }
        JournalSettings settings = node.config().journal();
        try (FileDisk disk = FileDisk.open(node.directory().journal(), settings.quotaBytes());
                Journal journal =
                        Journal.open(disk, settings.options(node.catalog().cluster(), self))) {
            for (GroupStep step : steps) {
                if (step.leader().node().equals(self)) {
                    write(journal, step);
                }
            }
        }
    }

    public static void write(Journal journal, GroupStep step) {
        GroupId group = step.group();
        ReplicaId hosted = journal.hosted(group);
        boolean isCreated = step.isNew() && !step.leader().replica().equals(hosted);
        if (isCreated) {
            if (hosted != null) {
                journal.destroy(group, hosted); // the group had removed it
            }
            journal.create(
                    new ReplicaRecord(group, step.leader().replica(), List.of(step.leader())));
            journal.commit();
        }
        // the journal has recovered the log of the earlier replica
        Restored log = isCreated ? Restored.NOTHING : recovered(journal, group);
        LogPosition last =
                log.terms().isEmpty()
                        ? log.compacted()
                        : new LogPosition(log.terms().getLast().term(), log.lastIndex());
        long stampMicros = log.lastStampMicros();
        HardState state =
                new HardState(
                        Math.max(step.configured().term(), log.hardState().term()),
                        null,
                        log.hardState().promisedNanos());
        List<Entry> entries = step.after(last, stampMicros, ENTRIES_AT_ONCE);
        while (!entries.isEmpty()) {
            journal.append(group, state, entries);
            journal.commit();
            last = entries.getLast().position();
            stampMicros = entries.getLast().stampMicros();
            entries = step.after(last, stampMicros, ENTRIES_AT_ONCE);
        }
    }

    private static Restored recovered(Journal journal, GroupId group) {
        return journal.recovered().stream()
                .filter(stored -> stored.replica().group().equals(group))
                .map(StoredReplica::log)
                .findFirst()
                .orElse(Restored.NOTHING);
    }

    /// Group 0's state according to the best surviving log.
    private static MetadataState metadata(
            List<SurvivingNode> nodes, List<SurvivingReplica> replicas) {
        List<SurvivingReplica> zero =
                replicas.stream().filter(one -> one.group().equals(GroupId.METADATA)).toList();
        SurvivingReplica best = GroupFinding.of(GroupId.METADATA, zero).best();
        if (best == null) {
            throw new RecoveryRefused(
                    "none of these directories has a usable replica of the metadata (group 0);"
                            + " add the directory of another surviving node, or restore a backup");
        }
        return node(nodes, best.node()).metadata();
    }

    private static void requireOneCluster(List<SurvivingNode> nodes) {
        Set<NodeId> seen = new HashSet<>();
        ClusterId cluster = nodes.getFirst().catalog().cluster();
        for (SurvivingNode node : nodes) {
            if (!node.catalog().cluster().equals(cluster) || !seen.add(node.catalog().self())) {
                throw new RecoveryRefused(
                        node.directory().root()
                                + " belongs to another cluster or to the same node as another"
                                + " directory: name one directory for each surviving node");
            }
        }
    }

    private SurvivingNode node(NodeId id) {
        return node(nodes, id);
    }

    private static SurvivingNode node(List<SurvivingNode> nodes, NodeId id) {
        return nodes.stream()
                .filter(node -> node.catalog().self().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new RecoveryRefused(
                                "the directory of "
                                        + id
                                        + " is missing: name the directories of all surviving"
                                        + " nodes"));
    }
}
