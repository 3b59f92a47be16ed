package dev.quorate.internal.sim;

import dev.quorate.internal.sim.workload.BankModel;
import dev.quorate.internal.sim.workload.ChangedService;
import dev.quorate.internal.sim.workload.FailingServices;
import dev.quorate.internal.sim.workload.GreedyTransactions;
import dev.quorate.internal.sim.workload.GrowingService;
import dev.quorate.internal.sim.workload.ServiceNodes;
import dev.quorate.internal.sim.workload.ServiceWorkload;
import dev.quorate.internal.sim.world.ServiceAudit;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Services;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Runs of the simulator's own services.
final class ServiceScenarios {
    private ServiceScenarios() {}

    /// The scenario with the simulator's own bank.
    static Simulation ofBank(String label, SeedDraw draw) {
        ServiceAudit audit = auditOf(BankModel.SERVICES);
        ServiceRun run = new ServiceRun(label, draw, BankModel.SERVICES, audit);
        SimCluster cluster = new SimCluster(label, draw);
        try {
            return run.play(
                    cluster,
                    new BankModel(),
                    draw.random.chance(0.3) ? World.PREVIOUS_BUILD : ClusterVersion.LATEST);
        } catch (AssertionError failure) {
            throw cluster.unsafe(String.valueOf(failure.getMessage()), failure);
        }
    }

    /// The bank beside services with bugs, whose timers must not keep the logs growing.
    static Simulation ofFailures(String label, SeedDraw draw) {
        Services services = FailingServices.SERVICES;
        ServiceRun run = new ServiceRun(label, draw, services, auditOf(services));
        SimCluster cluster = new SimCluster(label, draw);
        try {
            Simulation simulation =
                    run.play(
                            cluster,
                            new FailingServices(),
                            draw.random.chance(0.3) ? World.PREVIOUS_BUILD : ClusterVersion.LATEST);
            for (int second = 0; second < 30; second++) {
                Map<GroupId, Long> before = commitIndexes(simulation);
                simulation.run(Duration.ofSeconds(1));
                // replica checks and retries of timers append a few entries
                if (before.entrySet().stream()
                        .allMatch(group ->
                                simulation.committed(group.getKey()) - group.getValue() < 5)) {
                    return simulation;
                }
            }
            throw cluster.unsafe("the logs still grow 30 s after the last request");
        } catch (AssertionError failure) {
            throw cluster.unsafe(String.valueOf(failure.getMessage()), failure);
        }
    }

    private static Map<GroupId, Long> commitIndexes(Simulation simulation) {
        Map<GroupId, Long> indexes = new TreeMap<>();
        simulation
                .newestView()
                .routing()
                .groups()
                .forEach(group -> indexes.put(group.id(), simulation.committed(group.id())));
        indexes.remove(GroupId.METADATA);
        return indexes;
    }

    /// Greedy and modest clients of the bank's services, without faults.
    static Simulation ofGreedyClients(String label, SeedDraw draw) {
        return scripted(
                label,
                draw,
                auditOf(BankModel.SERVICES),
                _ -> {},
                (cluster, nodes) -> new GreedyTransactions(cluster, nodes).play());
    }

    /// A service that outgrows its memory budget.
    static Simulation ofGrowth(String label, SeedDraw draw) {
        return scripted(
                label,
                draw,
                auditOf(GrowingService.SERVICES),
                _ -> {},
                (cluster, nodes) -> new GrowingService(cluster, nodes).play());
    }

    /// Deployments of a service whose commands change.
    static Simulation ofDeployments(String label, SeedDraw draw) {
        ServiceAudit audit = auditOf(ChangedService.withFee(0));
        audit.leaveSavingToNodes();
        return scripted(
                label,
                draw,
                audit,
                world -> {
                    world.savesStates = true;
                    world.checkInterval = Duration.ofDays(1);
                },
                (cluster, nodes) -> new ChangedService(cluster, nodes, audit).play());
    }

    private static ServiceAudit auditOf(Services services) {
        return new ServiceAudit(services, /* comparesEveryEntry= */ false);
    }

    /// Plays a script at the newest cluster version, without random faults.
    private static Simulation scripted(
            String label,
            SeedDraw draw,
            ServiceAudit audit,
            Consumer<World> setUp,
            BiConsumer<SimCluster, ServiceNodes> script) {
        Services services = audit.services();
        SimConfig config =
                draw.shape(SimConfig.ordinary(3, 1 + draw.random.nextInt(4)), Faults.NONE, 1)
                        .config();
        SimCluster cluster = new SimCluster(label, draw);
        World world =
                new World(
                        label,
                        draw.seed,
                        draw.variant,
                        config,
                        draw.trace,
                        new ApplicationKind(services, audit));
        ServiceNodes application = new ServiceNodes(cluster, world, services, audit.rollout());
        world.application = application;
        world.firstBuild = ClusterVersion.LATEST;
        setUp.accept(world);
        cluster.create(
                world,
                (_, nodes, inspector, requests) ->
                        new ServiceWorkload(
                                world,
                                nodes,
                                inspector,
                                requests,
                                new BankModel(),
                                audit,
                                new ArrayList<>(),
                                application));
        Simulation simulation = cluster.simulation();
        try {
            simulation
                    .startAll()
                    .runUntil(
                            "the newest cluster version",
                            () -> simulation.newestView().version() == ClusterVersion.LATEST,
                            Duration.ofMinutes(1))
                    .run(Duration.ofSeconds(3));
            script.accept(cluster, application);
            return simulation;
        } finally {
            application.close();
        }
    }
}
