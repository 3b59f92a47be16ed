package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests.NodeRemoval;
import dev.quorate.internal.admin.http.AdminRequests.TokenValidity;
import dev.quorate.internal.admin.http.AdminRequests.UserDetails;
import dev.quorate.internal.admin.http.AdminRole;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.admin.http.NodesDocument;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.directory.StartDecision;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;

/// Nodes join, leave and are replaced while clients write, with the commands that operators use.
/// The joining node is killed several times. No acknowledged write may be lost.
@Tag("full")
class GrowthIT {
    private static final int GROUPS = 4;
    private static final int KILLS = 3;
    private static final Set<Long> REMAINING = Set.of(3L, 5L, 6L);
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    @TempDir private Path directory;
    private final List<NodeProcess> joined = new ArrayList<>();
    private final FreePorts ports = new FreePorts(new Random());

    @AfterEach
    void stop() {
        joined.forEach(node ->
                node.current().ifPresent(left -> NodeProcess.stop(left, Duration.ofSeconds(5))));
    }

    @Test
    void nodesJoinLeaveAndAreReplacedWithoutLosingWrites() throws Exception {
        Random random = new Random(Long.getLong("test.seed", 1));
        Path home = directory.resolve("cluster");
        try (DevProcess dev =
                        Clusters.start(
                                home, "--groups", Integer.toString(GROUPS), "--engine", "memory");
                RedisClusterClient jedis = Clusters.jedis(dev.ready());
                Load load = new Load(jedis, "growth:", 4);
                AdminClient client = new AdminClient()) {
            List<ReadyFile.Node> founders = dev.ready().nodes();
            AdminEndpoint third = endpoint(founders.get(2));
            load.awaitMore(50);

            Path fourth = join(client, third, random, KILLS);
            run(fourth, random, KILLS);
            awaitState(client, third, 4, "active");
            print("node 4 is active; " + load.describe());

            assertThatThrownBy(() ->
                            client.call(
                                    third,
                                    AdminApi.NODE_REMOVE.at(4),
                                    new NodeRemoval(null, false)))
                    .hasMessageContaining("it still answers");
            run(join(client, third, random, 0), random, 0);
            awaitState(client, third, 5, "active");
            awaitBalance(founders.get(2), 5);
            print("node 5 is active, and all five have equal shares; " + load.describe());

            client.call(third, AdminApi.NODE_LEAVE.at(1));
            client.call(third, AdminApi.NODE_LEAVE.at(4));
            awaitRemoval(client, third, 1);
            awaitRemoval(client, third, 4);
            awaitBalance(founders.get(2), 3);
            Path first = Path.of(founders.getFirst().dir());
            await("node 1 has stopped by itself")
                    .atMost(TIMEOUT)
                    .until(() -> ended(founders.getFirst().pid()));
            assertThatThrownBy(() -> new NodeDirectory(first).decide())
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("was removed from the cluster");
            print("nodes 1 and 4 have left; " + load.describe());
            load.awaitMore(50);

            Clusters.kill(founders.get(1).pid());
            await("node 2 is known to be dead")
                    .atMost(TIMEOUT)
                    .until(() -> node(client, third, 2).reach().equals("dead"));
            client.call(third, AdminApi.NODE_REMOVE.at(2), new NodeRemoval("broken", false));
            run(join(client, third, random, 0), random, 0);
            awaitState(client, third, 6, "active");
            awaitRemoval(client, third, 2);
            print("node 6 has replaced node 2; " + load.describe());

            // and if the removed node starts again, it is refused and ends
            Path second = Path.of(founders.get(1).dir());
            NodeProcess restarted = NodeProcess.start(second);
            joined.add(restarted);
            await("node 2 has ended").atMost(TIMEOUT).until(() -> ended(restarted.pid()));
            assertThatThrownBy(() -> new NodeDirectory(second).decide())
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("was removed from the cluster");
            print("node 2 was refused after a restart");

            load.awaitMore(50);
            await("every group is on the remaining nodes")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            Clusters.report(founders.get(2)).groups().stream()
                                    .allMatch(
                                            group -> Set.copyOf(group.voters()).equals(REMAINING)));
            awaitBalance(founders.get(2), 3);
            load.assertNothingIsLost();
            print(load.describe());
        }
    }

    @Test
    void aClusterOfOneFounderReportsItsSingleReplicasUntilTheFactorIsRaised() throws Exception {
        Random random = new Random(0);
        try (Fleet fleet = new Fleet(directory, 1, 1, GROUPS, Map.of("engine.kind", "memory"));
                AdminClient client = new AdminClient()) {
            fleet.startAll();
            ReadyFile.Node founder = fleet.ready().nodes().getFirst();
            assertThat(fleet.run(1, "groups", "replicas", "5").errors())
                    .contains("Add nodes first");
            for (int id = 2; id <= 3; id++) {
                run(join(client, endpoint(founder), random, 0), random, 0);
                awaitState(client, endpoint(founder), id, "active");
            }
            // the list of problems may be three seconds old
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(fleet.run(1, "health").expect(3))
                                    .contains(
                                            "replication factor is only 1",
                                            "quorate groups replicas 3"));

            fleet.run(1, "groups", "replicas", "3").expect(0);

            await("all groups have three voters, and no problem remains")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        assertThat(fleet.report(1).groups())
                                .allSatisfy(group -> assertThat(group.voters()).hasSize(3));
                        fleet.run(1, "health").expect(0);
                    });
        }
    }

    @Test
    void anObserverCannotGrantAccess() throws Exception {
        Random random = new Random(0);
        String backup = directory.resolve("backup").toString();
        Path password = Files.writeString(directory.resolve("password"), "of-the-observer");
        try (Fleet fleet = new Fleet(directory, 1, 1, 1, Map.of("engine.kind", "memory"));
                AdminClient client = new AdminClient()) {
            fleet.startAll();
            AdminEndpoint voter = endpoint(fleet.ready().nodes().getFirst());
            Path home =
                    join(
                            client,
                            voter,
                            random,
                            0,
                            "--set",
                            "cluster.role=observer",
                            "--set",
                            "redis.password-file=" + password);
            run(home, random, 0);
            awaitState(client, voter, 2, "active");
            fleet.run(1, "user", "add", "ann", "--role", "viewer").expect(0);
            fleet.run(1, "backup", backup).expect(0);
            QuorateConfig config = QuorateConfig.load(home, Map.of(), Map.of());
            AdminEndpoint observer =
                    new AdminEndpoint("http://" + config.doors().admin(), AdminToken.read(home));
            UserDetails eve = new UserDetails("eve", AdminRole.ADMIN, null);

            for (String node : List.of("node=2", "node=1")) {
                assertThat(
                                List.<ThrowingCallable>of(
                                        () ->
                                                client.call(
                                                        observer,
                                                        AdminApi.USER_ADD.query(node),
                                                        eve),
                                        () ->
                                                client.call(
                                                        observer,
                                                        AdminApi.USER_REMOVE.at("ann").query(node)),
                                        () ->
                                                client.call(
                                                        observer,
                                                        AdminApi.TOKEN_CREATE.query(node),
                                                        new TokenValidity(60L))))
                        .allSatisfy(call ->
                                assertThatThrownBy(call).hasMessageContaining("n2 is an observer"));
            }
            assertThat(Fleet.run(home, "restore", backup).errors())
                    .contains("an observer cannot add");
            try (Jedis jedis = new Jedis(HostAndPort.from(config.text(SettingKey.REDIS_LISTEN)))) {
                jedis.auth("of-the-observer");
                assertThatThrownBy(() -> jedis.aclSetUser("eve", "on", "nopass", "+@all"))
                        .hasMessageContaining("n2 is an observer");
            }

            assertThat(client.call(observer, AdminApi.USERS.query("node=1")).users()).hasSize(1);
            Fleet.run(home, "cert", "rotate-key", "2").expect(0);
            try (Jedis jedis = new Jedis(HostAndPort.from(fleet.redis(1)))) {
                assertThat(jedis.set("without", "the observer's password")).isEqualTo("OK");
            }
        }
    }

    /// Waits until no node has two replicas, or leads two groups, more than another one.
    private static void awaitBalance(ReadyFile.Node asked, int nodes) {
        await("%d nodes have equal shares".formatted(nodes))
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    Map<Long, Integer> replicas = new TreeMap<>();
                    Map<Long, Integer> leads = new TreeMap<>();
                    for (NodeReport.Group group : Clusters.report(asked).groups()) {
                        if (group.id() > 0) {
                            group.replicas().forEach(node -> replicas.merge(node, 1, Integer::sum));
                            group.replicas().forEach(node -> leads.merge(node, 0, Integer::sum));
                            leads.merge(Objects.requireNonNull(group.leader()), 1, Integer::sum);
                        }
                    }
                    assertThat(replicas).as("replicas by node").hasSize(nodes);
                    for (Map<Long, Integer> shares : List.of(replicas, leads)) {
                        assertThat(Collections.max(shares.values()))
                                .as("replicas %s, leaders %s", replicas, leads)
                                .isLessThanOrEqualTo(Collections.min(shares.values()) + 1);
                    }
                });
    }

    /// Creates the next node with `quorate join`, which is killed several times first.
    private Path join(
            AdminClient client, AdminEndpoint endpoint, Random random, int kills, String... options)
            throws Exception {
        Path home = directory.resolve("joined-" + joined.size());
        Path token = directory.resolve("token-" + joined.size());
        Files.writeString(
                token,
                client.call(
                                endpoint,
                                AdminApi.TOKEN_CREATE,
                                new TokenValidity(Duration.ofMinutes(10).toSeconds()))
                        .token());
        List<String> command =
                new ArrayList<>(
                        JavaCommand.of(
                                "join",
                                "--dir",
                                home.toString(),
                                "--token-file",
                                token.toString(),
                                "--links",
                                "127.0.0.1:" + ports.any(),
                                "--redis",
                                "127.0.0.1:" + ports.any(),
                                "--admin",
                                "127.0.0.1:" + ports.any(),
                                "--engine",
                                "memory",
                                "--set",
                                "links.udp-payload=8900"));
        command.addAll(List.of(options));
        for (int kill = 0; kill < kills; kill++) {
            Process process = launch(command);
            if (process.waitFor(random.nextInt(2_500), TimeUnit.MILLISECONDS)) {
                break;
            }
            process.destroyForcibly().waitFor();
            verifyThatTheJoinIsIncomplete(home);
        }
        Process process = launch(command);
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue())
                .as(() -> "output of quorate join: " + text(directory.resolve("join.out")))
                .isZero();
        return home;
    }

    private Process launch(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("join.out").toFile())
                .start();
    }

    private static void verifyThatTheJoinIsIncomplete(Path home) {
        NodeDirectory node = new NodeDirectory(home);
        if (Files.exists(node.catalog())) {
            assertThat(node.decide()).isInstanceOf(StartDecision.Join.class);
        } else {
            assertThatThrownBy(node::decide).isInstanceOf(StartRefused.class);
        }
    }

    /// Starts a node, which is killed several times first.
    private void run(Path home, Random random, int kills) throws Exception {
        for (int kill = 0; kill < kills; kill++) {
            NodeProcess process = NodeProcess.start(home);
            ProcessHandle handle = ProcessHandle.of(process.pid()).orElseThrow();
            long untilNanos = System.nanoTime() + random.nextLong(5_000_000_000L);
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(TIMEOUT)
                    .until(() -> untilNanos - System.nanoTime() <= 0 || !handle.isAlive());
            assertThat(handle.isAlive()).as(process::lastOutput).isTrue();
            Clusters.kill(process.pid());
        }
        joined.add(NodeProcess.start(home));
    }

    private static AdminEndpoint endpoint(ReadyFile.Node node) throws IOException {
        return new AdminEndpoint(node.admin(), AdminToken.read(Path.of(node.dir())));
    }

    private static NodesDocument.Node node(AdminClient client, AdminEndpoint endpoint, long id)
            throws IOException {
        return client.call(endpoint, AdminApi.NODES).nodes().stream()
                .filter(node -> node.id() == id)
                .findFirst()
                .orElseThrow();
    }

    private static void awaitState(
            AdminClient client, AdminEndpoint endpoint, long id, String state) {
        await("node " + id + " is " + state)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> node(client, endpoint, id).state().equals(state));
    }

    private static void awaitRemoval(AdminClient client, AdminEndpoint endpoint, long id) {
        await("node " + id + " was removed from the cluster")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        client.call(endpoint, AdminApi.NODES).nodes().stream()
                                .noneMatch(node -> node.id() == id));
    }

    private static boolean ended(long pid) {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty();
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static void print(String line) {
        System.err.println("GrowthIT: " + line);
    }
}
