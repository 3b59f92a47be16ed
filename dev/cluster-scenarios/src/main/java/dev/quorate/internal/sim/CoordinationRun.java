package dev.quorate.internal.sim;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.metadata.Leftovers;
import dev.quorate.internal.sim.workload.CoordinationCheck;
import dev.quorate.internal.sim.workload.CoordinationClient;
import dev.quorate.internal.sim.workload.CoordinationProcess;
import dev.quorate.internal.sim.workload.Workload;
import dev.quorate.internal.sim.world.MachineKind;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// One run of [Scenario#COORDINATION]: a [CoordinationProcess] beside each node's core. Besides the
/// usual faults, which are shorter than a session, nodes are away for long and proposals arrive
/// very late.
///
/// No lease may be valid after its drain, a loss must be reported before the successor begins, no
/// refused change may be applied, calls must keep their deadlines, and nothing may stay in the
/// registry.
final class CoordinationRun implements RegisterApplication {
    private static final int ROUNDS = 3;

    private final World world;
    private final Prng random;
    private final boolean isHarsh;
    private final Variant.Shape shape;
    private final Simulation simulation;
    private final CoordinationCheck check;
    private final Map<NodeId, CoordinationProcess> processes = new TreeMap<>();
    private final double lateChance;
    private boolean isRunning;

    CoordinationRun(String label, SeedDraw draw) {
        random = draw.random;
        isHarsh = draw.variant.isHarsh();
        SimConfig config =
                SimConfig.ordinary(random.pick(List.of(3, 3, 3, 5)), 1)
                        .withReplicas(3)
                        .withClients(
                                1 + random.nextInt(4),
                                Duration.ofMillis(random.pick(List.of(300, 2_000))));
        Faults faults =
                random.pick(
                        List.of(
                                Faults.NONE,
                                Faults.storm(random),
                                Faults.storm(random),
                                Faults.partitions(random),
                                Faults.badClocks(random)));
        // a process must often live longer than a lease
        for (FaultKind kind :
                List.of(FaultKind.CRASH, FaultKind.CRASH_IN_TURN, FaultKind.TORN_WRITE)) {
            faults = faults.with(kind, faults.of(kind) / 10);
        }
        shape =
                draw.shape(
                        random.chance(0.3) ? config.withFrequentSnapshots(4) : config, faults, 60);
        lateChance = random.pick(List.of(0.0, 0.05, 0.2));
        world =
                new World(
                        label,
                        draw.seed,
                        draw.variant,
                        shape.config(),
                        draw.trace,
                        MachineKind.REGISTERS);
        world.application = this;
        world.firstBuild = random.chance(0.4) ? World.PREVIOUS_BUILD : ClusterVersion.LATEST;
        check = new CoordinationCheck(world);
        simulation = new Simulation(world, Workload::new);
        draw.played = simulation;
    }

    Simulation play() {
        List<NodeId> nodes =
                LongStream.rangeClosed(1, world.config.nodes()).mapToObj(NodeId::new).toList();
        isRunning = true;
        nodes.forEach(simulation::restart);
        simulation.runUntil("the founding", simulation::founded, Duration.ofMinutes(1));
        List<NodeId> outdated =
                new ArrayList<>(world.firstBuild < ClusterVersion.LATEST ? nodes : List.of());
        for (int round = 0; round < ROUNDS; round++) {
            // no operator repairs a node that has lost its data, and an upgrade would wait for it
            boolean isUpgrading = isHarsh && world.clusterVersion < ClusterVersion.LATEST;
            simulation
                    .storm(
                            isUpgrading ? shape.faults().withLossesMax(0) : shape.faults(),
                            shape.storm().dividedBy(ROUNDS))
                    .heal();
            while (!outdated.isEmpty() && (round > 0 || random.nextBoolean())) {
                NodeId next = outdated.removeLast();
                simulation.crash(next).node(next).storage.build = ClusterVersion.LATEST;
                simulation.restart(next).run(Duration.ofSeconds(1));
            }
            takeAway(
                    random.pick(nodes), Duration.ofSeconds(random.pick(List.of(1, 9, 12, 18, 35))));
        }
        isRunning = false;
        // later than any delayed proposal
        simulation.run(Duration.ofSeconds(20));
        simulation.loop.await(
                "coordination to clean up",
                () -> leftovers().isEmpty(),
                Duration.ofMinutes(3),
                this::leftovers);
        check.requireCatalog(simulation.newestView());
        return simulation;
    }

    private void takeAway(NodeId node, Duration span) {
        switch (random.nextInt(6)) {
            case 0 -> simulation.pause(node, span);
            case 1 -> simulation.suspend(node, span);
            case 2 -> simulation.crash(node);
            case 3 ->
                    Optional.ofNullable(processes.get(node)).ifPresent(CoordinationProcess::close);
            default -> simulation.partition(node);
        }
        simulation.run(span).heal();
    }

    private String leftovers() {
        // nothing expires while log time is ahead, and a node that has lost its data may never
        // register
        boolean mayStay = world.clocksJumped() || world.hasDataLoss();
        for (CoordinationProcess process : processes.values()) {
            if (process.hasCalls() || (!mayStay && !process.isIdle())) {
                return process.node.id() + " is busy";
            }
        }
        MetadataView view = simulation.newestView();
        List<Object> left = new ArrayList<>(view.registry().sessions());
        view.registry().values().stream()
                .filter(value ->
                        value.owner() != null || value.key().kind().equals(Leftovers.BARRIER))
                .forEach(left::add);
        view.descriptors().leases().stream()
                .filter(lease -> lease.isLive(simulation.trueTimeMicros()))
                .forEach(left::add);
        view.descriptors().attempts().stream()
                .filter(one -> one.drain().isLive(simulation.trueTimeMicros()))
                .forEach(left::add);
        return left.isEmpty() || mayStay ? "" : left.toString();
    }

    @Override
    public void started(NodeId node, MetadataView view) {
        CoordinationProcess process =
                new CoordinationProcess(simulation.node(node), simulation.operator, check);
        processes.put(node, process);
        process.start();
        for (int i = 0; i < world.config.load().clients(); i++) {
            new CoordinationClient(process, check, random.fork(), () -> isRunning).think();
        }
    }

    @Override
    public void effect(NodeId node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Reply(long id, Outcome outcome) && id > 0) {
            Objects.requireNonNull(processes.get(node)).replied(id, outcome);
        }
        if (effect instanceof NodeEffect.MetadataChanged(var _, MetadataView after)) {
            check.applied(after);
        }
    }

    @Override
    public void turned(NodeId node) {
        Objects.requireNonNull(processes.get(node)).turned();
    }

    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        if (!isRunning
                || !(message instanceof PeerMessage.Forward
                        || message instanceof PeerMessage.Answer)
                || !random.chance(lateChance)) {
            return false;
        }
        world.events.after(
                random.between(Duration.ZERO, Duration.ofSeconds(19)),
                () -> simulation.node(to).post(new NodeInput.Received(from, message)));
        return true;
    }

    @Override
    public void crashed(NodeId node) {
        check.crashed(Objects.requireNonNull(processes.remove(node)));
    }
}
