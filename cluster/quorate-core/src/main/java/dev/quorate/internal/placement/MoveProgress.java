package dev.quorate.internal.placement;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.MigrationPayload;
import dev.quorate.metadata.MigrationPhase;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What the leader of a group records in group 0 before it changes the group's members again: its
/// configuration, removed members, and the checkpoints of a move. It has no memory, so a new leader
/// resumes from the last checkpoint.
///
/// @param group the record in `view`
/// @param current the configuration that the group has committed
/// @param leader the replica that leads in `term`
/// @param caughtUp learners that have caught up and answer
public record MoveProgress(
        MetadataView view,
        GroupInfo group,
        GroupInfo.Configuration current,
        Member leader,
        long term,
        List<Member> caughtUp) {

    /// The entry to propose; null if group 0 has everything.
    public @Nullable MetadataEntry report() {
        List<MetadataEntry> entries = new ArrayList<>();
        if (current.index() > group.configIndex()) {
            entries.add(
                    new RoutingChange.ReportConfiguration(
                            group.id(),
                            current.index(),
                            current.voters(),
                            current.outgoing(),
                            current.learners()));
        }
        if (view.version() >= MigrationStateTable.VERSION && !isOutdated()) {
            addRemovals(entries);
            addCheckpoints(entries);
        }
        return switch (entries.size()) {
            case 0 -> null;
            case 1 -> entries.getFirst();
            default -> new MetadataEntry.Batch(entries);
        };
    }

    /// Whether group 0 knows a later configuration. A higher index alone does not show that: a
    /// leader that no longer has the configuration's entry reports where its log begins.
    private boolean isOutdated() {
        GroupInfo.Configuration recorded = group.configuration();
        return current.index() < recorded.index()
                && !(current.voters().equals(recorded.voters())
                        && current.outgoing().equals(recorded.outgoing())
                        && current.learners().equals(recorded.learners()));
    }

    /// The learners that may become voters. The target of a move needs a checkpoint that says so:
    /// until then an abort only has to remove a learner.
    public List<Member> promotable() {
        MigrationStateTable.Row row = view.migrations().rowOf(group.id());
        if (row == null
                || view.version() < MigrationStateTable.VERSION
                || (!row.failed() && row.phase().compareTo(swapPhase()) >= 0)) {
            return caughtUp;
        }
        return caughtUp.stream().filter(one -> !one.node().equals(row.origin().target())).toList();
    }

    private MigrationPhase swapPhase() {
        return group.members().contains(leader)
                ? MigrationPhase.PROMOTE_LEARNER
                : MigrationPhase.LEADERSHIP_TRANSFER;
    }

    private void addRemovals(List<MetadataEntry> entries) {
        Set<NodeId> removed = new TreeSet<>();
        group.configuration().all().forEach(member -> removed.add(member.node()));
        current.all().forEach(member -> removed.remove(member.node()));
        removed.forEach(node ->
                entries.add(new RoutingChange.RemoveMember(group.id(), node, current.index())));
    }

    private void addCheckpoints(List<MetadataEntry> entries) {
        MigrationStateTable.Row row = view.migrations().rowOf(group.id());
        Member target = row == null ? null : group.memberOn(row.origin().target());
        if (row == null || target == null || row.failed()) {
            return;
        }
        MigrationPhase reached = reached(target);
        if (reached == MigrationPhase.COMPLETE
                && row.phase() == MigrationPhase.LEADERSHIP_TRANSFER) {
            entries.add(new RoutingChange.LeadershipTransfer(group.id(), leader.node(), term));
        }
        // a recovery may have lowered the group's term
        int attempt = Math.clamp(term, row.attempt(), Integer.MAX_VALUE);
        for (MigrationPhase phase : MigrationPhase.values()) {
            boolean isDue = phase.compareTo(row.phase()) > 0 && phase.compareTo(reached) <= 0;
            if (isDue && (phase != MigrationPhase.LEADERSHIP_TRANSFER || phase == reached)) {
                entries.add(
                        MigrationChange.Checkpoint.of(
                                row.id(), attempt, payload(phase, row.origin())));
            }
        }
    }

    private MigrationPhase reached(Member target) {
        boolean votes = current.voters().contains(target);
        if (votes && !current.isJoint() && current.voters().contains(leader)) {
            return MigrationPhase.COMPLETE;
        }
        if (votes || caughtUp.contains(target)) {
            return swapPhase();
        }
        return current.learners().contains(target)
                ? MigrationPhase.CATCH_UP
                : MigrationPhase.ADD_LEARNER;
    }

    private MigrationPayload payload(MigrationPhase phase, MigrationPayload.AddLearner origin) {
        VShardId vshard = origin.vshard();
        return switch (phase) {
            case ADD_LEARNER -> origin;
            case CATCH_UP -> new MigrationPayload.CatchUp(vshard, current.index());
            case PROMOTE_LEARNER ->
                    new MigrationPayload.PromoteLearner(vshard, origin.target(), group.id());
            case LEADERSHIP_TRANSFER ->
                    new MigrationPayload.LeadershipTransfer(
                            vshard,
                            current.voters().stream()
                                    .anyMatch(one -> one.node().equals(origin.target())),
                            group.members().getFirst().node(),
                            group.id());
            case CUTOVER -> new MigrationPayload.Cutover(vshard, leader.node(), group.id());
            case COMPLETE ->
                    new MigrationPayload.Complete(
                            vshard, /* actualPauseMicros= */ 0, /* ghostInstalled= */ false);
        };
    }
}
