package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Scripts and transactions have equal results on all replicas, and a limited duration.
@Tag("full")
class EntryWorkTest {
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final int SLOT = KeySlot.of(Bytes.utf8("k").toByteArray());

    private static KvWrite.RunScript script(String text, Bytes... arguments) {
        return new KvWrite.RunScript(
                new ScriptCall(
                        SLOT,
                        Bytes.utf8(text),
                        List.of(Bytes.utf8("k")),
                        List.of(arguments),
                        VALUE_BYTES_MAX,
                        Bytes.EMPTY));
    }

    private static DataCall call(Bytes... words) {
        return new DataCall(SLOT, List.of(words), VALUE_BYTES_MAX);
    }

    private static DataCall call(String line) {
        return call(Stream.of(line.split(" ", -1)).map(Bytes::utf8).toArray(Bytes[]::new));
    }

    private static String text(Reply reply) {
        return reply instanceof Reply.Failure(String text) ? text : "no error: " + reply;
    }

    private static List<Reply> items(Reply reply) {
        assertThat(reply).isInstanceOf(Reply.Sequence.class);
        return ((Reply.Sequence) reply).items();
    }

    /// Clients and scripts once used the same positions, which the other replicas do not have.
    @Test
    void cursorsInScriptsDoNotDependOnWhatClientsHaveRead() {
        TestMachine leader = new TestMachine().inVersion(ClusterVersion.V3);
        TestMachine follower = new TestMachine().inVersion(ClusterVersion.V3);
        List<TestMachine> both = List.of(leader, follower);
        String members =
                IntStream.range(0, 300).mapToObj(String::valueOf).collect(Collectors.joining(" "));
        both.forEach(one -> one.write(new KvWrite.Call(call("sadd k " + members))));

        // given a client whose cursor is behind a member that is removed then
        List<Reply> page = items(leader.read(new KvQuery.Call(call("sscan k 0"))));
        Bytes cursor = ((Reply.Bulk) page.getFirst()).value();
        Bytes last = ((Reply.Bulk) items(page.getLast()).getLast()).value();
        assertThat(cursor).isNotEqualTo(Bytes.utf8("0"));
        both.forEach(one -> one.write(new KvWrite.Call(call("srem k " + last.toUtf8()))));

        // when a script goes on from there
        String text =
                "local r = redis.call('sscan', KEYS[1], ARGV[1])"
                        + " return redis.call('srem', KEYS[1], r[2][1])";
        both.forEach(one -> one.write(script(text, cursor)));

        // then all replicas have removed the same member
        assertThat(leader.rows()).isEqualTo(follower.rows());
    }

    /// Replicas have different clocks, and apply the same entry again after years.
    @Test
    void latestExpiryDoesNotDependOnTheClock() {
        long inTheYear2065 = Long.MAX_VALUE - 3_000_000_000_000L;
        Reply answer =
                new TestMachine()
                        .inVersion(ClusterVersion.V3)
                        .write(
                                script(
                                        "return redis.call('pexpire', KEYS[1], ARGV[1])",
                                        Bytes.utf8(Long.toString(inTheYear2065))));
        assertThat(text(answer)).contains("invalid expire time");
    }

    @Test
    void scriptsOfOneTransactionShareTheirSteps() {
        Step endless = new Step.Change(script("while true do end"));
        List<Reply> answers =
                items(
                        new TestMachine()
                                .inVersion(ClusterVersion.V3)
                                .write(
                                        new KvWrite.Transaction(
                                                List.of(), Collections.nCopies(5_000, endless))));

        assertThat(text(answers.getFirst())).contains("too many steps");
        assertThat(text(answers.getLast())).contains("too much work");
    }

    @Test
    void scriptsOfOneTransactionEndAfterManySteps() {
        Step counting = new Step.Change(script("for i = 1, 100000 do end return 1"));
        List<Reply> answers =
                items(
                        new TestMachine()
                                .inVersion(ClusterVersion.V3)
                                .write(
                                        new KvWrite.Transaction(
                                                List.of(), Collections.nCopies(1_000, counting))));

        assertThat(answers.getFirst()).isEqualTo(new Reply.Int(1));
        assertThat(text(answers.getLast())).contains("too much work");
    }

    @Test
    void elementsThatCommandsReadCountAsSteps() {
        TestMachine test = new TestMachine().inVersion(ClusterVersion.V3);
        List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8("rpush"), Bytes.utf8("k")));
        words.addAll(Collections.nCopies(100_000, Bytes.utf8("x")));
        test.write(new KvWrite.Call(call(words.toArray(Bytes[]::new))));
        KvWrite.RunScript search =
                script("for i = 1, 100000 do redis.call('lpos', KEYS[1], 'y') end return 1");

        assertThat(text(test.write(search))).contains("too much work");
        assertThat(text(test.read(new KvQuery.RunScript(search.call())))).contains("too much work");
        // only scripts are limited when they read
        assertThat(test.read(new KvQuery.Call(call("lpos k y")))).isEqualTo(Reply.NIL);
    }

    /// All writes and messages of an entry are in memory until its end, on every replica.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'publish', 'c', v           | can write at most",
                "'set', '{k}' .. i, v        | can write at most",
                "'hset', '{k}h', i, v        | can write at most",
                "'copy', '{k}v', '{k}' .. i  | can write at most",
                "'setbit', '{k}v', i, 1      | too much work",
            })
    void scriptsWriteLimitedAmounts(String command, String error) {
        TestMachine test = new TestMachine().inVersion(ClusterVersion.V3);
        Reply answer =
                test.write(
                        script(
                                "redis.call('setrange', '{k}v', 999999, 'x')"
                                        + " local v = redis.call('get', '{k}v')"
                                        + " for i = 1, 100000 do redis.call("
                                        + command
                                        + ") end"));
        assertThat(text(answer)).contains(error);
        assertThat(test.read(new KvQuery.Size())).isNotEqualTo(new Reply.Int(0));
    }

    /// The changes of a long batch are written before its end.
    @Test
    void largeBatchHasTheSameResultAsItsEntries() {
        TestMachine together = new TestMachine().inVersion(ClusterVersion.V3);
        TestMachine single = new TestMachine().inVersion(ClusterVersion.V3);
        List<Command> batch = new ArrayList<>();
        List<Bytes> results = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            String line = i % 7 == 6 ? "copy {k}3 {k}0 replace" : "setrange {k}" + i + " 999999 x";
            Bytes write = WriteCodec.encode(new KvWrite.Call(call(line)));
            batch.add(together.next(write));
            results.addAll(single.machine.apply(List.of(single.next(write))));
        }

        assertThat(together.machine.apply(batch)).isEqualTo(results);
        assertThat(together.rows()).isEqualTo(single.rows());
    }

    /// The end of such a range is before its start.
    @Test
    void emptyRangesGiveNoStepsBack() {
        TestMachine test = new TestMachine().inVersion(ClusterVersion.V3);
        test.write(new KvWrite.Call(call("setrange k 1000000 x")));
        KvWrite.RunScript count =
                script("for i = 1, 5000 do redis.call('bitcount', KEYS[1], -1, -2) end return 1");

        List<Reply> answers =
                items(
                        test.write(
                                new KvWrite.Transaction(
                                        List.of(),
                                        Collections.nCopies(10, new Step.Change(count)))));
        assertThat(text(answers.getLast())).contains("too much work");
    }

    @Test
    void longValueMayBeNamedManyTimes() {
        TestMachine test = new TestMachine().inVersion(ClusterVersion.V3);
        test.write(new KvWrite.Call(call("setrange k 1000000 x")));
        List<Bytes> words = new ArrayList<>();
        Stream.of("bitop", "or", "k").map(Bytes::utf8).forEach(words::add);
        words.addAll(Collections.nCopies(50_000, Bytes.utf8("k")));

        assertThat(text(test.write(new KvWrite.Call(call(words.toArray(Bytes[]::new))))))
                .contains("too much work");
    }
}
