package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.internal.node.directory.NodeDirectory;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// Users are revoked while node 3 is down, and then only node 3 survives.
@Tag("full")
class RecoveredUsersIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern PASSWORD = Pattern.compile("the password ([0-9a-f]{64})");

    @TempDir private Path directory;

    @Test
    void revokedUsersDoNotReturnAndTheOthersStay() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, Map.of())) {
            loseRevocations(fleet);
            assertThat(fleet.run(3, "recover").expect(0))
                    .contains("admin:amy, admin:bob, redis:a,b, redis:app, redis:default");
            mistakesChangeNothing(fleet);

            String out = onTerminal(fleet.home(3), "admin:amy,redis:default redis:a,b\ny\n", 0);
            assertThat(refusal(fleet, "admin:bob")).contains("this run revokes no user");
            fleet.start(3);

            // a login is confirmed with group 0, so it comes after the entries of the recovery
            as(fleet, 3, "app", "kept", jedis -> assertThat(jedis.ping()).isEqualTo("PONG"));
            try (Jedis jedis = new Jedis(HostAndPort.from(fleet.redis(3)))) {
                assertThatThrownBy(() -> jedis.auth("a,b", "leaked"))
                        .hasMessageContaining("WRONGPASS");
                assertThatThrownBy(() -> jedis.auth("old")).hasMessageContaining("WRONGPASS");
                assertThatThrownBy(() -> jedis.get("k")).hasMessageContaining("NOAUTH");
                jedis.auth(passwordIn(out));
                assertThat(jedis.aclUsers()).containsExactlyInAnyOrder("app", "default");
                assertThat(jedis.aclSetUser("next", "on", ">new")).isEqualTo("OK");
            }
            assertThat(fleet.run(3, "user", "list").expect(0))
                    .contains("bob")
                    .doesNotContain("amy");
        }
    }

    private static void loseRevocations(Fleet fleet) throws Exception {
        fleet.startAll();
        fleet.run(3, "user", "add", "amy", "--role", "admin").expect(0);
        fleet.run(3, "user", "add", "bob", "--role", "viewer").expect(0);
        try (Jedis jedis = new Jedis(HostAndPort.from(fleet.redis(3)))) {
            jedis.aclSetUser("a,b", "on", ">leaked", "~*", "+@all");
            jedis.aclSetUser("app", "on", ">kept", "~*", "+@all", "-acl");
            jedis.aclSetUser("default", ">old", "-acl");
        }
        fleet.stop(3);
        as(
                fleet,
                1,
                "a,b",
                "leaked",
                jedis -> jedis.aclSetUser("default", "resetpass", ">new", "+acl"));
        as(fleet, 1, "default", "new", jedis -> jedis.aclDelUser("a,b"));
        fleet.run(1, "user", "remove", "amy").expect(0);
        fleet.killAll();
    }

    private static void mistakesChangeNothing(Fleet fleet) throws Exception {
        assertThat(refusal(fleet, "amy")).contains("no user amy; their users are admin:amy");
        fleet.run(3, "recover", "--revoke-users", "amy").expect(CommandFailure.FAILED);
        assertThat(fleet.run(3, "recover", "--revoke-users", "all").expect(0))
                .contains("admin:bob will be removed", "a new password", "Nothing was changed")
                .contains("quorate cert show");
        assertThat(refusal(fleet, "")).contains("name the users to revoke");
        assertThat(refusal(fleet, "none,admin:amy")).contains("no user none");
        assertThat(refusal(fleet, "redis:a,b")).contains("no remaining Redis user may run ACL");
        assertThat(onTerminal(fleet.home(3), "\ny\n", CommandFailure.FAILED))
                .contains("Users to revoke", "Nothing was changed");
        assertThat(onTerminal(fleet.home(3), "all\nn\n", CommandFailure.FAILED))
                .contains("Nothing was changed");
        assertThat(fleet.run(3, "recover").expect(0))
                .contains("add --apply --lost 1,2 --revoke-users NAMES");
        assertThat(refusal(fleet, "NAMES")).contains("no user NAMES");
    }

    @Test
    void aScriptMustDecideAlthoughTheSurvivorHasNeverSeenAPassword() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, Map.of())) {
            fleet.startAll();
            fleet.stop(3);
            try (Jedis jedis = new Jedis(HostAndPort.from(fleet.redis(1)))) {
                jedis.aclSetUser("default", ">first");
            }
            fleet.killAll();

            Fleet.Ran undecided = fleet.run(3, "recover", "--apply", "--lost", "1,2", "--yes");

            undecided.expect(CommandFailure.FAILED);
            assertThat(undecided.errors()).contains("Nothing was changed", "--revoke-users");
            String out = recover(fleet, "all").expect(0);
            fleet.start(3);
            as(fleet, 3, "default", passwordIn(out), Jedis::ping);
            try (Jedis jedis = new Jedis(HostAndPort.from(fleet.redis(3)))) {
                assertThatThrownBy(() -> jedis.get("k")).hasMessageContaining("NOAUTH");
            }
        }
    }

    @Test
    void aRecoveryThatKeptTooManyUsersCanBeRepeatedFromItsCopy() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, Map.of())) {
            loseRevocations(fleet);

            String out = recover(fleet, "none").expect(0);

            Matcher copy = Pattern.compile("The state before is in (.*)\\.").matcher(out);
            assertThat(copy.find()).as(out).isTrue();
            Path aside = Files.move(Path.of(copy.group(1)), directory.resolve("copy"));
            Files.move(fleet.home(3), directory.resolve("kept-users"));
            Files.move(aside, fleet.home(3));
            recover(fleet, "admin:amy").expect(0);
            fleet.start(3);
            as(fleet, 3, "app", "kept", Jedis::ping);
            assertThat(fleet.run(3, "user", "list").expect(0))
                    .contains("bob")
                    .doesNotContain("amy");
        }
    }

    @Test
    void anInterruptedRecoveryKeepsItsRevocationsAndItsPassword() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, Map.of())) {
            loseRevocations(fleet);
            // the copy of the directory fails at this, after the decision was saved
            Path loop = Files.createSymbolicLink(fleet.home(3).resolve("loop"), fleet.home(3));
            String out = recover(fleet, "redis:default").expect(CommandFailure.FAILED);
            assertThat(new NodeDirectory(fleet.home(3)).recovery()).exists();
            Files.delete(loop);

            assertThat(refusal(fleet, "ALL"))
                    .contains("does not revoke admin:amy, admin:bob, redis:a,b, redis:app.");
            assertThat(recover(fleet, "redis:default").expect(0))
                    .contains("that the interrupted run has printed");
            fleet.start(3);

            as(fleet, 3, "default", passwordIn(out), Jedis::aclList);
        }
    }

    private static String passwordIn(String out) {
        Matcher password = PASSWORD.matcher(out);
        assertThat(password.find()).as(out).isTrue();
        return password.group(1);
    }

    private static Fleet.Ran recover(Fleet fleet, String users) {
        return fleet.run(3, "recover", "--apply", "--lost", "1,2", "--revoke-users", users);
    }

    private static String refusal(Fleet fleet, String users) {
        Fleet.Ran ran = recover(fleet, users);
        ran.expect(CommandFailure.FAILED);
        return ran.errors();
    }

    /// Runs commands as a user, as soon as group 0 has a leader.
    private static void as(
            Fleet fleet, int node, String user, String password, Consumer<Jedis> commands) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    try (Jedis jedis = new Jedis(HostAndPort.from(fleet.redis(node)))) {
                        jedis.auth(user, password);
                        commands.accept(jedis);
                    }
                });
    }

    /// Runs the recovery on a pseudo-terminal, and returns what that shows.
    private static String onTerminal(Path home, String typed, int exitCode) throws Exception {
        Path script = home.resolveSibling("recover.sh");
        Files.writeString(
                script,
                JavaCommand.of("recover", "--dir", home.toString(), "--apply", "--lost", "1,2")
                        .stream()
                        .map(word -> "'" + word.replace("'", "'\\''") + "'")
                        .collect(Collectors.joining(" ")));
        Process process =
                new ProcessBuilder("script", "-qec", "sh recover.sh", "/dev/null")
                        .directory(script.getParent().toFile())
                        .redirectErrorStream(true)
                        .start();
        try (OutputStream keys = process.getOutputStream()) {
            keys.write(typed.getBytes(StandardCharsets.UTF_8));
            keys.flush();
            String out =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(out).isEqualTo(exitCode);
            return out;
        }
    }
}
