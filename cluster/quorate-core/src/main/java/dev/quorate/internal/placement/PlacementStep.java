package dev.quorate.internal.placement;

import dev.quorate.metadata.Decision;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One change of a group's placement: at most one replica is added and at most one removed.
///
/// @param members the group's new placement, preferred leader first
/// @param listeners permanent learners; only in group 0
/// @param from the node whose replica is removed or that is no longer the preferred leader; null
///   for none
/// @param to the node that gets a replica or becomes the preferred leader; null for none
public record PlacementStep(
        GroupId group,
        List<Member> members,
        List<Member> listeners,
        Reason reason,
        @Nullable NodeId from,
        @Nullable NodeId to) {
    /// The reason for a step, the most urgent first.
    public enum Reason {
        /// The replica has lost data (rule R7).
        QUARANTINED,
        /// The replica's node is lost, revoked or removed.
        LOST,
        /// The replica's node is being drained.
        DRAIN,
        /// The replica was moving to a node that cannot take it any more.
        WITHDRAWN,
        /// The group has too few replicas.
        FILL,
        /// The group has too many replicas.
        TRIM,
        /// The replica's node does not satisfy the constraints of the group.
        CONSTRAINT,
        /// The group's replicas share a zone although other zones are available.
        SPREAD,
        /// A node has more replicas than others.
        BALANCE,
        /// A node is preferred as leader more often than others.
        LEADER,
        /// The preferred leader cannot lead: its node is lost or not active, or its replica does
        /// not vote yet or has lost data.
        UNABLE,
        /// The preferred leader's node is drained for maintenance.
        MAINTENANCE,
        /// The preferred leader's disk is much slower than those of other nodes.
        SLOW,
        /// The groups that a node leads have much more load than those of others.
        LOAD,
        /// A node becomes or stops being a learner of group 0.
        LISTEN,
        /// Another member satisfies the conditions on leaders, and the preferred leader does not.
        PREFERENCE,
    }

    public PlacementStep {
        members = List.copyOf(members);
        listeners = List.copyOf(listeners);
    }

    /// The entry to propose.
    public MetadataEntry.SetPlacement entry() {
        return new MetadataEntry.SetPlacement(group, members, listeners);
    }

    /// The record of the step and its reason.
    public Decision decision() {
        List<NodeId> nodes = Stream.of(from, to).flatMap(Stream::ofNullable).distinct().toList();
        return Decision.onReplicas(group, nodes, what() + ": " + why());
    }

    private String what() {
        return switch (reason) {
            case LEADER, UNABLE, MAINTENANCE, SLOW, LOAD, PREFERENCE ->
                    "%s shall lead instead of %s".formatted(to, from);
            case LISTEN -> "learners change";
            case QUARANTINED, LOST, DRAIN, WITHDRAWN, FILL, TRIM, CONSTRAINT, SPREAD, BALANCE -> {
                if (from == null) {
                    yield "a replica is added on " + to;
                }
                yield to == null
                        ? "the replica on " + from + " is removed"
                        : "a replica on %s replaces the one on %s".formatted(to, from);
            }
        };
    }

    private String why() {
        return switch (reason) {
            case QUARANTINED -> "that replica has lost data";
            case LOST -> "that node is lost or revoked";
            case DRAIN -> "that node is leaving";
            case WITHDRAWN -> "it cannot arrive there any more";
            case FILL -> "the group had too few replicas";
            case TRIM -> "the group had too many replicas";
            case CONSTRAINT -> "that node does not satisfy the constraints";
            case SPREAD -> "replicas shared a zone or rack";
            case BALANCE -> "that node had more replicas than others";
            case LEADER -> "that node led more groups than others";
            case UNABLE -> "that node cannot lead at present";
            case MAINTENANCE -> "that node is drained for maintenance";
            case SLOW -> "that node's disk is much slower than others";
            case LOAD -> "the groups led by that node had much more load than others";
            case PREFERENCE -> "that node does not satisfy the conditions on leaders";
            case LISTEN -> "every node follows the metadata";
        };
    }
}
