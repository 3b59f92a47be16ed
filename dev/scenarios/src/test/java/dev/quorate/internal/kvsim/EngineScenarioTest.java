package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fixed seeds; `./build seeds` runs new ones.
@Tag("full")
class EngineScenarioTest {
    @ParameterizedTest
    @EnumSource
    void aSeedGivesTheSameRunEachTime(EngineScenario scenario) {
        var first = scenario.run(6);
        assertThat(scenario.run(6)).isEqualTo(first);
    }
}
