package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fixed seeds; `./build seeds` runs new ones.
class StoreScenarioTest {

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aSeedGivesTheSameRunEachTime(StoreScenario scenario) {
        Report first = scenario.run(6);
        assertThat(scenario.run(6)).isEqualTo(first);
    }

    @TestFactory
    @Tag("full")
    @Tag("always")
    Stream<DynamicTest> seedsThatOnceFailedPass() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/regressions.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line ->
                        DynamicTest.dynamicTest(
                                line,
                                () -> {
                                    String[] words = line.split(" +", 3);
                                    StoreSimMain.scenario(words[0]).replay(words[1]);
                                }));
    }
}
