package dev.quorate.internal.admin.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.node.health.Problem;
import dev.quorate.node.ClusterView;
import dev.quorate.node.ClusterView.Reach;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The events of node 1.
class EventRulesTest {
    private static final Instant NOW = Instant.EPOCH;
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId OTHER = new NodeId(2);
    private static final Problem DISK_LOW =
            new Problem(
                    Problem.Kind.DISK_LOW,
                    Problem.Severity.WARNING,
                    "n2",
                    List.of(),
                    List.of(OTHER),
                    null,
                    "Little space.",
                    "Free some.",
                    VShardSet.NONE);

    private final EventRules rules = new EventRules(SELF, List.of());

    private static ClusterView view(List<ClusterView.Node> nodes, List<ClusterView.Group> groups) {
        return new ClusterView(new ClusterId(1, 2), SELF, 1, nodes, groups, List.of());
    }

    private List<String> other(String state, Reach reach) {
        return kinds(
                rules.ofView(
                        NOW,
                        view(
                                List.of(new ClusterView.Node(OTHER, state, "", "", true, reach)),
                                List.of()),
                        true));
    }

    private List<ClusterEvent> led(NodeId leader, long term) {
        return rules.ofView(
                NOW,
                view(
                        List.of(),
                        LongStream.range(0, 10)
                                .mapToObj(id ->
                                        new ClusterView.Group(
                                                new GroupId(id), List.of(), leader, term))
                                .toList()),
                true);
    }

    private static List<String> kinds(List<ClusterEvent> events) {
        return events.stream().map(ClusterEvent::kind).toList();
    }

    @Test
    void theWinnerRecordsTheElectionsOfAllGroupsOnce() {
        assertThat(led(OTHER, 1)).isEmpty();
        assertThat(led(SELF, 2))
                .singleElement()
                .extracting(ClusterEvent::sentence)
                .asString()
                .startsWith("Node 1 became the leader of g0 (term 2), g1")
                .endsWith("and 2 more.");
        assertThat(led(SELF, 2)).isEmpty();
        assertThat(led(SELF, 3)).hasSize(1);
    }

    @Test
    void aNodeJoinsFailsReturnsAndLeaves() {
        assertThat(rules.ofView(NOW, view(List.of(), List.of()), true)).isEmpty();
        assertThat(other("active", Reach.ALIVE)).containsExactly("node-joined");
        assertThat(other("active", Reach.SUSPECT)).isEmpty();
        assertThat(other("active", Reach.DEAD)).containsExactly("node-down");
        assertThat(other("active", Reach.DEAD)).isEmpty();
        assertThat(other("active", Reach.ALIVE)).containsExactly("node-up");
        assertThat(other("draining", Reach.ALIVE)).containsExactly("node-draining");
        assertThat(kinds(rules.ofView(NOW, view(List.of(), List.of()), true)))
                .containsExactly("node-removed");
    }

    @Test
    void membershipThatIsReplayedAfterAStartIsNoEvent() {
        assertThat(rules.ofView(NOW, view(List.of(), List.of()), false)).isEmpty();
        assertThat(other("active", Reach.ALIVE)).isEmpty();
    }

    @Test
    void aProblemBeginsAndEndsOnceAlsoAcrossARestart() {
        List<ClusterEvent> began = rules.ofProblems(NOW, List.of(DISK_LOW), List.of());
        assertThat(kinds(began)).containsExactly("problem-began");

        EventRules restarted = new EventRules(SELF, began);
        assertThat(restarted.ofProblems(NOW, List.of(DISK_LOW), List.of())).isEmpty();
        assertThat(restarted.ofProblems(NOW, List.of(), List.of()))
                .map(ClusterEvent::sentence)
                .containsExactly("Ended: Little space.");
        assertThat(restarted.ofProblems(NOW, List.of(), List.of())).isEmpty();
    }

    @Test
    void aProblemThatHasBecomeWorseHasNotEnded() {
        Problem full =
                new Problem(
                        Problem.Kind.DISK_FULL,
                        Problem.Severity.CRITICAL,
                        "n2",
                        List.of(),
                        List.of(OTHER),
                        null,
                        "No space.",
                        "Free some.",
                        VShardSet.NONE);
        rules.ofProblems(NOW, List.of(DISK_LOW), List.of());

        assertThat(kinds(rules.ofProblems(NOW, List.of(full), List.of())))
                .containsExactly("problem-changed", "problem-began");
    }

    @Test
    void theProblemOfANodeThatDoesNotReportHasNotEnded() {
        rules.ofProblems(NOW, List.of(DISK_LOW), List.of());

        assertThat(rules.ofProblems(NOW, List.of(), List.of(OTHER))).isEmpty();
    }

    @Test
    void aStartWithoutAStopBeforeItIsMarked() {
        ClusterEvent started = rules.started(NOW, "1.0");

        assertThat(started.sentence()).doesNotContain("crash");
        assertThat(new EventRules(SELF, List.of(started)).started(NOW, "1.0").sentence())
                .contains("crash");
        assertThat(
                        new EventRules(SELF, List.of(started, rules.stopped(NOW)))
                                .started(NOW, "1.0")
                                .sentence())
                .doesNotContain("crash");
    }

    @Test
    void whatSeveralNodesHaveSeenIsOneEventButARepetitionIsNot() {
        List<ClusterEvent> merged =
                ClusterEvent.merged(
                        Stream.of(down(1, 0), down(1, 8), down(2, 1), down(2, 9), down(4, 60)));

        assertThat(merged)
                .map(ClusterEvent::seenBy)
                .containsExactly(List.of(1L, 2L), List.of(1L, 2L), List.of(4L));
    }

    private static ClusterEvent down(long node, long seconds) {
        return new ClusterEvent(
                NOW.plusSeconds(seconds).toString(),
                "node-down",
                "n3",
                "Node 3 is down.",
                List.of(node));
    }
}
