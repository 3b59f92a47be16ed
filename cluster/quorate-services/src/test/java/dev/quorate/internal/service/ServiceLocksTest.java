package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.machine.LockedSlots;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.Counters;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceChange;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.SlotSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A group's services under the steps of transactions.
class ServiceLocksTest {
    private static final long DUE = 100;
    private static final SlotSet A = SlotSet.of(ServiceShards.slotOf("a"));

    private boolean namesDueKeys = true;
    private int keyCalls;
    private final Service<Long, Long, Long> service = TestGroup.service(Expiring::new);
    private final TestGroup group = new TestGroup(1, service);
    private final Map<SlotSet, Bytes> rows = new HashMap<>();

    /// A key expires when log time reaches its number. The key "" reads the sum.
    private final class Expiring extends Counters {
        @Override
        public Long apply(ServiceCommand<Long> command) {
            counts.putIfAbsent(command.command() == 13 ? "other" : command.key(), 0L);
            counts.merge(
                    command.key(), Math.min(0, command.command()), Long::sum); // before its refusal
            return super.apply(command);
        }

        @Override
        public Long query(String key, Long atLeast) {
            return key.isEmpty()
                    ? counts.values().stream().reduce(0L, Long::sum)
                    : super.query(key, atLeast);
        }

        @Override
        public long wakeAtMicros() {
            return counts.values().stream().reduce(Long.MAX_VALUE, Math::min);
        }

        @Override
        public Collection<String> keysDue(long stampMicros) {
            return namesDueKeys
                    ? counts.keySet().stream()
                            .filter(key -> counts.get(key) <= stampMicros)
                            .toList()
                    : null;
        }

        @Override
        public void wake(long stampMicros) {
            counts.values().removeIf(due -> due <= stampMicros);
        }

        @Override
        public Collection<String> keys() {
            keyCalls++;
            return super.keys();
        }
    }

    @BeforeEach
    void addKeys() {
        group.add("a", DUE);
        group.add("b", DUE);
        group.add("c", 10 * DUE);
    }

    private ServiceMachine machine() {
        return (ServiceMachine) group.machine;
    }

    private void lock(SlotSet slots) {
        Bytes name =
                new BytesWriter()
                        .raw(LockedSlots.ROW_PREFIX.toByteArray(), 2)
                        .i64(group.index + 1)
                        .finish();
        rows.put(slots, name);
        Remembered row =
                new Remembered(
                        name, slots.writeTo(new BytesWriter()).i64(group.index + 1).finish());
        group.apply(
                machine()
                        .transacting(
                                new TransactionStep(
                                        List.of(), 0, List.of(row), slots, SlotSet.NONE)));
    }

    private void finish(SlotSet slots, Bytes... writes) {
        Bytes step =
                machine()
                        .transacting(
                                new TransactionStep(
                                        List.of(writes), 0, List.of(), SlotSet.NONE, slots));
        group.index++;
        machine()
                .apply(
                        List.of(
                                new Command(
                                        group.index,
                                        group.index,
                                        step,
                                        null,
                                        List.of(rows.get(slots)))));
    }

    private void tick() {
        group.index += DUE;
        group.apply(Bytes.EMPTY);
    }

    private WorkingKey copy(String key) {
        return new WorkingKey(service, key, group.query(WorkingKey.fetching("s", key)));
    }

    private static long add(WorkingKey copy, long amount, long stampMicros) {
        return Counters.NUMBER.decode(copy.apply(Counters.NUMBER.encode(amount), 1, stampMicros));
    }

    private Bytes read(SnapshotQuery.Scope scope, SlotSet mask) {
        Bytes request = new ServiceRequest("s", "", Counters.NUMBER.encode(0L)).encode(1);
        return ((ServiceAnswer.Value)
                        ServiceAnswer.decode(
                                machine().read(new SnapshotQuery(scope, request).encode(), mask)))
                .encoded();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheTimerOfALockedKeyWaitsAlsoAfterRestarts(boolean names) {
        namesDueKeys = names;
        lock(A);
        group.load(group.saved());
        tick();
        byte[] saved = group.saved();
        group.load(saved);

        assertThat(group.saved()).isEqualTo(saved);
        assertThat(List.of(group.count("a"), group.count("b"))).containsExactly(DUE, 0L);
        assertThat(machine().tickAtMicros()).isEqualTo(10 * DUE);

        finish(A);
        assertThat(machine().tickAtMicros()).isEqualTo(DUE);
        tick();
        assertThat(group.count("a")).isZero();
    }

    @Test
    void aKeyExpiresByTheTimeOfItsLock() {
        group.index = DUE;
        lock(A);
        assertThat(add(copy("a"), 1, 0)).isEqualTo(1);
    }

    @Test
    void theLocksOfASnapshotLookAtNoKey() {
        lock(SlotSet.ALL);
        assertThat(machine().tickAtMicros()).isEqualTo(Long.MAX_VALUE);
        tick();
        finish(SlotSet.ALL);

        assertThat(keyCalls).isZero();
        assertThat(group.count("b")).isEqualTo(DUE);
    }

    @Test
    void aParkedKeyIsInScansExportsAndMovesAndIsReplacedByItsTransaction() {
        lock(A);
        tick();
        assertThat(machine().scan().next(Integer.MAX_VALUE).rows()).hasSize(2);
        TestGroup restored = new TestGroup(3, service);
        machine()
                .openExport()
                .pieces(ServiceShards.of("a"), 1 << 10)
                .forEachRemaining(piece -> restored.apply(machine().loading(piece, List.of())));
        assertThat(restored.count("a")).isEqualTo(DUE);

        TestGroup target = new TestGroup(2, service);
        group.move(
                "a",
                target,
                1,
                ClusterVersion.V4,
                () -> {
                    assertThat(target.count("a")).isEqualTo(DUE);
                    WorkingKey copy = copy("a");
                    add(copy, DUE, 0);
                    finish(A, copy.update());
                });
        assertThat(target.count("a")).isEqualTo(2 * DUE);
    }

    @Test
    void aSnapshotSeesExactlyTheKeysOfItsMask() {
        lock(A);
        tick();
        assertThat(read(SnapshotQuery.Scope.GROUP, SlotSet.ALL).toUtf8()).isEqualTo("1100");
        assertThat(read(SnapshotQuery.Scope.GROUP, A).toUtf8()).isEqualTo("100");
        assertThat(read(SnapshotQuery.Scope.EACH_KEY, A))
                .isEqualTo(new BytesWriter().text("a").text("100").finish());
    }

    @Test
    void watchesGetTheRemainingCommandsInTheirOrder() {
        lock(SlotSet.ALL);
        long before = group.index;
        WorkingKey a = copy("a");
        WorkingKey b = copy("b");
        add(a, 1, 11);
        add(b, 2, 12);
        add(a, 50, 13);
        assertThatThrownBy(() -> add(a, -7, 14)).isInstanceOf(CommandRefused.class);
        assertThat(a.query(Counters.NUMBER.encode(0L)).toUtf8()).isEqualTo("151");
        a.undo();
        assertThatThrownBy(() -> add(a, 13, 15)).hasMessageContaining("another key");
        add(a, 3, 16);
        finish(SlotSet.ALL, a.update(), b.update());

        ChangeReport.Changes report =
                (ChangeReport.Changes)
                        ChangeReport.decode(
                                group.query(new ChangesQuery("s", null, before).encode()));
        assertThat(report.changes())
                .map(change -> ServiceChange.of(service, change))
                .containsExactly(
                        new ServiceChange<>("a", 1L, 101L, before + 1, 11),
                        new ServiceChange<>("b", 2L, 102L, before + 1, 12),
                        new ServiceChange<>("a", 3L, 104L, before + 1, 16));
        assertThat(group.count("a")).isEqualTo(104);
    }

    @Test
    void aKeyOfANewerVersionIsNeitherCopiedNorStored() {
        Bytes newer = new ServiceAnswer.Value(new KeyFetch.Fetched(2, 1, null).encode()).encode();
        assertThatThrownBy(() -> new WorkingKey(service, "a", newer))
                .hasMessageContaining("needs version 2");

        lock(A);
        WorkingKey copy = copy("a");
        add(copy, 1, 0);
        assertThat(Services.of(service).versionOf(copy.update())).isEqualTo(ClusterVersion.V4);
        copy.apply(Counters.NUMBER.encode(1L), 2, 0);
        assertThat(Services.of(service).versionOf(copy.update()))
                .isEqualTo(StateMachineFactory.UNKNOWN_VERSION);
        assertThatThrownBy(() -> finish(A, copy.update())).isInstanceOf(UnknownCommand.class);
    }
}
