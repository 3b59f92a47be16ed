package dev.quorate.internal.node.health;

import dev.quorate.check.Mismatch;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.core.ReplicaProgress;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.placement.Placement;
import dev.quorate.internal.placement.ReplicationFactor;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The problems of groups, their replicas and their moves. Pure.
final class GroupProblems {
    /// Shorter times without a leader are part of an election.
    private static final long ELECTION_MILLIS = 3_000;

    private static final long STALL_MILLIS = 10_000;
    private static final long MOVE_MILLIS = 600_000;
    private static final long BUSY_MILLIS = 180_000;
    private static final String REPAIR_STUCK = "Solve the other problems of the missing nodes.";

    private final Evidence evidence;
    private final MetadataView metadata;
    private final Map<GroupId, List<Hosted>> hosted = new HashMap<>();
    private final Map<Finding, List<GroupId>> groups = new LinkedHashMap<>();
    private final Map<Finding, Long> millis = new HashMap<>();

    private record Hosted(HealthReport host, HealthReport.Replica replica) {}

    /// A problem without its groups, so that equal ones become one.
    ///
    /// @param closes whether clients cannot use the groups
    private record Finding(
            Kind kind, boolean isCritical, boolean closes, String text, String remedy) {}

    private GroupProblems(Evidence evidence) {
        this.evidence = evidence;
        metadata = evidence.metadata();
        for (HealthReport report : evidence.reports()) {
            for (HealthReport.Replica replica : report.replicas()) {
                hosted.computeIfAbsent(new GroupId(replica.group()), _ -> new ArrayList<>())
                        .add(new Hosted(report, replica));
            }
        }
    }

    static List<Problem> of(Evidence evidence) {
        GroupProblems rules = new GroupProblems(evidence);
        List<Problem> all = new ArrayList<>();
        CheckTable checks = new CheckTable(evidence.metadata());
        for (GroupInfo group : evidence.metadata().routing().groups()) {
            GroupId id = group.id();
            rules.judgeVoters(group);
            rules.judgeMoves(id);
            rules.judgeLane(id);
            List<Mismatch> found = checks.record(id).mismatches();
            if (!found.isEmpty()) {
                all.add(
                        Kind.REPLICAS_DIFFER
                                .critical(
                                        id,
                                        "The " + Mismatch.message(id, found) + ".",
                                        "Find a node whose replica is right, usually one of the"
                                            + " majority, and run `quorate check --repair --from"
                                            + " NODE`.")
                                .begunAt(evidence.since(Symptoms.Kind.MISMATCH, id.value())));
            }
        }
        if (ReplicationFactor.isOutgrown(evidence.metadata())) {
            all.add(lowFactor(Placement.replicationFactor(evidence.metadata())));
        }
        if (evidence.metadata().routing().groups().isEmpty()) {
            // the reason for which this node has no metadata may be in its replica of group 0
            rules.judgeReplicas(
                    GroupId.METADATA,
                    rules.hosted.getOrDefault(GroupId.METADATA, List.of()),
                    /* hasQuorum= */ false);
        }
        evidence.reports().stream()
                .filter(HealthReport::diskHangs)
                .forEach(report -> all.add(hungDisk(report.id())));
        rules.groups.forEach((finding, ids) -> all.add(rules.problem(finding, ids)));
        return all;
    }

    private static Problem lowFactor(int factor) {
        return Kind.REPLICAS_MISSING.warning(
                "cluster",
                "The replication factor is only %d, although there are more nodes: the failure of one node stops groups, and may lose data."
                        .formatted(factor),
                "Run `quorate groups replicas 3`, or confirm the present factor with `quorate groups replicas %d`."
                        .formatted(factor));
    }

    private static Problem hungDisk(NodeId node) {
        return Kind.DISK_HANGS.critical(
                node,
                "The disk of node %d hangs: no fsync of its journal has returned for seconds."
                        .formatted(node.value()),
                "See the kernel's log on that machine, and repair or replace the disk. The node's"
                        + " groups go on where the other replicas are a majority.");
    }

    /// Number of voters that a group should have. A cluster that never had enough nodes for its
    /// replication factor is small on purpose.
    static int wanted(MetadataView metadata, GroupInfo group) {
        int factor = Placement.replicationFactor(metadata);
        int everJoined = metadata.topology().nodes().size() + metadata.topology().removed().size();
        return group.id().equals(GroupId.METADATA) || everJoined < factor ? 1 : factor;
    }

    private String remedyForQuorum(List<Hosted> replicas, List<NodeId> missing) {
        if (missing.stream().anyMatch(node -> isStuck(replicas, node))) {
            return REPAIR_STUCK;
        }
        return missing.stream().noneMatch(evidence::isDown)
                ? "These nodes run, but their replicas have stopped. Remove the cause that is"
                      + " reported for those replicas, and restart the nodes. Only if their data is"
                      + " lost, stop all nodes and run `quorate recover`."
                : "Start the missing nodes. If they are permanently lost, stop the others and run"
                        + " `quorate recover`.";
    }

    private void judgeVoters(GroupInfo group) {
        GroupId id = group.id();
        List<Hosted> replicas = hosted.getOrDefault(id, List.of());
        List<NodeId> voters = votersOf(group, replicas);
        List<NodeId> missing =
                voters.stream()
                        .filter(node ->
                                evidence.isDown(node)
                                        || hasStopped(replicas, node)
                                        || isStuck(replicas, node))
                        .sorted()
                        .toList();
        int running = voters.size() - missing.size();
        int spare = running - voters.size() / 2 - 1;
        List<Long> ages =
                missing.stream()
                        .map(node ->
                                Math.max(
                                        evidence.millisOf(Symptoms.Kind.UNREACHABLE, node.value()),
                                        hasStopped(replicas, node)
                                                ? evidence.millisOf(
                                                        Symptoms.Kind.STOPPED, id.value())
                                                : -1))
                        .sorted(Comparator.reverseOrder())
                        .toList();
        judgeReplicas(id, replicas, spare >= 0);
        if (spare < 0) {
            add(
                    id,
                    ages.isEmpty() ? -1 : ages.get(ages.size() + spare),
                    new Finding(
                            Kind.QUORUM_LOST,
                            true,
                            true,
                            "only %d of %d replicas run, too few to go on; missing: %s"
                                    .formatted(running, voters.size(), Evidence.names(missing)),
                            remedyForQuorum(replicas, missing)));
            return;
        }
        judgeLeader(id);
        int wanted = Math.max(voters.size(), wanted(metadata, group));
        if (running < wanted) {
            add(
                    id,
                    ages.isEmpty()
                            ? evidence.millisOf(Symptoms.Kind.SHORT, id.value())
                            : ages.getFirst(),
                    new Finding(
                            Kind.REPLICAS_MISSING,
                            running == 1,
                            false,
                            "only %d of %d replicas run%s"
                                    .formatted(
                                            running,
                                            wanted,
                                            spare == 0 ? "; another failure stops them" : ""),
                            missing.isEmpty()
                                    ? "Join nodes until there are %d; they get replicas automatically. `quorate why` shows what prevents that."
                                            .formatted(wanted)
                                    : missing.stream().allMatch(node -> isStuck(replicas, node))
                                            ? REPAIR_STUCK
                                            : "Start or replace " + Evidence.names(missing) + "."));
        }
    }

    private static List<NodeId> votersOf(GroupInfo group, List<Hosted> replicas) {
        // group 0 has the voters as last reported, and may have lost its own quorum since
        return replicas.stream()
                .map(Hosted::replica)
                .filter(one -> !one.voters().isEmpty() && one.leads())
                .findFirst()
                .map(one -> one.voters().stream().map(NodeId::new).toList())
                .orElse(group.voters().stream().map(Member::node).toList());
    }

    private void judgeLeader(GroupId id) {
        // a node that has not answered may lead, as long as those that have see a leader
        long leaderless =
                evidence.reports().stream()
                                .anyMatch(report ->
                                        report.millisOf(Symptoms.Kind.LEADERLESS, id.value()) < 0)
                        ? -1
                        : evidence.millisOf(Symptoms.Kind.LEADERLESS, id.value());
        if (leaderless >= ELECTION_MILLIS) {
            add(
                    id,
                    leaderless,
                    new Finding(
                            Kind.NO_LEADER,
                            true,
                            true,
                            "no leader is elected, although enough replicas run",
                            "Check the links and disks of their nodes, and see their logs."));
        }
    }

    private static boolean hasStopped(List<Hosted> replicas, NodeId node) {
        return replicas.stream()
                .anyMatch(one ->
                        one.host().node() == node.value() && !one.replica().trouble().isEmpty());
    }

    /// Whether the node's replica runs, but cannot acknowledge new entries.
    private static boolean isStuck(List<Hosted> replicas, NodeId node) {
        return replicas.stream()
                .filter(one -> one.host().node() == node.value())
                .map(one -> one.replica().progress())
                .anyMatch(progress -> progress.diskHangs() || !progress.fetchFailure().isEmpty());
    }

    private void judgeReplicas(GroupId id, List<Hosted> replicas, boolean hasQuorum) {
        for (Hosted one : replicas) {
            NodeId node = one.host().id();
            long unapplied = one.host().millisOf(Symptoms.Kind.UNAPPLIED, id.value());
            ReplicaProgress progress = one.replica().progress();
            if (!one.replica().trouble().isEmpty()) {
                add(
                        id,
                        one.host().millisOf(Symptoms.Kind.STOPPED, id.value()),
                        new Finding(
                                Kind.REPLICA_STOPPED,
                                false,
                                false,
                                "the replica on %s has stopped: %s"
                                        .formatted(node, one.replica().trouble()),
                                "See that node's log, and \"Problems with data\" in the"
                                        + " troubleshooting guide."));
            } else if (!progress.fetchFailure().isEmpty()) {
                add(
                        id,
                        -1,
                        new Finding(
                                Kind.REPLICA_BEHIND,
                                false,
                                false,
                                "the replica on %s cannot catch up, because it cannot fetch a snapshot: %s"
                                        .formatted(node, progress.fetchFailure()),
                                "Open the port for snapshots between all nodes, and check that"
                                    + " node's free disk space; `quorate doctor` tests both. Stop"
                                    + " no other node until then."));
            } else if (hasQuorum && unapplied >= STALL_MILLIS && !progress.diskHangs()) {
                boolean leads = one.replica().leads();
                add(
                        id,
                        unapplied,
                        new Finding(
                                leads ? Kind.VSHARDS_UNSERVED : Kind.REPLICA_STOPPED,
                                leads,
                                leads,
                                "the %s on %s applies no entries"
                                        .formatted(leads ? "leader" : "replica", node),
                                "Check the disks and links of the group's nodes, `quorate slowlog`"
                                        + " for a long command, and that node's log for a missing"
                                        + " applier."));
            }
        }
    }

    /// Load gives only advice, because spreading makes transactions more costly (rule G10).
    private void judgeLane(GroupId id) {
        long busy = evidence.millisOf(Symptoms.Kind.LANE_BUSY, id.value());
        if (busy >= BUSY_MILLIS) {
            add(
                    id,
                    busy,
                    new Finding(
                            Kind.GROUP_SATURATED,
                            false,
                            false,
                            "which has all vShards, handlers and writes have used over %d %% of the thread's time for %d minutes"
                                    .formatted(Layout.BUSY_MICROS / 10_000, busy / 60_000),
                            "Make slow handlers faster, or use more CPUs with `quorate rebalance"
                                + " spread`. Transactions then cost about four times as much."));
        }
    }

    private void judgeMoves(GroupId id) {
        long replica = evidence.millisOf(Symptoms.Kind.REPLICA_MOVE, id.value());
        if (replica >= MOVE_MILLIS) {
            add(
                    id,
                    replica,
                    new Finding(
                            Kind.MOVE_STUCK,
                            false,
                            false,
                            "the move of a replica stays in one phase",
                            "A large copy may need this long. Otherwise repair the target node, or"
                                    + " run `quorate groups abort "
                                    + id.value()
                                    + "`."));
        }
        long vshards = evidence.millisOf(Symptoms.Kind.VSHARD_MOVES, id.value());
        if (vshards >= MOVE_MILLIS) {
            add(
                    id,
                    vshards,
                    new Finding(
                            Kind.MOVE_STUCK,
                            false,
                            false,
                            "no move of a vShard to another group ends",
                            "See `quorate groups` and `quorate transactions`, and repair the groups"
                                    + " that the moves wait for."));
        }
    }

    private void add(GroupId group, long age, Finding finding) {
        groups.computeIfAbsent(finding, _ -> new ArrayList<>()).add(group);
        millis.merge(finding, age, Math::max);
    }

    private Problem problem(Finding finding, List<GroupId> ids) {
        VShardSet closed = finding.closes() ? vshardsOf(Set.copyOf(ids)) : VShardSet.NONE;
        String names = Evidence.names(ids);
        String effect =
                closed.isEmpty()
                        ? ""
                        : " Clients of %d of %d vShards are affected."
                                .formatted(closed.size(), VShardId.COUNT);
        return finding.kind()
                .warning(
                        ids,
                        "In %s, %s.%s".formatted(names, finding.text(), effect),
                        finding.remedy())
                .criticalIf(finding.isCritical())
                .begunAt(evidence.ago(millis.getOrDefault(finding, -1L)))
                .closing(closed);
    }

    private VShardSet vshardsOf(Set<GroupId> ids) {
        return VShardSet.of(
                VShardId.all().stream()
                        .filter(vshard -> {
                            GroupId owner = metadata.routing().groupOf(vshard);
                            VShardMoves.Row move = metadata.vshardMoves().row(vshard);
                            // a move that has stopped its writes needs its target and group 0 to
                            // end
                            return (owner != null && ids.contains(owner))
                                    || (move != null
                                            && (ids.contains(move.target())
                                                    || ids.contains(GroupId.METADATA)));
                        })
                        .toList());
    }
}
