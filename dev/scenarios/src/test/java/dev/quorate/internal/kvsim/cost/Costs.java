package dev.quorate.internal.kvsim.cost;

import com.sun.management.ThreadMXBean;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.GroupId;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What a whole cluster has used, in the order of [#NAMES].
record Costs(List<Double> amounts) {
    static final List<String> NAMES = List.of("entries", "frames", "fsyncs", "rows", "KiB");

    /// The amounts that hardly depend on how calls happen to share batches.
    static final List<String> STEADY = List.of("entries", "rows");

    static final int ALLOCATED = NAMES.indexOf("KiB");

    /// The leaders' machines. Followers learn of a commit later.
    static List<StoreMachine> leaders(SimCluster cluster) {
        return cluster.view().routing().groups().stream()
                .map(GroupInfo::id)
                .filter(group -> !group.equals(GroupId.METADATA))
                .map(group ->
                        (StoreMachine)
                                cluster.machines(cluster.simulation().leader(group).orElseThrow())
                                        .get(group))
                .toList();
    }

    /// The totals since the start.
    static Costs of(SimProgram program) {
        SimCluster cluster = program.cluster;
        long entries =
                Stream.concat(
                                Stream.of(GroupId.METADATA),
                                cluster.view().routing().groups().stream().map(GroupInfo::id))
                        .distinct()
                        .mapToLong(cluster.simulation()::committed)
                        .sum();
        long fsyncs =
                program.nodes().stream()
                        .mapToLong(node -> cluster.journalDisk(node).forces())
                        .sum();
        long rows =
                leaders(cluster).stream().mapToLong(machine -> machine.engine().rowsWritten).sum();
        long allocated =
                ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes()
                        - program.nodes().stream()
                                .mapToLong(node -> cluster.journalDisk(node).allocatedBytes())
                                .sum();
        return new Costs(
                List.of(
                        (double) entries,
                        (double) cluster.simulation().messagesSent(),
                        (double) fsyncs,
                        (double) rows,
                        allocated / 1024.0));
    }

    Costs max(Costs other) {
        return combine(other, Math::max);
    }

    Costs min(Costs other) {
        return combine(other, Math::min);
    }

    private Costs combine(Costs other, BinaryOperator<Double> choice) {
        return new Costs(
                IntStream.range(0, NAMES.size())
                        .mapToObj(i -> choice.apply(amounts.get(i), other.amounts.get(i)))
                        .toList());
    }

    /// The average of the calls since an earlier measurement.
    Costs perCallSince(Costs before, int calls) {
        return new Costs(
                IntStream.range(0, NAMES.size())
                        .mapToObj(i -> (amounts.get(i) - before.amounts.get(i)) / calls)
                        .toList());
    }
}
