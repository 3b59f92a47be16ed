package dev.quorate.internal.sim;

import dev.quorate.internal.sim.cluster.Invariants;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.workload.RequestClient;
import dev.quorate.internal.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Figures of one run.
///
/// @param simulatedNanos simulated duration
/// @param events number of simulated events
/// @param checks number of checked conditions
/// @param applied requests that were answered with a result
/// @param rejected requests that were rejected and retried
/// @param unknown requests with an unknown outcome
/// @param undecided histories that were too complex to check
/// @param restarts process starts after the first one of each node
/// @param undetected silent data losses that no node could detect, so that the node was retired
///   (rule R25)
/// @param traceHash equal for equal runs
/// @param clusterVersion at the end; 0 if no node has run
/// @param reached how often the run has reached each situation that it counts
public record Report(
        String scenario,
        long seed,
        long simulatedNanos,
        long events,
        long checks,
        long applied,
        long rejected,
        long unknown,
        int undecided,
        int restarts,
        int undetected,
        long traceHash,
        int clusterVersion,
        Map<String, Integer> reached) {

    static Report of(
            World world,
            Invariants invariants,
            RequestClient requests,
            List<SimNode> nodes,
            int undecided) {
        return new Report(
                world.scenario,
                world.seed,
                world.nowNanos(),
                world.events.ran(),
                invariants.checks(),
                requests.applied(),
                requests.rejected(),
                requests.unknown(),
                undecided,
                nodes.stream().mapToInt(node -> Math.max(0, node.incarnation() - 1)).sum(),
                world.undetected,
                world.trace.hash(),
                world.clusterVersion,
                new TreeMap<>(world.reached));
    }
}
