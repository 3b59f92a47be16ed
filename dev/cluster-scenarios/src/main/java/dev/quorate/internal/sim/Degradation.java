package dev.quorate.internal.sim;

import dev.quorate.internal.sim.cluster.SimNetwork;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;

/// A cluster with lasting faults: missing links or slow disks. Checks that its groups have leaders
/// most of the time, which no safety check shows.
///
/// @param links the links that remain
/// @param centre centre of the star. If another node is the preferred leader, the group must not
///   repeat transfers to it
/// @param force duration of every disk force
record Degradation(SimConfig config, Links links, NodeId centre, Duration force) {
    private static final Duration STEP = Duration.ofMillis(50);

    /// Share of the time with a leader; the first election and one transfer to the preferred leader
    /// take the rest.
    private static final int LED_PERCENT_MIN = 75;

    /// Links that remain between the nodes.
    enum Links {
        /// One node reaches all others, and the others reach only that one.
        STAR,
        /// Each node reaches two others.
        RING,
        /// One node is isolated.
        ALL_BUT_ONE,
    }

    static Degradation drawn(Prng random) {
        int nodes = random.pick(List.of(3, 5, 5));
        SimConfig drawn = SimConfig.drawn(random);
        SimConfig config =
                SimConfig.ordinary(nodes, 1 + random.nextInt(3))
                        .withReplicas(nodes == 5 && random.chance(0.7) ? 5 : 3)
                        .withTiming(drawn.timing());
        List<Integer> forcesMillis = List.of(1, 1, 1, 1, 100, 500, 1000, 2000);
        return new Degradation(
                config,
                random.pick(List.of(Links.STAR, Links.STAR, Links.RING, Links.ALL_BUT_ONE)),
                new NodeId(1 + random.nextInt(nodes)),
                Duration.ofMillis(random.pick(forcesMillis)));
    }

    /// Applies the faults and observes the groups for a span of simulated time.
    ///
    /// @throws Violation.LivenessViolation if a group that could have a leader has none for long or
    ///   changes it too often
    Simulation play(Simulation simulation, Duration span) {
        simulation.run(Duration.ofSeconds(1));
        simulation.storm(Faults.NONE.withForces(force, force), force.multipliedBy(4));
        cut(simulation);
        List<GroupId> able = able(simulation);
        Duration limit = config.timing().election().multipliedBy(20).plus(force.multipliedBy(15));
        simulation.runUntil("leaders of " + able, () -> areLed(simulation, able), limit);
        long steps = span.dividedBy(STEP);
        long led = 0;
        for (long step = 0; step < steps; step++) {
            simulation.run(STEP);
            if (areLed(simulation, able)) {
                led++;
            } else {
                simulation.runUntil(
                        "leaders of " + able + " again", () -> areLed(simulation, able), limit);
            }
        }
        long percent = 100 * led / steps;
        simulation.runUntil(
                "lasting leaders of %s: they had one only %d %% of the time"
                        .formatted(able, percent),
                () -> percent >= LED_PERCENT_MIN,
                Duration.ZERO);
        return simulation;
    }

    private void cut(Simulation simulation) {
        switch (links) {
            case STAR -> simulation.network.leaveStar(centre);
            case RING -> simulation.network.leaveRing();
            case ALL_BUT_ONE ->
                    simulation.partition(simulation.leader(new GroupId(1)).orElse(centre));
        }
    }

    private static boolean areLed(Simulation simulation, List<GroupId> groups) {
        return groups.stream().allMatch(simulation::isLed);
    }

    /// Groups in which some replica reaches a majority in both directions.
    private static List<GroupId> able(Simulation simulation) {
        return simulation.newestView().routing().groups().stream()
                .filter(group -> canServe(simulation.network, group))
                .map(GroupInfo::id)
                .toList();
    }

    private static boolean canServe(SimNetwork network, GroupInfo group) {
        List<NodeId> nodes = group.members().stream().map(Member::node).toList();
        return nodes.stream()
                .anyMatch(one ->
                        2 * nodes.stream().filter(o -> reach(network, one, o)).count()
                                > nodes.size());
    }

    private static boolean reach(SimNetwork network, NodeId one, NodeId other) {
        return !network.isCut(one, other) && !network.isCut(other, one);
    }
}
