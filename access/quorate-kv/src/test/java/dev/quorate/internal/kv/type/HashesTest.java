package dev.quorate.internal.kv.type;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kv.state.TestMachine;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Rows of hashes.
class HashesTest {
    private static final Bytes KEY = Bytes.utf8("h");
    private static final int FIELDS = 2_500;

    private static KvWrite set(int from, int to) {
        List<Bytes> pairs = new ArrayList<>();
        for (int i = from; i < to; i++) {
            pairs.add(Bytes.utf8("f" + i));
            pairs.add(Bytes.utf8("v" + i));
        }
        return new KvWrite.HashSet(KEY, pairs, false, KvWrite.Answer.NUMBER);
    }

    @Test
    void fieldsOfARemovedHashAreRemovedInLimitedSteps() {
        // given a hash that no single entry may remove
        TestMachine test = new TestMachine();
        assertThat(test.write(set(0, FIELDS))).isEqualTo(new Reply.Int(FIELDS));
        assertThat(test.rows()).hasSizeGreaterThan(FIELDS);
        assertThat(test.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);

        // when it is deleted, and one with the same name is created at once
        test.write(new KvWrite.Delete(List.of(KEY)));
        test.write(set(0, 1));

        // then the new one has only its own fields
        assertThat(test.read(new KvQuery.Hash(KEY, KvQuery.HashForm.COUNT)))
                .isEqualTo(new Reply.Int(1));
        assertThat(test.read(new KvQuery.Hash(KEY, KvQuery.HashForm.NAMES)))
                .isEqualTo(Reply.list(Reply.text("f0")));

        // and ticks remove the old fields
        int before = test.rows().size();
        while (test.machine.tickAtMicros() == 0) {
            test.tick();
            assertThat(before - test.rows().size())
                    .isLessThanOrEqualTo(KvStateMachine.SWEEP_MAX + 1);
            before = test.rows().size();
        }
        assertThat(test.rows()).hasSizeLessThan(5);
        assertThat(test.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void pagesContainEveryFieldOnce() {
        TestMachine test = new TestMachine();
        test.write(set(0, FIELDS));
        test.write(
                new KvWrite.Set(
                        Bytes.utf8("s"),
                        KEY,
                        KvWrite.Condition.ALWAYS,
                        KvWrite.Answer.OK,
                        new Expiry.Never()));

        Set<Bytes> names = new HashSet<>();
        long cursor = 0;
        int steps = 0;
        do {
            KvQuery.HashPage page = new KvQuery.HashPage(KEY, cursor, 1_000, Bytes.EMPTY, true);
            if (!(test.read(page) instanceof Reply.Sequence(List<Reply> answer)
                    && answer.get(0) instanceof Reply.Bulk(Bytes next)
                    && answer.get(1) instanceof Reply.Sequence(List<Reply> found))) {
                throw new AssertionError("not a page");
            }
            for (Reply name : found) {
                assertThat(names.add(((Reply.Bulk) name).value())).isTrue();
            }
            cursor = Long.parseLong(next.toUtf8());
            steps++;
        } while (cursor != 0);

        assertThat(names).hasSize(FIELDS);
        assertThat(steps).isEqualTo(3);
        assertThat(test.read(new KvQuery.HashPage(Bytes.utf8("s"), 0, 1, Bytes.EMPTY, true)))
                .isInstanceOf(Reply.Failure.class);
        // a mark that is not known any more begins again
        assertThat(test.read(new KvQuery.HashPage(KEY, 77, 1, Bytes.utf8("f1"), false)))
                .isInstanceOf(Reply.Sequence.class);
    }

    @Test
    void hashesOfOneTransactionAreSeparate() {
        // given two new hashes in one entry, of which one is created twice
        TestMachine test = new TestMachine();
        List<KvWrite.Step> steps = new ArrayList<>();
        for (String key : List.of("{t}a", "{t}b", "{t}a")) {
            steps.add(new KvWrite.Step.Change(new KvWrite.Delete(List.of(Bytes.utf8(key)))));
            steps.add(
                    new KvWrite.Step.Change(
                            new KvWrite.HashSet(
                                    Bytes.utf8(key),
                                    List.of(Bytes.utf8("f"), Bytes.utf8(key + steps.size())),
                                    false,
                                    KvWrite.Answer.NUMBER)));
        }
        assertThat(test.write(new KvWrite.Transaction(List.of(), steps)))
                .isInstanceOf(Reply.Sequence.class);

        // when the first one's fields are removed
        test.tick();
        test.tick();

        // then
        for (String last : List.of("{t}a5", "{t}b3")) {
            KvQuery.Fields field =
                    new KvQuery.Fields(
                            Bytes.utf8(last.substring(0, 4)),
                            List.of(Bytes.utf8("f")),
                            KvQuery.FieldForm.VALUE);
            assertThat(test.read(field)).isEqualTo(new Reply.Bulk(Bytes.utf8(last)));
        }
    }

    @Test
    void expiredHashIsRemovedWithItsFields() {
        TestMachine test = new TestMachine();
        test.write(set(0, 10));
        test.write(
                new KvWrite.Expire(KEY, new Expiry.At(2_000_000), false, false, KvWrite.Bound.ANY));
        test.at(2_000_000).tick();
        test.tick();
        assertThat(test.rows()).hasSize(1);
    }

    @Test
    void rowsDoNotDependOnBatches() {
        for (long seed = 1; seed <= 30; seed++) {
            Random random = new Random(seed);
            List<KvWrite> writes = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                int from = random.nextInt(20);
                Bytes name = Bytes.utf8("f" + from);
                writes.add(
                        switch (random.nextInt(6)) {
                            case 0, 1 -> set(from, from + 1 + random.nextInt(9));
                            case 2 -> new KvWrite.HashDelete(KEY, List.of(name, name));
                            case 3 -> new KvWrite.HashIncrement(KEY, Bytes.utf8("n"), 1);
                            case 4 -> new KvWrite.Delete(List.of(KEY));
                            default ->
                                    new KvWrite.Set(
                                            KEY,
                                            name,
                                            KvWrite.Condition.ALWAYS,
                                            KvWrite.Answer.OK,
                                            new Expiry.Never());
                        });
            }
            TestMachine single = new TestMachine();
            writes.forEach(single::write);
            TestMachine batches = new TestMachine();
            List<Command> batch = new ArrayList<>();
            for (KvWrite write : writes) {
                batch.add(batches.next(WriteCodec.encode(write, ClusterVersion.LATEST)));
                if (random.nextInt(4) == 0) {
                    batches.machine.apply(batch);
                    batch.clear();
                }
            }
            batches.machine.apply(batch);
            Map<String, String> expected = single.rows();
            assertThat(batches.rows()).as("seed %s", seed).isEqualTo(expected);
        }
    }
}
