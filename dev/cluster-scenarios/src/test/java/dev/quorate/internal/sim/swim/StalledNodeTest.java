package dev.quorate.internal.sim.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.swim.Liveness;
import dev.quorate.internal.swim.SwimConfig;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// One node that is repeatedly unavailable must not cause others to be declared dead. Lifeguard was
/// made for this case.
@Tag("full")
class StalledNodeTest {
    private static final SwimConfig PLAIN =
            new SwimConfig(
                    SwimConfig.DEFAULT.timing(),
                    SwimConfig.DEFAULT.suspicion(),
                    SwimConfig.DEFAULT.limits(),
                    SwimConfig.Lifeguard.OFF);

    /// The process's timers run while its packets are delayed in both directions, like the anomaly
    /// in the Lifeguard paper. With plain SWIM the node declares all others dead during that time.
    @ParameterizedTest(name = "{0} nodes, {1} starved, seed {2}")
    @CsvSource({"3, 1, 2", "5, 1, 3", "20, 1, 4", "20, 3, 5", "50, 1, 6", "50, 5, 7"})
    void aStarvedNodeDoesNotCauseOthersToBeDeclaredDead(int nodes, int starved, long seed) {
        long plain = falseDeclarations(nodes, starved, seed, PLAIN, SwimCluster::starve);
        long lifeguard =
                falseDeclarations(nodes, starved, seed, SwimConfig.DEFAULT, SwimCluster::starve);

        String figures =
                "%d nodes, %d starved, seed %d: false declarations: %d plain, %d with Lifeguard"
                        .formatted(nodes, starved, seed, plain, lifeguard);
        Quantiles.show(figures);
        assertThat(plain).as(figures).isGreaterThanOrEqualTo(50);
        assertThat(lifeguard * 50).as(figures).isLessThanOrEqualTo(plain);
    }

    /// The node is starved for so long that it declares all others dead. It must not spread that,
    /// and must correct it afterwards.
    @ParameterizedTest(name = "{0} nodes, {1} starved, seed {2}")
    @CsvSource({"5, 1, 1", "20, 1, 2", "20, 5, 3"})
    void aNodeStarvedForLongDoesNotSpreadItsSuspicions(int nodes, int starved, long seed) {
        SwimCluster cluster = new SwimCluster(seed, nodes, 0, SwimConfig.DEFAULT);
        cluster.run(Duration.ofSeconds(10));
        List<NodeId> affected = cluster.up().subList(0, starved);
        for (int cycle = 0; cycle < 20; cycle++) {
            affected.forEach(cluster::starve);
            cluster.run(Duration.ofSeconds(60));
            affected.forEach(cluster::resume);
            cluster.run(Duration.ofSeconds(10));
        }

        assertThat(cluster.observations())
                .as("healthy nodes declared dead by healthy nodes, seed %d", seed)
                .filteredOn(seen -> seen.transition().after() == Liveness.DEAD)
                .filteredOn(seen -> !affected.contains(seen.observer()))
                .allMatch(seen -> affected.contains(seen.transition().member()));
    }

    @ParameterizedTest(name = "{0} nodes, {1} paused, seed {2}")
    @CsvSource({"2, 1, 1", "3, 1, 2", "20, 3, 4", "50, 5, 5"})
    void aPausedProcessNeverCausesOthersToBeDeclaredDead(int nodes, int stopped, long seed) {
        assertThat(falseDeclarations(nodes, stopped, seed, SwimConfig.DEFAULT, SwimCluster::stall))
                .isZero();
    }

    /// Applies the fault for 10 s and ends it for 1 s, for half an hour.
    private static long falseDeclarations(
            int nodes,
            int away,
            long seed,
            SwimConfig config,
            BiConsumer<SwimCluster, NodeId> fault) {
        SwimCluster cluster = new SwimCluster(seed, nodes, 0, config);
        cluster.run(Duration.ofSeconds(10));
        List<NodeId> affected = cluster.up().subList(0, away);
        long endNanos = cluster.nowNanos() + Duration.ofMinutes(30).toNanos();
        while (cluster.nowNanos() < endNanos) {
            affected.forEach(node -> fault.accept(cluster, node));
            cluster.run(Duration.ofSeconds(10));
            affected.forEach(cluster::resume);
            cluster.run(Duration.ofSeconds(1));
        }
        return cluster.observations().stream()
                .filter(seen -> seen.transition().after() == Liveness.DEAD)
                .filter(seen -> !affected.contains(seen.transition().member()))
                .count();
    }
}
