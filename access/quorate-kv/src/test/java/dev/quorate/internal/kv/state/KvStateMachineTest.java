package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.engine.RocksEngine;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the state machine for flushes, reopening, and invalid entries.
class KvStateMachineTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes VALUE = Bytes.utf8("v");
    private static final KvWrite SET =
            new KvWrite.Set(KEY, VALUE, Condition.ALWAYS, Answer.OK, new Expiry.At(9_000_000));

    @TempDir Path directory;

    @Test
    void groupsThatShareAStoreAreFlushedTogether() throws IOException {
        try (EngineReference store = EngineReference.first(RocksEngine.open(directory))) {
            // given changes of three groups
            List<KvStateMachine> groups = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                groups.add(new KvStateMachine(store.another(), new GroupId(id), null));
            }
            groups.forEach(
                    group -> group.apply(List.of(new Command(1, 1, WriteCodec.encode(SET)))));
            long before = files();

            // when all pass them to the store before the first is flushed
            groups.forEach(KvStateMachine::prepareFlush);
            groups.forEach(KvStateMachine::flush);

            // then they are in one file, and durable
            assertThat(files()).isEqualTo(before + 1);
            assertThat(groups).allMatch(group -> group.durableApplied() == 1);
            groups.forEach(KvStateMachine::close);
        }
    }

    private long files() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".sst")).count();
        }
    }

    @Test
    void flushedStateIsLoadedWithItsIndex() {
        // given
        try (RocksEngine engine = RocksEngine.open(directory)) {
            TestMachine test = new TestMachine(engine);
            assertThat(test.machine.durableApplied()).isZero();
            test.write(SET);
            test.tick();
            assertThat(test.machine.durableApplied()).isZero();

            // when
            test.machine.flush();

            // then
            assertThat(test.machine.durableApplied()).isEqualTo(2);
        }
        try (RocksEngine engine = RocksEngine.open(directory)) {
            TestMachine test = new TestMachine(engine);
            assertThat(test.machine.durableApplied()).isEqualTo(2);
            assertThat(test.machine.tickAtMicros()).isEqualTo(9_000_000);
            assertThat(test.read(new KvQuery.Size())).isEqualTo(new Reply.Int(1));
            assertThat(test.read(new KvQuery.Get(KEY))).isEqualTo(new Reply.Bulk(VALUE));
        }
    }

    @Test
    void appliedIndexIsDurableAfterReopening() throws Exception {
        // given an entry that the engine has but has not flushed
        try (KvStateMachines machines = KvStateMachines.rocks(directory)) {
            StateMachine first = machines.open(new GroupId(1));
            first.apply(List.of(new Command(7, 7, WriteCodec.encode(SET))));
            first.checkpoint().close();
            first.close();

            // when it is opened again
            try (StateMachine second = machines.open(new GroupId(1))) {
                // then opening has made the entry durable
                assertThat(second.durableApplied()).isEqualTo(7);
            }
        }
    }

    @Test
    void memoryEngineWithoutDirectoryStartsEmpty() throws Exception {
        try (KvStateMachines machines = KvStateMachines.memory()) {
            StateMachine first = machines.open(new GroupId(1));
            first.apply(List.of(new Command(1, 1, WriteCodec.encode(SET))));
            first.flush();
            assertThat(first.durableApplied()).isZero();
            first.close();

            try (StateMachine second = machines.open(new GroupId(1))) {
                assertThat(second.durableApplied()).isZero();
                assertThat(second.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
                // the log is applied again from its start
                assertThat(second.apply(List.of(new Command(1, 1, WriteCodec.encode(SET)))))
                        .hasSize(1);
            }
        }
    }

    @Test
    void groupsAreSeparate() {
        MemoryEngine engine = new MemoryEngine();
        KvStateMachine first = TestMachine.machine(engine, 1);
        KvStateMachine second = TestMachine.machine(engine, 2);

        first.apply(List.of(new Command(1, 1, WriteCodec.encode(SET))));

        assertThat(second.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
        Bytes deleted =
                second.apply(
                                List.of(
                                        new Command(
                                                1,
                                                1,
                                                WriteCodec.encode(
                                                        new KvWrite.Delete(List.of(KEY))))))
                        .getFirst();
        assertThat(deleted.at(deleted.length() - 1)).isZero();
        assertThat(first.tickAtMicros()).isEqualTo(9_000_000);
    }

    @Test
    void malformedCommandIsAnsweredWithAnError() {
        for (long seed = 1; seed <= 2_000; seed++) {
            Random random = new Random(seed);
            // a known type of write that ends before or within its first key
            byte[] garbage = new byte[2 + random.nextInt(40)];
            random.nextBytes(garbage);
            garbage[0] = 1;
            garbage[1] = (byte) (1 + random.nextInt(9));
            if (garbage.length > 2) {
                garbage[2] = (byte) (garbage[2] | 0x80);
            }
            TestMachine test = new TestMachine();

            Reply reply = test.raw(Bytes.wrap(garbage));

            assertThat(reply).as("seed %s", seed).isInstanceOf(Reply.Failure.class);
            assertThat(test.rows()).as("seed %s", seed).hasSize(1);
        }
    }

    @Test
    void entryOutOfOrderIsRejected() {
        TestMachine test = new TestMachine();
        test.tick();
        assertThatThrownBy(() -> test.machine.apply(List.of(new Command(1, 99, Bytes.EMPTY))))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void storeStaysOpenUntilTheLastMachineIsClosed() {
        KvStateMachines machines = KvStateMachines.rocks(directory);
        StateMachine machine = machines.open(new GroupId(1));

        machines.close();
        machine.apply(List.of(new Command(1, 1, WriteCodec.encode(SET))));
        machine.flush();
        machine.close();
        machine.close();

        assertThatThrownBy(() -> machines.open(new GroupId(2)))
                .isInstanceOf(IllegalStateException.class);
        // the directory is free again
        KvStateMachines.rocks(directory).close();
    }

    @Test
    void aCallEndsWhenItsResultsAreLarge() {
        TestMachine large = new TestMachine();
        large.write(TextLog.write("setrange @a 1000 x"));
        Bytes write = WriteCodec.encode(TextLog.write("multi get @a ; incr @n"));

        List<Bytes> results =
                large.machine.applyFirst(
                        Stream.generate(() -> large.next(write)).limit(10).toList(), 2_500);

        assertThat(results).hasSize(3);
        assertThat(large.read(new KvQuery.Get(Bytes.utf8("{t}n")))).isEqualTo(Reply.text("3"));
    }
}
