package dev.quorate.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.kv.route.ListenerRole;
import dev.quorate.types.ClusterVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
}
