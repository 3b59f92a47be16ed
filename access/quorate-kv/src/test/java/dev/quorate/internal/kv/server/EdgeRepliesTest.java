package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.types.ClusterVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replies to unusual arguments, and statistics.
class EdgeRepliesTest {
    @RegisterExtension private final RunningServer running = new RunningServer(ListenerRole.PLAIN);

    private final Client client = running.connect();

    @Test
    @Tag("full")
    void repliesAndErrorTextsAreThoseOfRedis(@TempDir Path directory) throws IOException {
        List<String> lines =
                new ArrayList<>(Files.readAllLines(Path.of("src/test/resources/redis-edges.txt")));
        lines.removeFirst();
        lines.addAll(
                List.of(
                        "zunion 0 a",
                        "zdiff x a",
                        "lmpop 9 a left",
                        "sintercard 9 a",
                        "xread noack streams a 0",
                        "blpop a 1d",
                        "restore a 0 x freq 256",
                        "restore a 0 x idletime",
                        "client kill skipme x",
                        "acl setuser u +@all",
                        "acl dryrun u get a",
                        "acl dryrun u publish c m",
                        "acl dryrun u nope",
                        "acl deluser u default",
                        "acl deluser u"));
        try (RedisServer redis = RedisServer.start(directory, /* isCluster= */ false);
                Client reference = new Client(redis.address())) {
            for (String line : lines) {
                String[] words =
                        line.startsWith("lua ")
                                ? new String[] {"eval", line.substring(4), "0"}
                                : line.split(" ", -1);
                String reply = client.callWith(words);
                String expected = reference.callWith(words);
                if (line.contains("7-*")) {
                    // Redis 7.0 names an unrelated cause
                    assertThat(List.of(reply, expected)).allMatch(one -> one.startsWith("-ERR "));
                } else {
                    assertThat(reply).as(line).isEqualTo(expected);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "2 a b"})
    void entriesAndTransactionsHaveTheSemanticsOfTheCluster(String keys) throws IOException {
        String script = "EVAL return{redis.REDIS_VERSION,redis.REDIS_VERSION_NUM} " + keys;
        running.cluster().version(ClusterVersion.V4);
        assertThat(client.call(script)).isEqualTo("[7.4.0, :459776]");
        running.cluster().version(ClusterVersion.V5);
        assertThat(client.call(script)).isEqualTo("[7.2.0, :459264]");
        assertThat(client.call("INFO server")).contains("redis_version:7.2.0");
    }

    @Test
    void aScriptCopiesIntoNoOtherDatabaseThanItNames() throws IOException {
        client.call("SELECT 1");
        client.call("SET a 1");
        assertThat(client.call("EVAL return(redis.call('copy','a','b','db',0)) 0"))
                .startsWith("-ERR Copying");
        assertThat(client.call("EVAL return(redis.call('copy','a','b','db',1)) 0")).isEqualTo(":1");
    }

    @Test
    void statisticsHaveTheFieldsThatToolsRead() throws IOException {
        client.call("SET a 1");
        client.call("LPOP a");
        client.call("LLEN a");
        assertThat(client.call("INFO"))
                .containsPattern("run_id:[0-9a-f]{40}\r")
                .containsPattern("used_memory_human:[0-9.]+[MG]")
                .contains("errorstat_WRONGTYPE:count=2");
        assertThat(client.call("CLIENT LIST")).containsPattern(" idle=[0-9]+ ");
        client.call("CONFIG RESETSTAT");
        assertThat(client.call("INFO errorstats")).doesNotContain("errorstat_");
    }

    @Test
    void smallHashesKeepTheOrderOfInsertion() throws IOException {
        Map<String, Integer> model = new LinkedHashMap<>();
        Random random = new Random(1);
        client.call("HSET h last 0");
        model.put("last", 0);
        for (int i = 0; i < 200; i++) {
            // a node may still write entries of the earlier version
            running.cluster().version(i % 5 == 0 ? ClusterVersion.V4 : ClusterVersion.V5);
            String name = "f" + random.nextInt(20);
            switch (random.nextInt(4)) {
                case 0 -> {
                    client.call("HDEL h " + name + " " + name);
                    model.remove(name);
                }
                case 1 -> {
                    client.call("HSET h " + name + " 0 " + name + " 1");
                    model.put(name, 1);
                }
                default -> {
                    client.call((i % 2 == 0 ? "HINCRBY h " : "HINCRBYFLOAT h ") + name + " 1");
                    model.merge(name, 1, Integer::sum);
                }
            }
            assertThat(client.call("HKEYS h")).isEqualTo(model.keySet().toString());
        }
        client.call("RENAME h moved");
        running.cluster().reopen();
        client.callWith("RESTORE", "h", "0", client.call("DUMP moved"));
        assertThat(client.call("HVALS h")).isEqualTo(model.values().toString());
        assertThat(client.call("HSCAN h 0 COUNT 1 NOVALUES"))
                .isEqualTo("[0, " + model.keySet() + "]");
    }

    @Test
    void oldAndLargeHashesAreOrderedByName() throws IOException {
        running.cluster().version(ClusterVersion.V4);
        client.call("HSET old z 1 m 1");
        running.cluster().version(ClusterVersion.V5);
        client.call("HSET old a 1");
        assertThat(client.call("HKEYS old")).isEqualTo("[a, m, z]");
        for (int i = 0; i < 128; i++) {
            client.call("HSET large " + (999 - i) + " 1");
        }
        assertThat(client.call("HKEYS large")).startsWith("[999, 998,");
        client.call("HSET large a 1");
        assertThat(client.call("HKEYS large")).startsWith("[872, 873,");
    }
}
