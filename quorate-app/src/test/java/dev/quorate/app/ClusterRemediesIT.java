package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.boundary.DamagedData;
import dev.quorate.internal.enrolment.IdentityConflicts;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.node.directory.FoundingTicket;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.directory.RecoveryMark;
import dev.quorate.internal.node.health.HealthReport;
import dev.quorate.internal.node.health.HostFacts;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.internal.node.health.ProblemRules;
import dev.quorate.internal.placement.Placement;
import dev.quorate.internal.rows.machine.RowStorage;
import dev.quorate.internal.rows.machine.StoppedRows;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Founders;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.recovery.ClusterRecovery;
import dev.quorate.node.recovery.StoppedMachines;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/// Causes problems on real nodes, runs the commands that they print, and sees the causes gone.
@Tag("full")
class ClusterRemediesIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir private Path directory;

    private static Jedis connect(Fleet fleet, int node) {
        return new Jedis(
                HostAndPort.from(fleet.redis(node)).getHost(),
                HostAndPort.from(fleet.redis(node)).getPort(),
                60_000);
    }

    private static boolean accepts(Fleet fleet, String password) {
        try (Jedis jedis = connect(fleet, 1)) {
            if (!password.isEmpty()) {
                jedis.auth("default", password);
            }
            return jedis.aclWhoAmI().equals("default");
        } catch (JedisDataException _) {
            return false;
        }
    }

    private static void changeDefault(Fleet fleet, String password, String... rules) {
        try (Jedis jedis = connect(fleet, 1)) {
            jedis.auth("default", password);
            jedis.aclSetUser("default", rules);
        }
    }

    @Test
    void aPasswordFileIsInForceOrReported() throws Exception {
        Path file = Files.writeString(directory.resolve("password"), "first\n");
        try (Fleet fleet =
                new Fleet(directory, 1, 1, 1, Map.of("redis.password-file", file.toString()))) {
            fleet.startAll();
            changeDefault(fleet, "first", "-flushall");
            fleet.stop(1);
            Files.writeString(file, "second\n");
            fleet.start(1);
            await().atMost(LIMIT).until(() -> accepts(fleet, "second") && !accepts(fleet, "first"));

            for (String rule : List.of("nopass", "resetpass >other")) {
                changeDefault(fleet, "second", rule.split(" ", -1));
                Remedy.of(fleet.home(1), Kind.SECURITY_DIFFERS, "redis.password-file")
                        .run("reset-default");
                Remedy.awaitEnd(fleet.home(1), Kind.SECURITY_DIFFERS, "");
                assertThat(Stream.of("", "other", "second").filter(one -> accepts(fleet, one)))
                        .containsExactly("second");
            }
            try (Jedis jedis = connect(fleet, 1)) {
                jedis.auth("second");
                assertThatThrownBy(jedis::flushAll).hasMessageStartingWith("NOPERM");
            }

            Files.writeString(file, "third\n");
            Fleet.Ran stale = fleet.run(1, "user", "reset-default");
            stale.expect(CommandFailure.FAILED);
            assertThat(stale.errors()).contains("read it only at their start");
        }
    }

    @Test
    void aLostRedisAdministratorIsResetWithTheTokenOrWithTheDirectories() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, 1, 1, Map.of())) {
            fleet.startAll();
            changeDefault(fleet, "any", "off", "-@all");

            String password = fleet.run(1, "user", "reset-default").expect(0).strip();

            assertThat(accepts(fleet, "")).isFalse();
            changeDefault(fleet, password, "off");
            fleet.stop(1);

            String out =
                    fleet.run(1, "recover", "--apply", "--revoke-users", "redis:default").expect(0);
            fleet.start(1);

            assertThat(accepts(fleet, out.replaceFirst("(?s).*the password (\\w+).*", "$1")))
                    .isTrue();
        }
    }

    @Test
    void aCommandRefusesAnotherClusterOnThePortOfItsDirectory() throws Exception {
        try (Fleet other = new Fleet(directory.resolve("other"), 1, 1, 1, Map.of())) {
            other.startAll();
            Path home = directory.resolve("prepared");
            String admin = other.report(1).admin().replace("http://", "");
            Founders.prepare(
                    new Founders.Plan(
                            List.of(new Founders.Founder(home, "", "", admin, Map.of())),
                            1,
                            1,
                            home));
            Files.copy(other.home(1).resolve("admin.token"), home.resolve("admin.token"));

            for (String command :
                    List.of(
                            "health",
                            "status",
                            "safe-to-stop",
                            "user add bob --role admin",
                            "leave")) {
                Fleet.Ran ran = Fleet.run(home, command.split(" ", -1));
                ran.expect(CommandFailure.FAILED);
                assertThat(ran.errors()).as(command).contains("belongs to node 1 of cluster");
            }
            assertThat(other.run(1, "user", "list").expect(0)).doesNotContain("bob");
        }
    }

    @Test
    void certificateExpires() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, 1, 1, Map.of())) {
            fleet.startAll();
            String before = fleet.run(1, "cert", "show", "-o", "json").expect(0);

            expiry(fleet, HostFacts.Expiry.LINKS).run("cert");
            assertThat(field(fleet.run(1, "cert", "show", "-o", "json").expect(0), "serial"))
                    .isNotEqualTo(field(before, "serial"));

            Remedy rotation = expiry(fleet, HostFacts.Expiry.CA);
            rotation.run("stage");
            await().atMost(LIMIT).untilAsserted(() -> rotation.run("finalize"));
            assertThat(field(fleet.run(1, "cert", "show", "-o", "json").expect(0), "issuer"))
                    .isNotEqualTo(field(before, "issuer"));
        }
    }

    private static String field(String json, String name) {
        return json.replaceFirst("(?s).*?\"" + name + "\" *: *\"([^\"]+)\".*", "$1");
    }

    /// The remedy for a certificate that has ended, which takes months.
    private static Remedy expiry(Fleet fleet, String name) {
        HostFacts facts =
                new HostFacts(
                        "",
                        -1,
                        0,
                        List.of(new HostFacts.Expiry(name, 0, 0)),
                        List.of(),
                        HostFacts.Jobs.NONE,
                        null);
        return reported(fleet, 1, facts, List.of(), List.of());
    }

    private static Remedy reported(
            Fleet fleet,
            long node,
            HostFacts facts,
            List<String> failures,
            List<IdentityConflicts.Conflict> conflicts) {
        HealthReport report =
                new HealthReport(
                        node, "ready", 0, List.of(), List.of(), List.of(), List.of(), List.of(),
                        facts, failures, List.of(), conflicts, null);
        return new Remedy(
                fleet.home(1),
                ProblemRules.of(MetadataView.EMPTY, List.of(report), Instant.now())
                        .getFirst()
                        .remedy());
    }

    @Test
    void aClusterOfOneGrowsTowardsThreeReplicasAndOneWithASingleReplicaIsWarned() throws Exception {
        try (Fleet fleet = new Fleet(directory, 2, 1, 2, Map.of())) {
            fleet.startAll();

            Remedy.of(fleet.home(1), Kind.REPLICAS_MISSING, "factor is only 1").run("replicas 3");

            await().atMost(LIMIT)
                    .until(() ->
                            fleet.report(1).groups().stream()
                                    .allMatch(group -> group.voters().size() == 2));
            Remedy.awaitEnd(fleet.home(1), Kind.REPLICAS_MISSING, "");
        }
        Path prepared = directory.resolve("prepared");
        Fleet.run(prepared, "init", "--node", "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3").expect(0);
        Bytes founding =
                FoundingTicket.load(new NodeDirectory(prepared.resolve("node-1")).ticket())
                        .founding();
        MetadataView view =
                new MetadataState(MetadataView.EMPTY)
                        .apply(1, 1, MetadataCodec.decode(founding))
                        .state()
                        .view();
        assertThat(Placement.replicationFactor(view)).isEqualTo(3);
    }

    @Test
    void aRecoveryBesideAMajorityIsRefusedAndOneThatMissedItDoesNotStopIt() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, Map.of())) {
            fleet.startAll();
            fleet.stop(3);
            String[] recovery = {"recover", "--apply", "--lost", "1,2", "--revoke-users", "none"};
            for (String[] command : List.of(new String[] {"recover"}, recovery)) {
                Fleet.Ran refused = fleet.run(3, command);
                refused.expect(CommandFailure.FAILED);
                assertThat(refused.errors()).contains("are not lost, but answer: 1,2");
            }

            fleet.killAll();
            fleet.run(3, recovery).expect(0);
            fleet.launch(1);
            fleet.launch(2);
            fleet.awaitReady(1);
            fleet.start(3);
            var _ = Remedy.of(fleet.home(1), Kind.SECOND_CLUSTER, "Node 3 was recovered");

            assertThat(fleet.endsWithin(1, Duration.ofSeconds(20)) || !fleet.isAlive(2)).isFalse();
            fleet.run(1, "user", "add", "amy", "--role", "viewer").expect(0);

            fleet.stop(1);
            fleet.stop(2);
            fleet.launch(1);
            assertThat(fleet.endsWithin(1, Duration.ofSeconds(25)))
                    .as("it waits for its peer")
                    .isFalse();
            fleet.start(2);
            fleet.awaitReady(1);
            Remedy remedy = Remedy.of(fleet.home(1), Kind.SECOND_CLUSTER, "Node 3 was recovered");
            fleet.stop(3);
            Remedy down = Remedy.of(fleet.home(1), Kind.NODE_DOWN, "Node 3");
            assertThat(down.text()).contains("`quorate nodes remove 3`");
            remedy.run("remove");
            Remedy.awaitEnd(fleet.home(1), Kind.SECOND_CLUSTER, "");
        }
    }

    @Test
    void aCopyOfARunningNodeIsNotRecovered() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, Map.of())) {
            fleet.startAll();
            fleet.killAll();
            Path copy = directory.resolve("copy");
            assertThat(
                            new ProcessBuilder(
                                            "cp", "-a", fleet.home(3).toString(), copy.toString())
                                    .start()
                                    .waitFor())
                    .isZero();
            fleet.launch(3);
            await().atMost(LIMIT)
                    .untilAsserted(() ->
                            assertThat(Fleet.run(copy, "recover").errors())
                                    .contains("node 3 runs, so its directory here is a copy"));
        }
    }

    @Test
    void quorumLostAndRevivedUsers() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, Map.of())) {
            fleet.startAll();
            fleet.run(3, "user", "add", "amy", "--role", "admin").expect(0);
            try (Jedis jedis = connect(fleet, 3)) {
                jedis.aclSetUser("app", "on", ">leaked");
                jedis.aclSetUser("kept", "on", ">secret");
            }
            fleet.kill(1);
            fleet.kill(2);
            Remedy remedy = Remedy.of(fleet.home(3), Kind.QUORUM_LOST, "");
            fleet.stop(3);
            String next = remedy.run("recover").lines().toList().getLast();
            assertThat(next).isEqualTo("add --apply --lost 1,2 --revoke-users NAMES");
            interruptAnUndecidedRecovery(fleet.home(3));
            fleet.run(3, "recover", "--apply").expect(0);
            fleet.start(3);

            remedy =
                    Remedy.of(
                            fleet.home(3),
                            Kind.SECURITY_DIFFERS,
                            "admin:amy, redis:app, redis:default, redis:kept");
            assertThat(Remedy.listed(fleet.home(3), Kind.QUORUM_LOST, "")).isEmpty();
            assertThat(remedy.run("list")).containsPattern("redis:app .*unconfirmed");
            remedy.run("remove", "NAME", "admin:amy");
            remedy.run("remove", "NAME", "redis:app");
            Remedy.of(fleet.home(3), Kind.SECURITY_DIFFERS, "users: redis:default, redis:kept.")
                    .run("confirm");

            Remedy.awaitEnd(fleet.home(3), Kind.SECURITY_DIFFERS, "");
            try (Jedis jedis = connect(fleet, 3)) {
                assertThat(jedis.aclUsers()).containsExactlyInAnyOrder("default", "kept");
            }
        }
    }

    /// Stores a decision that keeps all users unconfirmed, as 0.4.0 could. A new one is refused.
    private static void interruptAnUndecidedRecovery(Path home) throws IOException {
        RowStorage storage = RunningNode.machines(QuorateConfig.load(home)).storage();
        StoppedMachines stores = new StoppedRows(_ -> storage, KvStateMachine::new);
        try {
            ClusterRecovery recovery = ClusterRecovery.readAny(List.of(home), stores);
            assertThatThrownBy(() -> recovery.apply(0)).hasMessageContaining("call revoking()");
            NodeDirectory node = new NodeDirectory(home);
            new RecoveryMark(MembershipFile.load(node.catalog()).cluster(), 0, recovery.decision())
                    .save(node.recovery());
        } finally {
            stores.release();
        }
    }

    @Test
    void nodeDownDataDamagedAndDirectoryCopied() throws Exception {
        try (Fleet fleet = new Fleet(directory, 5, 3, 1, Map.of())) {
            fleet.startAll();
            fleet.kill(5);
            Remedy.of(fleet.home(1), Kind.NODE_DOWN, "Node 5").run("remove");
            Remedy.awaitEnd(fleet.home(1), Kind.NODE_DOWN, "");

            // DamagedStoreTest and PutBackDirectoryTest cause these reports
            var copy =
                    new IdentityConflicts.Conflict(
                            IdentityConflicts.Kind.COPY_RUNS, "n4", "A link was refused.");
            Remedy damaged =
                    reported(fleet, 4, HostFacts.NONE, List.of(DamagedData.PREFIX), List.of());
            Remedy copied = reported(fleet, 1, HostFacts.NONE, List.of(), List.of(copy));
            fleet.stop(4);
            Remedy.of(fleet.home(1), Kind.NODE_DOWN, "Node 4");
            assertThat(damaged.text()).contains("`quorate nodes remove 4`");
            await().atMost(LIMIT).untilAsserted(() -> copied.run("remove"));
            Remedy.awaitEnd(fleet.home(1), Kind.NODE_DOWN, "");

            assertThat(fleet.report(1).nodes()).hasSize(3);
        }
    }
}
