package dev.quorate.internal.kvsim.listengine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.StateScan;
import dev.quorate.api.StorageFull;
import dev.quorate.engine.RowEngine;
import dev.quorate.engine.RowEngines;
import dev.quorate.node.Quorate;
import dev.quorate.sim.StateMachineContract;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Engines with faults, in the test kit and on a real node (rules H5 to H7).
class RowEngineTest {
    private static final byte[] KEY = keyOfFirstVShard();
    private static final List<VShardId> FIRST = List.of(new VShardId(0));
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir Path directory;

    private int nodes;
    private volatile boolean isFaulty = true;

    private static byte[] keyOfFirstVShard() {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> Bytes.utf8("k" + n).toByteArray())
                .filter(key -> KeySlot.vshardOf(key).value() == 0)
                .findFirst()
                .orElseThrow();
    }

    private static class Plain extends ListEngine {
        Plain(Path files) {
            super(files, (_, _, _) -> {});
        }
    }

    /// Names only the rows that pass a test.
    private static final class Silent extends Plain {
        private final Predicate<Bytes> isNamed;

        Silent(Path files, Predicate<Bytes> isNamed) {
            super(files);
            this.isNamed = isNamed;
        }

        @Override
        public Bytes execute(Bytes command, Execution execution) {
            return super.execute(
                    command,
                    new Execution() {
                        @Override
                        public long stampMicros() {
                            return execution.stampMicros();
                        }

                        @Override
                        public void changed(int vshard, Bytes key) {
                            if (isNamed.test(key)) {
                                execution.changed(vshard, key);
                            }
                        }
                    });
        }
    }

    private void check(Function<Path, StateMachineFactory> machines) {
        StateMachineContract.check(
                () -> machines.apply(directory.resolve("node-" + ++nodes)),
                LongStream.range(1, 16)
                        .mapToObj(n ->
                                Bytes.wrap(
                                        ListEngine.command(
                                                n, 0, List.of(new VShardId((int) n % 2)))))
                        .toList());
    }

    @Test
    void aCorrectEngineKeepsTheContract() {
        check(ListEngine.engines(Plain::new)::in);
        assertThat(directory.resolve("node-1/engine/group-1/1")).isDirectory();
    }

    @Test
    void theContractFindsARowThatIsNotNamed() {
        assertThatThrownBy(() ->
                        check(
                                ListEngine.engines(files ->
                                        new Silent(files, key -> !key.equals(ListEngine.FLAG)))
                                        ::in))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("the row flag", "has not named");
    }

    @Test
    void theContractFindsAnEngineThatCommitsByItself() {
        RowEngines eager =
                ListEngine.engines(files ->
                        new Plain(files) {
                            @Override
                            public void close() {
                                commit();
                            }
                        });
        assertThatThrownBy(() -> check(eager::in)).hasMessageContaining("not one durable unit");
    }

    @Test
    void theContractFindsAViewThatChanges() {
        RowEngines live =
                ListEngine.engines(files ->
                        new Plain(files) {
                            @Override
                            public View view() {
                                RowEngine engine = this;
                                return new View() {
                                    @Override
                                    public void scan(int vshard, Bytes from, Visitor visitor) {
                                        engine.scan(vshard, from, visitor);
                                    }

                                    @Override
                                    public void close() {}
                                };
                            }
                        });
        assertThatThrownBy(() -> check(live::in)).hasMessageContaining("contains later commands");
    }

    @Test
    void aScanThatIgnoresItsFirstKeyIsFound() {
        RowEngines unordered =
                ListEngine.engines(files ->
                        new Plain(files) {
                            @Override
                            public void scan(int vshard, Bytes from, Visitor visitor) {
                                super.scan(vshard, Bytes.EMPTY, visitor);
                            }
                        });
        assertThatThrownBy(() -> check(unordered::in)).hasMessageContaining("out of order");
    }

    @Test
    void theContractFindsAMachineThatDropsPieces() {
        Function<Path, StateMachineFactory> dropping =
                node ->
                        group -> {
                            var real =
                                    (ShardedStateMachine)
                                            ListEngine.engines(Plain::new).in(node).open(group);
                            return (StateMachine)
                                    Proxy.newProxyInstance(
                                            RowEngineTest.class.getClassLoader(),
                                            new Class<?>[] {ShardedStateMachine.class},
                                            (_, method, arguments) ->
                                                    method.getName().equals("loading")
                                                            ? real.loading(Bytes.EMPTY, List.of())
                                                            : method.invoke(real, arguments));
                        };
        assertThatThrownBy(() -> check(dropping))
                .hasMessageContaining("differs after command 0, which ran during a move");
    }

    @Test
    void aRowOutsideOfTheCommandsVShardsIsFound() {
        RowEngines misrouted = RowEngines.of("lists", _ -> FIRST, _ -> FIRST, Plain::new);
        assertThatThrownBy(() -> check(misrouted::in)).hasMessageContaining("none of its vShards");
    }

    @Test
    void aViewOutlastsASnapshotAndItsFilesDoNotOutlastTheView() {
        try (StateMachine machine =
                ListEngine.engines(Plain::new).in(directory).open(new GroupId(1))) {
            ByteArrayOutputStream empty = new ByteArrayOutputStream();
            try (var state = machine.checkpoint()) {
                state.writeTo(empty::write);
            }
            machine.apply(
                    List.of(
                            new StateMachine.Command(
                                    1, 1, Bytes.wrap(ListEngine.command(7, 0, FIRST)))));
            try (StateScan old = Objects.requireNonNull(machine.scan())) {
                machine.restore(5, new ByteArrayInputStream(empty.toByteArray())::read);
                assertThat(old.next(1_000).rows()).hasSize(2);
            }
            assertThat(machine.durableApplied()).isEqualTo(5);
            assertThat(directory.resolve("engine/group-1").toFile().list()).containsExactly("2");
        }
    }

    @Test
    void aSnapshotThatEndsEarlyLeavesTheOldState() {
        try (StateMachine machine =
                ListEngine.engines(Plain::new).in(directory).open(new GroupId(1))) {
            machine.apply(
                    List.of(
                            new StateMachine.Command(
                                    1, 1, Bytes.wrap(ListEngine.command(7, 0, FIRST)))));
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            try (var state = machine.checkpoint()) {
                state.writeTo(all::write);
            }
            assertThatThrownBy(() ->
                            machine.restore(
                                    5,
                                    new ByteArrayInputStream(all.toByteArray(), 0, all.size() - 20)
                                            ::read))
                    .hasMessageContaining("ends early");
        }
        try (StateMachine again =
                ListEngine.engines(Plain::new).in(directory).open(new GroupId(1))) {
            assertThat(again.durableApplied()).isEqualTo(1);
            assertThat(ListEngineClients.read(again, FIRST.getFirst())).containsExactly(7L);
        }
    }

    private static CompletableFuture<Outcome> add(Quorate node, long number) {
        return node.shards()
                .session()
                .submit(FIRST.getFirst(), Bytes.wrap(ListEngine.command(number, 0, FIRST)), LIMIT);
    }

    private static List<Long> read(Quorate node) {
        return ListEngine.numbers(
                Bytes.wrap(
                        node.shards().read(KEY, new byte[] {'0'}, ReadLevel.LINEARIZABLE).join()));
    }

    private static void awaitReport(Quorate node, String text) {
        await().atMost(LIMIT).until(() -> node.lifecycle().describe().contains(text));
    }

    private void requireReportAndNoLoss(RowEngines.Opener faulty, String report) {
        try (Quorate node = Quorate.startSingle(directory, ListEngine.engines(faulty))) {
            var _ = add(node, 7);
            awaitReport(node, report);
        }
        try (Quorate node = Quorate.startSingle(directory, ListEngine.engines(Plain::new))) {
            assertThat(read(node)).containsExactly(7L);
        }
    }

    @Test
    void anEngineThatNamesNoRowStopsAndLosesNothing() {
        requireReportAndNoLoss(files -> new Silent(files, _ -> false), "has not named");
    }

    @Test
    void anEngineThatThrowsHalfWayStopsAndLosesNothing() {
        requireReportAndNoLoss(
                files ->
                        new Plain(files) {
                            @Override
                            public Bytes execute(Bytes command, Execution execution) {
                                super.execute(command, execution);
                                throw new IllegalStateException("a bug of the engine");
                            }
                        },
                "a bug of the engine");
    }

    @Test
    void aCommandThatFindsTheDiskFullHalfWayIsAppliedOnce() {
        RowEngines engines =
                ListEngine.engines(files ->
                        new Plain(files) {
                            @Override
                            public Bytes execute(Bytes command, Execution execution) {
                                Bytes result = super.execute(command, execution);
                                if (isFaulty && result.toUtf8().endsWith("8")) {
                                    throw new StorageFull("no room", null);
                                }
                                return result;
                            }
                        });
        try (Quorate node = Quorate.startSingle(directory, engines)) {
            assertThat(add(node, 7).join()).isInstanceOf(Outcome.Applied.class);
            CompletableFuture<Outcome> waiting = add(node, 8);
            awaitReport(node, "the disk is full");
            isFaulty = false;
            assertThat(waiting.join()).isInstanceOf(Outcome.Applied.class);
            assertThat(read(node)).containsExactly(7L, 8L);
        }
    }

    @Test
    void aCommandThatCannotBeRoutedIsRejected() {
        try (Quorate node = Quorate.startSingle(directory, ListEngine.engines(Plain::new))) {
            for (byte[] command :
                    List.of(
                            new byte[] {'x'},
                            new byte[] {'1'},
                            new byte[] {-1, 2, 0, 0, 0, 0},
                            new byte[0])) {
                assertThat(node.shards().session().write(KEY, command))
                        .isInstanceOfSatisfying(
                                Outcome.Rejected.class,
                                refusal ->
                                        assertThat(refusal.code()).isEqualTo(Outcome.Code.INVALID));
            }
            assertThat(add(node, 7).join()).isInstanceOf(Outcome.Applied.class);
        }
    }
}
