package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.kv.state.DumpedValue;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.kv.state.TestMachine;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `MRESTORE` and `MDUMP`.
class KeyBatchesTest {
    /// Keys in different slots of one vShard.
    private static final List<String> NEIGHBOURS =
            IntStream.range(0, 3).mapToObj(KeyBatchesTest::keyOf).toList();

    private static final String NEVER = "-1";
    private static final String LATER = "4102444800123";

    @RegisterExtension
    private final RunningServer running =
            new RunningServer(ListenerRole.PLAIN, ListenerRole.CLUSTER);

    private final FakeCluster cluster = running.cluster();
    private final Client client = running.connect(ListenerRole.PLAIN);

    private static String keyOf(int slot) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> "k" + n)
                .filter(key -> StepKeys.slotOf(Bytes.utf8(key)) == slot)
                .findFirst()
                .orElseThrow();
    }

    private static String dump(DumpedValue.Type type, String... arguments) {
        Bytes dump = new DumpedValue(type, Stream.of(arguments).map(Bytes::utf8).toList()).encode();
        return new String(dump.toByteArray(), StandardCharsets.ISO_8859_1);
    }

    private static String text(String content) {
        return dump(DumpedValue.Type.STRING, content);
    }

    @Test
    void theKeysOfAVShardAreOneEntryWithoutLocks() throws IOException {
        String list = dump(DumpedValue.Type.LIST, "a", "b");
        String hash = dump(DumpedValue.Type.HASH, "f", "v");
        client.call("RPUSH " + NEIGHBOURS.get(1) + " old");
        int before = cluster.submitted();

        assertThat(
                        client.callWith(
                                "MRESTORE",
                                NEIGHBOURS.get(0),
                                LATER,
                                text("x"),
                                "other",
                                NEVER,
                                hash,
                                NEIGHBOURS.get(1),
                                LATER,
                                list,
                                NEIGHBOURS.get(2),
                                "1",
                                list))
                .isEqualTo("[+OK, +OK, +OK, +OK]");

        assertThat(cluster.submitted() - before).isEqualTo(2);
        assertThat(client.call("MDUMP other " + String.join(" ", NEIGHBOURS)))
                .startsWith(
                        "[[:-1, %s], [:%s, %s], [:%2$s, %s], "
                                .formatted(hash, LATER, text("x"), list))
                .endsWith("(nil)]");
        assertThat(cluster.takeRuns()).isEmpty();
    }

    @Test
    void aQueryWaitsForTheLocksOfAllItsSlots() {
        List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8("mdump")));
        NEIGHBOURS.forEach(key -> words.add(Bytes.utf8(key)));
        Bytes query = QueryCodec.encode(new KvQuery.Call(new DataCall(0, words, 1)));

        assertThat(new TestMachine().machine.slotsOfQuery(query)).isEqualTo(SlotSet.of(0, 1, 2));
    }

    @Test
    void eachKeyHasItsOwnError() throws IOException {
        String noScore = dump(DumpedValue.Type.SORTED_SET, "high", "m");
        assertThat(client.callWith("MRESTORE", "{t}a", NEVER, noScore, "{t}b", NEVER, text("x")))
                .isEqualTo("[-ERR value is not a valid float, +OK]");

        client.call("SETRANGE long 3000000 x");
        assertThat(client.call("MDUMP long {t}b"))
                .startsWith("[-ERR the keys of this vShard exceed")
                .endsWith(text("x") + "]]");
    }

    @Test
    void anInvalidRequestChangesNothing() throws IOException {
        for (List<String> rest :
                List.of(
                        List.of("b", NEVER, "no dump"),
                        List.of("b", "0", text("x")),
                        List.of("b", NEVER, dump(DumpedValue.Type.STRING, "x", "get")),
                        List.of("b", NEVER, dump(DumpedValue.Type.LIST)),
                        List.of("b", NEVER))) {
            String[] request =
                    Stream.concat(Stream.of("MRESTORE", "a", NEVER, text("x")), rest.stream())
                            .toArray(String[]::new);
            assertThat(client.callWith(request)).startsWith("-ERR");
        }
        assertThat(client.call("EXISTS a b")).isEqualTo(":0");
    }

    @Test
    void databasesAndRightsApplyToEachKey() throws IOException {
        client.call("SELECT 3");
        client.callWith("MRESTORE", "a", NEVER, text("1"), "b", NEVER, text("2"));
        assertThat(client.call("MGET a b")).isEqualTo("[1, 2]");
        client.call("SELECT 0");
        assertThat(client.call("MDUMP a b")).isEqualTo("[(nil), (nil)]");

        client.call("ACL SETUSER some on >secret ~a +@all");
        client.call("AUTH some secret");
        assertThat(client.callWith("MRESTORE", "a", NEVER, text("1"), "b", NEVER, text("2")))
                .startsWith("-NOPERM");
        assertThat(client.call("MDUMP a b")).startsWith("-NOPERM");
    }

    @Test
    void severalSlotsNeedThePlainPort() throws IOException {
        Client ofCluster = running.connect(ListenerRole.CLUSTER);
        assertThat(ofCluster.callWith("MRESTORE", "a", NEVER, text("1"))).contains("redis.plain");
        assertThat(ofCluster.call("MDUMP a b")).startsWith("-CROSSSLOT");
    }
}
