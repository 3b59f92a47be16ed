package dev.quorate.internal.node.health;

import java.util.List;

/// The problems of the cluster, as one node has gathered them.
///
/// @param problems the critical ones first
/// @param nodes number of nodes in the cluster
/// @param reports of the nodes that have answered, the gathering node's first
public record ProblemList(List<Problem> problems, int nodes, List<HealthReport> reports) {
    public ProblemList {
        problems = List.copyOf(problems);
        reports = List.copyOf(reports);
    }
}
