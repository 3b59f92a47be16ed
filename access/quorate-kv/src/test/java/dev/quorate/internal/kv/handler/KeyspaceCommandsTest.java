package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Commands on all keys.
class KeyspaceCommandsTest {
    @RegisterExtension
    private final RunningServer running =
            new RunningServer(ListenerRole.CLUSTER, ListenerRole.PLAIN);

    private final FakeCluster cluster = running.cluster();
    private final Client plain = running.connect(ListenerRole.PLAIN);
    private final Client aware = running.connect(ListenerRole.CLUSTER);

    private Set<String> write(String prefix, int count) throws IOException {
        StringBuilder pipeline = new StringBuilder();
        Set<String> keys = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            keys.add(prefix + i);
            pipeline.append(Client.encode("SET", prefix + i, "v"));
        }
        plain.raw(pipeline.toString());
        for (int i = 0; i < count; i++) {
            assertThat(plain.read()).isEqualTo("+OK");
        }
        return keys;
    }

    private static List<String> items(String list) {
        String inner = list.substring(1, list.length() - 1);
        return inner.isEmpty() ? List.of() : Arrays.asList(inner.split(", ", -1));
    }

    /// Scans to the end; `between` runs after each step, with the keys of the step.
    private static List<String> scan(Client client, String options, Step between)
            throws IOException {
        List<String> found = new ArrayList<>();
        String cursor = "0";
        do {
            String answer = client.call("SCAN " + cursor + options);
            int comma = answer.indexOf(',');
            cursor = answer.substring(1, comma);
            List<String> keys = items(answer.substring(comma + 2, answer.length() - 1));
            found.addAll(keys);
            between.after(keys);
        } while (!cursor.equals("0"));
        return found;
    }

    private interface Step {
        void after(List<String> keys) throws IOException;
    }

    @Test
    void aClosedClusterNamesItsRole() throws IOException {
        cluster.closedState = HandOverState.BEGUN;
        for (String command :
                List.of(
                        "SET k v",
                        "GET k",
                        "SCAN 0",
                        "DBSIZE",
                        "FLUSHALL",
                        "EVAL return 1 k",
                        "PUBLISH c m",
                        "SUBSCRIBE c",
                        "ROLE")) {
            assertThat(plain.call(command))
                    .as(command)
                    .startsWith("-HANDED_OVER this cluster is handed over");
        }
        assertThat(plain.call("INFO replication"))
                .contains("cluster_role:handed_over")
                .doesNotContain("role:master");
        assertThat(plain.call("PING")).isEqualTo("+PONG");
    }

    @Test
    void scanVisitsEveryKeyOnce() throws IOException {
        Set<String> all = write("k", 3_000);
        assertThat(scan(plain, "", _ -> {})).containsExactlyInAnyOrderElementsOf(all);
        assertThat(scan(plain, " COUNT 5000", keys -> assertThat(keys).hasSizeLessThan(10_001)))
                .containsExactlyInAnyOrderElementsOf(all);
        assertThat(scan(plain, " MATCH k?5 COUNT 100", _ -> {}))
                .containsExactlyInAnyOrder(
                        "k15", "k25", "k35", "k45", "k55", "k65", "k75", "k85", "k95");
        assertThat(scan(plain, " TYPE string COUNT 1000", _ -> {})).hasSize(3_000);
        assertThat(scan(plain, " TYPE zset COUNT 1000", _ -> {})).isEmpty();
        plain.call("HSET h a 1");
        assertThat(scan(plain, " TYPE hash COUNT 1000", _ -> {})).containsExactly("h");
    }

    @Test
    void scanOfOneLargeSlotContinuesAfterRestartsAndDeletions() throws IOException {
        // given many keys in one vShard, which no single step can visit
        Set<String> all = write("{t}", 1_500);

        // when the state machines are opened again after each step, without their memory of cursors
        List<String> found = scan(plain, " COUNT 100", _ -> cluster.reopen());
        // then
        assertThat(found).containsExactlyInAnyOrderElementsOf(all);

        // and when all visited keys are deleted, the last one of each step included
        found =
                scan(
                        plain,
                        " COUNT 100",
                        keys -> {
                            plain.call("DEL " + String.join(" ", keys));
                            cluster.reopen();
                        });
        assertThat(found).containsExactlyInAnyOrderElementsOf(all);
        assertThat(plain.call("DBSIZE")).isEqualTo(":0");
    }

    @Test
    void scanOfAnEmptyStoreTakesOneStep() throws IOException {
        assertThat(plain.call("SCAN 0")).isEqualTo("[0, []]");
        assertThat(cluster.submitted()).isLessThan(30);
    }

    @Test
    void clusterClientsSeeTheKeysThatTheirNodeLeads() throws IOException {
        Set<String> all = write("k", 400);
        cluster.leader(new GroupId(2), FakeCluster.OTHER);
        var port = new ListenerOptions.Listener(ListenerRole.CLUSTER, "127.0.0.1", 0);
        Client client = running.connect(running.start(ListenerOptions.of(port)));
        assertThat(items(client.call("KEYS *"))).hasSizeBetween(200, 399);
        // every client knows the other node as a master
        cluster.leader(new GroupId(3), FakeCluster.OTHER);

        List<String> own = scan(client, "", _ -> {});

        assertThat(own).hasSizeBetween(100, 300).isSubsetOf(all);
        assertThat(items(client.call("KEYS *"))).containsExactlyInAnyOrderElementsOf(own);
        assertThat(client.call("DBSIZE")).isEqualTo(":" + own.size());
        assertThat(own).contains(client.call("RANDOMKEY"));
        assertThat(client.call("FLUSHDB")).isEqualTo("+OK");
        assertThat(client.call("DBSIZE")).isEqualTo(":0");
        assertThat(plain.call("DBSIZE")).isEqualTo(":" + (400 - own.size()));
    }

    @Test
    void aGroupThatWentToANewMasterIsStillListedAndFlushedButNotCounted() throws IOException {
        Set<String> all = write("k", 400);
        assertThat(items(aware.call("KEYS *"))).hasSize(400);

        cluster.leader(new GroupId(2), FakeCluster.OTHER);

        assertThat(items(aware.call("KEYS *"))).containsExactlyInAnyOrderElementsOf(all);
        assertThat(scan(aware, "", _ -> {})).containsExactlyInAnyOrderElementsOf(all);
        assertThat(Integer.parseInt(aware.call("DBSIZE").substring(1))).isBetween(200, 399);
        assertThat(aware.call("FLUSHALL")).isEqualTo("+OK");
        assertThat(plain.call("DBSIZE")).isEqualTo(":0");
    }

    @Test
    void aLeaderWithoutAPortIsCoveredByOneMaster() throws IOException {
        write("k", 400);
        cluster.otherClient("");
        cluster.leader(new GroupId(2), FakeCluster.OTHER);

        assertThat(items(aware.call("KEYS *"))).hasSize(400);
        assertThat(aware.call("DBSIZE")).isEqualTo(":400");
    }

    @Test
    void keysAnswersAllMatchingKeys() throws IOException {
        Set<String> all = write("{t}k", 2_500);
        write("other", 10);
        assertThat(items(plain.call("KEYS {t}*"))).containsExactlyInAnyOrderElementsOf(all);
        assertThat(plain.call("KEYS nothing*")).isEqualTo("[]");
        assertThat(plain.call("KEYS " + "x".repeat(1_025)))
                .isEqualTo("-ERR pattern exceeds 1024 bytes");
    }

    @Test
    void flushDeletesAllKeysInLimitedSteps() throws IOException {
        write("{t}k", 2_500);
        write("k", 500);
        int before = cluster.submitted();
        assertThat(plain.call("FLUSHALL ASYNC")).isEqualTo("+OK");
        assertThat(cluster.submitted() - before).isBetween(6, 20);
        assertThat(plain.call("DBSIZE")).isEqualTo(":0");
        assertThat(plain.call("KEYS *")).isEqualTo("[]");
        assertThat(plain.call("RANDOMKEY")).isEqualTo("(nil)");
        assertThat(plain.call("FLUSHDB now")).isEqualTo("-ERR syntax error");
    }

    @Test
    void randomKeyFindsEveryKey() throws IOException {
        Set<String> all = write("key:", 20);
        Set<String> missing = new HashSet<>(all);
        for (int i = 0; i < 5_000 && !missing.isEmpty(); i++) {
            missing.remove(plain.call("RANDOMKEY"));
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void expiredKeysAreNotFound() throws IOException {
        plain.call("SET a 1 EX 10");
        plain.call("SET b 1");
        cluster.tickAfter(Duration.ofSeconds(11));
        assertThat(plain.call("KEYS *")).isEqualTo("[b]");
        assertThat(scan(plain, "", _ -> {})).isEqualTo(Collections.singletonList("b"));
    }

    @Test
    void invalidOptionsAreRefused() throws IOException {
        assertThat(plain.call("SCAN x")).isEqualTo("-ERR invalid cursor");
        assertThat(plain.call("SCAN 0 COUNT 0")).isEqualTo("-ERR syntax error");
        assertThat(plain.call("SCAN 0 COUNT x"))
                .isEqualTo("-ERR value is not an integer or out of range");
        assertThat(plain.call("SCAN 0 MATCH")).isEqualTo("-ERR syntax error");
        assertThat(plain.call("SCAN 18446744073709551615")).isEqualTo("[0, []]");
    }

    @Test
    void commandsOnAllKeysAreRepeatedWhileALeaderIsElected() throws IOException {
        write("k", 10);
        cluster.outcome(new Outcome.Rejected(Code.NO_LEADER, Retry.LATER, null, "why"));
        int before = cluster.submitted();
        plain.send("DBSIZE");
        await().until(() -> cluster.submitted() > before + 8);
        cluster.outcome(null);
        assertThat(plain.read()).isEqualTo(":10");
    }
}
