package dev.quorate.internal.metadata.rules;

import static dev.quorate.metadata.MetadataOutcome.Code.ILLEGAL_EDGE;
import static dev.quorate.metadata.MetadataOutcome.Code.INVALID;
import static dev.quorate.metadata.MetadataOutcome.Code.LIMIT_REACHED;
import static dev.quorate.metadata.MetadataOutcome.Code.NOT_A_MEMBER;
import static dev.quorate.metadata.MetadataOutcome.Code.NOT_NEXT_ID;
import static dev.quorate.metadata.MetadataOutcome.Code.REPLICA_GONE;
import static dev.quorate.metadata.MetadataOutcome.Code.STALE;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_GROUP;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_NODE;

import dev.quorate.metadata.Decision;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rules for placements and for the reports of groups.
final class RoutingRules {
    private RoutingRules() {}

    static MetadataOutcome apply(MetadataDraft draft, RoutingChange change) {
        return switch (change) {
            case RoutingChange.ReassignVShard reassign -> reassign(draft, reassign);
            case RoutingChange.LeadershipTransfer transfer -> transfer(draft, transfer);
            case RoutingChange.RemoveMember remove -> remove(draft, remove);
            case RoutingChange.ReportConfiguration report -> report(draft, report);
            case RoutingChange.ReportQuarantine report -> quarantine(draft, report);
        };
    }

    static MetadataOutcome place(MetadataDraft draft, MetadataEntry.SetPlacement placement) {
        GroupId id = placement.group();
        GroupInfo known = draft.routing.group(id);
        GroupId next = draft.routing.nextGroup();
        if (known == null && !id.equals(next)) {
            return new Rejected(NOT_NEXT_ID, "the next group is " + next + ", not " + id);
        }
        String full = known == null ? draft.routing.whyFull(draft.version) : null;
        if (full != null) {
            return new Rejected(LIMIT_REACHED, full);
        }
        List<Member> members = placement.members();
        List<Member> listeners = placement.listeners();
        if (!listeners.isEmpty() && !id.equals(GroupId.METADATA)) {
            return new Rejected(INVALID, id + ": only g0 has permanent learners");
        }
        List<Member> all = new ArrayList<>(members);
        all.addAll(listeners);
        long nextReplicaId = draft.nextReplicaId;
        for (Member member : all) {
            if (known != null && known.isGone(member.replica())) {
                return new Rejected(
                        REPLICA_GONE,
                        id + ": " + member.replica() + " was removed; its id is never used again");
            }
            boolean isNew = known == null || !known.involves(member);
            Rejected refusal = null;
            if (isNew) {
                refusal = occupiedRefusal(known, member);
                if (refusal == null) {
                    refusal = numberRefusal(id, member, nextReplicaId);
                }
                nextReplicaId++;
            }
            if (refusal == null && (isNew || isPromoted(known, member, members))) {
                refusal = stateRefusal(draft, id, member, listeners.contains(member));
            }
            if (refusal != null) {
                return refusal;
            }
        }
        draft.nextReplicaId = nextReplicaId;
        if (known == null) {
            GroupInfo founded = GroupInfo.founded(id, members, listeners, draft.index);
            draft.routing = draft.routing.with(founded);
        } else if (!known.members().equals(members) || !known.listeners().equals(listeners)) {
            draft.routing =
                    draft.routing.with(known.withPlacement(members, listeners, draft.index));
            if (members.size() != known.members().size() || !members.containsAll(known.members())) {
                MigrationRules.supersede(draft, id, "the group has another placement");
            }
        }
        return MetadataDraft.APPLIED;
    }

    /// Checks that the node has no other replica of the group: only one that has lost its data can
    /// be replaced there (rule R7).
    private static @Nullable Rejected occupiedRefusal(@Nullable GroupInfo known, Member member) {
        if (known == null) {
            return null;
        }
        List<Member> existing = new ArrayList<>(known.configuration().all());
        existing.addAll(known.members());
        existing.addAll(known.listeners());
        for (Member other : existing) {
            if (other.node().equals(member.node()) && !known.isQuarantined(other.replica())) {
                return new Rejected(
                        INVALID,
                        "%s holds %s of %s: a node has at most one replica of a group"
                                .formatted(member.node(), other.replica(), known.id()));
            }
        }
        return null;
    }

    /// Whether a permanent learner becomes a member.
    private static boolean isPromoted(
            @Nullable GroupInfo known, Member member, List<Member> members) {
        return known != null && known.listeners().contains(member) && members.contains(member);
    }

    private static @Nullable Rejected numberRefusal(
            GroupId group, Member member, long nextReplicaId) {
        if (member.replica().value() != nextReplicaId) {
            return new Rejected(
                    NOT_NEXT_ID,
                    "the next replica is r"
                            + nextReplicaId
                            + ", so "
                            + group
                            + " on "
                            + member.node()
                            + " cannot be "
                            + member.replica());
        }
        return null;
    }

    /// Checks the node's state. A node that has just joined may only be a learner of group 0.
    private static @Nullable Rejected stateRefusal(
            MetadataDraft draft, GroupId group, Member member, boolean isLearner) {
        NodeInfo node = draft.topology.node(member.node());
        if (node == null) {
            return new Rejected(
                    UNKNOWN_NODE,
                    member.node() + " is not part of the cluster: cannot hold " + group);
        }
        if (isLearner && node.state() == NodeState.JOINING) {
            return null;
        }
        return switch (node.state()) {
            case LEARNER, ACTIVE -> null;
            case JOINING, DRAINING, DECOMMISSIONED, REMOVED ->
                    new Rejected(
                            ILLEGAL_EDGE,
                            node.id()
                                    + " is "
                                    + node.state()
                                    + ": it takes no new replica of "
                                    + group);
        };
    }

    private static MetadataOutcome reassign(
            MetadataDraft draft, RoutingChange.ReassignVShard change) {
        GroupId group = change.group();
        if (group.equals(GroupId.METADATA)) {
            return new Rejected(INVALID, "g0 holds metadata and owns no vShard");
        }
        if (draft.routing.group(group) == null) {
            return unknownGroup(group);
        }
        if (change.epoch() > draft.index) {
            return new Rejected(
                    INVALID,
                    change.vshard()
                            + ": epoch "
                            + change.epoch()
                            + " lies beyond entry "
                            + draft.index);
        }
        long epoch = change.epoch() == 0 ? draft.index : change.epoch();
        long known = draft.routing.epochOf(change.vshard());
        boolean same = group.equals(draft.routing.groupOf(change.vshard()));
        if (same && epoch == known) {
            return MetadataDraft.APPLIED;
        }
        // several changes in one batch have the same index; the last one applies
        if (epoch < known || (epoch == known && change.epoch() != 0)) {
            return new Rejected(
                    STALE,
                    change.vshard()
                            + " has had its owner since epoch "
                            + known
                            + "; "
                            + epoch
                            + " is not newer");
        }
        Rejected refusal = VShardMoveRules.reportRefusal(draft, change, epoch);
        if (refusal != null) {
            return refusal;
        }
        if (draft.vshardMoves.row(change.vshard()) != null) {
            draft.decisions =
                    draft.decisions.withArrival(change.vshard(), group, change.pauseMicros());
        }
        draft.routing = draft.routing.with(change.vshard(), group, epoch);
        draft.vshardMoves = draft.vshardMoves.without(change.vshard());
        return MetadataDraft.APPLIED;
    }

    private static MetadataOutcome transfer(
            MetadataDraft draft, RoutingChange.LeadershipTransfer change) {
        GroupInfo group = draft.routing.group(change.group());
        if (group == null) {
            return unknownGroup(change.group());
        }
        draft.explain(Decision.of(change));
        return group.involves(change.leader())
                ? MetadataDraft.APPLIED
                : new Rejected(
                        NOT_A_MEMBER,
                        change.leader()
                                + " holds no replica of "
                                + group.id()
                                + " and cannot lead it");
    }

    private static MetadataOutcome remove(MetadataDraft draft, RoutingChange.RemoveMember change) {
        GroupInfo group = draft.routing.group(change.group());
        if (group == null) {
            return unknownGroup(change.group());
        }
        draft.explain(
                Decision.onReplicas(
                        group.id(),
                        List.of(change.node()),
                        "the member on "
                                + change.node()
                                + " was removed by entry "
                                + change.configIndex()
                                + " of the group"));
        List<Member> voters = without(group.voters(), change.node());
        List<Member> outgoing = without(group.configuration().outgoing(), change.node());
        List<Member> learners = without(group.learners(), change.node());
        long configIndex = Math.max(group.configIndex(), change.configIndex());
        var next = new GroupInfo.Configuration(configIndex, voters, outgoing, learners);
        if (next.all().equals(group.configuration().all())) {
            return MetadataDraft.APPLIED;
        }
        if (change.configIndex() != 0 && change.configIndex() <= group.configIndex()) {
            return stale(group, change.configIndex());
        }
        if (voters.isEmpty()) {
            return new Rejected(
                    INVALID, group.id() + " would have no voter without " + change.node());
        }
        draft.routing = draft.routing.with(group.withConfiguration(next, draft.index));
        return MetadataDraft.APPLIED;
    }

    private static MetadataOutcome report(
            MetadataDraft draft, RoutingChange.ReportConfiguration change) {
        GroupInfo group = draft.routing.group(change.group());
        if (group == null) {
            return unknownGroup(change.group());
        }
        var next =
                new GroupInfo.Configuration(
                        change.configIndex(),
                        change.voters(),
                        change.outgoing(),
                        change.learners());
        if (next.equals(group.configuration())) {
            return MetadataDraft.APPLIED;
        }
        if (change.configIndex() <= group.configIndex()) {
            return stale(group, change.configIndex());
        }
        for (Member member : next.all()) {
            Rejected refusal = reportRefusal(draft, group, member);
            if (refusal != null) {
                return refusal;
            }
            if (next.voters().contains(member) && next.learners().contains(member)) {
                return new Rejected(
                        INVALID, group.id() + " reports " + member + " as voter and as learner");
            }
        }
        draft.routing = draft.routing.with(group.withConfiguration(next, draft.index));
        return MetadataDraft.APPLIED;
    }

    /// Checks a reported member. A node that has left the cluster may be reported: the group's own
    /// log decides, and may not have removed the node yet (rule R17).
    private static @Nullable Rejected reportRefusal(
            MetadataDraft draft, GroupInfo group, Member member) {
        if (member.node().value() >= draft.topology.nextNodeId()) {
            return new Rejected(
                    UNKNOWN_NODE,
                    group.id()
                            + " reports "
                            + member.node()
                            + ", which was never part of the cluster");
        }
        return member.replica().value() < draft.nextReplicaId
                ? null
                : new Rejected(
                        INVALID,
                        group.id() + " reports " + member.replica() + ", which was never issued");
    }

    private static MetadataOutcome quarantine(
            MetadataDraft draft, RoutingChange.ReportQuarantine change) {
        GroupInfo group = draft.routing.group(change.group());
        if (group == null) {
            return unknownGroup(change.group());
        }
        Member member = change.member();
        if (!group.involves(member)) {
            return new Rejected(NOT_A_MEMBER, member + " is no longer a replica of " + group.id());
        }
        if (!group.isQuarantined(member.replica())) {
            draft.routing =
                    draft.routing.with(group.withQuarantined(member.replica(), draft.index));
        }
        return MetadataDraft.APPLIED;
    }

    private static List<Member> without(List<Member> members, NodeId node) {
        return members.stream().filter(member -> !member.node().equals(node)).toList();
    }

    private static Rejected stale(GroupInfo group, long configIndex) {
        return new Rejected(
                STALE,
                group.id()
                        + " has reported its configuration at index "
                        + group.configIndex()
                        + "; "
                        + configIndex
                        + " is not newer");
    }

    private static Rejected unknownGroup(GroupId group) {
        return new Rejected(UNKNOWN_GROUP, "there is no group " + group);
    }
}
