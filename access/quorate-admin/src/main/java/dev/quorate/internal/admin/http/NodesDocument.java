package dev.quorate.internal.admin.http;

import dev.quorate.node.Membership;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The nodes of a cluster: the document at `/v1/nodes`.
///
/// @param seenBy id of the node that wrote the document
public record NodesDocument(long seenBy, List<Node> nodes) {
    /// One node.
    ///
    /// @param state state in the topology: `joining`, `learner`, `active`, `draining` or
    ///   `decommissioned`
    /// @param reach state in the failure detector
    /// @param groups number of groups that have a replica on it or assigned to it
    /// @param leads number of groups that it leads
    /// @param labels for the placement of replicas, such as `zone`
    public record Node(
            long id,
            String state,
            String reach,
            boolean linkUp,
            String links,
            String client,
            String admin,
            int groups,
            int leads,
            Map<String, String> labels) {}

    public NodesDocument {
        nodes = List.copyOf(nodes);
    }

    static NodesDocument of(long seenBy, Membership membership) {
        return new NodesDocument(
                seenBy,
                membership.standings().stream()
                        .map(one ->
                                new Node(
                                        one.id().value(),
                                        one.state(),
                                        one.reach().name().toLowerCase(Locale.ROOT),
                                        one.linkUp(),
                                        one.links(),
                                        one.client(),
                                        one.admin(),
                                        one.groups(),
                                        one.leads(),
                                        membership.labels(one.id())))
                        .toList());
    }
}
