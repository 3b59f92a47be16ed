package dev.quorate.recovery;

import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.recovery.NodeRemoval;
import dev.quorate.internal.recovery.SurvivingReplica;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.recovery.GroupFinding.State;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// How a cluster continues with its surviving nodes alone.
///
/// Each group without a majority gets its best surviving replica as the only voter. An entry of
/// group 0 removes the lost nodes and revokes their keys for ever.
///
/// @param findings what remains of each group, by group id
/// @param lost the nodes that are removed
/// @param steps the entries to write; none if every group can elect a leader
public record RecoveryPlan(List<GroupFinding> findings, List<NodeId> lost, List<GroupStep> steps) {
    /// Added to the highest term that a survivor knows: lost replicas may have used later ones.
    private static final long TERM_GAP = 1000;

    /// Number of entries without content in group 0, where indexes serve as epochs and fencing
    /// tokens: lost entries may have used them.
    public static final long INDEX_GAP = 1 << 16;

    public RecoveryPlan {
        findings = List.copyOf(findings);
        lost = List.copyOf(lost);
        steps = List.copyOf(steps);
    }

    /// Examines all groups.
    ///
    /// @param metadata group 0's state after the last entry of its best surviving log
    public static RecoveryPlan of(
            MetadataState metadata, List<NodeId> nodes, List<SurvivingReplica> survivors) {
        return of(metadata, nodes, survivors, INDEX_GAP);
    }

    public static RecoveryPlan of(
            MetadataState metadata,
            List<NodeId> nodes,
            List<SurvivingReplica> survivors,
            long indexGap) {
        MetadataView view = metadata.view();
        if (!view.founded()) {
            throw new RecoveryRefused(
                    "the survivors do not know their cluster: it was never founded, or the part of"
                            + " group 0's log that founds it is lost");
        }
        List<NodeId> lost =
                view.topology().nodes().stream()
                        .map(NodeInfo::id)
                        .filter(node -> !nodes.contains(node))
                        .toList();
        requireKnown(view, nodes, survivors);
        TreeMap<GroupId, GroupFinding> findings = new TreeMap<>();
        for (GroupInfo info : view.routing().groups()) {
            findings.put(info.id(), GroupFinding.of(info.id(), of(info, survivors)));
        }
        RecoveryPlan plan = new RecoveryPlan(List.copyOf(findings.values()), lost, List.of());
        boolean isNeeded =
                findings.values().stream().anyMatch(found -> found.state() != State.AVAILABLE);
        return isNeeded
                ? new RecoveryPlan(
                        plan.findings, lost, plan.steps(metadata, nodes, survivors, indexGap))
                : plan;
    }

    /// What remains of a group.
    public GroupFinding finding(GroupId group) {
        return findings.stream().filter(one -> one.group().equals(group)).findFirst().orElseThrow();
    }

    private List<GroupStep> steps(
            MetadataState metadata,
            List<NodeId> nodes,
            List<SurvivingReplica> survivors,
            long indexGap) {
        MetadataView view = metadata.view();
        boolean zeroIsAvailable = finding(GroupId.METADATA).state() == State.AVAILABLE;
        requireUsable(view, zeroIsAvailable);
        TreeMap<GroupId, GroupStep> steps = new TreeMap<>();
        long firstNew =
                survivors.stream()
                        .mapToLong(one -> one.member().replica().value() + 1)
                        .reduce(view.nextReplicaId(), Math::max);
        long nextReplica = firstNew;
        for (GroupFinding found : findings) {
            GroupInfo info = view.routing().group(found.group());
            if (info == null || found.state() == State.AVAILABLE) {
                continue;
            }
            if (found.state() == State.LOST) {
                NodeId host = nodes.get((int) (found.group().value() % nodes.size()));
                Member member = new Member(host, new ReplicaId(nextReplica++));
                steps.put(info.id(), empty(info, member));
            } else {
                steps.put(info.id(), step(view, found, of(info, survivors), indexGap));
            }
        }
        steps.values().forEach(step -> requireVoter(view, step.leader().node()));
        if (!zeroIsAvailable) {
            steps.computeIfPresent(
                    GroupId.METADATA, (_, zero) -> withRemoval(zero, metadata, steps, firstNew));
        }
        return List.copyOf(steps.values());
    }

    private static void requireVoter(MetadataView view, NodeId node) {
        if (Objects.requireNonNull(view.topology().node(node)).isObserver()) {
            throw new RecoveryRefused(
                    node
                            + " is an observer, and would become a voter: repeat this without its"
                            + " directory, and let the node join again with an empty one");
        }
    }

    private void requireUsable(MetadataView view, boolean zeroIsAvailable) {
        for (GroupFinding found : findings) {
            if (found.state() == State.INSTALLING) {
                throw RecoveryRefused.installing(found.group());
            }
        }
        List<NodeId> trusted = lost.stream().filter(node -> !view.isRevoked(node)).toList();
        if (zeroIsAvailable && !trusted.isEmpty()) {
            throw new RecoveryRefused(
                    "the metadata still has its majority: start the surviving nodes, remove the"
                            + " lost ones with `quorate nodes remove NODE --force` ("
                            + trusted
                            + "), stop all nodes, and repeat this");
        }
        if (zeroIsAvailable && findings.stream().anyMatch(found -> found.state() == State.LOST)) {
            throw new RecoveryRefused(
                    "a group has lost all its replicas while the metadata still has its majority:"
                            + " this cannot be recovered yet; restore a backup");
        }
    }

    /// Checks that the survivors have their states, and that the metadata knows their nodes, which
    /// may have been added in the lost part of its log.
    private static void requireKnown(
            MetadataView view, List<NodeId> nodes, List<SurvivingReplica> survivors) {
        for (NodeId node : nodes) {
            if (view.topology().node(node) == null) {
                throw new RecoveryRefused(
                        "the surviving metadata does not know "
                                + node
                                + ": repeat this without its directory, and let the node join again"
                                + " with an empty one");
            }
        }
        for (SurvivingReplica one : survivors) {
            GroupInfo info = view.routing().group(one.group());
            if (info != null && !info.isGone(one.member().replica()) && one.hasLostState()) {
                throw RecoveryRefused.needsMachines(
                        "the state of "
                                + one.group()
                                + " on "
                                + one.node()
                                + " is missing or older than its log: copy the whole directory of"
                                + " that node, with data/ and states/, or repeat this without it");
            }
        }
    }

    /// The step for a group of which a replica has survived. Other survivors receive the log again
    /// as learners and become voters later.
    private static GroupStep step(
            MetadataView view,
            GroupFinding found,
            List<SurvivingReplica> survivors,
            long indexGap) {
        GroupInfo info = Objects.requireNonNull(view.routing().group(found.group()));
        SurvivingReplica best = Objects.requireNonNull(found.best());
        List<Member> learners = new ArrayList<>();

        for (SurvivingReplica one : survivors) {

            boolean belongs =
                    info.involves(one.member())
                            || one.member().replica().value() >= view.nextReplicaId();
            if (!one.member().equals(best.member()) && belongs) {
                learners.add(one.member());
            }
        }
        boolean leavesGap =
                found.group().equals(GroupId.METADATA) && found.state() == State.INCOMPLETE;
        long index = Math.max(best.last().index(), info.configIndex()) + (leavesGap ? indexGap : 1);
        return new GroupStep(
                info.id(),
                best.member(),
                /* isNew= */ false,
                new LogPosition(unusedTerm(survivors), index),
                new Configuration(List.of(best.member()), List.of(), learners),
                Bytes.EMPTY);
    }

    /// The step for a group of which nothing is left: an empty replica.
    private static GroupStep empty(GroupInfo info, Member member) {
        return new GroupStep(
                info.id(),
                member,
                /* isNew= */ true,
                new LogPosition(TERM_GAP, info.configIndex() + 1),
                Configuration.of(List.of(member)),
                Bytes.EMPTY);
    }

    /// Adds the entry that removes the lost nodes, and checks that it will be accepted.
    private GroupStep withRemoval(
            GroupStep zero,
            MetadataState metadata,
            Map<GroupId, GroupStep> steps,
            long nextReplicaId) {
        MetadataEntry removal =
                new NodeRemoval(metadata.view(), lost, steps, nextReplicaId).entry();
        GroupStep complete =
                new GroupStep(
                        zero.group(),
                        zero.leader(),
                        zero.isNew(),
                        zero.configured(),
                        zero.next(),
                        MetadataCodec.encode(removal));
        NodeRemoval.requireAccepted(metadata, complete.end().index(), removal);
        return complete;
    }

    /// The group's surviving replicas, without those that it has removed: their ids are spent.
    public static List<SurvivingReplica> of(GroupInfo info, List<SurvivingReplica> survivors) {
        return survivors.stream()
                .filter(one ->
                        one.group().equals(info.id()) && !info.isGone(one.member().replica()))
                .toList();
    }

    /// A term that no replica of the group has used.
    public static long unusedTerm(List<SurvivingReplica> survivors) {
        return TERM_GAP
                + survivors.stream()
                        .mapToLong(one ->
                                Math.max(one.stored().log().hardState().term(), one.last().term()))
                        .max()
                        .orElse(0);
    }
}
