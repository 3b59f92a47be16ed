package dev.quorate.internal.sim.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Runs this implementation and MicroRaft with the same faults. Each client sends its next command
/// after the previous one was acknowledged, and retries until then. So all commands are committed,
/// and those of one client in a fixed order, whichever node leads. The order between clients may
/// differ.
///
/// System properties: `differential.seeds` (number of seeds, 50), `differential.seed` (first seed,
/// 1).
class DifferentialTest {
    private static final long FIRST = Long.getLong("differential.seed", 1);
    private static final long COUNT = Long.getLong("differential.seeds", 50);

    @TestFactory
    Stream<DynamicTest> bothImplementationsCommitTheSameCommands() {
        return LongStream.range(FIRST, FIRST + COUNT)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed=" + seed, () -> compare(seed)));
    }

    private static void compare(long seed) {
        // given
        FaultSchedule schedule = FaultSchedule.drawn(seed);

        // when
        Run.Outcome ours = Run.of(schedule, OurGroup::new);
        Run.Outcome theirs = Run.of(schedule, MicroRaftGroup::new);

        // then
        assertThat(ours.committed()).containsExactlyInAnyOrderElementsOf(theirs.committed());
        for (int client = 0; client < Run.CLIENTS; client++) {
            assertThat(ours.of(client)).isEqualTo(theirs.of(client));
        }
    }
}
