package dev.quorate.internal.kvsim.cost;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.rows.machine.RowMachine;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.types.ClusterVersion;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Runs calls on three nodes without faults, and measures their [Costs].
final class CountedCalls {
    static final int GROUPS = 16;

    static final StoreMachine.Sizes SIZES = new StoreMachine.Sizes(4 << 20, RowMachine.SWEEP_MAX);

    private static final int CALLERS = 64;
    private static final int CALLS_ALONE = 32;
    static final int CALLS_UNDER_LOAD = 256;

    /// Time for what follows the last reply, such as the second phase of a commit.
    private static final Duration AFTERMATH = Duration.ofMillis(40);

    /// Time in which a client acknowledges its results.
    private static final Duration PAUSE = Duration.ofMillis(1_200);

    /// Heartbeats depend on how long the calls take, and would blur the count of frames.
    private static final RaftConfig.Timing RARE_HEARTBEATS =
            new RaftConfig.Timing(Duration.ofSeconds(1), Duration.ofSeconds(4));

    /// One kind of call.
    interface Call {
        /// Starts a call.
        ///
        /// @param number chooses the keys; no two calls in progress have the same one
        void start(int number, Runnable done);
    }

    /// The costs per call, by the name of the call and its number of callers.
    final Map<String, Costs> results = new LinkedHashMap<>();

    private final SimProgram program;
    private int started;
    private int ended;

    CountedCalls(SimProgram program, int groups) {
        this.program = program;
        program.cluster.create(
                program,
                SimConfig.ordinary(3, groups)
                        .withTiming(RARE_HEARTBEATS)
                        .withRoomForServices()
                        .withLargeSegments(),
                Faults.NONE,
                1,
                ClusterVersion.LATEST);
        program.cluster.simulation().compareReplicasEvery(Duration.ofDays(1)).heal();
        program.cluster.await(
                "the cluster", ClusterRest.LIMIT, new ClusterRest(program)::unfinished);
        // the first run of each periodic task loads classes, which allocates
        program.cluster.simulation().run(Duration.ofMinutes(1));
    }

    /// Of several measurements with one name, the lowest counts.
    ///
    /// @param end closes the client, which then acknowledges its results
    void measure(String name, Call call, Runnable end) {
        // creates the keys, wakes the groups, and lets the client learn their leaders
        run(call, CALLERS, CALLS_UNDER_LOAD);
        // so few calls would show any periodic work of the nodes
        for (int run = 0; run < 2; run++) {
            Costs before = after(PAUSE);
            run(call, 1, CALLS_ALONE);
            results.merge(
                    name + " 1", after(AFTERMATH).perCallSince(before, CALLS_ALONE), Costs::min);
        }

        Costs before = after(PAUSE);
        run(call, CALLERS, CALLS_UNDER_LOAD);
        end.run();
        results.merge(
                name + " " + CALLERS,
                after(AFTERMATH).perCallSince(before, CALLS_UNDER_LOAD),
                Costs::min);
    }

    private Costs after(Duration time) {
        program.cluster.simulation().run(time);
        flush();
        return Costs.of(program);
    }

    /// Passes the rows in the caches to the engines, which count them.
    private void flush() {
        Costs.leaders(program.cluster).forEach(StoreMachine::flush);
    }

    private void run(Call call, int callers, int calls) {
        started = 0;
        ended = 0;
        for (int i = 0; i < callers; i++) {
            next(call, calls);
        }
        program.cluster.simulation().runUntil("the calls", () -> ended == calls, ClusterRest.LIMIT);
    }

    private void next(Call call, int calls) {
        if (calls == CALLS_ALONE) {
            flush();
        }
        if (started < calls) {
            call.start(
                    started++,
                    () -> {
                        ended++;
                        program.cluster.after(0, () -> next(call, calls));
                    });
        }
    }
}
