package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.sim.invariant.MigrationCheck;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class MigrationScenarioTest {
    private static final GroupId G1 = new GroupId(1);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRequestedTransferIsRecordedAlsoIfTheGroupWasAsleep(boolean sleeps) {
        Simulation cluster =
                Scenario.upgraded(
                                new Simulation("migrations", 1, SimConfig.ordinary(3, 1))
                                        .startAll(),
                                3)
                        .settle();
        if (sleeps) {
            BooleanSupplier isAsleep =
                    () ->
                            cluster.leader(G1)
                                    .flatMap(leader -> cluster.node(leader).status(G1))
                                    .filter(GroupStatus::asleep)
                                    .isPresent();
            // simulated groups sleep for a second between two comparisons of their replicas
            for (int tries = 0; tries < 20; tries++) {
                cluster.runUntil("work", () -> !isAsleep.getAsBoolean(), LIMIT);
                cluster.runUntil("sleep", isAsleep, LIMIT).run(Duration.ofMillis(900));
                if (isAsleep.getAsBoolean()) {
                    break;
                }
            }
            assertThat(isAsleep.getAsBoolean()).isTrue();
        }
        NodeId next = new NodeId(cluster.leader(G1).orElseThrow().value() % 3 + 1);

        cluster.transfer(G1, next);

        cluster.runUntil(
                "the report",
                () ->
                        cluster.newestView().decisions().rows().stream()
                                .anyMatch(row ->
                                        row.decision()
                                                .cause()
                                                .startsWith(
                                                        "leadership was transferred to " + next)),
                LIMIT);
    }

    @Test
    void theScenarioCompletesCancelsAndFailsMoves() {
        Set<String> missing =
                new TreeSet<>(
                        Set.of(
                                "",
                                MigrationCheck.CANCELLED,
                                "n4 does not answer, or its replica has lost data"));
        for (long seed = 1; seed <= 60 && !missing.isEmpty(); seed++) {
            Scenario.MIGRATIONS
                    .play(new SeedDraw(seed, Variant.AS_DRAWN, new SimTrace()))
                    .newestView()
                    .migrations()
                    .ended()
                    .forEach(end -> missing.remove(end.reason()));
        }
        assertThat(missing).isEmpty();
    }
}
