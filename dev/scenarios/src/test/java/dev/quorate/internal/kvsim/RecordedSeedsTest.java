package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.Report;
import dev.quorate.internal.sim.Scenario;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.types.ClusterVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Runs one seed of every scenario, and the seeds that `situations.txt` has recorded for rare
/// situations.
class RecordedSeedsTest {
    private static final Path SITUATIONS = Path.of("src/test/resources/situations.txt");
    private static final int SEARCHED_SEEDS_MAX = 200;
    private static final Map<String, Function<String, Report>> SCENARIOS = new LinkedHashMap<>();

    /// Many situations share a run.
    private static final Map<Run, Report> REPORTS = new LinkedHashMap<>();

    static {
        Stream.of(Scenario.values()).forEach(one -> SCENARIOS.put(one.label(), one::replay));
        StoreSimMain.scenarios().forEach(one -> SCENARIOS.put(one.label(), one::replay));
    }

    private record Run(String scenario, String seed) {
        Run(String scenario, int seed) {
            this(scenario, "0x%x@%d".formatted(seed, Variant.EDITION));
        }

        /// A run that violates an invariant throws, with the command that replays it.
        Report report() {
            return REPORTS.computeIfAbsent(this, _ -> SCENARIOS.get(scenario).apply(seed));
        }
    }

    /// @param pattern of the scenarios that count
    private record Situation(String pattern, Run run, String name) {
        static Situation parse(String line) {
            String[] words = line.split(" +", 4);
            return new Situation(words[0], new Run(words[1], words[2]), words[3]);
        }

        boolean isReachedBy(Run other) {
            return SCENARIOS.containsKey(other.scenario())
                    && other.scenario().matches(pattern)
                    && other.report().reached().containsKey(name);
        }

        /// Prefers a run that another line needs anyway.
        Situation withSeed(List<Run> needed) {
            Stream<Run> fresh =
                    IntStream.rangeClosed(1, SEARCHED_SEEDS_MAX)
                            .boxed()
                            .flatMap(seed ->
                                    SCENARIOS.keySet().stream().map(label -> new Run(label, seed)));
            Run found =
                    Stream.concat(Stream.concat(Stream.of(run), needed.stream()), fresh)
                            .filter(this::isReachedBy)
                            .findFirst()
                            .orElseThrow(() -> new AssertionError("no seed reaches " + this));
            return new Situation(pattern, found, name);
        }

        @Override
        public String toString() {
            return "%-26s %-22s %-7s %s".formatted(pattern, run.scenario(), run.seed(), name);
        }
    }

    @TestFactory
    @Tag("full")
    @Tag("always")
    Stream<DynamicTest> everyScenarioPassesAtTheLatestVersion() {
        return SCENARIOS.keySet().stream()
                .map(label ->
                        DynamicTest.dynamicTest(
                                label,
                                () -> {
                                    Report report = new Run(label, 1).report();
                                    assertThat(report.events()).isPositive();
                                    // that scenario starts no node core, so it has no cluster
                                    // version
                                    assertThat(report.clusterVersion())
                                            .isEqualTo(
                                                    label.equals(Scenario.ONE_CONFIGURATION.label())
                                                            ? 0
                                                            : ClusterVersion.LATEST);
                                }));
    }

    @TestFactory
    @Tag("full")
    @Tag("always")
    Stream<DynamicTest> everyRecordedSeedReachesItsSituation() throws IOException {
        if (Boolean.getBoolean("seeds.rewrite")) {
            rewrite();
        }
        return Files.readAllLines(SITUATIONS).stream()
                .filter(line -> !line.startsWith("#"))
                .map(Situation::parse)
                .map(one ->
                        DynamicTest.dynamicTest(
                                one.toString(),
                                () ->
                                        assertThat(one.isReachedBy(one.run()))
                                                .as(
                                                        "%s; if it is not reached, run ./build one"
                                                                + " RecordedSeedsTest"
                                                                + " -Dseeds.rewrite=true",
                                                        one)
                                                .isTrue()));
    }

    private static void rewrite() throws IOException {
        List<Run> needed = new ArrayList<>();
        SCENARIOS.keySet().forEach(label -> needed.add(new Run(label, 1)));
        List<String> lines = Files.readAllLines(SITUATIONS);
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).startsWith("#")) {
                Situation found = Situation.parse(lines.get(i)).withSeed(needed);
                needed.add(found.run());
                lines.set(i, found.toString());
                Files.write(SITUATIONS, lines); // a later seed may fail
            }
        }
    }

    @Test
    void everyScenarioHasASubjectAndEveryPatternOfASubjectAScenario() throws IOException {
        List<String> patterns =
                Files.readAllLines(Path.of("../../tools/subjects.txt")).stream()
                        .filter(line -> line.startsWith("scenarios "))
                        .flatMap(line -> Stream.of(line.split(" +")).skip(1))
                        .map(pattern -> pattern.replace("*", ".*"))
                        .toList();

        assertThat(SCENARIOS.keySet())
                .allMatch(label -> patterns.stream().anyMatch(label::matches));
        assertThat(patterns)
                .allMatch(pattern ->
                        SCENARIOS.keySet().stream().anyMatch(label -> label.matches(pattern)));
    }
}
