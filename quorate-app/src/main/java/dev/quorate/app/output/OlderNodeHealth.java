package dev.quorate.app.output;

import dev.quorate.admin.http.ClusterInfo;
import dev.quorate.admin.http.NodeReport;
import dev.quorate.admin.http.ProblemsDocument.AnsweringNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The rules for nodes of releases without `/v1/problems`, from their other documents.
public final class OlderNodeHealth {
    /// As in the alerts of docs/operations/metrics.md.
    private static final long FREE_BYTES_MIN = 10_000_000_000L;

    private static final Duration CERTIFICATE_MIN = Duration.ofDays(3);

    /// The documents of one node.
    ///
    /// @param metrics in the text format of Prometheus
    public record Answer(NodeReport status, ClusterInfo info, String metrics) {
        private double metric(String name) {
            return metrics.lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                    .findFirst()
                    .orElse(0);
        }

        private AnsweringNode node() {
            Instant ends =
                    Instant.ofEpochSecond(
                            (long) metric("quorate_certificate_expiration_timestamp_seconds"));
            return new AnsweringNode(
                    status.nodeId(),
                    info.lifecycle(),
                    status.version(),
                    status.uptimeSeconds(),
                    (long) metric("quorate_disk_free_bytes"),
                    ends.equals(Instant.EPOCH) ? "" : ends.toString(),
                    info.groups().size(),
                    status.ledBy(status.nodeId()),
                    /* resources= */ null);
        }
    }

    private OlderNodeHealth() {}

    /// Combines the replies of the nodes.
    ///
    /// @param answers at least one
    /// @param errors of the nodes that did not answer, and other known problems
    public static ClusterHealth of(List<Answer> answers, List<String> errors, Instant now) {
        Set<String> problems = new LinkedHashSet<>(errors);
        Set<Long> others = new TreeSet<>();
        Set<Long> down = new TreeSet<>();
        for (Answer answer : answers) {
            for (NodeReport.Node node : answer.status().nodes()) {
                others.add(node.id());
                if (isDown(node)) {
                    down.add(node.id());
                    problems.add("Node %d is %s.".formatted(node.id(), node.reach()));
                }
            }
        }
        List<AnsweringNode> nodes = answers.stream().map(Answer::node).toList();
        answers.forEach(answer -> addTroubles(answer, problems));
        addGroups(answers, down, problems);
        nodes.forEach(node -> addResources(node, now, problems));
        addBuilds(nodes, problems);
        nodes.forEach(node -> others.remove(node.id()));
        return new ClusterHealth(nodes, List.copyOf(problems), List.copyOf(others), List.of(), "");
    }

    private static boolean isDown(NodeReport.Node node) {
        String reach = node.reach();
        return reach != null && (reach.equals("dead") || reach.equals("suspect"));
    }

    /// What a node reports about itself.
    private static void addTroubles(Answer answer, Set<String> problems) {
        long id = answer.status().nodeId();
        String cause = answer.status().cause();
        if (cause != null) {
            problems.add(
                    "Node %d is %s: %s."
                            .formatted(
                                    id, answer.status().ready() ? "degraded" : "not ready", cause));
        }
        for (ClusterInfo.Subsystem part : answer.info().subsystems()) {
            if (!part.trouble().isEmpty() && (cause == null || !cause.endsWith(part.trouble()))) {
                problems.add("Node %d, %s: %s.".formatted(id, part.name(), part.trouble()));
            }
        }
        if (answer.info().restore() != null) {
            problems.add("Clients cannot use all keys, because " + answer.info().restore() + ".");
        }
        List<String> mismatches = answer.info().mismatches();
        mismatches.forEach(one -> problems.add("The " + one + ". See `quorate check`."));
        for (ClusterInfo.Replica replica : answer.info().groups()) {
            if (!replica.trouble().isEmpty() && !mismatches.contains(replica.trouble())) {
                problems.add(
                        "Node %d, group %d: %s.".formatted(id, replica.group(), replica.trouble()));
            }
        }
    }

    /// Groups without a leader, or with fewer running replicas than they should have.
    private static void addGroups(List<Answer> answers, Set<Long> down, Set<String> problems) {
        Map<Long, List<Long>> voters = new TreeMap<>();
        Set<Long> led = new TreeSet<>();
        for (Answer answer : answers) {
            for (NodeReport.Group group : answer.status().groups()) {
                voters.putIfAbsent(group.id(), group.replicas());
                if (group.leader() != null) {
                    led.add(group.id());
                }
            }
        }
        List<Long> leaderless = voters.keySet().stream().filter(id -> !led.contains(id)).toList();
        if (!leaderless.isEmpty()) {
            problems.add("Without a leader: " + groups(leaderless) + ".");
        }
        Map<String, List<Long>> reduced = new TreeMap<>();
        voters.forEach((group, replicas) -> {
            int running = (int) replicas.stream().filter(node -> !down.contains(node)).count();
            if (running < replicas.size()) {
                int spare = running - replicas.size() / 2 - 1;
                String state =
                        "%d of %d replicas run%s"
                                .formatted(
                                        running,
                                        replicas.size(),
                                        spare < 0
                                                ? ", too few to go on"
                                                : spare == 0
                                                        ? ", which stop if another node fails"
                                                        : "");
                reduced.computeIfAbsent(state, _ -> new ArrayList<>()).add(group);
            }
        });
        reduced.forEach(
                (state, groups) -> problems.add("Of " + groups(groups) + ", " + state + "."));
    }

    private static String groups(List<Long> ids) {
        return (ids.size() == 1 ? "group " : "groups ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private static void addResources(AnsweringNode node, Instant now, Set<String> problems) {
        if (node.diskFreeBytes() < FREE_BYTES_MIN) {
            problems.add(
                    "Node %d has %.1f GB of free disk space."
                            .formatted(node.id(), node.diskFreeBytes() / 1e9));
        }
        if (!node.certificateEnds().isEmpty()
                && Instant.parse(node.certificateEnds()).isBefore(now.plus(CERTIFICATE_MIN))) {
            problems.add(
                    "The certificate of node %d is not renewed; it ends at %s."
                            .formatted(node.id(), node.certificateEnds()));
        }
    }

    private static void addBuilds(List<AnsweringNode> nodes, Set<String> problems) {
        Map<String, List<Long>> builds =
                nodes.stream()
                        .collect(
                                Collectors.groupingBy(
                                        AnsweringNode::build,
                                        TreeMap::new,
                                        Collectors.mapping(
                                                AnsweringNode::id, Collectors.toList())));
        if (builds.size() > 1) {
            problems.add("The nodes have different builds: " + builds + ".");
        }
    }
}
