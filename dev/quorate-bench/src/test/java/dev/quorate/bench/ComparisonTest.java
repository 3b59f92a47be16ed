package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.quorate.bench.BenchResults.Measurement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    @Test
    void theResultIsTheMedianOfTheRounds() {
        List<Measurement> result =
                Comparison.of(
                        List.of(
                                measured("quorate", 16, 300),
                                measured("quorate", 16, 100),
                                measured("quorate", 16, 200)));

        assertThat(result).hasSize(1);
        assertThat(result.getFirst().opsPerS()).isEqualTo(200);
    }

    @Test
    void systemsWithOneGroupAreComparedWithAnyNumberOfGroups() {
        List<Measurement> result =
                Comparison.of(
                        List.of(
                                measured("quorate", 1, 300),
                                measured("quorate", 16, 200),
                                measured("other", 1, 100),
                                measured("other", 16, 50),
                                measured("redis", 1, 400)));

        assertThat(result.get(0).ratios())
                .containsExactly(entry("other", 3.0), entry("redis", 0.75));
        Measurement many =
                result.stream()
                        .filter(one -> one.system().equals("quorate") && one.groups() == 16)
                        .findFirst()
                        .orElseThrow();
        assertThat(many.ratios()).containsExactly(entry("other", 4.0), entry("redis", 0.5));
    }

    @Test
    void theChartHasABarForEachSystem() {
        String svg =
                ResultChart.svg(
                        List.of(measured("quorate", 16, 12_345), measured("other", 16, 1_000)));

        assertThat(svg)
                .contains("WRITE, 64 in progress, 16 groups", ">quorate<", ">12,345/s<", ">other<");
    }

    @Test
    void anEvenNumberOfRoundsHasTheMeanOfTheMiddleOnes() {
        assertThat(Comparison.<Integer>median(List.of(9, 1, 2, 4), value -> value)).isEqualTo(3);
    }

    @Test
    void everySecondRoundRunsBackwards() {
        assertThat(Comparison.alternating(List.of("a", "b"), 3))
                .containsExactly("a", "b", "b", "a", "a", "b");
    }

    @Test
    void loadsOfDifferentGeneratorsAreNotCompared() {
        Measurement other =
                new Sample(50, 1, 2, 3, 1, 0, "")
                        .measurement(
                                "redis",
                                1,
                                new Load(Load.REDIS_BENCHMARK, "write", 64, 0),
                                128,
                                new UsageMeter(List.of()));

        assertThat(Comparison.of(List.of(measured("quorate", 1, 100), other)))
                .allMatch(one -> one.ratios().isEmpty());
    }

    @Test
    void aSystemWithoutAResultHasNoRatio() {
        List<Measurement> result =
                Comparison.of(List.of(measured("quorate", 1, 100), measured("redis", 1, 0)));

        assertThat(result.getFirst().ratios()).isEmpty();
    }

    @Test
    void bothPortsAndSystemsWithOneGroupShareOnePanel() {
        String svg =
                ResultChart.svg(
                        List.of(
                                measured("quorate", 16, 3),
                                measured("quorate-plain", 16, 2),
                                measured("etcd", 1, 1)));

        assertThat(svg).containsOnlyOnce("in progress").containsOnlyOnce(">etcd<");
    }

    @Test
    void theBusiestThreadOtherThanTheJitCompilerSetsTheCeiling() {
        ThreadTimes times =
                new ThreadTimes(
                        Map.of(
                                new ThreadTimes.Task(7, 1, ThreadKind.of("quorate-reactor")),
                                        5_000_000L,
                                new ThreadTimes.Task(7, 2, ThreadKind.of("quorate-apply-0")),
                                        4_000_000L,
                                new ThreadTimes.Task(7, 3, ThreadKind.of("quorate-apply-1")),
                                        3_000_000L,
                                new ThreadTimes.Task(7, 4, ThreadKind.of("C2 CompilerThre")),
                                        9_000_000L));
        ThreadProfile round =
                new ThreadProfile(
                        "quorate", 16, new Load(Load.LOOP, "set", 1, 0), List.of(7L), times, 1_000);

        assertThat(round.plus(round).lines())
                .anyMatch(line -> line.matches(" +1 apply lanes +2 +7.00 +4.00 +250000"))
                .last()
                .asString()
                .contains("200000 requests/s", "(reactor) of node 1");
    }

    private static Measurement measured(String system, int groups, double opsPerS) {
        return new Measurement(
                system, groups, Load.LOOP, "write", 64, 0, 128, opsPerS, 1, 2, 3, 4, 5, 6, 6, 7, 0,
                8, Map.of());
    }
}
