package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.sim.workload.Workload;
import dev.quorate.internal.sim.world.MachineKind;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterVersion;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// The command `quorate sim`.
class SimMainTest {
    private final StringWriter output = new StringWriter();

    @Test
    void aSuccessfulRunExitsWithZeroAndASummary() {
        assertThat(run("--scenario", "calm", "--seed", "0x2")).isZero();
        assertThat(output.toString())
                .contains("Report[scenario=calm, seed=2")
                .contains("1 runs, 0 failed");
    }

    @Test
    void timeLimitsTheNumberOfRuns() {
        assertThat(run("--scenario", "calm", "--for", "0s")).isZero();
        assertThat(output.toString()).contains("0 runs, 0 failed");
    }

    @Test
    void withoutASeedEveryCommandUsesAndPrintsANewOne() {
        run("--scenario", "calm", "--for", "0s");
        run("--scenario", "calm", "--for", "0s");

        List<String> firsts =
                output.toString().lines().filter(line -> line.startsWith("seeds from")).toList();
        assertThat(firsts).hasSize(2).doesNotHaveDuplicates();
        assertThat(run("--scenario", "calm", "--for", "0s", "--seed", "0x2a")).isZero();
        assertThat(output.toString()).contains("seeds from 0x2a");
    }

    @Test
    void aPatternSelectsScenariosAndThreadsDoNotChangeTheirRuns() {
        assertThat(run("--scenario", "found*,calm,cal*", "--seed", "0x2", "--jobs", "1")).isZero();
        List<String> alone = reports();
        output.getBuffer().setLength(0);
        assertThat(run("--scenario", "found*,calm", "--seed", "0x2", "--jobs", "2")).isZero();

        assertThat(alone).hasSize(2);
        assertThat(reports()).containsExactlyInAnyOrderElementsOf(alone);
    }

    private List<String> reports() {
        return output.toString().lines().filter(line -> line.startsWith("Report[")).toList();
    }

    @Test
    void everyFailureIsPrintedWithItsReplayEvenIfTheScenarioItselfBreaks() {
        ApplicationScenario broken =
                new Scripted(
                        "broken",
                        _ -> {
                            throw new ArithmeticException("no oracle");
                        });
        String[] arguments = "--scenario broken --seed 7 --seeds 3 --keep-going".split(" ");

        assertThat(SimMain.run(arguments, new PrintWriter(output, true), List.of(broken))).isOne();

        assertThat(output.toString())
                .contains(
                        "no oracle",
                        "failed: ./quorate sim --scenario broken --seed 0x7",
                        "failed: ./quorate sim --scenario broken --seed 0x9",
                        "3 runs, 3 failed");
    }

    @Test
    void aFixedSeedFailsWithAnUndecidedHistoryAndASearchWithMany() {
        ApplicationScenario vague =
                new Scripted(
                        "vague",
                        cluster -> {
                            World world =
                                    new World(
                                            "vague",
                                            1,
                                            Variant.AS_DRAWN,
                                            SimConfig.ordinary(3, 1),
                                            new SimTrace(),
                                            MachineKind.REGISTERS);
                            cluster.create(world, Workload::new);
                            cluster.countUndecided();
                        });
        PrintWriter out = new PrintWriter(output, true);

        assertThatThrownBy(() -> vague.run(1)).hasMessageContaining("too complex");
        assertThat(SimMain.run("--scenario vague --seeds 2".split(" "), out, List.of(vague)))
                .isZero();
        assertThat(SimMain.run("--scenario vague --seeds 3".split(" "), out, List.of(vague)))
                .isOne();
        assertThat(output.toString()).containsOnlyOnce("too many histories of vague are undecided");
    }

    private record Scripted(String label, Consumer<SimCluster> steps)
            implements ApplicationScenario {
        @Override
        public void play(SimCluster cluster) {
            steps.accept(cluster);
        }
    }

    @Test
    void anUnknownScenarioIsRejectedWithTheKnownNames() {
        assertThat(run("--scenario", "strom")).isEqualTo(2);
        assertThat(output.toString()).contains("strom").contains("storm").contains("tiny-limits");
    }

    @Test
    void helpListsOptionsAndScenarios() {
        assertThat(run("--help")).isZero();
        assertThat(output.toString())
                .contains("--shrink", "tiny-limits")
                .doesNotContain("seeds from");
    }

    @Test
    void aSeedOfAnEarlierEditionKeepsItsClusterVersion() {
        assertThat(run("--scenario", "founding", "--seed", "0x2@1")).isZero();
        assertThat(run("--scenario", "founding", "--seed", "0x2")).isZero();
        assertThat(run("--seed", "0x2@99")).isEqualTo(2);
        assertThat(output.toString())
                .containsSubsequence(
                        "clusterVersion=7,",
                        "clusterVersion=" + ClusterVersion.LATEST,
                        "unknown edition");
    }

    @Test
    void anUnknownOptionIsRefused() {
        assertThat(run("--seconds", "3")).isEqualTo(2);
        assertThat(output.toString()).contains("unknown option --seconds").contains("usage:");
    }

    @Test
    void aMalformedNumberIsRefused() {
        assertThat(run("--seed", "0xyz")).isEqualTo(2);
        assertThat(output.toString()).contains("0xyz is not a number");
        assertThat(run("--for", "soon")).isEqualTo(2);
        assertThat(output.toString()).contains("soon is not a duration");
        assertThat(run("--seed")).isEqualTo(2);
        assertThat(output.toString()).contains("--seed lacks a value");
    }

    @Test
    void messagesAreCountedByType() {
        assertThat(run("messages", "--nodes", "3", "--writes", "5", "--seconds", "1")).isZero();
        // two followers get ten heartbeats of 70 bytes
        assertThat(output.toString())
                .contains("| idle | 3 nodes, median | 3 nodes, busiest (leads group 0) |")
                .contains("| heartbeat, group 0 | 0 | 20 / 1,400 |")
                .contains("| 5 writes/s per node |");
    }

    @Test
    void messagesOfAnImpossibleClusterAreNotCounted() {
        assertThat(run("messages", "--nodes", "9,161")).isEqualTo(2);
        assertThat(run("messages", "--groups", "7")).isEqualTo(2);
        assertThat(run("messages", "--writes", "many")).isEqualTo(2);
        assertThat(output.toString())
                .contains("--nodes takes numbers from 3 to 160, not '161'")
                .contains("more groups than the 1024 vShards")
                .contains("not 'many'")
                .doesNotContain("simulating");
    }

    private int run(String... arguments) {
        return SimMain.run(arguments, new PrintWriter(output, true));
    }
}
