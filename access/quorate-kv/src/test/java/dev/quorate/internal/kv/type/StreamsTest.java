package dev.quorate.internal.kv.type;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.state.TestMachine;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Times, limits and costs of streams. Their answers are compared with those of Redis elsewhere.
class StreamsTest {
    private static final int SLOT = KeySlot.of(Bytes.utf8("k").toByteArray());
    private static final int VALUE_BYTES_MAX = 1 << 20;

    private final TestMachine test = new TestMachine().inVersion(ClusterVersion.V3);

    private Reply write(String line) {
        List<Bytes> words = Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList();
        return test.write(new KvWrite.Call(new DataCall(SLOT, words, VALUE_BYTES_MAX)));
    }

    /// In version 3, a script with so many steps would stop the replica.
    private Reply script(String text) {
        Reply reply =
                test.inVersion(ClusterVersion.LATEST)
                        .write(
                                new KvWrite.RunScript(
                                        new ScriptCall(
                                                SLOT,
                                                Bytes.utf8(text),
                                                List.of(Bytes.utf8("k")),
                                                List.of(),
                                                VALUE_BYTES_MAX,
                                                Bytes.EMPTY)));
        test.inVersion(ClusterVersion.V3);
        return reply;
    }

    private static String text(Reply reply) {
        return switch (reply) {
            case Reply.Bulk(Bytes value) -> value.toUtf8();
            case Reply.Failure(String text) -> text;
            default -> reply.toString();
        };
    }

    @Test
    void idsAreLogTimesAndAlwaysGrow() {
        test.at(5_000_123);
        assertThat(text(write("xadd k * a b"))).isEqualTo("5000-0");
        assertThat(text(write("xadd k * a b"))).isEqualTo("5000-1");
        test.at(6_000_000);
        assertThat(text(write("xadd k * a b"))).isEqualTo("6000-0");
        assertThat(text(write("xadd k 9000-7 a b"))).isEqualTo("9000-7");
        assertThat(text(write("xadd k * a b"))).isEqualTo("9000-8");
        assertThat(text(write("xadd k 9000-* a b"))).isEqualTo("9000-9");
        write("xadd k 18446744073709551615-18446744073709551615 a b");
        assertThat(text(write("xadd k * a b"))).contains("last possible ID");
    }

    @Test
    void entriesHaveTheSizeOfValues() {
        String half = "x".repeat(VALUE_BYTES_MAX / 2);
        assertThat(text(write("xadd k * a " + half))).isEqualTo("1000-0");
        assertThat(text(write("xadd k * a " + half + " b " + half))).contains("entry exceeds");
    }

    /// Many entries and groups can be removed, and cost as much as there is to do.
    @Test
    @Tag("full")
    void longStreamsAreTrimmedInParts() {
        String add = "redis.call('xadd', KEYS[1], '*', 'a', 1)";
        for (int i = 0; i < 6; i++) {
            assertThat(script("for i = 1, 20000 do " + add + " end return 1"))
                    .isEqualTo(new Reply.Int(1));
        }
        write("xgroup create k g 0");
        write("xreadgroup group g one count 50000 streams k >");
        write("xreadgroup group g one count 50001 streams k >");
        assertThat(text(write("xgroup delconsumer k g one"))).contains("at most 100000");
        assertThat(write("xgroup destroy k g")).isEqualTo(new Reply.Int(1));

        assertThat(text(write("xtrim k maxlen 0"))).contains("at most 100000");
        assertThat(write("xtrim k maxlen ~ 0")).isEqualTo(new Reply.Int(10_000));
        assertThat(write("xtrim k maxlen ~ 0 limit 0")).isEqualTo(new Reply.Int(100_000));
        String trim = "redis.call('xadd', KEYS[1], 'maxlen', 10000, '*', 'a', 1)";
        assertThat(script("for i = 1, 20000 do " + trim + " end return 1"))
                .isEqualTo(new Reply.Int(1));
        assertThat(write("xlen k")).isEqualTo(new Reply.Int(10_000));

        write("xtrim k maxlen 0");
        while (test.machine.tickAtMicros() == 0) {
            test.tick();
        }
        test.machine.apply(List.of(test.next(Bytes.EMPTY)));
        assertThat(test.rows()).as("rows of the store and of the key").hasSizeLessThan(5);
    }
}
