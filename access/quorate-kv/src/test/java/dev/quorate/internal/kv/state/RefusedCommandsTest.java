package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A command that is refused because of a limit has changed nothing.
class RefusedCommandsTest {
    private static final int SLOT = KeySlot.of(Bytes.utf8("{k}").toByteArray());

    private static DataCall call(List<Bytes> words) {
        return new DataCall(SLOT, words, 1 << 20);
    }

    private static DataCall call(String line) {
        return call(Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList());
    }

    private static Reply write(TestMachine test, String line) {
        return test.write(new KvWrite.Call(call(line)));
    }

    private static Reply read(TestMachine test, String line) {
        return test.read(new KvQuery.Call(call(line)));
    }

    /// Adds more elements than one command may store before cluster version 4.
    private static void fill(TestMachine test, String command) {
        List<Bytes> words = new ArrayList<>(call(command).words());
        for (int i = 0; i <= Semantics.MOVED_MAX; i++) {
            if (command.startsWith("zadd")) {
                words.add(Bytes.utf8("0"));
            }
            words.add(Bytes.utf8("m" + i));
        }
        test.write(new KvWrite.Call(call(words)));
    }

    @ParameterizedTest
    @CsvSource({
        "sadd {k}a, sunionstore {k}t {k}a",
        "zadd {k}a, zrangestore {k}t {k}a 0 -1",
        "zadd {k}a, copy {k}a {k}t replace",
    })
    @Tag("full")
    void tooManyElements(String filling, String refused) {
        TestMachine test = new TestMachine().inVersion(ClusterVersion.V3);
        write(test, "rpush {k}t old");
        fill(test, filling);
        var before = test.rows().size();

        assertThat(write(test, refused)).isInstanceOf(Reply.Failure.class);

        assertThat(read(test, "lrange {k}t 0 -1")).isEqualTo(Reply.list(Reply.text("old")));
        assertThat(test.rows()).hasSize(before);
    }

    @Test
    void copyOfTooLargeValues() {
        TestMachine test = new TestMachine();
        for (int i = 0; i < 34; i++) {
            write(test, "rpush {k}l " + "x".repeat(1_000_000));
        }
        assertThat(write(test, "copy {k}l {k}t")).isInstanceOf(Reply.Failure.class);
        assertThat(read(test, "llen {k}t")).isEqualTo(new Reply.Int(0));
    }

    @ParameterizedTest
    @CsvSource({
        "rpush {k}l a, 'rpoplpush', '{k}l', '{k}new', llen {k}l",
        "rpush {k}l a, 'rpoplpush', '{k}l', '{k}l', llen {k}l",
        "sadd {k}l a, 'smove', '{k}l', '{k}new', scard {k}l",
        "sadd {k}l a, 'sunionstore', '{k}l', '{k}l', scard {k}l",
        "zadd {k}l 1 a, 'zrangestore', '{k}l', '{k}l', zcard {k}l",
    })
    void tooManyNewCollections(
            String preparation, String command, String from, String to, String size) {
        TestMachine test = new TestMachine();
        write(test, preparation);
        String last =
                switch (command) {
                    case "smove" -> ", 'a'";
                    case "zrangestore" -> ", 0, -1";
                    default -> "";
                };
        String script =
                "for i = 1, 1024 do redis.call('sadd', '{k}' .. i, 'a') end"
                        + " return redis.pcall('%s', '%s', '%s'%s)"
                                .formatted(command, from, to, last);

        Reply reply =
                test.write(
                        new KvWrite.RunScript(
                                new ScriptCall(
                                        SLOT,
                                        Bytes.utf8(script),
                                        List.of(),
                                        List.of(),
                                        1 << 20,
                                        Bytes.EMPTY)));

        assertThat(reply).isInstanceOf(Reply.TooLarge.class);
        assertThat(read(test, size)).isEqualTo(new Reply.Int(1));
    }

    @Test
    void sourceMayBeTheTarget() {
        TestMachine test = new TestMachine();
        write(test, "rpush {k}l a");
        assertThat(write(test, "rpoplpush {k}l {k}l")).isEqualTo(Reply.text("a"));
        assertThat(read(test, "lrange {k}l 0 -1")).isEqualTo(Reply.list(Reply.text("a")));
        write(test, "sadd {k}s a b");
        assertThat(write(test, "sunionstore {k}s {k}s {k}s")).isEqualTo(new Reply.Int(2));
        assertThat(read(test, "scard {k}s")).isEqualTo(new Reply.Int(2));
        write(test, "zadd {k}z 1 a 2 b 3 c");
        assertThat(write(test, "zrangestore {k}z {k}z 1 -1")).isEqualTo(new Reply.Int(2));
        assertThat(read(test, "zrange {k}z 0 -1"))
                .isEqualTo(Reply.list(Reply.text("b"), Reply.text("c")));
    }
}
