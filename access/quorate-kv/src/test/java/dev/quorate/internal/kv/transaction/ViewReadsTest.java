package dev.quorate.internal.kv.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.rows.keyspace.StringPages;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Reads of many keys on a real node with RocksDB.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ViewReadsTest {
    private static final int MANY = ViewReads.Sizes.DEFAULT.keysMin();
    private static final String MISSING =
            IntStream.range(0, MANY).mapToObj(i -> " none:" + i).collect(Collectors.joining());
    private static final String NILS = ", (nil)".repeat(MANY);

    private KvStateMachines machines;
    private Quorate node;
    private KvServer server;
    private Client client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        machines = KvStateMachines.rocks(directory.resolve("kv"));
        node = Quorate.startSingle(directory, machines);
        server =
                KvServer.start(
                        node.internal(),
                        ListenerOptions.of(
                                new ListenerOptions.Listener(ListenerRole.PLAIN, "127.0.0.1", 0)));
        client = new Client(server.address());
    }

    @AfterAll
    void stop() throws IOException {
        client.close();
        server.close();
        node.close();
        machines.close();
    }

    @Test
    void eachGroupGetsOneRequestAndTheRepliesAreThoseOfAShortRead() throws IOException {
        client.call("MSET a 1 b 2");
        client.call("SET later 3 EX 100000");
        client.callWith("SET", "empty", "");
        client.call("HSET hash f v");
        String keys = " b hash a later empty b";
        long groups = node.view().groupOfVShard().stream().distinct().count();
        long before = node.queries().status().started();

        assertThat(client.call("MGET" + keys)).isEqualTo("[2, (nil), 1, 3, , 2]");
        assertThat(client.call("EXISTS" + keys)).isEqualTo(":6");
        assertThat(node.queries().status().started()).isEqualTo(before);
        assertThat(client.call("MGET" + keys + MISSING))
                .isEqualTo("[2, (nil), 1, 3, , 2" + NILS + "]");
        assertThat(client.call("EXISTS" + keys + MISSING)).isEqualTo(":6");
        assertThat(client.call("TOUCH" + keys + MISSING)).isEqualTo(":6");
        assertThat(node.queries().status().started()).isEqualTo(before + 3 * groups);
    }

    @Test
    void aStringInPagesIsReadWhole() throws IOException {
        String value = "0123456789".repeat(StringPages.UNPAGED_BYTES_MAX / 9);
        client.callWith("SET", "paged", value);

        assertThat(client.call("MGET paged" + MISSING)).isEqualTo("[" + value + NILS + "]");
    }

    @Test
    void itKeepsItsPlaceInAPipeline() throws IOException {
        long before = node.queries().status().started();
        client.raw(
                List.of("SET p 1", "SET q 1", "MGET p q" + MISSING, "SET p 2", "MGET p q").stream()
                        .map(line -> Client.encode(line.split(" ", -1)))
                        .collect(Collectors.joining()));

        assertThat(
                        List.of(
                                client.read(),
                                client.read(),
                                client.read(),
                                client.read(),
                                client.read()))
                .containsExactly("+OK", "+OK", "[1, 1" + NILS + "]", "+OK", "[2, 1]");
        assertThat(node.queries().status().started()).isGreaterThan(before);
    }

    @Test
    void aReplyThatIsNotSmallGetsMoreMemoryUpToTheLimitOfAllReplies() throws IOException {
        String value = "v".repeat(900_000);
        client.callWith("SET", "wide", value);

        assertThat(
                        client.call("MGET" + " wide".repeat(20) + MISSING)
                                .equals(
                                        "["
                                                + String.join(", ", Collections.nCopies(20, value))
                                                + NILS
                                                + "]"))
                .isTrue();
        assertThat(client.call("MGET" + " wide".repeat(40) + MISSING))
                .startsWith("-ERR reply exceeds");
    }

    @Test
    void aValueThatNoLookupReturnsIsReadByATransaction() throws IOException {
        String value = "v".repeat(9 << 20);
        client.callWith("SET", "long", value);

        assertThat(client.call("MGET long" + MISSING).equals("[" + value + NILS + "]")).isTrue();
    }
}
