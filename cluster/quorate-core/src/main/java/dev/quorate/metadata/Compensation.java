package dev.quorate.metadata;

import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;

/// One step that undoes a part of an aborted move. Steps on replicas change the assigned placement;
/// the group's own log then removes surplus members (rule R17). Each step is idempotent.
public sealed interface Compensation {
    /// Stops assigning a learner of the group to the node.
    record RemoveLearner(GroupId group, NodeId node) implements Compensation {}

    /// Stops assigning a voter of the group to the node.
    record RemoveVoter(GroupId group, NodeId node) implements Compensation {}

    /// Restores the node as the hint for the group's leader.
    record RestoreLeaderHint(GroupId group, NodeId node) implements Compensation {}

    /// Has no effect and is never proposed: moves leave no forwarding stubs.
    record RemoveGhostStub(VShardId vshard) implements Compensation {}

    /// Restores the group's earlier placement.
    record RestorePlacement(GroupId group, List<Member> members) implements Compensation {
        public RestorePlacement {
            members = GroupInfo.distinct(group, members);
            if (members.isEmpty()) {
                throw new IllegalArgumentException(group + " needs at least one member");
            }
        }
    }

    /// The steps that undo a move in the phase of its row, in order; empty from the cut-over on,
    /// after which a move cannot be undone.
    static List<Compensation> of(MigrationStateTable.Row row) {
        MigrationPayload.AddLearner origin = row.origin();
        List<Compensation> steps = new ArrayList<>();
        switch (row.phase()) {
            case ADD_LEARNER, CATCH_UP ->
                    steps.add(new RemoveLearner(origin.group(), origin.target()));
            case PROMOTE_LEARNER -> steps.add(new RemoveVoter(origin.group(), origin.target()));
            case LEADERSHIP_TRANSFER -> {
                steps.add(new RestoreLeaderHint(origin.group(), origin.source()));
                steps.add(new RemoveVoter(origin.group(), origin.target()));
            }
            case CUTOVER, COMPLETE -> {
                return List.of();
            }
        }
        if (origin.priorMembers().size() == 1) {
            // the target may be the only assigned member; restoring the placement removes it
            steps.removeIf(step -> !(step instanceof RestoreLeaderHint));
        }
        if (!origin.priorMembers().isEmpty()) {
            steps.add(new RestorePlacement(origin.group(), origin.priorMembers()));
        }
        return List.copyOf(steps);
    }
}
