package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Databases, and the commands that the server answers itself within a transaction.
class DatabasesTest {
    @RegisterExtension
    final RunningServer server = new RunningServer(ListenerRole.PLAIN, ListenerRole.CLUSTER);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1 -> +OK ; EVAL"
                    + " redis.call('set',ARGV[1],KEYS[1])return(redis.call('rpush',KEYS[1],'a')) 1"
                    + " q other -> :1 ; GET other -> q ; EVAL"
                    + " return(redis.call('lmpop',1,KEYS[1],'left')) 1 q -> [q, [a]] ; SELECT 0 ->"
                    + " +OK ; DBSIZE -> :0",
                "SET k zero -> +OK ; SELECT 1 -> +OK ; EXISTS k -> :0 ; MSET k one l two -> +OK ;"
                    + " MGET k l -> [one, two] ; DBSIZE -> :2 ; KEYS k* -> [k] ; SCAN 0 MATCH l"
                    + " COUNT 100 -> [0, [l]] ; RESET -> +RESET ; GET k -> zero ; KEYS * -> [k] ;"
                    + " DBSIZE -> :1 ; RANDOMKEY -> k",
                "SET {t}a 0 -> +OK ; SET ÿ{t} 0 -> +OK ; SELECT 15 -> +OK ; SET {t}b 1 -> +OK ;"
                        + " RANDOMKEY -> {t}b ; SELECT 0 -> +OK ; FLUSHDB -> +OK ; DBSIZE -> :0 ;"
                        + " SELECT 15 -> +OK ; DBSIZE -> :1 ; SELECT 0 -> +OK ; FLUSHALL -> +OK ;"
                        + " SELECT 15 -> +OK ; DBSIZE -> :0",
                "SET k 0 -> +OK ; SELECT 2 -> +OK ; SET k 2 -> +OK ; SELECT 3 -> +OK ; SET k 3 ->"
                    + " +OK ; SELECT 2 -> +OK ; FLUSHDB -> +OK ; KEYS * -> [] ; SELECT 3 -> +OK ;"
                    + " GET k -> 3 ; SELECT 0 -> +OK ; GET k -> 0",
                "SELECT 1 -> +OK ; RPUSH q a b -> :2 ; BLPOP none q 0 -> [q, a] ; LMPOP 1 q LEFT ->"
                    + " [q, [b]] ; ZADD z 1 m -> :1 ; BZPOPMIN z 0 -> [z, m, 1] ; XADD s 1-1 f v ->"
                    + " 1-1 ; XREAD STREAMS s 0 -> [[s, [[1-1, [f, v]]]]] ; DBSIZE -> :1",
                "SELECT 1 -> +OK ; RPUSH l a b -> :2 ; MSET wa 2 wb 1 -> +OK ; SORT l BY w* GET #"
                        + " GET w* STORE out -> :4 ; LRANGE out 0 -1 -> [b, 1, a, 2]",
                "SADD s a -> :1 ; EXPIRE s 100 -> :1 ; MOVE s 4 -> :1 ; MOVE s 4 -> :0 ; SELECT 4"
                    + " -> +OK ; TTL s -> :100 ; COPY s s DB 0 -> :1 ; MOVE s 0 -> :0 ; MOVE s 4 ->"
                    + " -ERR source and destination objects are the same ; SELECT 0 -> +OK ;"
                    + " SMEMBERS s -> [a]",
                "MULTI -> +OK ; SET k 0 -> +QUEUED ; SELECT 1 -> +QUEUED ; RPUSH k a -> +QUEUED ;"
                    + " PING -> +QUEUED ; EXPIRE k soon -> +QUEUED ; BLPOP k 0 -> +QUEUED ; EXEC ->"
                    + " [+OK, +OK, :1, +PONG, -ERR value is not an integer or out of range, [k, a]]"
                    + " ; EXISTS k -> :0 ; MULTI -> +OK ; SELECT 0 -> +QUEUED ; DISCARD -> +OK ;"
                    + " EXISTS k -> :0",
                "SELECT 1 -> +OK ; WATCH k -> +OK ; SET k 1 -> +OK ; MULTI -> +OK ; INCR k ->"
                        + " +QUEUED ; EXEC -> (none)",
                "ROLE -> [master, :0, []] ; WAIT 1 100 -> :1 ; WAITAOF 1 1 0 -> [:1, :1] ; MEMORY"
                        + " USAGE none -> (nil) ; SET k value -> +OK ; MEMORY USAGE k -> :34",
            })
    void sessionsHaveTheRepliesOfRedis(String session) throws IOException {
        Client client = server.connect(ListenerRole.PLAIN);
        for (String step : session.split(" ; ", -1)) {
            String[] sides = step.split(" -> ", 2);
            assertThat(client.callWith(sides[0].split(" ", -1))).as(step).isEqualTo(sides[1]);
        }
    }

    @Test
    void infoCountsTheKeysOfEachDatabase() throws IOException {
        Client client = server.connect(ListenerRole.PLAIN);
        for (String command :
                List.of("SET a 1", "SET b 1 EX 100", "SELECT 7", "SET a 1 EX 100", "GET none")) {
            client.call(command);
        }
        assertThat(client.call("INFO"))
                .contains("db0:keys=2,expires=1", "db7:keys=1,expires=1", "keyspace_misses:1");
        assertThat(client.call("CLIENT INFO")).contains(" db=7 ");
    }

    @Test
    void rulesAndEventsHaveTheNamesThatClientsUse() throws IOException {
        Client client = server.connect(ListenerRole.PLAIN);
        Client listener = server.connect(ListenerRole.PLAIN);
        client.call("CONFIG SET notify-keyspace-events KA");
        listener.call("SUBSCRIBE __keyspace@3__:app:1");
        client.call("ACL SETUSER app on nopass ~app:* +@all");
        client.call("AUTH app any");
        client.call("SELECT 3");

        assertThat(client.call("SET other 1")).startsWith("-NOPERM");
        assertThat(client.call("SET app:1 1")).isEqualTo("+OK");
        assertThat(listener.read()).isEqualTo("[message, __keyspace@3__:app:1, set]");
    }

    @Test
    void otherDatabasesAreReachedOnlyBySelectOnThePlainPort() throws IOException {
        String stored = new Database(1).stored(Bytes.utf8("k")).toUtf8();
        assertThat(server.connect(ListenerRole.PLAIN).callWith("GET", stored)).contains("reserved");
        assertThat(server.connect(ListenerRole.CLUSTER).call("SELECT 1")).contains("cluster mode");
    }

    @Test
    void aFirstPasswordLastsUntilTheUserIsChanged() throws IOException {
        KvServer guarded =
                server.start(ListenerOptions.at("127.0.0.1", 0).withPassword(Bytes.utf8("first")));
        Client client = server.connect(guarded);
        assertThat(client.call("GET k")).startsWith("-NOAUTH");
        assertThat(client.call("AUTH first")).isEqualTo("+OK");
        client.call("ACL SETUSER default resetpass >second");
        assertThat(server.connect(guarded).call("AUTH first")).startsWith("-WRONGPASS");
        assertThat(server.connect(guarded).call("AUTH second")).isEqualTo("+OK");
    }
}
