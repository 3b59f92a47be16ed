package dev.quorate.app.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.http.ClusterInfo;
import dev.quorate.admin.http.NodeReport;
import dev.quorate.app.output.OlderNodeHealth.Answer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The problems that `quorate health` finds in the documents of older nodes.
class OlderNodeHealthTest {
    private static final Instant NOW = Instant.parse("2026-01-05T12:00:00Z");
    private static final long MONTH = NOW.plusSeconds(30L * 86_400).getEpochSecond();

    @Test
    void completeClusterHasNoProblems() {
        ClusterHealth health = health(answer(1, "alive", null, 50e9, MONTH));

        assertThat(health.problems()).isEmpty();
        assertThat(health.unchecked()).containsExactly(2L, 3L);
        assertThat(health.table())
                .contains("No problems found.", "50.0 GB", "2026-02-04", "not checked: [2, 3]");
    }

    @Test
    void deadNodeIsReportedWithTheGroupsThatLackItsReplicas() {
        assertThat(health(answer(1, "dead", null, 50e9, MONTH)).problems())
                .containsExactly(
                        "Node 3 is dead.",
                        "Of groups 0, 1, 2 of 3 replicas run, which stop if another node fails.");
    }

    @Test
    void groupWithoutALeaderIsReportedUnlessAnyNodeKnowsOne() {
        Answer first = answer(1, "alive", null, 50e9, MONTH, null);
        Answer second = answer(2, "alive", null, 50e9, MONTH);

        assertThat(health(first).problems()).containsExactly("Without a leader: group 1.");
        assertThat(health(first, second).problems()).isEmpty();
    }

    @Test
    void troublesOfNodesDisksAndCertificatesAreReported() {
        Answer answer = answer(2, "alive", "the disk is slow", 3e9, NOW.getEpochSecond() + 60);

        assertThat(health(answer).problems())
                .containsExactly(
                        "Node 2 is degraded: the disk is slow.",
                        "Node 2 has 3.0 GB of free disk space.",
                        "The certificate of node 2 is not renewed; it ends at"
                                + " 2026-01-05T12:01:00Z.");
    }

    @Test
    void nodeThatDoesNotAnswerIsAProblem() {
        ClusterHealth health =
                OlderNodeHealth.of(
                        List.of(answer(1, "alive", null, 50e9, MONTH)),
                        List.of("10.0.0.2:8081 does not answer"),
                        NOW);

        assertThat(health.problems()).containsExactly("10.0.0.2:8081 does not answer");
    }

    private static ClusterHealth health(Answer... answers) {
        return OlderNodeHealth.of(List.of(answers), List.of(), NOW);
    }

    private static Answer answer(
            long id, String reachOfThird, @Nullable String cause, double free, long certificate) {
        return answer(id, reachOfThird, cause, free, certificate, 1L);
    }

    /// A node of three, with group 0 and group 1.
    private static Answer answer(
            long id,
            String reachOfThird,
            @Nullable String cause,
            double free,
            long certificate,
            @Nullable Long leader) {
        List<NodeReport.Node> nodes =
                List.of(node(1, "alive"), node(2, "alive"), node(3, reachOfThird));
        NodeReport status =
                new NodeReport(
                        "1.0",
                        "c",
                        id,
                        1,
                        "ready",
                        cause,
                        true,
                        90,
                        "",
                        "",
                        nodes,
                        List.of(group(0, 1L), group(1, leader)),
                        Map.of(),
                        List.of(),
                        List.of());
        ClusterInfo info =
                new ClusterInfo(
                        "c", id, 1, 1, "ready", "", true, true, nodes, List.of(), List.of(),
                        List.of(), null);
        String metrics =
                "quorate_disk_free_bytes %s%nquorate_certificate_expiration_timestamp_seconds %s%n"
                        .formatted(free, (double) certificate);
        return new Answer(status, info, metrics);
    }

    private static NodeReport.Node node(long id, String reach) {
        return new NodeReport.Node(id, "active", "", "", reach.equals("alive"), reach);
    }

    private static NodeReport.Group group(long id, @Nullable Long leader) {
        return new NodeReport.Group(
                id, leader, 1, List.of(1L, 2L, 3L), List.of(), List.of(), false, 0, 0);
    }
}
