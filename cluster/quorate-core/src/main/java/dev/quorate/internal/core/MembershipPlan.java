package dev.quorate.internal.core;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Plans the membership changes of a group from its current members to those that group 0 assigns:
/// add new members as learners, wait until they have caught up, then swap the voters in one joint
/// change. The group never has fewer voters than assigned because of a change.
///
/// There is one exception: a node holds at most one replica of a group, so a new replica cannot be
/// created on a node whose earlier replica still votes. The earlier replica is removed first, one
/// at a time. If the new replica would be the only voter, other members vote until it has caught
/// up.
///
/// A pure function without memory: any leader of the group continues from the current state.
final class MembershipPlan {
    private MembershipPlan() {}

    /// The next change of members.
    record Step(List<Member> voters, List<Member> learners) {}

    /// The next change; null if there is none or if it must wait.
    ///
    /// @param wanted the replicas that group 0 assigns
    /// @param current the committed configuration, not joint
    /// @param promotable learners that have caught up
    /// @param answering members that answered recently: unless they are a majority of the next
    ///   voters, the swap, and every entry after it, might never be committed
    static @Nullable Step next(
            GroupInfo wanted,
            Configuration current,
            List<Member> promotable,
            List<Member> answering) {
        if (wanted.members().isEmpty() || current.isJoint()) {
            return null;
        }
        List<Member> goal = within(wanted, current, promotable);
        Set<Member> voters = new HashSet<>(current.voters());
        List<Member> newcomers = new ArrayList<>(goal);
        newcomers.removeIf(voters::contains);
        Set<Member> learners = new HashSet<>(current.learners());
        if (promotable.containsAll(newcomers)) {
            List<Member> listeners = without(wanted.listeners(), goal);
            boolean settled =
                    voters.equals(new HashSet<>(goal)) && learners.equals(new HashSet<>(listeners));
            return settled || !isMajority(goal, answering) ? null : new Step(goal, listeners);
        }
        List<Member> next = new ArrayList<>(newcomers);
        next.addAll(without(without(wanted.listeners(), newcomers), current.voters()));
        return learners.equals(new HashSet<>(next)) ? null : new Step(current.voters(), next);
    }

    /// Whether the group has the members that group 0 assigns.
    static boolean isSettled(GroupInfo wanted, Configuration current) {
        return !current.isJoint()
                && new HashSet<>(current.voters()).equals(new HashSet<>(wanted.members()))
                && new HashSet<>(current.learners())
                        .equals(new HashSet<>(without(wanted.listeners(), wanted.members())));
    }

    private static boolean isMajority(List<Member> goal, List<Member> answering) {
        return 2 * goal.stream().filter(answering::contains).count() > goal.size();
    }

    private static List<Member> without(List<Member> members, List<Member> others) {
        return members.stream().filter(member -> !others.contains(member)).toList();
    }

    /// The voters that the next swap can reach. If earlier replicas block new ones, the first
    /// blocked node has no voter for now and the others keep their earlier replica. If no voter is
    /// left, other members take over temporarily.
    private static List<Member> within(
            GroupInfo wanted, Configuration current, List<Member> promotable) {
        List<Member> goal = new ArrayList<>();
        boolean oneRemoved = false;
        for (Member member : wanted.members()) {
            Member earlier = blocking(member, wanted, current);
            if (earlier == null) {
                goal.add(member);
            } else if (oneRemoved) {
                goal.add(earlier);
            } else {
                oneRemoved = true;
            }
        }
        return goal.isEmpty() ? placeholders(wanted, current, promotable) : goal;
    }

    /// Temporary voters for a group whose only assigned replica is blocked: the current voters on
    /// other nodes, or a learner that has caught up.
    private static List<Member> placeholders(
            GroupInfo wanted, Configuration current, List<Member> promotable) {
        List<Member> voters = onOtherNodes(wanted, current.voters());
        return voters.isEmpty()
                ? onOtherNodes(wanted, promotable).stream().limit(1).toList()
                : voters;
    }

    private static List<Member> onOtherNodes(GroupInfo wanted, List<Member> some) {
        return some.stream()
                .filter(one ->
                        wanted.members().stream()
                                .noneMatch(member -> member.node().equals(one.node())))
                .toList();
    }

    /// The replica on the same node that still votes and so blocks the new one; null if there is
    /// none. A replica in quarantine blocks nothing: its node has ended it.
    private static @Nullable Member blocking(
            Member newcomer, GroupInfo wanted, Configuration current) {
        for (Member voter : current.voters()) {
            if (voter.node().equals(newcomer.node())
                    && !current.voters().contains(newcomer)
                    && !wanted.isQuarantined(voter.replica())) {
                return voter;
            }
        }
        return null;
    }
}
