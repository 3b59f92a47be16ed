package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.RocksEngine;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// On RocksDB the same log gives the same rows, replies and step counts, however it is batched and
/// wherever the machine is reopened. `-Dsamelog.seeds=N` runs more seeds.
@Tag("full")
class SameLogTest {
    private static final int ENTRIES = 1_500;
    private static final GroupId GROUP = new GroupId(1);

    /// Work that takes several entries to clean up, and commands that meet its remains.
    private static final List<List<String>> BURSTS =
            List.of(
                    List.of(
                            "lua for i = 1, 2500 do redis.call('set', '@e' .. i, i, 'px', 5) end",
                            "sadd @gone a",
                            "pexpire @gone 1",
                            "tick 10",
                            "clear"),
                    List.of(
                            "lua for i = 1, 2500 do redis.call('sadd', '@many', i) end",
                            "sscan @many 0",
                            "del @many"),
                    List.of(
                            "xgroup create @j g 0 mkstream",
                            "xgroup createconsumer @j g c",
                            "xgroup destroy @j g",
                            "tick 0",
                            "copy @j @k replace",
                            "xinfo groups @j"));

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("samelog.seeds", 2));
    }

    /// The commands of the golden file, which has them all, in random parts and forms.
    private static List<String> lines(Random random) throws IOException {
        List<String> all = SemanticsGoldenTest.lines(ClusterVersion.LATEST);
        List<String> small = all.subList(1, all.indexOf("# Large"));
        List<String> commands =
                small.stream()
                        .filter(line -> !line.matches("(tick|batch|multi|lua|as|clear)\\b.*"))
                        .toList();
        List<String> lines = new ArrayList<>(small);
        while (lines.size() < ENTRIES) {
            int first = random.nextInt(commands.size());
            List<String> some =
                    commands.subList(
                            first, Math.min(commands.size(), first + 1 + random.nextInt(8)));
            List<String> limited = new ArrayList<>(some);
            if (random.nextInt(4) == 0) {
                limited.add("setbit @b 10000000 1");
            }
            switch (random.nextInt(8)) {
                case 0 -> lines.add("multi " + String.join(" ; ", limited));
                case 1 ->
                        lines.add(
                                "lua return {"
                                        + limited.stream()
                                                .map(TextLog::asLua)
                                                .collect(Collectors.joining(", "))
                                        + "}");
                case 2 ->
                        lines.add(
                                "pexpire @"
                                        + "ahlsxz".charAt(random.nextInt(6))
                                        + " "
                                        + random.nextInt(2_000));
                case 3 -> lines.add("tick " + random.nextInt(50));
                case 4 -> lines.add(small.get(random.nextInt(small.size())));
                case 5 -> lines.add("batch " + String.join(" ; ", limited.reversed()));
                default -> lines.addAll(some);
            }
            if (random.nextInt(50) == 0) {
                lines.addAll(BURSTS.get(random.nextInt(BURSTS.size())));
            }
        }
        return lines;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void batchesQueriesAndRestartsChangeNothing(int seed, @TempDir Path directory)
            throws IOException {
        Random random = new Random(seed);
        List<String> lines = lines(random);
        TextLog text = new TextLog();
        List<Command> log =
                lines.stream()
                        .map(line ->
                                text.next(
                                        line,
                                        random.nextInt(
                                                ClusterVersion.V3, ClusterVersion.LATEST + 1)))
                        .toList();
        TestMachine reference = new TestMachine();
        List<Bytes> replies = new ArrayList<>();
        List<Long> steps = new ArrayList<>();
        try (OnDisk replica = new OnDisk(directory, random)) {
            int applied = 0;
            while (applied < log.size()) {
                int end =
                        Math.min(
                                log.size(),
                                applied + 1 + random.nextInt(random.nextBoolean() ? 3 : 20));
                while (replies.size() < end) {
                    replies.addAll(reference.machine.apply(List.of(log.get(replies.size()))));
                    steps.add(reference.machine.stepsLeft());
                }
                String batch =
                        "seed "
                                + seed
                                + ", entries from "
                                + (applied + 1)
                                + ": "
                                + lines.subList(applied, end);
                assertThat(replica.machine.apply(log.subList(applied, end)))
                        .as(batch)
                        .isEqualTo(replies.subList(applied, end));
                assertThat(replica.machine.stepsLeft()).as(batch).isEqualTo(steps.get(end - 1));
                if (end == log.size() || (end == replies.size() && random.nextInt(3) == 0)) {
                    assertThat(replica.rows().equals(reference.rows()))
                            .as("equal rows, %s", batch)
                            .isTrue();
                }
                replica.query();
                applied = end < log.size() && random.nextInt(12) == 0 ? replica.reopen() : end;
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void deletedKeysOfAllTypesLeaveNoRows(int seed) throws IOException {
        TestMachine test = new TestMachine();
        TextLog text = new TextLog();
        List<String> lines = lines(new Random(seed));
        lines.addAll(Collections.nCopies(20, "clear"));

        test.machine.apply(
                lines.stream().map(line -> text.next(line, ClusterVersion.LATEST)).toList());

        assertThat(test.rows()).as("only the status row").hasSize(1);
        assertThat(test.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
    }

    /// A replica on RocksDB, with buffers of a random size.
    private static final class OnDisk implements AutoCloseable {
        private final Path directory;
        private final Random random;
        private EngineReference engine;
        private KvStateMachine machine;

        OnDisk(Path directory, Random random) {
            this.directory = directory;
            this.random = random;
            engine = open(directory, random);
            machine = new KvStateMachine(engine.another(), GROUP, null);
        }

        private static EngineReference open(Path directory, Random random) {
            return EngineReference.first(
                    RocksEngine.open(directory), () -> {}, 1L << random.nextInt(12, 24));
        }

        /// Loses the buffered rows, unless it flushes first. Returns the last entry that remains.
        int reopen() {
            if (random.nextInt(3) == 0) {
                machine.flush();
            }
            machine.close();
            if (random.nextInt(4) == 0) {
                engine.close();
                engine = open(directory, random);
            }
            machine = new KvStateMachine(engine.another(), GROUP, null);
            return (int) machine.durableApplied();
        }

        /// Fills caches and cursors that the other replica does not have.
        void query() {
            for (String line :
                    List.of(
                            "lindex @l " + random.nextInt(9),
                            "sscan @many 0",
                            "hgetall @h",
                            "get @a")) {
                machine.query(
                        QueryCodec.encode(((Step.Ask) TextLog.step(line)).query()),
                        new QueryContext(1, 1, random.nextInt(), Long.MAX_VALUE));
            }
        }

        Map<String, String> rows() {
            return TestMachine.rows(machine, engine.engine());
        }

        @Override
        public void close() {
            machine.close();
            engine.close();
        }
    }
}
