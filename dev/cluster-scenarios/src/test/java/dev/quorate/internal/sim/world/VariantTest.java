package dev.quorate.internal.sim.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.world.Variant.Shape;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The variants that reduce a run: their text form and their effect.
class VariantTest {
    private static final Shape DRAWN =
            new Shape(
                    SimConfig.ordinary(3, 6).withClients(4, Duration.ofMillis(5)),
                    Faults.NONE
                            .with(FaultKind.CRASH, 0.5)
                            .with(FaultKind.CUT, 0.1)
                            .with(FaultKind.LOSS, 0.01),
                    Duration.ofSeconds(10));

    @Test
    void aVariantCanBeParsedFromItsText() {
        String words = "groups=1,clients=2,faults=crash+bit-rot,storm=500";
        assertThat(Variant.parse(words)).hasToString(words);
        assertThat(Variant.parse("faults=none").faults()).contains(List.of());
        assertThat(Variant.parse("strikes=17.2.crash+240.0.cut"))
                .hasToString("strikes=17.2.crash+240.0.cut");
        assertThat(Variant.AS_DRAWN).hasToString("");
    }

    @Test
    void invalidTextIsRejectedWithAnExample() {
        for (String nonsense :
                List.of(
                        "groups",
                        "groups=0",
                        "groups=x",
                        "faults=crsh",
                        "nodes=1",
                        "strikes=1.crash",
                        "")) {
            assertThatThrownBy(() -> Variant.parse(nonsense))
                    .as(nonsense)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("faults=crash+cut");
        }
    }

    @Test
    void aVariantNeverMakesARunLarger() {
        Shape smaller = Variant.parse("groups=2,clients=9,faults=crash,storm=700").reduce(DRAWN);

        assertThat(smaller.config().groups()).isEqualTo(2);
        assertThat(smaller.config().load().clients()).isEqualTo(4);
        assertThat(smaller.faults().kinds()).containsExactly(FaultKind.CRASH);
        assertThat(smaller.faults().of(FaultKind.CRASH)).isEqualTo(0.5);
        assertThat(smaller.storm()).isEqualTo(Duration.ofMillis(700));
        assertThat(Variant.AS_DRAWN.reduce(DRAWN).variant()).isEqualTo(DRAWN.variant());
    }

    @Test
    void aFaultKindThatWasNotDrawnGetsItsUsualFrequency() {
        Faults faults = Variant.parse("faults=crash+wild-drift").reduce(DRAWN).faults();

        assertThat(faults.kinds()).containsExactly(FaultKind.CRASH, FaultKind.WILD_DRIFT);
        assertThat(faults.of(FaultKind.CRASH)).isEqualTo(0.5);
        assertThat(faults.of(FaultKind.WILD_DRIFT)).isPositive();
    }

    @Test
    void everySmallerVariantIsSmallerAndTheSmallestHasNone() {
        for (Variant next : DRAWN.variant().smaller()) {
            assertThat(next.reduce(DRAWN).variant()).isEqualTo(next).isNotEqualTo(DRAWN.variant());
        }
        assertThat(Variant.parse("groups=1,clients=1,faults=none,storm=250").smaller()).isEmpty();
    }

    @Test
    void theReplayCommandContainsTheVariant() {
        assertThat(Variant.parse("groups=1").replay("storm", 17))
                .isEqualTo("./quorate sim --scenario storm --seed 0x11 --with groups=1");
        assertThat(Variant.AS_DRAWN.replay("storm", 17))
                .isEqualTo("./quorate sim --scenario storm --seed 0x11");
    }
}
