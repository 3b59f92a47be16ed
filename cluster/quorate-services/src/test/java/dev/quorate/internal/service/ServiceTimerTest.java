package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Counters;
import dev.quorate.service.OldFields;
import dev.quorate.service.ServiceCommand;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/// Timers that throw or do not advance.
class ServiceTimerTest {
    private static final int V5 = OldFields.of(1, ClusterVersion.V5);
    private static final long START = 1_000_000_000;
    private static final long SECOND = 1_000_000;

    /// Is due while it has the key "due", and counts its wakes.
    private static class Stuck extends Counters {
        @Override
        public long wakeAtMicros() {
            return counts.getOrDefault("due", Long.MAX_VALUE);
        }

        @Override
        public void wake(long stampMicros) {
            counts.merge("wakes", 1L, Long::sum);
        }
    }

    private final List<String> log = new ArrayList<>();

    private TestGroup due(int version, BiConsumer<Map<String, Long>, Long> onWake) {
        TestGroup group =
                new TestGroup(
                        1,
                        TestGroup.service(() ->
                                new Stuck() {
                                    @Override
                                    public void wake(long stampMicros) {
                                        super.wake(stampMicros);
                                        onWake.accept(counts, stampMicros);
                                    }
                                }));
        group.machine.logTo((event, _) -> log.add(event));
        group.index = START;
        for (int key = 0; key < 700; key++) {
            group.add("k" + key, 1, version);
        }
        group.add("due", START, version);
        return group;
    }

    private static long wakesAfter(int ticks, TestGroup group) {
        for (int i = 0; i < ticks; i++) {
            group.apply(Bytes.EMPTY);
        }
        return group.count("wakes");
    }

    @Test
    void aWakeThatThrowsIsRetriedWithBackoffAlsoAfterALoad() {
        TestGroup group =
                due(
                        V5,
                        (_, _) -> {
                            throw new AssertionError("bug");
                        });
        for (long seconds : List.of(1L, 2L, 4L, 8L, 16L, 32L, 32L)) {
            long wakes = wakesAfter(1, group);
            long retryMicros = group.index + seconds * SECOND;
            group.load(group.saved());
            assertThat(wakesAfter(3, group)).isEqualTo(wakes);
            assertThat(group.machine.tickAtMicros()).isEqualTo(retryMicros);
            group.index = retryMicros;
        }
        assertThat(group.count("wakes")).isEqualTo(7);
        assertThat(log).containsExactly("Exception in the timer of service s");
    }

    @Test
    void aTimerThatNeverCatchesUpStopsUntilACommandMovesIt() {
        List<BiConsumer<Map<String, Long>, Long>> bugs =
                List.of(
                        (_, _) -> {},
                        (counts, now) -> counts.put("due", now),
                        (counts, now) -> counts.put("due", now - START));
        for (var bug : bugs) {
            TestGroup group = due(V5, bug);
            assertThat(wakesAfter(600, group)).isEqualTo(ServiceTimer.STALLS_MAX);
            group.add("due", group.index + 10 - group.count("due"), V5);
            assertThat(group.machine.tickAtMicros()).isEqualTo(group.count("due"));
        }
        assertThat(log).hasSize(3).containsOnly("Timer of service s stopped");
    }

    @Test
    void aBacklogMayBeWorkedOffInSteps() {
        assertThat(wakesAfter(600, due(V5, (counts, _) -> counts.merge("due", 1L, Long::sum))))
                .isEqualTo(600);
        assertThat(
                        wakesAfter(
                                600,
                                due(V5, (counts, _) -> counts.remove("k" + counts.get("wakes")))))
                .isEqualTo(600);
        assertThat(log).isEmpty();
    }

    @Test
    void beforeVersionFiveAStoppedTimerOnlyGetsNoTicks() {
        TestGroup group = due(1, (_, _) -> {});
        assertThat(wakesAfter(600, group)).isEqualTo(600);
        assertThat(group.machine.tickAtMicros()).isGreaterThan(group.index);
        assertThat(group.machine.needsTick(group.index)).isTrue();

        TestGroup restarted = due(1, (_, _) -> {});
        restarted.index = group.index;
        restarted.load(group.saved());
        assertThat(restarted.machine.tickAtMicros()).as("the stop is not saved").isEqualTo(START);
        group.add("k", 1, V5);
        restarted.add("k", 1, V5);
        assertThat(wakesAfter(600, restarted)).isEqualTo(wakesAfter(600, group));
    }

    @Test
    void anErrorOfThisJvmIsNoResult() {
        for (Error local : List.of(new StackOverflowError(), new NoClassDefFoundError())) {
            TestGroup woken =
                    due(
                            V5,
                            (_, _) -> {
                                throw local;
                            });
            TestGroup applying =
                    new TestGroup(
                            1,
                            TestGroup.service(() ->
                                    new Counters() {
                                        @Override
                                        public Long apply(ServiceCommand<Long> command) {
                                            throw local;
                                        }
                                    }));
            assertThatThrownBy(() -> woken.apply(Bytes.EMPTY)).isSameAs(local);
            assertThatThrownBy(() -> applying.add("k", 1)).isSameAs(local);
        }
    }
}
