package dev.quorate.internal.kvsim.entities;

import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.IntStream;

/// Gives handlers a duration, although the simulator runs each at once.
public final class SimHandlerTime {
    private final SimEntities program;
    private final SimCluster cluster;
    private long clockNanos;
    private int detachedCalls;

    /// The time that each handler seems to take, which decides when a lane's slice ends.
    public long stepNanos;

    /// The time that each detached handler takes; 0 to draw it.
    long detachedNanos;

    SimHandlerTime(SimEntities program, SimCluster cluster) {
        this.program = program;
        this.cluster = cluster;
        stepNanos = cluster.isOneIn(2) ? 20_000 : 700_000;
    }

    /// The clock of the lanes.
    long nextNanos() {
        clockNanos += stepNanos;
        return clockNanos;
    }

    /// Called by a handler of a key, which so takes this long.
    void occupyLane(String key, long nanos) {
        clockNanos += nanos;
        program.leadersOf(key).forEach((node, group) -> cluster.prolong(node, group, nanos));
    }

    /// Called by a handler: if it runs on a lane, it is detached, and ends at some later time.
    public void detach() {
        for (NodeId node : program.nodes()) {
            for (StoredMachine machine : cluster.machines(node).values()) {
                EffectEvaluator evaluator =
                        Objects.requireNonNull(((EffectEvaluator.Source) machine).evaluator());
                if (IntStream.range(0, 3).anyMatch(_ -> evaluator.detachCall())) {
                    evaluator.resume(cluster.now(node).nanos());
                    program.count("detached calls");
                    return;
                }
            }
        }
    }

    /// Of the drawn durations, one in ten exceeds the deadline of its caller.
    void endDetachedCall(Runnable step) {
        detachedCalls++;
        cluster.after(
                detachedNanos != 0
                        ? detachedNanos
                        : program.random.nextLong(
                                program.random.chance(0.1) ? 8_000_000_000L : 50_000_000L),
                () -> {
                    detachedCalls--;
                    step.run();
                });
    }

    public void awaitDetachedCalls() {
        cluster.await(
                "detached handlers",
                Duration.ofMinutes(3),
                () -> detachedCalls == 0 ? "" : "some run");
    }
}
