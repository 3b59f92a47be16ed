package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.CommitSeed;
import dev.quorate.sim.Report;
import dev.quorate.sim.Scenario;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Runs new seeds of every scenario of `quorate sim`. The first seed follows from the commit, so
/// that every machine runs the same ones.
///
/// System properties: `sim.freshSeeds` (seeds of each scenario) and `sim.base` (the first one).
@Tag("sized")
@Tag("always")
class FreshSeedsTest {
    private static final long SEEDS = Long.getLong("sim.freshSeeds", 1);
    private static final long BASE = CommitSeed.base();

    @TestFactory
    Stream<DynamicTest> freshSeedsFindNoViolation() {
        return Stream.concat(
                Stream.of(Scenario.values()).map(one -> seedsOf(one.label(), one::run)),
                StoreSimMain.scenarios().stream().map(one -> seedsOf(one.label(), one::run)));
    }

    /// A run that violates an invariant throws, with the command that replays it.
    private static DynamicTest seedsOf(String label, LongFunction<Report> run) {
        return DynamicTest.dynamicTest(
                "%s from 0x%x".formatted(label, BASE),
                () ->
                        assertThat(LongStream.range(BASE, BASE + SEEDS).mapToObj(run))
                                .isNotEmpty()
                                .allMatch(report -> report.events() > 0));
    }
}
