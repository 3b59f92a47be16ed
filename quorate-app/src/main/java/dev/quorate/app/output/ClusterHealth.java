package dev.quorate.app.output;

import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.admin.http.ProblemsDocument;
import dev.quorate.internal.admin.http.ProblemsDocument.AnsweringNode;
import dev.quorate.internal.admin.http.ProblemsDocument.ListedProblem;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What the nodes of a cluster report, as one list of problems.
///
/// @param nodes the nodes that answered
/// @param problems sentences; empty if all is well
/// @param unchecked ids of nodes without a report: of these, only what others see is known
/// @param details the problems with kind, severity, time and remedy; without those of addresses
///   that do not answer
/// @param verifiedBackup time of the last backup that was read back intact; empty without one
public record ClusterHealth(
        List<AnsweringNode> nodes,
        List<String> problems,
        List<Long> unchecked,
        List<ListedProblem> details,
        String verifiedBackup) {
    /// No nodes and no problems.
    public static final ClusterHealth EMPTY =
            new ClusterHealth(List.of(), List.of(), List.of(), List.of(), "");

    public ClusterHealth {
        nodes = List.copyOf(nodes);
        problems = List.copyOf(problems);
        unchecked = List.copyOf(unchecked);
        details = List.copyOf(details);
    }

    /// Adds the list of a node, unless its report is included already.
    public ClusterHealth with(NodeReport status, ProblemsDocument list) {
        if (nodes.stream().anyMatch(node -> node.id() == status.nodeId())) {
            return this;
        }
        Map<Long, AnsweringNode> answered = new TreeMap<>();
        Stream.concat(nodes.stream(), list.nodes().stream())
                .forEach(node -> answered.putIfAbsent(node.id(), node));
        return new ClusterHealth(
                List.copyOf(answered.values()),
                Stream.concat(
                                problems.stream(),
                                list.problems().stream().map(ListedProblem::sentence))
                        .distinct()
                        .toList(),
                Stream.concat(unchecked.stream(), status.nodes().stream().map(NodeReport.Node::id))
                        .filter(id -> !answered.containsKey(id))
                        .distinct()
                        .sorted()
                        .toList(),
                Stream.concat(
                                details.stream(),
                                list.problems().stream()
                                        .filter(one -> !problems.contains(one.sentence())))
                        .toList(),
                list.verifiedBackup());
    }

    /// Adds problems that have only a sentence.
    public ClusterHealth with(List<String> errors) {
        return new ClusterHealth(
                nodes,
                Stream.concat(errors.stream(), problems.stream()).distinct().toList(),
                unchecked,
                details,
                verifiedBackup);
    }

    private String describe(String sentence) {
        return "problem: "
                + sentence
                + "\n"
                + details.stream()
                        .filter(one -> one.sentence().equals(sentence))
                        .findFirst()
                        .map(one ->
                                "  %s, %s%s. %s%n"
                                        .formatted(
                                                one.kind(),
                                                one.severity(),
                                                one.since().isEmpty()
                                                        ? ""
                                                        : ", since " + one.since(),
                                                one.remedy()))
                        .orElse("");
    }

    /// One line per node, then the problems.
    public String table() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of(
                        "NODE",
                        "STATE",
                        "BUILD",
                        "UP",
                        "DISK FREE",
                        "CERTIFICATE ENDS",
                        "REPLICAS",
                        "LEADS"));
        for (AnsweringNode node : nodes) {
            rows.add(
                    List.of(
                            Long.toString(node.id()),
                            node.state(),
                            node.build(),
                            Duration.ofSeconds(node.uptimeSeconds())
                                    .toString()
                                    .substring(2)
                                    .toLowerCase(Locale.ROOT),
                            node.diskFreeBytes() < 0
                                    ? "-"
                                    : "%.1f GB".formatted(node.diskFreeBytes() / 1e9),
                            node.certificateEnds().isEmpty()
                                    ? "-"
                                    : Instant.parse(node.certificateEnds())
                                            .truncatedTo(ChronoUnit.DAYS)
                                            .toString()
                                            .substring(0, "2026-01-05".length()),
                            Integer.toString(node.replicas()),
                            Long.toString(node.leads())));
        }
        StringBuilder text = new StringBuilder(SecurityTables.table(rows)).append('\n');
        if (!verifiedBackup.isEmpty()) {
            Duration age = Duration.between(Instant.parse(verifiedBackup), Instant.now());
            text.append(
                    "Last verified backup: %s, %d h %d min old.%n"
                            .formatted(verifiedBackup, age.toHours(), age.toMinutesPart()));
        }
        if (problems.isEmpty()) {
            text.append("No problems found.\n");
        }
        problems.forEach(problem -> text.append(describe(problem)));
        if (!unchecked.isEmpty()) {
            text.append("note: disks, certificates and builds of these nodes were not checked: ")
                    .append(unchecked)
                    .append(". They did not answer.\n");
        }
        return text.toString();
    }
}
