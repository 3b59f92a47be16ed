package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.internal.transport.ClusterSecret;
import dev.quorate.message.Read;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.node.identity.SecurityRefused;
import dev.quorate.service.Services;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes in one JVM that start from one configuration.
class QuorateBuilderTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir private Path directory;
    private final List<String> names = new ArrayList<>();
    private final List<PendingNode> begun = new ArrayList<>();
    private Path secret = Path.of("");

    @BeforeEach
    void makeSecretAndNames() throws IOException {
        secret = directory.resolve("secret");
        ClusterSecret.generate(secret);
        Ports.free(4).forEach(port -> names.add("127.0.0.1:" + port));
    }

    @AfterEach
    void closeNodes() {
        for (PendingNode pending : begun) {
            pending.close();
            var _ = pending.ready().thenAccept(Quorate::close);
        }
    }

    record First() implements Read<Integer> {}

    record Second() implements Read<Integer> {}

    @Test
    void proceduresOfSeveralCallsAddUp() {
        try (Quorate node =
                Quorate.builder(directory.resolve("single"))
                        .procedures(Procedures.of().query(First.class, (_, _) -> 1))
                        .procedures(Procedures.of().query(Second.class, (_, _) -> 2))
                        .start()) {
            assertThat(node.internal().remoteParts().procedures().get())
                    .containsOnlyKeys("First", "Second");
        }
    }

    @Test
    void threeNodesFormOneClusterAndStateForWhomTheyWait() {
        PendingNode third = begin(node(2, 3));
        PendingNode first = begin(node(0, 3));
        await().atMost(LIMIT)
                .until(() ->
                        !first.waitingFor().contains(names.get(2))
                                && first.waitingFor().contains(names.get(1)));
        // each round asks the third node again
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThatThrownBy(() -> first.await(Duration.ZERO))
                                .hasMessageContaining("waiting for " + names.get(1)));

        PendingNode second = begin(node(1, 3));

        List<Quorate> nodes = List.of(first.await(LIMIT), second.await(LIMIT), third.await(LIMIT));
        assertThat(nodes.stream().map(node -> node.view().cluster()).distinct()).hasSize(1);
        assertThat(nodes.stream().map(node -> node.view().self().value()))
                .containsExactly(1L, 2L, 3L);
        assertThat(home(2).resolve("tls/issuers")).isNotEmptyDirectory();
        assertThat(home(2).resolve("forming")).doesNotExist();
        assertThat(first.waitingFor()).isEmpty();
    }

    @Test
    void cancelledNodeReleasesItsPortAndKeepsItsKey() throws IOException {
        PendingNode before = waitingForSecond();
        String key = Files.readString(home(0).resolve("tls/node.key"));

        before.close();

        assertThatThrownBy(before::await).hasMessageContaining("cancelled");
        var _ = waitingForSecond();
        assertThat(home(0).resolve("tls/node.key")).hasContent(key);
    }

    @Test
    void keyWithoutItsDataDoesNotStart() throws IOException {
        waitingForSecond().close();
        Files.delete(home(0).resolve("forming"));

        assertThatThrownBy(() -> begin(node(0, 2)).await(LIMIT))
                .hasMessageContaining("has the key of a node, but not its data");
    }

    @Test
    @Tag("full")
    void ofTwoDrainsAtOnceOneLeavesALeader() {
        PendingNode first = begin(node(0, 2));
        List<Quorate> both = List.of(begin(node(1, 2)).await(LIMIT), first.await(LIMIT));
        for (int round = 0; round < 10; round++) {
            List<CompletableFuture<Boolean>> drains =
                    both.stream()
                            .map(one ->
                                    CompletableFuture.runAsync(
                                                    () -> one.membership().drain(one.view().self()),
                                                    Thread::startVirtualThread)
                                            .handle((_, refusal) -> refusal == null))
                            .toList();

            assertThat(drains.stream().map(CompletableFuture::join))
                    .containsExactlyInAnyOrder(true, false);
            both.forEach(one -> one.membership().endDrain(one.view().self()));
        }
    }

    @Test
    @Tag("full")
    void singleFounderGrowsAndItsObserverNeverVotes() {
        Quorate first = node(0, 1).start();
        Quorate observer = begin(node(3, 1).setting("cluster.role", "observer")).await(LIMIT);
        try (first) {
            List.of(begin(node(1, 1)), begin(node(2, 1))).forEach(joiner -> joiner.await(LIMIT));

            await().atMost(LIMIT)
                    .untilAsserted(() ->
                            assertThat(first.internal().groupZero().view().routing().groups())
                                    .allMatch(group -> group.voters().size() == 3));

            NodeId id = observer.view().self();
            assertThat(first.internal().groupZero().view().routing().groups())
                    .allMatch(group -> group.memberOn(id) == null);
            assertThat(home(3).resolve("tls/issuers")).doesNotExist();
            assertThatThrownBy(() -> first.membership().label(id, Map.of("voter", "")))
                    .isInstanceOf(MembershipRefused.class);
            assertThatThrownBy(
                            () -> Objects.requireNonNull(observer.security()).stageAuthority(null))
                    .isInstanceOf(SecurityRefused.class);
        }
    }

    @Test
    @Tag("full")
    void nodesFormAClusterOverTcpAndRestartWithoutTheSecret() throws IOException {
        List<Integer> ports = Ports.free(4);
        List<String> founders = List.of("127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1));
        List<QuorateBuilder> builders = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            builders.add(
                    node(i, 2)
                            .founders(founders)
                            .setting("links.transport", "tcp")
                            .setting("links.listen", founders.get(i))
                            .setting("enrol.listen", "127.0.0.1:" + (ports.get(i) + 20_000)));
        }
        PendingNode first = begin(builders.get(0));
        Quorate second = begin(builders.get(1)).await(LIMIT);
        String id = first.await(LIMIT).view().cluster().toString();
        second.close();
        Files.delete(secret);

        assertThatThrownBy(builders.get(1).setting("cluster.id", "0".repeat(32))::start)
                .hasMessageContaining("belongs to cluster " + id);
        assertThat(begin(builders.get(1).setting("cluster.id", id)).await(LIMIT).view().self())
                .isEqualTo(new NodeId(2));
    }

    @Test
    @Tag("full")
    @Tag("always")
    void emptiedSoleFounderRejoinsTheNodesThatItHadAdmitted() throws IOException {
        Quorate first = begin(node(0, 1)).await(LIMIT);
        Quorate second = begin(node(1, 1).setting("cluster.replace-after", "5s")).await(LIMIT);
        var _ = begin(node(2, 1));
        await().atMost(LIMIT)
                .until(() ->
                        first.internal().health().safeToStop().isSafe()
                                && Files.exists(home(1).resolve("tls/issuers")));
        awaitProblem(second, Problem.Kind.CLUSTER_ID_MISSING);
        first.close();
        Files.move(home(0), directory.resolve("lost"));

        PendingNode emptied = begin(node(0, 1));

        awaitProblem(second, Problem.Kind.DIRECTORY_EMPTIED);
        assertThat(emptied.await(LIMIT).view().cluster()).isEqualTo(second.view().cluster());
        assertThat(problems(second)).doesNotContain(Problem.Kind.DIRECTORY_EMPTIED);
    }

    @Test
    @Tag("full")
    void secondClusterThatNoMemberCouldPreventIsReportedOnBothSides() throws IOException {
        try (Quorate first = node(0, 1).start();
                Quorate _ = node(1, 1).start();
                Quorate _ = node(2, 1).start()) {
            await().atMost(LIMIT).until(() -> first.internal().health().safeToStop().isSafe());
        }
        Files.move(home(0), directory.resolve("lost"));
        Quorate second = begin(node(0, 1)).await(LIMIT);

        try (Quorate member = Quorate.start(node(1, 1).load(), Services.of())) {
            awaitProblem(second, Problem.Kind.SECOND_CLUSTER);
            awaitProblem(member, Problem.Kind.SECOND_CLUSTER);
            assertThat(second.internal().health().whyNotReady())
                    .as("beside one node that is left over")
                    .isEmpty();

            var _ = begin(node(2, 1));
            await().atMost(LIMIT)
                    .until(() ->
                            second.internal()
                                    .whyClientsLeave()
                                    .contains("beside the working cluster"));
            assertThat(second.internal().health().whyNotReady()).contains("empty its directory");
            assertThat(
                            second.internal()
                                    .groupZero()
                                    .propose(
                                            new MetadataEntry.SetClusterSetting("test.write", "1")))
                    .isInstanceOf(Outcome.Rejected.class);
            assertThat(member.internal().whyClientsLeave()).doesNotContain("beside");
        }
    }

    @Test
    @Tag("full")
    void copyUnderAnotherNameStartsOnlyAsAnExplicitMove() throws IOException {
        Quorate first = begin(node(0, 1)).await(LIMIT);
        node(1, 1).start().close();
        PutBackDirectoryTest.copy(home(1), home(2));

        assertThatThrownBy(node(2, 1)::start)
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("links.moved-from = \"" + names.get(1));
        awaitProblem(first, Problem.Kind.DIRECTORY_COPIED);

        try (Quorate moved =
                begin(node(2, 1).setting("links.moved-from", names.get(1))).await(LIMIT)) {
            assertThat(moved.view().self()).isEqualTo(new NodeId(2));
            await().atMost(LIMIT)
                    .until(() -> !problems(first).contains(Problem.Kind.DIRECTORY_COPIED));
        }
        assertThat(
                        begin(node(2, 1).setting("links.listen", names.get(3)))
                                .await(LIMIT)
                                .view()
                                .self())
                .as("the same directory with a new address")
                .isEqualTo(new NodeId(2));
    }

    static void awaitProblem(Quorate node, Problem.Kind kind) {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(problems(node)).contains(kind));
    }

    private static List<Problem.Kind> problems(Quorate node) {
        return node.internal().health().problems(Duration.ZERO).problems().stream()
                .map(Problem::kind)
                .toList();
    }

    @Test
    void nodeWithoutFoundersIsASingleNode() {
        try (Quorate node = Quorate.builder(home(0)).start()) {
            assertThat(node.view().nodes()).hasSize(1);
        }
    }

    @Test
    void anEmptiedMemberWithLinksBecomesNoSingleNode() {
        assertThatThrownBy(() ->
                        Quorate.builder(directory.resolve("emptied"))
                                .setting("links.listen", "127.0.0.1:7400")
                                .begin())
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("remove links.listen", "cluster.founders");
    }

    @Test
    void unusableSettingsAreNamed() throws IOException {
        assertThatThrownBy(Quorate.builder(home(0)).cluster("orders").secret(secret)::begin)
                .isInstanceOf(ConfigRefused.class)
                .hasMessageContaining("cluster.founders is not set");
        assertThatThrownBy(node(0, 4)::begin).hasMessageContaining("1, 2, 3 or 5");
        assertThatThrownBy(node(0, 2).founders("a", "a:7400")::begin)
                .hasMessageContaining("its own address");
        assertThatThrownBy(node(0, 3).setting("cluster.role", "observer")::begin)
                .hasMessageContaining("founders vote");
        Files.writeString(secret, "password\n");
        assertThatThrownBy(node(0, 1)::start)
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("fewer than 32 characters");
        Files.delete(secret);
        assertThatThrownBy(node(0, 1)::start).hasMessageContaining("missing or empty");
        assertThat(home(0)).doesNotExist();
        QuorateConfig config =
                QuorateConfig.load(
                        home(0),
                        Map.of(),
                        Map.of(
                                "cluster.name",
                                "a",
                                "cluster.founders",
                                names.get(0),
                                "cluster.secret-file",
                                secret.toString()));
        assertThatThrownBy(() -> Quorate.check(config)).hasMessageContaining("missing or empty");
    }

    @Test
    void nameFollowsFromTheHostNameAndTheFounders() {
        assertThat(announced("q-1", "q-0.q, q-1.q, q-2.q")).isEqualTo("q-1.q:7400");
        assertThat(announced("q-10", "q-0.q, q-1.q, q-2.q")).isEqualTo("q-10.q:7400");
        assertThat(announced("b.example", "a:7500,b:7500")).isEqualTo("b:7500");
        assertThat(announced("c", "a,b")).isEqualTo("c:7400");
        assertThat(announced("c", "127.0.0.1")).isEqualTo("127.0.0.1:7400");
    }

    private String announced(String host, String founders) {
        Map<String, String> environment = new HashMap<>(Map.of("HOSTNAME", host));
        environment.put("QUORATE_CLUSTER_NAME", "orders");
        environment.put("QUORATE_CLUSTER_SECRET_FILE", "secret");
        environment.put("QUORATE_CLUSTER_FOUNDERS", founders);
        return QuorateConfig.load(directory, environment, Map.of()).links().announced();
    }

    private PendingNode waitingForSecond() {
        PendingNode pending = begin(node(0, 2));
        await().atMost(LIMIT)
                .until(() -> pending.waitingFor().startsWith("waiting for " + names.get(1)));
        return pending;
    }

    private QuorateBuilder node(int index, int founders) {
        return Quorate.builder(home(index))
                .cluster("orders")
                .secret(secret)
                .founders(names.subList(0, founders))
                .setting("links.listen", names.get(index))
                .settings(
                        Map.of(
                                "cluster.groups", "1",
                                "journal.segment", "8MiB",
                                "links.bulk-port", "0",
                                "limits.drain", "100ms"));
    }

    private PendingNode begin(QuorateBuilder builder) {
        begun.add(builder.begin());
        return begun.getLast();
    }

    private Path home(int index) {
        return directory.resolve("n" + index);
    }
}
