package dev.quorate.internal.metadata;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Finds the groups that would have no majority of their voters without a node, and so might lose
/// acknowledged data.
///
/// Group 0 has reports of a group's voters, which may be outdated, and its assigned placement,
/// which may not be reached yet. The group's configuration is one of them or joint, so a majority
/// is required in each.
public final class Majorities {
    /// A group without a majority, and a sentence that describes it for the operator.
    public record Stranded(GroupInfo group, String sentence) {}

    private Majorities() {}

    /// The groups with a vote on the node that would be without a majority if it did not return.
    ///
    /// @param silent other nodes that do not answer
    public static List<Stranded> strandedWithout(
            MetadataView view, NodeId node, Collection<NodeId> silent) {
        Set<NodeId> present = new HashSet<>();
        for (NodeInfo known : view.topology().nodes()) {
            if (!view.isRevoked(known.id())) {
                present.add(known.id());
            }
        }
        present.removeAll(silent);
        present.remove(node);
        List<Stranded> stranded = new ArrayList<>();
        for (GroupInfo group : view.routing().groups()) {
            if (counts(group, node) && !hasMajorities(group, present)) {
                stranded.add(
                        new Stranded(
                                group,
                                group.id()
                                        + " has no majority of its voters without "
                                        + node
                                        + ": its data could be lost"));
            }
        }
        return List.copyOf(stranded);
    }

    private static boolean counts(GroupInfo group, NodeId node) {
        return Stream.of(group.voters(), group.configuration().outgoing(), group.members())
                .flatMap(List::stream)
                .anyMatch(voter -> voter.node().equals(node));
    }

    private static boolean hasMajorities(GroupInfo group, Set<NodeId> present) {
        return isMajority(group, group.voters(), present)
                && isMajority(group, group.configuration().outgoing(), present)
                && isMajority(group, group.members(), present);
    }

    /// A replica in quarantine counts in the size and never votes (rule R7).
    private static boolean isMajority(GroupInfo group, List<Member> voters, Set<NodeId> present) {
        long count =
                voters.stream()
                        .filter(voter -> present.contains(voter.node()))
                        .filter(voter -> !group.isQuarantined(voter.replica()))
                        .count();
        return voters.isEmpty() || 2 * count > voters.size();
    }
}
