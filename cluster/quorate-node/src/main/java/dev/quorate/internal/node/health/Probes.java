package dev.quorate.internal.node.health;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ClusterView;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The rules behind a node's probes (ADR 74). A text says why a probe fails, and is empty if it
/// passes. Pure.
final class Probes {
    /// Shorter times without a leader are part of an election.
    private static final long LEADERLESS_MILLIS = 3_000;

    /// States of a node that is about to stop.
    private static final Set<String> ENDING =
            Set.of("draining", "stopping", "stopped", "removed", "failed");

    private Probes() {}

    static boolean diskHangs(List<HealthReport.Replica> replicas) {
        return replicas.stream().anyMatch(replica -> replica.progress().diskHangs());
    }

    /// Why the process should be restarted.
    static String whyHung(List<HealthReport.Replica> replicas) {
        return diskHangs(replicas)
                ? "the journal's disk hangs: no fsync has returned for seconds"
                : "";
    }

    /// The voters on a node that have not caught up since its start. A group without a leader does
    /// not count: nothing can catch up with it.
    static String whyCatchingUp(ClusterView view, List<HealthReport.Replica> replicas) {
        if (view.groupOfVShard().isEmpty()) {
            return "this node has not loaded its cluster's routing yet";
        }
        List<GroupId> behind = new ArrayList<>();
        for (HealthReport.Replica replica : replicas) {
            ClusterView.Group group = view.group(new GroupId(replica.group()));
            if (!replica.progress().hasCaughtUp()
                    && replica.trouble().isEmpty()
                    && replica.voters().contains(view.self().value())
                    && group != null
                    && group.leader() != null) {
                behind.add(group.id());
            }
        }
        return behind.isEmpty()
                ? ""
                : "this node has not caught up in " + Evidence.names(behind) + " since its start";
    }

    /// The groups in use of which a node has reached no leader for longer than an election takes.
    static List<GroupId> leaderless(ClusterView view, List<Symptoms.Lasting> symptoms) {
        return symptoms.stream()
                .filter(one -> one.symptom().kind() == Symptoms.Kind.LEADERLESS)
                .filter(one -> one.millis() >= LEADERLESS_MILLIS)
                .map(one -> new GroupId(one.symptom().subject()))
                .filter(group ->
                        group.equals(GroupId.METADATA) || view.groupOfVShard().contains(group))
                .toList();
    }

    /// The groups that other nodes can serve and this one cannot. A group that no node can serve
    /// does not count: a load balancer would stop using all nodes because of it.
    ///
    /// @param reports of the nodes that have answered, this node's first
    static String whyCutOff(List<GroupId> leaderless, List<HealthReport> reports) {
        List<GroupId> served =
                leaderless.stream()
                        .filter(group ->
                                reports.stream()
                                        .skip(1)
                                        .anyMatch(other ->
                                                !other.replicas().isEmpty()
                                                        && other.millisOf(
                                                                        Symptoms.Kind.LEADERLESS,
                                                                        group.value())
                                                                < 0))
                        .toList();
        return served.isEmpty()
                ? ""
                : "this node cannot reach the leaders of "
                        + Evidence.names(served)
                        + ", but other nodes can";
    }

    /// Why clients should leave a node (ADR 72). Neither an election nor a fault that the other
    /// nodes are known to share is a reason.
    ///
    /// @param reports of the nodes that have answered, this node's first
    static String whyClientsLeave(ClusterView view, List<HealthReport> reports) {
        HealthReport own = reports.getFirst();
        if (diskHangs(own.replicas())
                && !reports.stream().allMatch(one -> diskHangs(one.replicas()))) {
            return whyHung(own.replicas());
        }
        if (view.groupOfVShard().isEmpty()) {
            return own.uptimeSeconds() * 1_000 < LEADERLESS_MILLIS
                    ? ""
                    : whyCatchingUp(view, own.replicas());
        }
        List<GroupId> leaderless = leaderless(view, own.symptoms());
        // the larger side of a partition keeps its clients, even if it has lost some groups
        boolean isMinority =
                !reachesMajority(
                        own,
                        view.groups().stream()
                                .flatMap(group -> group.replicas().stream())
                                .distinct()
                                .toList());
        return isMinority
                        && view.groups().stream()
                                .anyMatch(group ->
                                        leaderless.contains(group.id())
                                                && !reachesMajority(own, group.replicas()))
                ? "this node reaches no majority of the nodes"
                : whyCutOff(leaderless, reports);
    }

    private static boolean reachesMajority(HealthReport own, List<NodeId> nodes) {
        return 2
                        * nodes.stream()
                                .filter(node ->
                                        own.millisOf(Symptoms.Kind.UNREACHABLE, node.value()) < 0)
                                .count()
                > nodes.size();
    }

    /// The groups that would have no majority of current voters without a node.
    ///
    /// @param reports of the nodes that have answered
    static StopVerdict safeToStop(NodeId node, MetadataView metadata, List<HealthReport> reports) {
        if (metadata.routing().groups().isEmpty()) {
            return new StopVerdict(
                    "this node has no metadata yet, so it does not know which groups need it",
                    true);
        }
        Map<Long, Set<Long>> current = new HashMap<>();
        Map<Long, HealthReport.Replica> leaders = new HashMap<>();
        for (HealthReport report : reports) {
            for (HealthReport.Replica replica : report.replicas()) {
                if (replica.leads()) {
                    leaders.put(replica.group(), replica);
                }
                if (report.node() != node.value()
                        && !ENDING.contains(report.state())
                        && replica.trouble().isEmpty()
                        && replica.progress().isCurrent()) {
                    current.computeIfAbsent(replica.group(), _ -> new TreeSet<>())
                            .add(report.node());
                }
            }
        }
        List<GroupId> needing = new ArrayList<>();
        Set<NodeId> missing = new TreeSet<>();
        for (GroupInfo group : metadata.routing().groups()) {
            if (isRemoved(group, node, metadata.index(), reports)) {
                continue;
            }
            Set<Long> others = current.getOrDefault(group.id().value(), Set.of());
            for (List<Long> voters : voterSets(group, leaders)) {
                if (voters.contains(node.value())
                        && 2 * voters.stream().filter(others::contains).count() <= voters.size()) {
                    needing.add(group.id());
                    voters.stream()
                            .filter(voter -> voter != node.value() && !others.contains(voter))
                            .forEach(voter -> missing.add(new NodeId(voter)));
                    break;
                }
            }
        }
        if (needing.isEmpty()) {
            return StopVerdict.SAFE;
        }
        String cause =
                "if %s stops, %s will have no majority: %s"
                        .formatted(
                                node,
                                Evidence.names(needing),
                                missing.isEmpty()
                                        ? "there are fewer than three voters"
                                        : "the replicas on "
                                                + Evidence.names(missing)
                                                + " are down, behind or stalled");
        return new StopVerdict(cause, !missing.isEmpty());
    }

    /// Whether only the node's own, stale metadata still has the group: its other voters have all
    /// applied later metadata, and no other node has a replica of this group.
    private static boolean isRemoved(
            GroupInfo group, NodeId node, long metadataIndex, List<HealthReport> reports) {
        Set<Long> silent = new TreeSet<>(nodesOf(group.voters()));
        silent.remove(node.value());
        if (silent.isEmpty()) {
            return false;
        }
        for (HealthReport report : reports) {
            if (report.node() == node.value() || report.replicas().isEmpty()) {
                continue;
            }
            if (report.replicas().stream().anyMatch(one -> one.group() == group.id().value())) {
                return false;
            }
            if (report.replicas().stream()
                    .anyMatch(one ->
                            one.group() == GroupId.METADATA.value()
                                    && one.appliedIndex() > metadataIndex)) {
                silent.remove(report.node());
            }
        }
        return silent.isEmpty();
    }

    /// Each set of voters needs a majority. The leader knows them sooner than group 0.
    private static List<List<Long>> voterSets(
            GroupInfo group, Map<Long, HealthReport.Replica> leaders) {
        HealthReport.Replica leader = leaders.get(group.id().value());
        return leader == null
                ? List.of(nodesOf(group.voters()), nodesOf(group.configuration().outgoing()))
                : List.of(leader.voters(), leader.outgoing());
    }

    private static List<Long> nodesOf(List<Member> members) {
        return members.stream().map(member -> member.node().value()).toList();
    }
}
