package dev.quorate.internal.sim;

import dev.quorate.internal.sim.workload.ServiceNodes;
import dev.quorate.internal.sim.workload.ServiceWorkload;
import dev.quorate.internal.sim.world.Rollout;
import dev.quorate.internal.sim.world.ServiceAudit;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Services;
import dev.quorate.sim.ServiceSimulation;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// One run of services and their clients, under faults and moves.
public record ServiceRun(String label, SeedDraw draw, Services services, ServiceAudit audit) {
    /// The label of a [ServiceSimulation].
    public static final String OF_USERS = "service";

    /// The system property that chooses its one seed.
    public static final String SEED = "quorate.seed";

    public void play(ServiceSimulation.Model model) {
        play(new SimCluster(label, draw), model, ClusterVersion.LATEST);
    }

    /// @param build the cluster version that the nodes support at first
    Simulation play(SimCluster cluster, ServiceSimulation.Model model, int build) {
        Prng random = new Prng(draw.seed ^ 0x5E41CEL);
        Variant.Shape shape = shape(random);
        World world =
                new World(
                        label,
                        draw.seed,
                        draw.variant,
                        shape.config(),
                        draw.trace,
                        new ApplicationKind(services, audit));
        ServiceNodes application = new ServiceNodes(cluster, world, services, audit.rollout());
        world.application = application;
        world.firstBuild = build;
        List<VShardId> used = new ArrayList<>();
        cluster.create(
                world,
                (_, nodes, inspector, requests) ->
                        new ServiceWorkload(
                                world,
                                nodes,
                                inspector,
                                requests,
                                model,
                                audit,
                                used,
                                application));
        Simulation simulation = cluster.simulation();
        try {
            simulation.startAll();
            if (build < ClusterVersion.LATEST) {
                simulation.startClients();
                for (int id = 1; id <= shape.config().nodes(); id++) {
                    simulation
                            .run(Duration.ofMillis(random.nextInt(700)))
                            .install(new NodeId(id), ClusterVersion.LATEST);
                }
            }
            simulation
                    .runUntil(
                            "the newest cluster version",
                            () -> simulation.newestView().version() == ClusterVersion.LATEST,
                            Duration.ofMinutes(1))
                    .startClients();
            Rollout rollout = audit.rollout();
            boolean isMovable =
                    rollout == null ? services.whyNotMovable().isEmpty() : rollout.isMovable();
            if (isMovable && shape.config().groups() > 1) {
                simulation.shards.choose(used);
                simulation.moveShards(Duration.ofMillis(random.pick(List.of(200, 1_000))));
            }
            if (rollout == null) {
                simulation.storm(shape.faults(), shape.storm());
            } else {
                new RolloutSteps(cluster, rollout, application).play();
            }
            simulation.heal().stopClients();
            simulation.shards.stop();
            // a snapshot that met faults is followed by a long pause
            cluster.await(
                    "transactions and snapshots to end",
                    Duration.ofMinutes(3),
                    application::unfinished);
            return simulation.settle();
        } finally {
            application.close();
        }
    }

    private Variant.Shape shape(Prng random) {
        SimConfig config =
                SimConfig.drawn(random).withRoomForServices().resized(3, 1 + random.nextInt(4));
        config = audit.rollout() == null ? config : config.withLargeSegments();
        Faults faults =
                random.pick(
                        List.of(
                                Faults.NONE,
                                Faults.crashes(random),
                                Faults.partitions(random),
                                Faults.slowDisk(random),
                                Faults.fullDisks(random),
                                Faults.installs(random)));
        return draw.shape(
                random.chance(0.5) ? config.withFrequentSnapshots(4) : config,
                faults.withLossesMax(0),
                5);
    }
}
