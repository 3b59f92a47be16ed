package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.RaftConfig.Limits;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.internal.recovery.MetadataReplay;
import dev.quorate.internal.recovery.SurvivingReplica;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.invariant.LogModel;
import dev.quorate.internal.storage.JournalReader;
import dev.quorate.internal.storage.JournalReport;
import dev.quorate.metadata.MetadataState;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.GroupFinding.State;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// All nodes crash at once, and only some of them return: what `quorate recover` concludes from
/// their journals is compared with what was really committed. Every set of survivors is tried.
///
/// The full tier runs 10,000 disasters.
@Tag("full")
class DisasterTest {
    private static final int CRASHES = 12;
    private static final Map<State, Integer> FOUND = new EnumMap<>(State.class);
    private static int recovered;

    @TestFactory
    Stream<DynamicTest> noGroupWithMissingEntriesIsCalledWhole() {
        long first = Long.getLong("sim.seed", 1);
        long count = Long.getLong("sim.seed") != null ? 1 : Long.getLong("sim.seeds", 12);
        return LongStream.range(first, first + count)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed=" + seed, () -> examine(seed)));
    }

    /// Its log alone cannot restore the state, so it must not become the only voter.
    @Test
    void aReplicaWithoutItsStateIsRefused() {
        SimConfig config = SimConfig.ordinary(3, 1).withRaftLimits(Limits.DEFAULT.withLog(10, 10));
        Simulation sim =
                new Simulation("disaster", 1, config)
                        .startAll()
                        .startClients()
                        .run(Duration.ofSeconds(5));
        NodeId node = new NodeId(1);
        sim.crash(node);
        List<SurvivingReplica> found = new ArrayList<>(replicas(sim.node(node)));
        assertThat(RecoveryPlan.of(metadata(sim.node(node)), List.of(node), found).steps())
                .isNotEmpty();

        found.replaceAll(one ->
                one.group().equals(GroupId.METADATA)
                        ? one
                        : new SurvivingReplica(node, one.stored(), 0));

        assertThatThrownBy(() -> RecoveryPlan.of(metadata(sim.node(node)), List.of(node), found))
                .isInstanceOf(RecoveryRefused.class)
                .hasMessageContaining("the state of g1 on n1 is missing");
    }

    @AfterAll
    static void everyKindOfDisasterOccurred() {
        if (Long.getLong("sim.seed") == null) {
            assertThat(FOUND).containsKeys(State.AVAILABLE, State.WHOLE, State.INCOMPLETE);
            assertThat(FOUND.values().stream().mapToInt(Integer::intValue).sum())
                    .isGreaterThan(10_000);
            assertThat(recovered).isGreaterThan(1000);
        }
    }

    private static void examine(long seed) {
        Prng random = new Prng(seed);
        int nodes = random.pick(List.of(3, 4, 5));
        int replicas = 2 + random.nextInt(nodes - 1);
        Simulation sim =
                new Simulation(
                                "disaster",
                                seed,
                                SimConfig.ordinary(nodes, 3).withReplicas(replicas))
                        .startAll()
                        .startClients()
                        .moveReplicas(Duration.ofMillis(300));
        for (int crash = 0; crash < CRASHES; crash++) {
            Faults faults = crash % 2 == 0 ? Faults.partitions(random) : Faults.crashes(random);
            sim.storm(faults, Duration.ofMillis(200 + random.nextInt(1500)));
            for (int node = 1; node <= nodes; node++) {
                sim.crash(new NodeId(node));
            }
            examine(sim, nodes);
            for (int node = 1; node <= nodes; node++) {
                sim.restart(new NodeId(node));
            }
            sim.heal().run(Duration.ofSeconds(1));
        }
    }

    /// Plans the recovery from every set of survivors. The plan checks itself that the metadata
    /// accepts it.
    private static void plan(Simulation sim, int nodes, List<SurvivingReplica> all) {
        for (int survivors = 1; survivors < 1 << nodes; survivors++) {
            int chosen = survivors;
            List<SurvivingReplica> some =
                    all.stream()
                            .filter(one -> (chosen >> (one.node().value() - 1) & 1) == 1)
                            .toList();
            List<NodeId> ids = some.stream().map(SurvivingReplica::node).distinct().toList();
            SurvivingReplica zero =
                    GroupFinding.of(
                                    GroupId.METADATA,
                                    some.stream()
                                            .filter(one -> one.group().equals(GroupId.METADATA))
                                            .toList())
                            .best();
            if (zero == null) {
                continue;
            }
            try {
                RecoveryPlan plan = RecoveryPlan.of(metadata(sim.node(zero.node())), ids, some);
                recovered += plan.steps().isEmpty() ? 0 : 1;
            } catch (RecoveryRefused refused) {
                assertThat(refused).hasMessageContaining("still has its majority");
            }
        }
    }

    private static MetadataState metadata(SimNode node) {
        JournalReader journal = JournalReader.of(node.storage.disk.disk());
        return MetadataReplay.of(
                node.storage.kept, from -> journal.read(GroupId.METADATA, from, 1 << 20));
    }

    private static void examine(Simulation sim, int nodes) {
        List<SurvivingReplica> found = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            found.addAll(replicas(sim.node(new NodeId(node))));
        }
        plan(sim, nodes, found);
        Map<GroupId, List<SurvivingReplica>> all = new TreeMap<>();
        for (SurvivingReplica replica : found) {
            all.computeIfAbsent(replica.group(), _ -> new ArrayList<>()).add(replica);
        }
        all.forEach((group, replicas) -> {
            for (int survivors = 1; survivors < 1 << nodes; survivors++) {
                int chosen = survivors;
                List<SurvivingReplica> some =
                        replicas.stream()
                                .filter(one -> (chosen >> (one.node().value() - 1) & 1) == 1)
                                .toList();
                check(GroupFinding.of(group, some), sim.invariants.groups().get(group).committed);
            }
        });
    }

    private static List<SurvivingReplica> replicas(SimNode node) {
        List<SurvivingReplica> found = new ArrayList<>();
        for (StoredReplica stored : JournalReport.of(node.storage.disk.disk()).replicas()) {
            GroupId group = stored.replica().group();
            MetadataSnapshot kept = node.storage.kept;
            StoredMachine machine = node.storage.machines.get(group);
            long applied = machine == null ? 0 : machine.durableApplied();
            if (group.equals(GroupId.METADATA) && kept != null) {
                applied = kept.position().index();
            }
            found.add(new SurvivingReplica(node.id(), stored, applied));
        }
        return found;
    }

    private static void check(GroupFinding finding, LogModel committed) {
        FOUND.merge(finding.state(), 1, Integer::sum);
        SurvivingReplica best = finding.best();
        if (best == null) {
            return;
        }
        long present = finding.certainIndex();
        boolean isWhole = finding.state() != State.INCOMPLETE;
        long required = isWhole ? committed.lastIndex() : present;
        assertThat(required).as("committed of %s", finding).isLessThanOrEqualTo(present);
        assertThat(holds(best.stored().log(), required, committed.termAt(required)))
                .as("entry %d of %s", required, finding)
                .isTrue();
    }

    private static boolean holds(Restored log, long index, long term) {
        if (index <= log.compacted().index()) {
            return true;
        }
        long found = 0;
        for (TermStart start : log.terms()) {
            found = start.index() <= index ? start.term() : found;
        }
        return index <= log.lastIndex() && found == term;
    }
}
