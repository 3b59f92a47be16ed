package dev.quorate.internal.recovery;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.Identities;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataEntry.DenyNode;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RoutingChange.ReportConfiguration;
import dev.quorate.metadata.RoutingChange.ReportQuarantine;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.recovery.GroupStep;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The entry of group 0 that removes all lost nodes: their keys are revoked, and the groups consist
/// of survivors.
public final class NodeRemoval {

    private final MetadataView view;
    private final List<NodeId> lost;
    private final Map<GroupId, GroupStep> steps;
    private final long nextReplicaId;

    /// @param nextReplicaId greater than the id of every surviving replica; group 0's own counter
    ///   may have gone back
    public NodeRemoval(
            MetadataView view,
            List<NodeId> lost,
            Map<GroupId, GroupStep> steps,
            long nextReplicaId) {
        this.view = view;
        this.lost = lost;
        this.steps = steps;
        this.nextReplicaId = nextReplicaId;
    }

    public MetadataEntry entry() {
        List<MetadataEntry> entries = new ArrayList<>();
        for (NodeId node : lost) {
            entries.add(
                    new DenyNode(
                            node, Identities.RECOVERY_REASON, List.of(), DenyNode.Care.FORCED));
        }
        boolean areFree = true;
        for (GroupInfo info : view.routing().groups()) {
            GroupStep step = steps.get(info.id());
            if (step != null) {
                replace(info, step, entries);
                if (info.id().equals(GroupId.METADATA)) {
                    issue(entries);
                }
            } else {
                areFree &= lost.stream().noneMatch(info::involves);
            }
        }
        for (NodeId node : lost) {
            leave(view.topology().node(node), areFree, entries);
        }
        return new MetadataEntry.Batch(entries);
    }

    /// Issues the replica ids that the lost part of the log had issued: to the survivors that have
    /// them, and the others to no replica.
    private void issue(List<MetadataEntry> entries) {
        MetadataEntry.SetPlacement zero = (MetadataEntry.SetPlacement) entries.get(lost.size());
        Map<Long, GroupStep> owners = new HashMap<>();
        for (GroupStep step : steps.values()) {
            step.next().everyone().forEach(member -> owners.put(member.replica().value(), step));
        }
        for (long id = view.nextReplicaId(); id < nextReplicaId; id++) {
            ReplicaId replica = new ReplicaId(id);
            GroupStep owner = owners.get(id);
            GroupInfo info = owner == null ? null : view.routing().group(owner.group());
            Member member = owner == null ? null : owner.next().member(replica);
            if (info == null || member == null) {
                List<Member> listeners = new ArrayList<>(zero.listeners());
                listeners.add(new Member(view.topology().nodes().getFirst().id(), replica));
                entries.add(
                        new MetadataEntry.SetPlacement(zero.group(), zero.members(), listeners));
                entries.add(zero);
            } else {
                vacate(info, member, entries);
                List<Member> members = new ArrayList<>(info.members());
                members.removeIf(other -> other.node().equals(member.node()));
                members.add(member);
                entries.add(new MetadataEntry.SetPlacement(info.id(), members));
            }
        }
    }

    /// Reports that an earlier replica on the member's node is lost, so that this one can take its
    /// place.
    private static void vacate(GroupInfo info, Member member, List<MetadataEntry> entries) {
        Set<Member> known = new LinkedHashSet<>(info.configuration().all());
        known.addAll(info.members());
        known.addAll(info.listeners());
        for (Member other : known) {
            if (other.node().equals(member.node()) && !other.equals(member)) {
                entries.add(new ReportQuarantine(info.id(), other));
            }
        }
    }

    private static void replace(GroupInfo info, GroupStep step, List<MetadataEntry> entries) {
        List<Member> members = new ArrayList<>();
        List<Member> listeners = new ArrayList<>();
        members.add(step.leader());
        if (step.isNew()) {
            vacate(info, step.leader(), entries);
        }
        for (Member learner : step.next().learners()) {
            (info.listeners().contains(learner) ? listeners : members).add(learner);
        }
        entries.add(new MetadataEntry.SetPlacement(info.id(), members, listeners));
        entries.add(
                new ReportConfiguration(
                        info.id(),
                        step.configured().index(),
                        step.next().voters(),
                        List.of(),
                        step.next().learners()));
    }

    /// Adds the changes of state up to the removal. While a group still lists the node, the cluster
    /// itself completes them later.
    private static void leave(
            @Nullable NodeInfo node, boolean isFree, List<MetadataEntry> entries) {
        if (node == null) {
            return;
        }
        if (node.state() != NodeState.DECOMMISSIONED) {
            entries.add(new TopologyChange.StartDecommission(node.id()));
        }
        if (isFree) {
            entries.add(new TopologyChange.FinishDecommission(node.id()));
            entries.add(new TopologyChange.Leave(node.id()));
        }
    }

    /// Checks that the entry will take effect.
    public static void requireAccepted(MetadataState metadata, long index, MetadataEntry entry) {
        MetadataOutcome outcome =
                metadata.apply(index, metadata.view().stampMicros() + 1, entry).outcome();
        if (outcome instanceof MetadataOutcome.Rejected(var _, String sentence)) {
            throw new RecoveryRefused("the metadata does not allow this recovery: " + sentence);
        }
    }
}
