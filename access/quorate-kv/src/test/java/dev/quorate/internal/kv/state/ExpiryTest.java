package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Bound;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.keyspace.ExpiredKeys;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvQuery.ExpiryOf;
import dev.quorate.kv.command.KvQuery.Form;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Keys expire by log time, not by the clock (rule R14).
class ExpiryTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes VALUE = Bytes.utf8("v");
    private static final Reply PRESENT = new Reply.Bulk(VALUE);

    @Test
    void keyExpiresWithTheFirstEntryAtItsExpiryTime() {
        // given a key that expires at 5000
        TestMachine test = new TestMachine();
        test.at(2000).write(set(KEY, new Expiry.After(3000)));
        assertThat(test.machine.tickAtMicros()).isEqualTo(5000);

        // when only the clock reaches the expiry time
        // then the key still exists
        assertThat(test.read(new KvQuery.Get(KEY), 9_000_000)).isEqualTo(PRESENT);
        assertThat(test.read(new ExpiryOf(KEY, Form.MILLIS_LEFT), 9_000_000))
                .isEqualTo(new Reply.Int(1));

        // when the log time reaches the expiry time
        test.at(4999).tick();
        assertThat(test.read(new KvQuery.Get(KEY))).isEqualTo(PRESENT);
        test.at(5000).tick();

        // then the key and its rows are deleted
        assertThat(test.read(new KvQuery.Get(KEY))).isEqualTo(Reply.NIL);
        assertThat(test.read(new KvQuery.Size())).isEqualTo(new Reply.Int(0));
        assertThat(test.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
        assertThat(test.rows()).hasSize(1);
    }

    @Test
    void readUsesTheGivenLogTime() throws Exception {
        // given an expired key that no entry has removed yet
        TestMachine test = new TestMachine();
        test.at(2000).write(set(KEY, new Expiry.At(5000)));

        // when a read has a later log time
        Bytes answer =
                test.machine.query(
                        QueryCodec.encode(new KvQuery.Get(KEY)),
                        new QueryContext(9, 5000, 0, Long.MAX_VALUE));

        // then
        assertThat(ReplyCodec.decode(answer)).isEqualTo(Reply.NIL);
    }

    @Test
    void expiryInThePastDeletesTheKey() {
        TestMachine test = new TestMachine();
        test.at(2000).write(set(KEY, new Expiry.Never()));

        assertThat(
                        test.write(
                                new KvWrite.Expire(
                                        KEY, new Expiry.After(-1), false, false, Bound.ANY)))
                .isEqualTo(new Reply.Int(1));
        assertThat(test.read(new KvQuery.Get(KEY))).isEqualTo(Reply.NIL);
        assertThat(test.write(set(KEY, new Expiry.At(1)))).isEqualTo(Reply.OK);
        assertThat(test.read(new KvQuery.Size())).isEqualTo(new Reply.Int(0));
    }

    @Test
    void nextTickIsAtTheEarliestExpiry() {
        TestMachine test = new TestMachine();
        Bytes other = Bytes.utf8("other");
        test.at(1000).write(set(KEY, new Expiry.At(5000)));
        test.write(set(other, new Expiry.At(4000)));
        assertThat(test.machine.tickAtMicros()).isEqualTo(4000);

        test.write(new KvWrite.Persist(other));
        assertThat(test.machine.tickAtMicros()).isEqualTo(5000);

        test.write(set(KEY, new Expiry.Keep()));
        assertThat(test.machine.tickAtMicros()).isEqualTo(5000);

        test.write(new KvWrite.Delete(List.of(KEY)));
        assertThat(test.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void numberOfKeysRemovedPerEntryIsLimited() {
        // given more due keys than one entry removes
        TestMachine test = new TestMachine();
        test.at(1000);
        int count = KvStateMachine.SWEEP_MAX + 10;
        for (int i = 0; i < count; i++) {
            test.write(set(Bytes.utf8("k" + i), new Expiry.At(100_000 + i)));
        }

        // when
        test.at(900_000).tick();

        // then 10 expired keys are left, and the state machine requests an immediate tick
        assertThat(test.read(new KvQuery.Size())).isEqualTo(new Reply.Int(10));
        assertThat(test.read(new KvQuery.Get(Bytes.utf8("k" + (count - 1))))).isEqualTo(Reply.NIL);
        assertThat(test.machine.tickAtMicros()).isLessThan(900_000);

        // when one of them is set again
        test.write(set(Bytes.utf8("k" + (count - 1)), new Expiry.Never()));

        // then only that one remains
        assertThat(test.read(new KvQuery.Size())).isEqualTo(new Reply.Int(1));
        assertThat(test.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
        assertThat(test.rows()).hasSize(2);
    }

    @Test
    void rowsDoNotDependOnTheBatches() {
        for (long seed = 1; seed <= 30; seed++) {
            // given a log with many expiry times
            Random random = new Random(seed);
            List<Command> log = new ArrayList<>();
            long index = 0;
            long stampMicros = 1000;
            for (int i = 0; i < 2_000; i++) {
                index += 1 + random.nextInt(3);
                stampMicros += 1 + random.nextInt(40);
                log.add(new Command(index, stampMicros, randomCommand(random)));
            }

            // when one machine applies it entry by entry, another in random batches
            MemoryEngine singly = new MemoryEngine();
            MemoryEngine batched = new MemoryEngine();
            KvStateMachine first = TestMachine.machine(singly, 1);
            KvStateMachine second = TestMachine.machine(batched, 1);
            List<Bytes> firstResults = new ArrayList<>();
            log.forEach(command -> firstResults.addAll(first.apply(List.of(command))));
            List<Bytes> secondResults = new ArrayList<>();
            for (int from = 0; from < log.size(); ) {
                int to = Math.min(log.size(), from + 1 + random.nextInt(300));
                secondResults.addAll(second.apply(log.subList(from, to)));
                from = to;
            }

            // then
            assertThat(secondResults).as("results, seed %s", seed).isEqualTo(firstResults);
            assertThat(TestMachine.rows(second, batched))
                    .as("rows, seed %s", seed)
                    .isEqualTo(TestMachine.rows(first, singly))
                    .hasSizeGreaterThan(5);
            assertThat(second.tickAtMicros())
                    .as("tick, seed %s", seed)
                    .isEqualTo(first.tickAtMicros());
        }
    }

    private static Bytes randomCommand(Random random) {
        Bytes key = Bytes.utf8("k" + random.nextInt(20));
        Expiry soon = new Expiry.After(random.nextInt(400) - 5);
        KvWrite write =
                switch (random.nextInt(8)) {
                    case 0 -> set(key, new Expiry.Never());
                    case 1, 2 -> set(key, soon);
                    case 3 -> set(key, new Expiry.Keep());
                    case 4 -> new KvWrite.Increment(Bytes.utf8("n" + random.nextInt(5)), 1);
                    case 5 -> new KvWrite.Expire(key, soon, false, false, Bound.LATER);
                    case 6 -> new KvWrite.Delete(List.of(key, Bytes.utf8("k1")));
                    default -> new KvWrite.Append(key, VALUE, 1000);
                };
        return random.nextInt(10) == 0 ? Bytes.EMPTY : WriteCodec.encode(write);
    }

    private static KvWrite set(Bytes key, Expiry expiry) {
        return new KvWrite.Set(key, VALUE, Condition.ALWAYS, Answer.OK, expiry);
    }

    @Test
    void removedKeysAreCountedForInfo() {
        Transcript log = new Transcript(ClusterVersion.V4);
        log.apply("psetex @a 5 v");
        log.apply("psetex @b 5 v");
        long before = ExpiredKeys.count();

        log.apply("tick 10");

        // other tests may run in this process
        assertThat(ExpiredKeys.count() - before).isGreaterThanOrEqualTo(2);
    }
}
