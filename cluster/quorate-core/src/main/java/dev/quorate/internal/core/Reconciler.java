package dev.quorate.internal.core;

import dev.quorate.check.Repair;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.placement.MoveProgress;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Raft;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Moves the groups led here towards the members that group 0 assigns, one step per heartbeat, and
/// reports their progress and this node's quarantined replicas to group 0.
final class Reconciler {
    /// A group that matches group 0 and has reported so. Its heartbeats, which are many, need no
    /// further check until one of the two objects is replaced.
    private record Settled(GroupInfo info, Configuration configuration) {
        @SuppressWarnings("ReferenceEquality") // equal ones that are not the same only cost time
        boolean isUnchanged(GroupInfo known, Configuration current) {
            return info == known && configuration == current;
        }
    }

    private final MetadataGroup metadata;
    private final MetadataReports reports;
    private final Quarantine quarantine;
    private final Requests requests;
    private final Turn turn;
    private final Map<GroupId, Settled> settled = new HashMap<>();

    /// @param requests sends the reports
    Reconciler(
            MetadataGroup metadata,
            MetadataReports reports,
            Quarantine quarantine,
            Requests requests,
            Turn turn) {
        this.metadata = metadata;
        this.reports = reports;
        this.quarantine = quarantine;
        this.requests = requests;
        this.turn = turn;
    }

    /// Sends the reports that are due about replicas in quarantine.
    void reportLost() {
        quarantine.reports(metadata.view()).forEach(this::report);
    }

    /// Called at each heartbeat of a group.
    void beat(GroupReplica group) {
        GroupInfo info = metadata.view().routing().group(group.id());
        Raft raft = group.raft();
        if (info == null || !raft.isLeader() || !raft.configurationIsCommitted()) {
            return;
        }
        Configuration current = raft.configuration();
        Settled last = settled.get(group.id());
        if (last != null && last.isUnchanged(info, current)) {
            return;
        }
        if (group.id().equals(GroupId.METADATA) && group.reads().appliedTerm() != raft.term()) {
            return; // changes of an earlier leader may not be applied yet and would be undone
        }
        List<Member> answering = raft.answering(turn.now());
        MoveProgress progress = progress(group, info, answering);
        report(reports.progress(group.id(), progress.report()));
        if (info.configIndex() < raft.configurationIndex()) {
            // A change waits until group 0 shows this very configuration: an older view may request
            // what is long done, and a newer one may have released a node that the change would
            // name again.

            return;
        }
        if (MembershipPlan.isSettled(info, current)) {
            if (progress.report() == null) {
                settled.put(group.id(), new Settled(info, current));
            }
            return;
        }
        Repair repair = new CheckTable(metadata.view()).repair(group.id());
        if (group.awaitsRepair() || (repair != null && repair.needsSource())) {
            return; // a change could remove the only replica with a usable state
        }
        MembershipPlan.Step next =
                MembershipPlan.next(info, current, progress.promotable(), answering);
        if (next != null) {
            group.step(
                    new RaftInput.ChangeMembers(
                            Requests.NODE_ITSELF, next.voters(), next.learners()));
        }
    }

    private MoveProgress progress(GroupReplica group, GroupInfo info, List<Member> answering) {
        Raft raft = group.raft();
        Configuration current = raft.configuration();
        return new MoveProgress(
                metadata.view(),
                info,
                new GroupInfo.Configuration(
                        raft.configurationIndex(),
                        current.voters(),
                        current.outgoing(),
                        current.learners()),
                Objects.requireNonNull(raft.leader()),
                raft.term(),
                // a member that does not answer keeps counting as caught up while the log does not
                // grow
                raft.promotable().stream().filter(answering::contains).toList());
    }

    /// A transfer that was requested on this node has succeeded.
    void transferred(RoutingChange.LeadershipTransfer transfer) {
        if (metadata.view().version() >= MigrationStateTable.VERSION) {
            reports.transferred(transfer);
        }
    }

    /// Sends the reports that are due about transfers.
    void reportTransfers() {
        reports.transfers(metadata.view()).forEach(this::report);
    }

    /// Whether a group is led here and has the members that group 0 assigns.
    boolean isSettled(GroupReplica group) {
        GroupInfo info = metadata.view().routing().group(group.id());
        Settled last = settled.get(group.id());
        return info != null
                && last != null
                && group.raft().isLeader()
                && last.isUnchanged(info, group.raft().configuration());
    }

    private void report(@Nullable Bytes entry) {
        if (entry != null) {
            requests.accept(null, Requests.NODE_ITSELF, reports.request(entry));
        }
    }
}
