package dev.quorate.internal.kvsim;

import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.queries.QueryFloods;
import dev.quorate.internal.kvsim.queries.SimQueries;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Gathers, streams, calls and jobs read unique items beside writes and transactions, while vShards
/// move and groups are created and merged.
///
/// Each item must count once, or its vShard must be reported as missing. No view, reservation or
/// file may remain.
public enum QueryScenario implements CountingScenario {
    /// Faults of processes, links, disks and clocks; slow query threads.
    QUERIES,
    /// No faults: every query must be complete.
    ///
    /// Rule Q1: a group also holds rows that another group counts.
    QUERIES_CALM,
    /// Faults, with room for few queries and rows.
    ///
    /// Checks rules Q7 and Q10.
    QUERIES_TINY,
    /// No faults, but one node has no queries: every query must be complete.
    QUERIES_UPGRADE,
    /// Jobs at one moment whose views open before and after a chain of writes and moves, with late
    /// ends of transactions.
    ///
    /// Rule Q12: otherwise a job could see a later write without an earlier one.
    ///
    /// Checks rules Q13 and Q14.
    QUERIES_CUTS,

    /// No faults, and no moves: see [QueryFloods].
    QUERIES_FLOOD;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        Prng random = cluster.random();
        boolean isCalm = this == QUERIES_CALM || this == QUERIES_UPGRADE || this == QUERIES_FLOOD;
        SimConfig config = StoreScenario.STORE_CALM.config(random);
        SimQueries program = new SimQueries(cluster, setup(random, config, isCalm));
        cluster.create(
                program,
                config,
                isCalm || (this == QUERIES_CUTS && random.chance(0.7))
                        ? Faults.NONE
                        : TransactionScenario.anyFaults(random),
                1,
                cluster.drawBuild());
        return program.play(
                "a query",
                () -> {
                    cluster.simulation().heal();
                    new ClusterRest(program).await();
                    if (this == QUERIES_FLOOD) {
                        new QueryFloods(program).run();
                    } else {
                        startClients(program, random);
                        cluster.storm(1);
                    }
                    program.check();
                });
    }

    private void startClients(SimQueries program, Prng random) {
        if (this == QUERIES_CUTS) {
            program.repeat(Duration.ofMillis(20), program.clients::raceWithCuts);
            program.repeat(Duration.ofSeconds(1), new MoveOperator(program)::act);
            return;
        }
        program.repeat(Duration.ofMillis(80), program.clients::write);
        program.repeat(Duration.ofMillis(random.pick(List.of(30, 80))), program.clients::read);
        program.repeat(
                Duration.ofMillis(random.pick(List.of(100, 300))), new MoveOperator(program)::act);
    }

    private SimQueries.Setup setup(Prng random, SimConfig config, boolean isCalm) {
        boolean isTiny = this == QUERIES_TINY;
        QueryLimits limits =
                new QueryLimits(
                        isTiny
                                ? random.pick(List.of(1, 3))
                                : this == QUERIES_FLOOD ? QueryFloods.PLACES : 256,
                        isTiny
                                ? 2 << 10
                                : random.pick(List.of(isCalm ? 64 << 10 : 8 << 10, 1 << 20)),
                        isTiny ? 1 << 10 : 1 << 20,
                        random.pick(List.of(128, 1 << 10, 64 << 10)),
                        1 << 20,
                        random.pick(List.of(600_000_000L, 1_000_000_000L)));
        return new SimQueries.Setup(
                limits,
                random.pick(List.of(0.0, 0.03)),
                random.pick(List.of(0.0, 0.0, 0.2)),
                this == QUERIES_UPGRADE && config.replicas() > 1
                        ? 1 + random.nextInt(config.nodes())
                        : 0,
                random.nextBoolean(),
                isCalm,
                this == QUERIES_CUTS ? 0.8 : 0,
                this == QUERIES_CUTS && random.chance(0.75));
    }
}
