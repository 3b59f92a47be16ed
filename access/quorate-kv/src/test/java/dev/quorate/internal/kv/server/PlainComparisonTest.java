package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares fixed dialogues on the plain port with those of a standalone Redis, in RESP3.
@Tag("full")
class PlainComparisonTest {
    @TempDir private static Path directory;
    private static RedisServer redis;

    private final FakeCluster cluster = new FakeCluster();
    private KvServer server;
    private Client here;
    private Client there;

    @BeforeAll
    static void startRedis() throws IOException {
        redis = RedisServer.start(directory, /* isCluster= */ false);
    }

    @AfterAll
    static void stopRedis() {
        redis.close();
    }

    @BeforeEach
    void connect() throws IOException {
        server =
                KvServer.start(
                        cluster,
                        ListenerOptions.of(
                                new ListenerOptions.Listener(ListenerRole.PLAIN, "127.0.0.1", 0)));
        here = new Client(server.address());
        there = new Client(redis.address());
        for (Client client : List.of(here, there)) {
            client.call("HELLO 3");
            client.call("FLUSHALL");
        }
    }

    @AfterEach
    void disconnect() throws IOException {
        here.close();
        there.close();
        server.close();
        cluster.close();
    }

    /// Sends commands that are separated by `;` or lines. `__` is a space within an argument.
    private void compare(String commands) throws IOException {
        for (String command : commands.strip().split("; |\n", -1)) {
            String[] words =
                    Stream.of(command.split(" ", -1))
                            .map(word -> word.replace("__", " "))
                            .toArray(String[]::new);
            assertThat(here.callWith(words)).as(command).isEqualTo(there.callWith(words));
        }
    }

    @Test
    void transactionsScriptsAndTypesHaveTheSameReplies() throws IOException {
        compare(
                """
                MULTI; PING; SELECT 0; UNWATCH; DUMP none; EXPIRE k soon; EVAL return(7) 0; EXEC
                ZADD z 1.5 a; ZSCAN z 0; ZRANGE z 0 -1 WITHSCORES; SADD s a; SMEMBERS s
                XADD x 1-1 f v; XGROUP CREATE x g $; XGROUP SETID x g -
                EVAL redis.setresp(3)return(redis.call('zscore','z','a')) 0
                EVAL return{map={a={set={b=true}}}} 0
                EVAL return(redis.acl_check_cmd('get','k')) 0
                SCRIPT LOAD return(; SCRIPT FLUSH; SCRIPT LOAD return(1)
                MULTI; EVALSHA 0123456789012345678901234567890123456789 0; INCR n; EXEC
                MULTI; EVALSHA 0123456789012345678901234567890123456789 9; INCR n; EXEC
                CLIENT UNBLOCK 99999
                """);
        for (String command : List.of("INFO", "CLIENT INFO", "CLIENT LIST")) {
            assertThat(here.call(command)).startsWith(there.call(command).substring(0, 8));
        }
        assertThat(here.call("ACL GETUSER default")).startsWith("%[flags, ~[on, nopass");
        assertThat(here.call("COMMAND INFO get"))
                .startsWith(there.call("COMMAND INFO get").substring(0, 50));
    }

    @Test
    void databasesAreSeparate() throws IOException {
        compare(
                """
                SET k 0; SELECT 1; GET k; RPUSH k a b; MOVE k 0; COPY k k DB 2; MOVE k 15; DBSIZE
                SELECT 16; SELECT 2; KEYS *; BLPOP none k 1; EVAL return(redis.call('llen',KEYS[1])) 1 k
                MULTI; SELECT 15; LRANGE k 0 -1; SELECT 0; GET k; EXEC
                FLUSHDB; GET k; SELECT 15; SCAN 0; RANDOMKEY
                """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SET k 12345|GET",
                "SETRANGE k 300 compressed|GET",
                "PFADD k a b c|PFCOUNT",
                "RPUSH k a -5000 a|LRANGE % 0 -1",
                "SADD k 1 70000|SMEMBERS",
                "HSET k a 1 b x|HGETALL",
                "ZADD k 1.5 a inf b|ZRANGE % 0 -1 WITHSCORES",
                "XADD k 1-1 f v|XRANGE % - +"
            })
    void payloadsOfBothStoresRestoreTheValue(String write, String read) throws IOException {
        compare(write);
        here.call("MULTI");
        assertThat(here.call("DUMP k")).isEqualTo("+QUEUED");
        String executed = here.call("EXEC");
        String reader = read.contains("%") ? read : read + " %";

        for (String payload :
                List.of(there.call("DUMP k"), executed.substring(1, executed.length() - 1))) {
            assertThat(here.callWith("RESTORE", "copy", "0", payload, "REPLACE")).isEqualTo("+OK");
            assertThat(here.call(reader.replace("%", "copy")))
                    .isEqualTo(there.call(reader.replace("%", "k")));
        }
    }

    @Test
    void scriptsCountReceiversAndNewKeysHaveAnEvent() throws IOException {
        try (Client ours = new Client(server.address());
                Client theirs = new Client(redis.address())) {
            compare("CONFIG SET notify-keyspace-events KAn");
            assertThat(ours.call("PSUBSCRIBE *")).isEqualTo(theirs.call("PSUBSCRIBE *"));
            for (String step :
                    List.of(
                            "2 SET a 1",
                            "1 SET a 2",
                            "2 RPUSH b x",
                            "1 EVAL return(redis.call('publish','c','m')) 0",
                            "1 EVAL local__n=redis.pcall('PUBLISH','c'..1,'m')return__n+5 1 a",
                            "0 CONFIG SET notify-keyspace-events KA",
                            "1 SET c 1",
                            "1 DEL c")) {
                compare(step.substring(2));
                for (int left = step.charAt(0) - '0'; left > 0; left--) {
                    assertThat(ours.read()).as(step).isEqualTo(theirs.read());
                }
            }
            compare("MULTI; INCR a; EVAL return{redis.call('publish','c','m')} 0; EXEC");
        }
    }
}
