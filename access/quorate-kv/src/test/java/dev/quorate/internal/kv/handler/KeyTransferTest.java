package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.rdb.RedisPayloads;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.kv.state.DumpedValue;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `DUMP`, `RESTORE`, and `RENAME` and `COPY` between slots.
class KeyTransferTest {
    /// Commands that create a value, with one that reads it.
    private static final String[][] VALUES = {
        {"SET a text", "GET"},
        {"SET a 12", "GET"},
        {"HSET a x 1 y 2", "HGETALL"},
        {"RPUSH a x y x", "LRANGE", "0", "-1"},
        {"SADD a x y", "SMEMBERS"},
        {"ZADD a 1.5 x -inf y 1e300 z", "ZRANGE", "0", "-1", "WITHSCORES"},
        {"XADD a 5-1 x 1 y 2", "XRANGE", "-", "+"},
    };

    @RegisterExtension
    private final RunningServer running =
            new RunningServer(ListenerRole.CLUSTER, ListenerRole.PLAIN);

    private final KvServer server = running.server();
    private final Client aware = running.connect(ListenerRole.CLUSTER);
    private final Client plain = running.connect(ListenerRole.PLAIN);

    private String read(String[] value, String key) throws IOException {
        String options = String.join(" ", List.of(value).subList(2, value.length));
        return aware.call((value[1] + " " + key + " " + options).strip());
    }

    @Test
    void dumpedValuesAreRestored() throws IOException {
        for (String[] value : VALUES) {
            aware.call("DEL a");
            aware.call("DEL b");
            aware.call(value[0]);
            String dump = aware.call("DUMP a");
            assertThat(aware.callWith("RESTORE", "b", "0", dump)).isEqualTo("+OK");
            assertThat(read(value, "b")).as(value[0]).isEqualTo(read(value, "a"));
            assertThat(aware.call("PTTL b")).isEqualTo(":-1");
            assertThat(aware.callWith("RESTORE", "b", "0", dump))
                    .isEqualTo("-BUSYKEY Target key name already exists.");
            assertThat(aware.callWith("RESTORE", "b", "99000", dump, "REPLACE")).isEqualTo("+OK");
            assertThat(aware.call("TTL b")).isIn(":99", ":98");
        }
        assertThat(aware.call("DUMP none")).isEqualTo("(nil)");
    }

    private String restore(String key, Bytes payload) throws IOException {
        String bytes = new String(payload.toByteArray(), StandardCharsets.ISO_8859_1);
        return aware.callWith("RESTORE", key, "99000", bytes);
    }

    @Test
    void payloadsOfRedisAreRestored() throws IOException {
        assertThat(restore("text", RedisPayloads.TEXT)).isEqualTo("+OK");
        assertThat(restore("list", RedisPayloads.LIST)).isEqualTo("+OK");
        assertThat(restore("hash", RedisPayloads.HASH)).isEqualTo("+OK");
        assertThat(restore("set", RedisPayloads.SET)).isEqualTo("+OK");
        assertThat(restore("scores", RedisPayloads.SCORES)).isEqualTo("+OK");
        assertThat(restore("stream", RedisPayloads.STREAM)).isEqualTo("+OK");

        assertThat(aware.call("GET text")).isEqualTo("ab".repeat(50));
        assertThat(aware.call("LRANGE list 0 -1")).isEqualTo("[a, -5000, a]");
        assertThat(aware.call("HGETALL hash")).isEqualTo("[a, 1]");
        assertThat(aware.call("SMISMEMBER set -70000 1")).isEqualTo("[:1, :1]");
        assertThat(aware.call("ZRANGE scores 0 -1 WITHSCORES")).isEqualTo("[b, 1.5, a, inf]");
        assertThat(aware.call("XRANGE stream - +")).isEqualTo("[[1-1, [a, 1]], [1-3, [a, 4]]]");
        assertThat(aware.call("XPENDING stream g")).isEqualTo("[:2, 1-1, 1-2, [[c, 2]]]");
        assertThat(aware.call("PERSIST stream")).isEqualTo(":1");
    }

    @Test
    void payloadsOfRedisWithoutAUsableValueAreRefused() throws IOException {
        assertThat(restore("a", RedisPayloads.sealed("01 00"))).isEqualTo("-ERR Bad data format");
        assertThat(restore("a", RedisPayloads.sealed("01 05 0161")))
                .isEqualTo("-ERR Bad data format");
        assertThat(restore("a", RedisPayloads.sealed("18 0100000000000000 01 05 0161 0131")))
                .isEqualTo("-ERR a hash with field expiry cannot be restored");
        assertThat(aware.call("EXISTS a")).isEqualTo(":0");
    }

    /// Commands that create streams with all that a stream can have.
    private static final String[][] STREAMS = {
        {
            "XADD a 5-1 x 1",
            "XADD a 5-2 x 2 y 3",
            "XADD a 7-0 x 4",
            "XADD a 8-0 x 5",
            "XADD a 9-0 x 6",
            "XGROUP CREATE a readers 0",
            "XGROUP CREATE a others 7-0 ENTRIESREAD 3",
            "XREADGROUP GROUP readers one COUNT 2 STREAMS a >",
            "XREADGROUP GROUP readers two COUNT 1 STREAMS a >",
            "XCLAIM a readers one 0 5-2 TIME 1000 RETRYCOUNT 7",
            "XGROUP CREATECONSUMER a readers idle",
            "XDEL a 8-0",
        },
        {"XGROUP CREATE a readers $ MKSTREAM"},
        {"XADD a MAXLEN 0 5-1 x 1"},
        {"XADD a 5-1 x 1", "XDEL a 5-1", "XSETID a 3-0"},
        {"XGROUP CREATE a readers $ MKSTREAM", "XGROUP DESTROY a readers"},
    };

    /// Without the times at which consumers were active, which begin anew.
    private String describe(String key) throws IOException {
        return aware.call("XINFO STREAM " + key + " FULL COUNT 0")
                .replaceAll("(seen|active)-time, :-?[0-9]+", "$1");
    }

    @Test
    void streamsKeepTheirGroupsAndPendingEntries() throws IOException {
        for (String[] commands : STREAMS) {
            plain.call("DEL a b c d");
            for (String command : commands) {
                assertThat(aware.call(command)).doesNotStartWith("-");
            }
            String before = describe("a");
            assertThat(aware.callWith("RESTORE", "b", "0", aware.call("DUMP a"))).isEqualTo("+OK");
            assertThat(describe("b")).isEqualTo(before);
            assertThat(plain.call("COPY b c")).isEqualTo(":1");
            assertThat(describe("c")).isEqualTo(before);
            assertThat(plain.call("RENAME c d")).isEqualTo("+OK");
            assertThat(describe("d")).isEqualTo(before);
        }
    }

    @Test
    @Tag("full")
    void longStreamsAreRestored() throws Exception {
        int entries = 20_000;
        for (int i = 0; i < 2; i++) {
            String script =
                    "for i = 1, %d do redis.call('XADD', KEYS[1], '*', 'name', 'value ' .. i) end"
                            .formatted(entries);
            assertThat(aware.callWith("EVAL", script, "1", "a")).isEqualTo("(nil)");
        }
        assertThat(plain.call("RENAME a b")).isEqualTo("+OK");
        assertThat(plain.call("XLEN b")).isEqualTo(":" + 2 * entries);
    }

    @Test
    void clientsWithoutClusterSupportCopyKeysBetweenSlots() throws IOException {
        for (String[] value : VALUES) {
            plain.call("DEL a b");
            plain.call(value[0]);
            plain.call("EXPIRE a 99");
            assertThat(aware.call("COPY a b")).startsWith("-CROSSSLOT ");
            assertThat(plain.call("COPY a b DB 0")).isEqualTo(":1");
            assertThat(read(value, "b")).as(value[0]).isEqualTo(read(value, "a"));
            assertThat(plain.call("TTL b")).isIn(":99", ":98");
            plain.call("SET b x");
            assertThat(plain.call("COPY a b")).isEqualTo(":0");
            assertThat(plain.call("GET b")).isEqualTo("x");
            assertThat(plain.call("COPY a b REPLACE")).isEqualTo(":1");
            assertThat(read(value, "b")).isEqualTo(read(value, "a"));
        }
        assertThat(plain.call("COPY none b")).isEqualTo(":0");
        assertThat(plain.call("COPY a b DB 16")).startsWith("-ERR ");
        assertThat(plain.call("COPY a b X")).isEqualTo("-ERR syntax error");
    }

    @Test
    void otherBytesAreNotRestored() throws Exception {
        aware.call("SET a text");
        String dump = aware.call("DUMP a");
        String wrong = "-ERR DUMP payload version or checksum are wrong";
        for (String bytes : new String[] {"", "abc", "abcdefgh", dump + "x", "x" + dump}) {
            assertThat(aware.callWith("RESTORE", "b", "0", bytes)).isEqualTo(wrong);
        }
        assertThat(aware.callWith("RESTORE", "b", "-1", dump))
                .isEqualTo("-ERR Invalid TTL value, must be >= 0");
        assertThat(aware.callWith("RESTORE", "b", "0", dump, "X")).isEqualTo("-ERR syntax error");
        for (DumpedValue.Type type : DumpedValue.Type.values()) {
            for (int count = 0; count < 3; count++) {
                List<Bytes> parts = List.of(Bytes.utf8("x"), Bytes.utf8("y")).subList(0, count);
                DumpedValue value = new DumpedValue(type, parts);
                assertThat(DumpedValue.decode(value.encode())).isEqualTo(value);
                String forged =
                        new String(value.encode().toByteArray(), StandardCharsets.ISO_8859_1);
                aware.callWith("RESTORE", "b", "0", forged, "REPLACE");
                assertThat(aware.call("PING")).isEqualTo("+PONG");
            }
        }
    }

    @Test
    void clientsWithoutClusterSupportRenameKeysBetweenSlots() throws IOException {
        for (String[] value : VALUES) {
            plain.call("DEL a b c");
            plain.call(value[0]);
            plain.call("EXPIRE a 99");
            String before = read(value, "a");
            assertThat(aware.call("RENAME a b")).startsWith("-CROSSSLOT ");
            assertThat(plain.call("RENAME a b")).isEqualTo("+OK");
            assertThat(plain.call("EXISTS a")).isEqualTo(":0");
            assertThat(read(value, "b")).as(value[0]).isEqualTo(before);
            assertThat(plain.call("TTL b")).isIn(":99", ":98");
            assertThat(plain.call("SET c x")).isEqualTo("+OK");
            assertThat(plain.call("RENAMENX b c")).isEqualTo(":0");
            assertThat(plain.call("RENAMENX b d")).isEqualTo(":1");
            assertThat(plain.call("RENAME d c")).isEqualTo("+OK");
        }
        assertThat(plain.call("RENAME none b")).isEqualTo("-ERR no such key");
    }

    @Test
    void changesDuringARenameAreKept() throws Exception {
        int increments = 500;
        try (Client other = new Client(server.address(ListenerRole.PLAIN))) {
            CompletableFuture<Void> changes =
                    CompletableFuture.runAsync(() -> {
                        try {
                            for (int i = 0; i < increments; i++) {
                                other.call("INCR a");
                            }
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
            long sum = 0;
            while (!changes.isDone()) {
                if (plain.call("RENAME a b").equals("+OK")) {
                    sum += Long.parseLong(plain.call("GETDEL b"));
                }
            }
            changes.join();
            String left = plain.call("GET a");
            assertThat(sum + (left.equals("(nil)") ? 0 : Long.parseLong(left)))
                    .isEqualTo(increments);
        }
    }
}
