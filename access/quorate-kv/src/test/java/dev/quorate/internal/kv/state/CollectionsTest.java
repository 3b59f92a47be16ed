package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rows of lists, sets and sorted sets.
class CollectionsTest {
    private static final int SLOT = KeySlot.of(Bytes.utf8("{t}").toByteArray());

    private static final String[] COMMANDS = {
        "rpush {t}l a b c",
        "lpush {t}l d",
        "lpop {t}l",
        "linsert {t}l before b x",
        "lrem {t}l 0 a",
        "ltrim {t}l 0 5",
        "lmove {t}l {t}m left right",
        "sadd {t}s a b c",
        "srem {t}s b",
        "spop {t}s",
        "sunionstore {t}u {t}s {t}u",
        "zadd {t}z 1 a 2 b -3 c",
        "zincrby {t}z -4 a",
        "zpopmin {t}z",
        "zrangestore {t}y {t}z 0 -1",
        "copy {t}z {t}x replace",
        "rename {t}l {t}k",
        "copy {t}s {t}v",
        "rename {t}y {t}z",
        "zremrangebyrank {t}z 0 0",
        "xadd {t}q * a 1",
        "xadd {t}q maxlen 3 * a 1 b 2",
        "xgroup create {t}q g 0 mkstream",
        "xreadgroup group g one count 2 streams {t}q >",
        "xreadgroup group g two streams {t}q >",
        "xautoclaim {t}q g one 0 0",
        "xgroup destroy {t}q g",
        "xgroup create {t}q h 0",
        "xreadgroup group h one streams {t}q >",
        "copy {t}q {t}r replace",
        "hincrbyfloat {t}h a 0.5",
        "setbit {t}b 9 1",
    };

    private static List<Bytes> words(String line) {
        return Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList();
    }

    private static KvWrite write(String line) {
        return new KvWrite.Call(new DataCall(SLOT, words(line), 1 << 20));
    }

    private static Reply read(TestMachine test, String line) {
        return test.read(new KvQuery.Call(new DataCall(SLOT, words(line), 1 << 20)));
    }

    @Test
    void rowsDoNotDependOnHowEntriesAreBatched() {
        Random random = new Random(1);
        TestMachine single = new TestMachine();
        TestMachine batched = new TestMachine();
        List<Command> batch = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            KvWrite write = write(COMMANDS[random.nextInt(COMMANDS.length)]);
            if (random.nextInt(20) == 0) {
                String script =
                        "redis.call('zadd', KEYS[1], 3, 'f')"
                                + " return redis.call('zrange', KEYS[1], 0, -1)";
                ScriptCall call =
                        new ScriptCall(
                                SLOT,
                                Bytes.utf8(script),
                                words("{t}z"),
                                List.of(),
                                100,
                                Bytes.EMPTY);
                write = new KvWrite.RunScript(call);
            }
            Command command = single.next(WriteCodec.encode(write));
            single.machine.apply(List.of(command));
            batch.add(command);
            if (random.nextInt(30) == 0) {
                batched.machine.apply(batch);
                batch.clear();
            }
        }
        batched.machine.apply(batch);
        assertThat(batched.rows()).isEqualTo(single.rows());
    }

    @Test
    void elementsOfRemovedCollectionsAreRemoved() {
        TestMachine test = new TestMachine();
        test.tick();
        int before = test.rows().size();
        test.write(write("rpush {t}l a b c"));
        test.write(write("sadd {t}s a b c"));
        test.write(write("zadd {t}z 1 a 2 b"));
        test.write(write("xadd {t}q * a b"));
        test.write(write("xgroup create {t}q g 0"));
        test.write(write("xreadgroup group g one streams {t}q >"));
        test.write(write("rename {t}z {t}y"));
        assertThat(read(test, "zcard {t}y")).isEqualTo(new Reply.Int(2));

        test.write(new KvWrite.Delete(words("{t}l {t}s {t}y {t}q")));
        while (test.machine.tickAtMicros() == 0) {
            test.tick();
        }

        assertThat(test.rows()).hasSize(before);
    }

    /// The answer is one number, however large the members are together.
    @Test
    @Tag("full")
    void largeCollectionsAreCounted() {
        TestMachine test = new TestMachine();
        int count = 20_000;
        List<Bytes> scored = new ArrayList<>(words("zadd {t}z"));
        List<Bytes> members = new ArrayList<>(words("sadd {t}s"));
        for (int i = 0; i < count; i++) {
            Bytes member = Bytes.utf8("x".repeat(1_000) + i);
            scored.addAll(List.of(Bytes.utf8("1"), member));
            members.add(member);
        }
        test.write(new KvWrite.Call(new DataCall(SLOT, scored, 1 << 20)));
        test.write(new KvWrite.Call(new DataCall(SLOT, members, 1 << 20)));

        for (String query :
                new String[] {
                    "zcount {t}z -inf +inf", "zlexcount {t}z - +", "sintercard 2 {t}s {t}s"
                }) {
            assertThat(read(test, query)).as(query).isEqualTo(new Reply.Int(count));
        }
        assertThat(read(test, "sintercard 1 {t}s limit 7")).isEqualTo(new Reply.Int(7));
    }

    @Test
    void abandonedExportsEnd() {
        TestMachine test = new TestMachine();
        test.at(1_000_000).tick();
        QueryContext context = new QueryContext(1, 1_000_000, 1_000_000, Long.MAX_VALUE);
        test.machine.query(new ExportRequest.Open(1).encode(), context);
        Bytes request = new ExportRequest.Read(1, new VShardId(0), Bytes.EMPTY, 100).encode();
        assertThat(ExportRequest.Page.decode(test.machine.query(request, context)).isKnown())
                .isTrue();

        // no query comes, only entries
        test.at(1_000_000 + TimeUnit.MINUTES.toMicros(11)).tick();

        assertThat(ExportRequest.Page.decode(test.machine.query(request, context)).isKnown())
                .isFalse();
    }

    @Test
    void collectionsMoveWithTheirVShard() {
        TestMachine source = new TestMachine();
        for (String command : COMMANDS) {
            source.write(write(command));
        }
        TestMachine target = new TestMachine();

        try (ShardedStateMachine.Copy copy = source.machine.copy(KeySlot.vshardOfSlot(SLOT))) {
            ShardedStateMachine.Piece piece;
            do {
                piece = copy.next(100);
                target.machine.apply(
                        List.of(target.next(target.machine.loading(piece.content(), List.of()))));
            } while (!piece.isLast());
        }

        for (String query :
                new String[] {
                    "lrange {t}k 0 -1",
                    "smembers {t}v",
                    "zrange {t}x 0 -1 withscores",
                    "xrange {t}r - +",
                    "xinfo stream {t}q full"
                }) {
            assertThat(read(target, query)).as(query).isEqualTo(read(source, query));
        }
        target.write(write("zadd {t}x 9 new"));
        assertThat(read(target, "zscore {t}x new")).isEqualTo(new Reply.Real(9));
    }
}
