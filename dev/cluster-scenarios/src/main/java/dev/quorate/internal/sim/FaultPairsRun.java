package dev.quorate.internal.sim;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Two lasting faults, or sometimes three, of which one strikes a leader. While they last, every
/// group must serve within a bounded time if some choice of leader would let it.
///
/// The oracle knows only the faults: a group can serve if a majority of its voters can store
/// entries, and one of those can also accept and apply them.
final class FaultPairsRun {
    private static final Duration LASTING = Duration.ofMinutes(2);
    private static final Duration BOUND = Duration.ofSeconds(40);
    private static final Duration DEADLINE = Duration.ofSeconds(3);
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /// Longer than a slow write is remembered, so that a return to a faulty leader would show.
    private static final Duration STEADY = Duration.ofSeconds(14);

    private enum Fault {
        HUNG_JOURNAL(false, false),
        CRAWLING_JOURNAL(false, false),
        HUNG_ENGINE(true, false),
        HUNG_ENGINE_AT_START(true, false),
        DOWN(false, false),
        CUT_OFF(false, false),
        SLOW_NOW_AND_THEN(true, true),
        SLOW_JOURNAL(true, true),
        SLOW_ENGINE_NOW_AND_THEN(true, true),
        WRONG_CLOCK(true, true);

        private final boolean stores;
        private final boolean leads;

        Fault(boolean stores, boolean leads) {
            this.stores = stores;
            this.leads = leads;
        }
    }

    private final Simulation simulation;
    private final World world;
    private final Prng random;
    private final NodeClients clients;
    private final Map<NodeId, Set<Fault>> faults = new TreeMap<>();
    private final Map<GroupId, Long> failedNanos = new TreeMap<>();
    private final RoutingTable routing;
    private int rounds;

    FaultPairsRun(Simulation simulation, SimConfig config, Prng random) {
        this.simulation = simulation;
        this.random = random;
        clients = new NodeClients(simulation, config, random);
        simulation.startAll();
        clients.awaitPreferredLeaders();
        routing = simulation.newestView().routing();
        world = simulation.node(clients.nodes().getFirst()).world();
        clients.nodes().forEach(node -> faults.put(node, EnumSet.noneOf(Fault.class)));
    }

    Simulation play() {

        if (random.chance(0.12)) {
            slowDownAllDisks();
        } else {
            strikeLeaderAndOthers();
            requireService();
        }
        // a call that hangs returns only with its process
        clients.nodes().forEach(simulation::crash);
        return simulation.settle();
    }

    private void slowDownAllDisks() {
        long before = clients.terms();
        int leastMillis = random.pick(List.of(1_200, 3_000, 6_000));
        for (NodeId node : clients.nodes()) {
            simulation.delayForces(
                    node, Duration.ofMillis(leastMillis + random.nextInt(leastMillis)), LASTING);
        }
        write(BOUND);
        clients.require("leadership to stay while all disks are slow", clients.terms() == before);
    }

    private void strikeLeaderAndOthers() {
        NodeId leader = simulation.leader(clients.groups().getFirst()).orElseThrow();
        List<Fault> all = List.of(Fault.values());
        List<Runnable> strikes = new ArrayList<>();
        Fault first =
                random.pick(random.chance(0.8) ? all.subList(0, all.indexOf(Fault.DOWN)) : all);
        strikes.add(() -> strike(leader, first));
        List<NodeId> others = clients.nodes();
        others.remove(leader);
        // volumes on shared storage degrade together
        boolean isShared = random.chance(0.3);
        for (int left = isShared ? others.size() : 1 + random.nextInt(Math.min(2, others.size()));
                left > 0;
                left--) {
            NodeId node = others.remove(random.nextInt(others.size()));
            Fault fault =
                    random.pick(
                            isShared ? List.of(Fault.SLOW_NOW_AND_THEN, Fault.SLOW_JOURNAL) : all);
            strikes.add(() -> strike(node, fault));
        }
        if (first.compareTo(Fault.DOWN) < 0 && random.chance(0.6)) {
            // the leader hangs only when the followers' faults have shown
            while (strikes.size() > 1) {
                strikes.removeLast().run();
            }
            write(Duration.ofSeconds(6));
        }
        while (!strikes.isEmpty()) {
            strikes.remove(random.nextInt(strikes.size())).run();
            write(INTERVAL.multipliedBy(random.nextInt(6)));
        }
    }

    private void strike(NodeId node, Fault fault) {
        faultsOf(node).add(fault);
        switch (fault) {
            case HUNG_JOURNAL -> simulation.delayForces(node, LASTING, LASTING);
            case CRAWLING_JOURNAL ->
                    simulation.delayForces(
                            node, Duration.ofSeconds(4 + random.nextInt(8)), LASTING);
            case HUNG_ENGINE -> simulation.hangEngine(node, LASTING);
            case HUNG_ENGINE_AT_START ->
                    simulation.crash(node).hangEngine(node, LASTING).restart(node);
            case DOWN -> simulation.crash(node);
            case CUT_OFF ->
                    clients.nodes().stream()
                            .filter(other -> !other.equals(node))
                            .forEach(other -> simulation.cut(node, other).cut(other, node));
            case SLOW_JOURNAL ->
                    simulation.delayForces(
                            node, Duration.ofMillis(200 + random.nextInt(500)), LASTING);
            case WRONG_CLOCK -> simulation.jumpClock(node, Duration.ofMinutes(-10));
            case SLOW_NOW_AND_THEN, SLOW_ENGINE_NOW_AND_THEN -> {} // see write
        }
    }

    private void requireService() {
        List<GroupId> able = clients.groups().stream().filter(this::canServe).toList();
        long beganNanos = world.nowNanos();
        long lastNanos = beganNanos;
        while (!able.isEmpty() && world.nowNanos() - lastNanos < STEADY.toNanos()) {
            write(INTERVAL);
            for (GroupId group : able) {
                lastNanos = Math.max(lastNanos, failedNanos.getOrDefault(group, 0L));
                clients.require(
                        group
                                + " to serve in spite of "
                                + faults
                                + ", with the leader "
                                + simulation.leader(group),
                        lastNanos - beganNanos < BOUND.toNanos());
            }
        }
    }

    private boolean canServe(GroupId group) {
        List<NodeId> voters = voters(group);
        long storing =
                voters.stream()
                        .filter(node -> faultsOf(node).stream().allMatch(fault -> fault.stores))
                        .count();
        return 2 * storing > voters.size() && voters.stream().anyMatch(this::canLead);
    }

    private boolean canLead(NodeId node) {
        return faultsOf(node).stream().allMatch(fault -> fault.leads);
    }

    /// Writes to each group through a node that works, and repeats the intermittent faults.
    private void write(Duration span) {
        for (long left = span.dividedBy(INTERVAL); left > 0; left--) {
            rounds++;
            for (NodeId node : clients.nodes()) {
                boolean isDue = (rounds + node.value()) % 10 == 0;
                if (isDue && faultsOf(node).contains(Fault.SLOW_NOW_AND_THEN)) {
                    simulation.delayForces(node, Duration.ofMillis(700), Duration.ofMillis(700));
                } else if (isDue && faultsOf(node).contains(Fault.SLOW_ENGINE_NOW_AND_THEN)) {
                    simulation.hangEngine(node, Duration.ofMillis(1_500));
                }
            }
            for (GroupId group : clients.groups()) {
                voters(group).stream()
                        .filter(this::canLead)
                        .findFirst()
                        .ifPresent(node -> send(node, group));
            }
            simulation.run(INTERVAL);
        }
    }

    private void send(NodeId node, GroupId group) {
        long deadlineNanos = simulation.node(node).now().nanos() + DEADLINE.toNanos();
        long register = NodeClients.FIRST_REGISTER + group.value() - 1;
        simulation.requests.sendOnce(
                node,
                id ->
                        new NodeInput.Write(
                                id,
                                group,
                                RegisterState.write(register, id),
                                deadlineNanos,
                                Reach.FORWARD),
                outcome -> {
                    if (!(outcome instanceof Outcome.Applied)) {
                        failedNanos.put(group, world.nowNanos());
                    }
                });
    }

    private List<NodeId> voters(GroupId group) {
        return Objects.requireNonNull(routing.group(group)).voters().stream()
                .map(Member::node)
                .toList();
    }

    private Set<Fault> faultsOf(NodeId node) {
        return Objects.requireNonNull(faults.get(node));
    }
}
