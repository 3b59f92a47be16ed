package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.Shrinker.Failure;
import dev.quorate.internal.sim.Violation.LivenessViolation;
import dev.quorate.internal.sim.Violation.SafetyViolation;
import dev.quorate.internal.sim.world.FaultEvent;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.Variant.Shape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The search for the smallest failing run, with artificial failures in real runs.
@Tag("full")
class ShrinkerTest {
    private final List<String> progress = new ArrayList<>();

    /// Fails if a process has restarted and there are at least two clients.
    private static @Nullable Failure withPlantedBug(long seed, Variant variant) {
        SeedDraw draw = new SeedDraw(seed, variant, new SimTrace());
        Report report = Scenario.CRASHES.run(draw);
        Shape shape = draw.drawn();
        if (shape == null || report.restarts() == 0 || shape.config().load().clients() < 2) {
            return null;
        }
        return new Failure(seed, variant, shape, draw.occurred(), new SafetyViolation("planted"));
    }

    @Test
    void irrelevantPartsAreRemoved() {
        Failure found = found();

        Failure smallest = shrink();

        Shape shape = smallest.shape();
        assertThat(shape.config().groups()).isEqualTo(1);
        assertThat(shape.config().load().clients()).isEqualTo(2);
        assertThat(shape.faults().kinds()).hasSize(1);
        assertThat(shape.storm()).isLessThan(found.shape().storm());
        assertThat(withPlantedBug(smallest.seed(), smallest.variant())).isNotNull();
        assertThat(progress).last().asString().startsWith(smallest.variant().toString());
    }

    @Test
    void onlyTheRelevantFaultsRemain() {
        // given a run that fails because of two of its five faults and cannot be reduced otherwise
        FaultEvent crash = new FaultEvent(17, 2, FaultKind.CRASH);
        FaultEvent cut = new FaultEvent(240, 0, FaultKind.CUT);
        FaultEvent pause = new FaultEvent(20, 1, FaultKind.PAUSE);
        FaultEvent later = new FaultEvent(300, 1, FaultKind.PAUSE);
        FaultEvent last = new FaultEvent(301, 3, FaultKind.CRASH);
        List<FaultEvent> occurred = List.of(crash, pause, cut, later, last);
        Shape shape = new Shape(SimConfig.ordinary(3, 1), Faults.NONE, Duration.ofSeconds(1));
        Shrinker.Player player =
                (seed, variant) -> {
                    List<FaultEvent> left = variant.strikes().orElse(List.of());
                    return left.containsAll(List.of(crash, cut))
                            ? new Failure(seed, variant, shape, left, new SafetyViolation("both"))
                            : null;
                };
        Failure found =
                new Failure(7, Variant.AS_DRAWN, shape, occurred, new SafetyViolation("both"));

        Failure smallest = new Shrinker(player, progress::add).shrink(found, 300);

        assertThat(smallest.occurred()).containsExactly(crash, cut);
        assertThat(smallest.variant().toString()).endsWith("strikes=17.2.crash+240.0.cut");
    }

    @Test
    void aRunWithFewerFaultsIsEqualUpToTheFirstMissingFault() {
        Failure found = withPlantedBug(1, Variant.parse("groups=1,faults=crash,storm=3000"));
        assertThat(found).isNotNull();
        List<FaultEvent> fewer = found.occurred().subList(0, found.occurred().size() - 1);

        Variant withFewerFaults = found.variant().withFewerFaults(found.occurred()).getLast();

        assertThat(withFewerFaults.strikes()).contains(fewer);
        SeedDraw draw = new SeedDraw(1, withFewerFaults, new SimTrace());
        Scenario.CRASHES.run(draw);
        assertThat(draw.occurred()).isEqualTo(fewer);
    }

    @Test
    void theSameFailureShrinksToTheSameRun() {
        Failure once = shrink();
        Failure again = shrink();
        assertThat(again.variant()).isEqualTo(once.variant());
        assertThat(again.seed()).isEqualTo(once.seed());
    }

    @Test
    void aFailureOfAnotherKindIsIgnored() {
        Failure found = found();
        Shrinker shrinker =
                new Shrinker(
                        (seed, variant) ->
                                new Failure(
                                        seed,
                                        variant,
                                        variant.reduce(found.shape()),
                                        List.of(),
                                        new LivenessViolation("another")),
                        progress::add);
        assertThat(shrinker.shrink(found, 50)).isSameAs(found);
        assertThat(shrinker.tries()).isEqualTo(50);
    }

    private Failure shrink() {
        Failure smallest =
                new Shrinker(ShrinkerTest::withPlantedBug, progress::add).shrink(found(), 300);
        assertThat(smallest.variant()).isNotEqualTo(Variant.AS_DRAWN);
        return smallest;
    }

    private static Failure found() {
        Optional<Failure> found = Optional.empty();
        for (long seed = 1; found.isEmpty(); seed++) {
            found = Optional.ofNullable(withPlantedBug(seed, Variant.AS_DRAWN));
        }
        return found.orElseThrow();
    }
}
