package dev.quorate.internal.sim;

import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.Variant.Shape;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The scenarios of the simulator. Configuration and faults follow from the seed.
///
/// Every scenario also compares replicas, and fails on a mismatch that no fault has caused.
public enum Scenario {
    /// No faults, any configuration.
    CALM {
        @Override
        Simulation play(SeedDraw draw) {
            return runWithFaults(draw, SimConfig.drawn(draw.random), Faults.NONE, 5);
        }
    },
    /// All kinds of faults at once.
    STORM {
        @Override
        Simulation play(SeedDraw draw) {
            return runWithFaults(draw, SimConfig.drawn(draw.random), Faults.storm(draw.random), 10);
        }
    },
    /// Crashes at every kind of moment.
    ///
    /// That includes points between two effects of a turn, and between two disk operations.
    CRASHES {
        @Override
        Simulation play(SeedDraw draw) {
            return runWithFaults(
                    draw, SimConfig.drawn(draw.random), Faults.crashes(draw.random), 10);
        }
    },
    /// Partitions, lost and delayed messages.
    PARTITIONS {
        @Override
        Simulation play(SeedDraw draw) {
            return runWithFaults(
                    draw, SimConfig.drawn(draw.random), Faults.partitions(draw.random), 10);
        }
    },
    /// Disks that hang while leaders change (rule R1).
    SLOW_DISK {
        @Override
        Simulation play(SeedDraw draw) {
            return runWithFaults(
                    draw, SimConfig.drawn(draw.random), Faults.slowDisk(draw.random), 10);
        }
    },
    /// Disks that are full for a while, or fail without losing durable data (rule R8).
    FULL_DISK {
        @Override
        Simulation play(SeedDraw draw) {
            return runWithFaults(
                    draw, SimConfig.drawn(draw.random), Faults.fullDisks(draw.random), 10);
        }
    },
    /// Disks that lose durable data: flipped bits, lost files, ignored forces, wipes (rules R5, R7,
    /// R25).
    DAMAGE {
        @Override
        Simulation play(SeedDraw draw) {
            return damage(draw);
        }
    },
    /// Clocks that jump or drift up to the bound of leases, and suspended machines (rules R11,
    /// R14).
    CLOCKS {
        @Override
        Simulation play(SeedDraw draw) {
            return runWithFaults(
                    draw, SimConfig.drawn(draw.random), Faults.badClocks(draw.random), 10);
        }
    },
    /// Like [#CLOCKS], with monotonic clocks of any speed. Only reads by lease may be stale then
    /// (rule R11).
    WILD_CLOCKS {
        @Override
        Simulation play(SeedDraw draw) {
            return runWithFaults(
                    draw, SimConfig.drawn(draw.random), Faults.wildClocks(draw.random), 10);
        }
    },
    /// All limits are 1, under load and faults (rule R10).
    TINY_LIMITS {
        @Override
        Simulation play(SeedDraw draw) {
            Faults faults = draw.random.chance(0.4) ? Faults.NONE : Faults.storm(draw.random);
            return runWithFaults(draw, SimConfig.tiny(draw.random), faults, 5);
        }
    },
    /// First starts in any order, with crashes in between, and a wiped disk (rule R22).
    FOUNDING {
        @Override
        Simulation play(SeedDraw draw) {
            return founding(draw);
        }
    },
    /// Replicas and leaders move, with all kinds of faults.
    MEMBERSHIP {
        @Override
        Simulation play(SeedDraw draw) {
            return membership(draw);
        }
    },
    /// Nodes join and leave under load, with all kinds of faults or without any.
    GROWTH {
        @Override
        Simulation play(SeedDraw draw) {
            return growth(draw);
        }
    },
    /// Twenty groups on five nodes, with three or five replicas each.
    MANY_GROUPS {
        @Override
        Simulation play(SeedDraw draw) {
            int replicas = draw.random.chance(0.5) ? 3 : 5;
            SimConfig config = SimConfig.ordinary(5, 20).withReplicas(replicas);
            return runWithFaults(draw, config, Faults.storm(draw.random), 10);
        }
    },
    /// Very short logs, so that replicas often need snapshots, and crashes during their
    /// installation (rule R4).
    INSTALLS {
        @Override
        Simulation play(SeedDraw draw) {
            int writes = draw.random.pick(List.of(1, 1, 4));
            SimConfig config = SimConfig.drawn(draw.random).withFrequentSnapshots(writes);
            return runWithFaults(draw, config, Faults.installs(draw.random), 10);
        }
    },
    /// Missing links or slow disks for the whole run. Every group in which some replica reaches a
    /// majority must keep a leader.
    DEGRADED {
        @Override
        Simulation play(SeedDraw draw) {
            Degradation degradation = Degradation.drawn(draw.random);
            Shape shape = draw.shape(degradation.config(), Faults.NONE, 30);
            Simulation simulation = simulation(draw, shape.config()).startAll().startClients();
            return degradation.play(simulation, shape.storm()).settle();
        }
    },
    /// VShards move between groups, with all kinds of faults (rules R16 to R20).
    SHARDS {
        @Override
        Simulation play(SeedDraw draw) {
            return shards(draw);
        }
    },
    /// The cluster spreads an uneven load: moves vShards and splits groups automatically, with all
    /// kinds of faults.
    BALANCE {
        @Override
        Simulation play(SeedDraw draw) {
            return balance(draw);
        }
    },
    /// Nodes get a newer build one by one, and some return to the old one for a while.
    UPGRADE {
        @Override
        Simulation play(SeedDraw draw) {
            return upgrade(draw);
        }
    },
    /// All nodes of a cluster version below 7 stop, and start with the new build (rules O1 and O2).
    OLD_LOGS {
        @Override
        Simulation play(SeedDraw draw) {
            Prng random = draw.random;
            SimConfig config =
                    SimConfig.drawn(random).resized(3, 1 + random.nextInt(3)).withReplicas(3);
            Faults storm = random.chance(0.3) ? Faults.NONE : Faults.storm(random);
            Shape shape = draw.shape(config, storm.withLossesMax(0), 3);
            int build = random.nextInt(World.OLD_BUILD, ClusterVersion.OLDEST_SERVED);
            return new OldLogsRun(simulation(draw, shape.config(), build), shape, random).play();
        }
    },
    /// A replica's state changes outside the log; it is found and repaired, with all kinds of
    /// faults.
    REPAIR {
        @Override
        Simulation play(SeedDraw draw) {
            Prng random = draw.random;
            SimConfig drawn = SimConfig.drawn(random);
            SimConfig config = drawn.resized(drawn.nodes(), 1 + random.nextInt(2));
            Faults faults =
                    random.pick(
                            List.of(
                                    Faults.NONE,
                                    Faults.crashes(random),
                                    Faults.installs(random),
                                    Faults.storm(random)));
            Shape shape = draw.shape(config, faults.withLossesMax(0), 16);
            Simulation simulation =
                    upgraded(simulation(draw, shape.config()).startAll(), shape.config().nodes());
            return simulation.repairs.play(simulation, shape.faults(), shape.storm());
        }
    },

    /// Clients use locks, elections, barriers, leases, sequences and the catalog, with all kinds of
    /// faults and during an upgrade.
    COORDINATION {
        @Override
        Simulation play(SeedDraw draw) {
            return new CoordinationRun(label(), draw).play();
        }
    },
    /// A bank of services with timers and watches uses transactions and snapshots, under faults and
    /// moves, and during an upgrade.
    ///
    /// No locked key may be woken, and no lock may remain.
    SERVICE_TRANSACTIONS {
        @Override
        Simulation play(SeedDraw draw) {
            return ServiceScenarios.ofBank(label(), draw);
        }
    },
    /// Like [#SERVICE_TRANSACTIONS], beside services whose commands and timers throw, or whose
    /// timers never advance.
    ///
    /// The other services must continue, replicas must stay equal, and the logs must stop growing.
    SERVICE_FAILURES {
        @Override
        Simulation play(SeedDraw draw) {
            return ServiceScenarios.ofFailures(label(), draw);
        }
    },
    /// A service outgrows the memory budget of one node, which also restarts.
    ///
    /// The other nodes must refuse its growth and nothing else, until that node stops or data is
    /// deleted.
    SERVICE_BUDGET {
        @Override
        Simulation play(SeedDraw draw) {
            return ServiceScenarios.ofGrowth(label(), draw);
        }
    },
    /// Services are deployed with changed commands. That is harmless after a clean stop of all
    /// nodes, and otherwise reported soon.
    SERVICE_DEPLOYMENTS {
        @Override
        Simulation play(SeedDraw draw) {
            return ServiceScenarios.ofDeployments(label(), draw);
        }
    },
    /// Long transactions and slow snapshots never make a modest client fail.
    GREEDY_TRANSACTIONS {
        @Override
        Simulation play(SeedDraw draw) {
            return ServiceScenarios.ofGreedyClients(label(), draw);
        }
    },
    /// Replicas move by checkpoints because nodes join, leave or lose data. Moves are cancelled in
    /// any phase, and targets fail.
    MIGRATIONS {
        @Override
        Simulation play(SeedDraw draw) {
            return switch (draw.random.nextInt(6)) {
                case 0, 1 -> growth(draw);
                case 2, 3 -> failingTarget(draw);
                case 4 -> membership(draw);
                default -> damage(draw);
            };
        }

        @Override
        Simulation simulation(SeedDraw draw, SimConfig config) {
            return simulation(draw, config, draw.build()).cancelMoves(draw.random.nextInt(8));
        }
    },
    /// Disks and engines that hang or crawl, on a minority or on all nodes.
    HUNG_DISK {
        @Override
        Simulation play(SeedDraw draw) {
            int nodes = draw.random.pick(List.of(3, 3, 5));
            SimConfig config =
                    SimConfig.ordinary(nodes, 1 + draw.random.nextInt(3))
                            .withReplicas(draw.random.pick(List.of(3, nodes)));
            SimConfig reduced = draw.shape(config, Faults.NONE, 1).config();
            return new HungDiskRun(simulation(draw, reduced), reduced, draw.random).play();
        }
    },
    /// A replica that cannot fetch its snapshot, and then restores it slowly.
    LAGGING_REPLICA {
        @Override
        Simulation play(SeedDraw draw) {
            SimConfig config =
                    SimConfig.ordinary(3, 1 + draw.random.nextInt(2)).withFrequentSnapshots(4);
            SimConfig reduced = draw.shape(config, Faults.NONE, 1).config();
            return new LaggingReplicaRun(simulation(draw, reduced), reduced, draw.random).play();
        }
    },
    /// Five nodes in three regions, of which one is lost.
    REGIONS {
        @Override
        Simulation play(SeedDraw draw) {
            SimConfig config =
                    SimConfig.ordinary(5, 1 + draw.random.nextInt(3))
                            .withReplicas(draw.random.pick(List.of(3, 5)));
            SimConfig reduced = draw.shape(config, Faults.NONE, 1).config();
            return new RegionsRun(simulation(draw, reduced), reduced, draw.random).play();
        }
    },
    /// Any pattern of cut links, held for long. Clients are served directly or through a relay.
    CUT_LINKS {
        @Override
        Simulation play(SeedDraw draw) {
            SimConfig config = draw.shape(CutLinksRun.config(draw.random), Faults.NONE, 1).config();
            return new CutLinksRun(simulation(draw, config), config, draw.random).play();
        }
    },
    /// Paths that begin to drop large packets silently.
    NARROW_PATHS {
        @Override
        Simulation play(SeedDraw draw) {
            SimConfig config = draw.shape(CutLinksRun.config(draw.random), Faults.NONE, 1).config();
            return new NarrowPathsRun(simulation(draw, config), config, draw.random).play();
        }
    },
    /// Nodes rotate their keys during crashes and partitions.
    KEY_ROTATION {
        @Override
        Simulation play(SeedDraw draw) {
            SimConfig usual = SimConfig.ordinary(draw.random.pick(List.of(3, 3, 5)), 1);
            SimConfig config = draw.shape(usual, Faults.NONE, 1).config();
            return new KeyRotationRun(simulation(draw, config), config, draw.random).play();
        }
    },
    /// Clients with sessions take locks through any node, with late and repeated commands.
    CLIENT_SESSIONS {
        @Override
        Simulation play(SeedDraw draw) {
            return new ClientSessionsRun(label(), draw).play();
        }
    },

    /// Nodes with one configuration and empty disks form one cluster, and replace wiped members
    /// (rules F1 to F5).
    ONE_CONFIGURATION {
        @Override
        Simulation play(SeedDraw draw) {
            SimConfig config = draw.shape(SimConfig.ordinary(3, 1), Faults.NONE, 1).config();
            Simulation simulation = simulation(draw, config);
            new FormationRun(simulation.node(new NodeId(1)).world(), draw.random).play();
            return simulation;
        }
    },

    /// Lasting faults on a leader and on its followers: a group serves if some leader lets it.
    FAULT_PAIRS {
        @Override
        Simulation play(SeedDraw draw) {
            int nodes = draw.random.pick(List.of(2, 3, 3, 3, 3, 5));
            SimConfig config =
                    SimConfig.ordinary(nodes, 1 + draw.random.nextInt(2)).withReplicas(nodes);
            SimConfig reduced = draw.shape(config, Faults.NONE, 1).config();
            return new FaultPairsRun(simulation(draw, reduced), reduced, draw.random).play();
        }
    },

    /// An observer tries to add users and nodes, while the voters restart (rule F6).
    OBSERVER {
        @Override
        Simulation play(SeedDraw draw) {
            SimConfig config = draw.shape(SimConfig.ordinary(3, 1), Faults.NONE, 1).config();
            int build = draw.build();
            return new ObserverRun(simulation(draw, config, build), config, draw.random)
                    .play(build);
        }
    },

    /// Several operators set the replication factor at once, with crashes and partitions.
    REPLICATION_FACTOR {
        @Override
        Simulation play(SeedDraw draw) {
            Prng random = draw.random;
            SimConfig config =
                    SimConfig.ordinary(random.pick(List.of(3, 3, 5)), 1 + random.nextInt(3))
                            .withReplicas(1 + random.nextInt(2));
            Faults faults =
                    random.pick(
                            List.of(
                                    Faults.NONE,
                                    Faults.crashes(random),
                                    Faults.partitions(random)));
            Shape shape = draw.shape(config, faults.withLossesMax(0), 4);
            Simulation simulation = simulation(draw, shape.config(), draw.build());
            return new ReplicationFactorRun(simulation, shape, random).play();
        }
    };

    abstract Simulation play(SeedDraw draw);

    /// Runs the scenario with a seed.
    ///
    /// @throws Violation if a check fails
    public Report run(long seed) {
        return run(new SeedDraw(seed, Variant.AS_DRAWN, new SimTrace()));
    }

    /// Runs a seed as `--seed` takes it, such as `0x2a@1`.
    ///
    /// @throws Violation if a check fails
    public Report replay(String seed) {
        return run(RecordedSeed.parse(seed).draw());
    }

    NamedRun asNamed() {
        return new NamedRun(label(), this::run);
    }

    Report run(SeedDraw draw) {
        return play(draw).report();
    }

    /// The name on command lines, such as `slow-disk`.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The scenario with that name.
    public static Optional<Scenario> named(String label) {
        for (Scenario scenario : values()) {
            if (scenario.label().equals(label)) {
                return Optional.of(scenario);
            }
        }
        return Optional.empty();
    }

    Simulation runWithFaults(SeedDraw draw, SimConfig config, Faults faults, int seconds) {
        Shape shape = draw.shape(config, faults, seconds);
        return simulation(draw, shape.config())
                .startAll()
                .startClients()
                .storm(shape.faults(), shape.storm())
                .settle();
    }

    Simulation damage(SeedDraw draw) {
        SimConfig config = SimConfig.drawn(draw.random);
        return runWithFaults(draw, config, Faults.damage(draw.random, config.nodes()), 10);
    }

    Simulation membership(SeedDraw draw) {
        Prng random = draw.random;
        SimConfig drawn = SimConfig.drawn(random);
        SimConfig config = drawn.resized(5, 1 + random.nextInt(4)).withReplicas(3);
        Faults storm = random.chance(0.3) ? Faults.NONE : Faults.storm(random);
        // a replica placed on a node that lost its data would never be complete
        Faults faults = storm.withLossesMax(0);
        Duration every = Duration.ofMillis(random.pick(List.of(200, 1000, 3000)));
        Shape shape = draw.shape(config, faults, 10);
        return simulation(draw, shape.config())
                .startAll()
                .startClients()
                .moveReplicas(every)
                .storm(shape.faults(), shape.storm())
                .settle();
    }

    Simulation upgrade(SeedDraw draw) {
        Prng random = draw.random;
        SimConfig config = SimConfig.drawn(random);
        Faults storm = random.chance(0.3) ? Faults.NONE : Faults.storm(random).withLossesMax(0);
        Shape shape = draw.shape(config, storm, 10);
        int oldBuild = World.PREVIOUS_BUILD;
        Simulation simulation =
                simulation(draw, shape.config(), oldBuild).startAll().startClients();
        for (int id = 1; id <= shape.config().nodes(); id++) {
            simulation.install(new NodeId(id), World.NEW_BUILD);
            simulation.storm(shape.faults(), Duration.ofMillis(random.nextInt(2000)));
            if (random.chance(0.3)) {
                simulation.install(new NodeId(1 + random.nextInt(id)), oldBuild);
                simulation.storm(shape.faults(), Duration.ofMillis(random.nextInt(2000)));
            }
        }
        if (draw.variant.isHarsh()) {
            upgraded(simulation.heal(), shape.config().nodes());
        }
        return simulation.storm(shape.faults(), Duration.ofSeconds(2)).settle();
    }

    Simulation shards(SeedDraw draw) {
        Prng random = draw.random;
        SimConfig drawn = SimConfig.drawn(random);
        SimConfig config = drawn.resized(3, 2 + random.nextInt(3)).withReplicas(3);
        Faults storm = random.chance(0.3) ? Faults.NONE : Faults.storm(random);
        Shape shape = draw.shape(config, storm.withLossesMax(0), 10);
        Duration every = Duration.ofMillis(random.pick(List.of(50, 300, 2000)));
        return upgraded(draw, shape)
                .startClients()
                .moveShards(every)
                .storm(shape.faults(), shape.storm())
                .settle();
    }

    Simulation balance(SeedDraw draw) {
        Prng random = draw.random;
        SimConfig drawn = SimConfig.drawn(random);
        SimConfig config = drawn.resized(3, 1 + random.nextInt(3)).withReplicas(3);
        Faults storm = random.chance(0.3) ? Faults.NONE : Faults.storm(random);
        Shape shape = draw.shape(config, storm.withLossesMax(0), 15);
        Simulation simulation = upgraded(draw, shape).startClients();
        simulation.shards.load.storeMuch();
        simulation.shards.load.start();
        return simulation
                .storm(shape.faults(), shape.storm())
                .heal()
                .stopClients()
                .runUntil(
                        "the load to be even",
                        simulation.shards.load.balanced(),
                        Duration.ofMinutes(5))
                .settle();
    }

    /// A cluster whose nodes all have the newest build.
    private Simulation upgraded(SeedDraw draw, Shape shape) {
        return upgraded(simulation(draw, shape.config()).startAll(), shape.config().nodes());
    }

    /// Installs the newer build on all nodes, and waits until the cluster uses it.
    static Simulation upgraded(Simulation simulation, int nodes) {
        for (int id = 1; id <= nodes; id++) {
            simulation.install(new NodeId(id), World.NEW_BUILD);
        }
        return simulation.runUntil(
                "the upgrade",
                () -> simulation.newestView().version() >= World.NEW_BUILD,
                Duration.ofSeconds(60));
    }

    Simulation growth(SeedDraw draw) {
        Prng random = draw.random;
        SimConfig drawn = SimConfig.drawn(random);
        SimConfig config = drawn.resized(3, 1 + random.nextInt(4)).withReplicas(3);
        Faults storm =
                random.pick(
                        List.of(
                                Faults.NONE,
                                Faults.crashes(random),
                                Faults.partitions(random),
                                Faults.storm(random)));
        Shape shape = draw.shape(config, storm.withLossesMax(0), 8);
        Simulation simulation = simulation(draw, shape.config());
        simulation.startAll().startClients();
        List<NodeId> all = new ArrayList<>(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));
        for (int joiners = 1 + random.nextInt(3); joiners > 0; joiners--) {
            simulation.storm(shape.faults(), Duration.ofMillis(random.nextInt(3000)));
            all.add(simulation.join());
        }
        simulation.storm(shape.faults(), Duration.ofMillis(random.nextInt(8000)));
        boolean patient = random.chance(0.5);
        if (patient) {
            simulation.awaitPlacement().startClients();
        }
        NodeId leaver = random.pick(all);
        simulation.leave(leaver);
        simulation.storm(shape.faults(), Duration.ofMillis(random.nextInt(5000)));
        simulation.awaitPlacement();
        all.remove(leaver);
        return all.size() < 5 ? simulation : leaveWhileAnotherIsDown(random, simulation, all);
    }

    /// A node joins, and is down for long while replicas move to it.
    Simulation failingTarget(SeedDraw draw) {
        Prng random = draw.random;
        SimConfig config =
                SimConfig.drawn(random)
                        .resized(3, 4)
                        .withReplicas(random.pick(List.of(1, 2, 3, 3)));
        Shape shape = draw.shape(config, Faults.crashes(random).withLossesMax(0), 3);
        Simulation simulation = simulation(draw, shape.config()).startAll().startClients();
        NodeId target = simulation.join();
        if (random.chance(0.3)) {
            simulation.leave(new NodeId(1 + random.nextInt(3)));
        }
        BooleanSupplier isMoving =
                () ->
                        simulation.newestView().migrations().rows().stream()
                                .anyMatch(move -> move.origin().target().equals(target));
        return simulation
                .runUntil("a move to begin", isMoving, Duration.ofMinutes(2))
                .run(Duration.ofMillis(random.nextInt(800)))
                .stopClients()
                .crash(target)
                .run(shape.config().timing().election().multipliedBy(30))
                .restart(target)
                .startClients()
                .storm(shape.faults(), shape.storm())
                .awaitPlacement();
    }

    /// Removes a node while another one is down, but not long enough to be replaced.
    private static Simulation leaveWhileAnotherIsDown(
            Prng random, Simulation simulation, List<NodeId> all) {
        NodeId dead = random.pick(all);
        all.remove(dead);
        NodeId leaver = random.pick(all);
        simulation.startClients().crash(dead).run(Duration.ofMillis(random.nextInt(5000)));
        simulation
                .leave(leaver)
                .runUntil(
                        leaver + " to have left while " + dead + " is down",
                        () -> simulation.isRetired(leaver),
                        Duration.ofMinutes(3));
        return simulation.restart(dead).awaitPlacement();
    }

    Simulation simulation(SeedDraw draw, SimConfig config) {
        return simulation(
                draw, config, draw.variant.isHarsh() ? draw.build() : World.PREVIOUS_BUILD);
    }

    Simulation simulation(SeedDraw draw, SimConfig config, int build) {
        Simulation simulation = new Simulation(label(), draw, config, build);
        draw.played = simulation;
        return simulation;
    }

    Simulation founding(SeedDraw draw) {
        Prng random = draw.random;
        SimConfig drawn = SimConfig.drawn(random);
        SimConfig resized = drawn.resized(drawn.nodes(), 1 + random.nextInt(4));
        SimConfig config = draw.shape(resized, Faults.NONE, 1).config();
        Simulation simulation = simulation(draw, config);
        List<NodeId> order = new ArrayList<>();
        for (int id = 1; id <= config.nodes(); id++) {
            order.add(random.nextInt(order.size() + 1), new NodeId(id));
        }
        boolean wiped = random.chance(0.3);
        NodeId last = order.getLast();
        for (NodeId id : order) {
            simulation.restart(id);
            simulation.run(Duration.ofMillis(random.pick(List.of(0, 5, 100, 1500))));
            if (random.chance(0.4)) {
                NodeId victim = random.pick(order.subList(0, order.indexOf(id) + 1));
                simulation.crash(victim);
                simulation.run(Duration.ofMillis(random.pick(List.of(0, 5, 300))));
                simulation.restart(victim);
            }
        }
        simulation.settle();
        if (wiped) {
            // the cluster continues, and the wiped node must not found a cluster, vote or serve
            simulation.wipe(last).restart(last).run(Duration.ofSeconds(3));
            return simulation.requireOutsideCluster(last);
        }
        return simulation.startClients().run(Duration.ofSeconds(1)).settle();
    }
}
