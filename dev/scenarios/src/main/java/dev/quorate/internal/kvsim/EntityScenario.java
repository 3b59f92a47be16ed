package dev.quorate.internal.kvsim;

import dev.quorate.entities.Entities;
import dev.quorate.internal.backups.export.ChangeSource;
import dev.quorate.internal.kvsim.cluster.Disaster;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.kvsim.entities.AdaptedLists;
import dev.quorate.internal.kvsim.entities.EntityClients;
import dev.quorate.internal.kvsim.entities.EntityWaits;
import dev.quorate.internal.kvsim.entities.ErasedTickets;
import dev.quorate.internal.kvsim.entities.EvolvingEntity;
import dev.quorate.internal.kvsim.entities.LayoutChanges;
import dev.quorate.internal.kvsim.entities.PatchedTickets;
import dev.quorate.internal.kvsim.entities.RecoveredEntities;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.entities.TracedOrders;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/// The scenarios that compare entities with a model, under faults and moves.
///
/// Replies, events and the final state must equal those of a `TreeMap`, and each timer must fire
/// once.
public enum EntityScenario implements CountingScenario {
    /// Writes, transactions, snapshots, timers and a watch.
    ///
    /// Rule K2: otherwise writes would be partial, or replicas would differ. Rule K3: otherwise
    /// stored bytes would depend on the JVM or the program. Rule K6: otherwise a timer would fire
    /// twice, or its changes would be lost.
    ENTITIES,

    /// At the end all entities are deleted, and the archive is restored to a point in time.
    ENTITIES_RESTORE,

    /// Nodes are upgraded to a newer program, and rolled back.
    ENTITIES_ROLLOUT,

    /// A majority is lost, and `quorate recover` replays the logs of survivors that may lag.
    ///
    /// Each entity must have the writes that the report promises. Without the application's
    /// classes, the recovery must make the same repairs or refuse.
    ENTITIES_RECOVER,

    /// The cluster spreads and returns to one group, under load and faults: see [LayoutChanges].
    ENTITIES_LAYOUTS {
        @Override
        public Map<String, Integer> playCounting(SimCluster cluster) {
            return LayoutChanges.play(cluster);
        }
    },

    /// An operator lists and patches entities: see [PatchedTickets].
    ENTITIES_PATCHES {
        @Override
        public Map<String, Integer> playCounting(SimCluster cluster) {
            return PatchedTickets.play(cluster);
        }
    },

    /// An operator erases entities, and purges the nodes: see [ErasedTickets].
    ENTITIES_ERASURES {
        @Override
        public Map<String, Integer> playCounting(SimCluster cluster) {
            return ErasedTickets.play(cluster);
        }
    },

    /// Traces follow calls through messages and tasks: see [TracedOrders].
    ENTITIES_TRACES {
        @Override
        public Map<String, Integer> playCounting(SimCluster cluster) {
            return TracedOrders.play(cluster);
        }
    },

    /// The backup of a service with timers is restored into a new cluster that hosts its adapter.
    ENTITIES_ADAPTER {
        @Override
        public Map<String, Integer> playCounting(SimCluster cluster) {
            return AdaptedLists.play(cluster);
        }
    };

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        int build = cluster.drawBuild();
        EntityClients clients = new EntityClients(cluster);
        Entities after = Entities.of(clients.type, EvolvingEntity.NEW);
        SimEntities program =
                new SimEntities(
                        cluster,
                        this == ENTITIES_ROLLOUT
                                ? Entities.of(clients.type, EvolvingEntity.OLD)
                                : after,
                        after);
        program.build = build;
        program.effects = clients::applied;
        try {
            if (this == ENTITIES_RECOVER) {
                recover(program, clients);
                return program.counts;
            }
            program.start(StoreScenario.STORE_CALM.config(program.random), 1);
            program.run(_ -> clients.watch(program));
            if (this == ENTITIES_RESTORE) {
                restore(program, clients);
            } else if (this == ENTITIES_ROLLOUT) {
                rollOut(program, clients);
            } else {
                program.load(client -> clients.next(program, client, /* usesKeys= */ true));
                cluster.storm(1);
                check(program, clients);
            }
            return program.counts;
        } finally {
            program.close();
        }
    }

    private static void check(SimEntities program, EntityClients clients) {
        EntityWaits.awaitTimers(program);
        clients.check(program);
    }

    private static void rollOut(SimEntities program, EntityClients clients) {
        EvolvingEntity evolving = new EvolvingEntity();
        program.load(client -> {
            if (program.random.nextBoolean()) {
                evolving.next(client);
            } else {
                clients.next(program, client, /* usesKeys= */ true);
            }
        });
        program.rollOut();
        check(program, clients);
        program.run(evolving::check);
    }

    /// Transactions end before the disaster, since a recovery may keep a part of one.
    private static void recover(SimEntities program, EntityClients clients) {
        SimCluster cluster = program.cluster;
        SimConfig sizes = StoreScenario.STORE_RECOVER.config(program.random);
        // the lock requests of a snapshot need more room than these sizes may have
        program.start(
                new SimConfig(
                        sizes.nodes(),
                        sizes.groups(),
                        sizes.replicas(),
                        sizes.timing(),
                        sizes.raftLimits(),
                        StoreScenario.STORE_CALM.config(program.random).limits(),
                        sizes.shell(),
                        sizes.load()),
                1);
        if (program.random.nextBoolean()) {
            program.load(client -> clients.next(program, client, /* usesKeys= */ true));
        } else {
            program.loadWithoutMoves(client -> clients.next(program, client, /* usesKeys= */ true));
        }
        cluster.storm(0.4);
        program.settle();
        program.mayLoseResults = true;
        Disaster disaster = new Disaster(program);
        program.loadWithoutMoves(client -> clients.nextWrite(program, client));
        disaster.fallBehind();
        cluster.simulation().run(Duration.ofMillis(program.random.nextInt(800)));
        if (disaster.strike(new RecoveredEntities(program, clients))) {
            program.run(clients::touchAll);
            program.loadWithoutMoves(client -> clients.next(program, client, /* usesKeys= */ true));
            cluster.simulation().run(Duration.ofMillis(300));
            check(program, clients);
        }
    }

    private static void restore(SimEntities program, EntityClients clients) {
        Moments archive = new Moments(program);
        archive.record(client -> clients.next(program, client, /* usesKeys= */ false));
        check(program, clients);
        program.run(clients::deleteAll);
        awaitEmpty(program);
        SimArchive.Backup moment = archive.any(program.random);
        SimArchive.restore(program, moment);
        program.settle();
        program.run(client -> clients.checkRestored(client, moment.stampMicros()));
        program.count("restores");
    }

    public static void awaitEmpty(SimEntities program) {
        EntityWaits.awaitMachines(
                program,
                "the space of deleted entities",
                machine -> StoredRows.of(machine).userRows() == 0);
    }

    /// Keeps each backup with the changes after it.
    public static final class Moments extends SimArchive {
        private final SimEntities entities;
        private final List<Stretch> stretches = new ArrayList<>();

        private record Stretch(SimArchive.Backup base, List<ChangeSource.Round> rounds) {}

        public Moments(SimEntities program) {
            super(program, /* isCalm= */ false);
            entities = program;
        }

        /// Archives a load under faults.
        public void record(Consumer<EntitySimulation.Client> next) {
            resume();
            entities.load(next);
            entities.cluster.storm(1.5);
            entities.stop();
            entities.cluster.simulation().heal();
            resume();
            entities.awaitClients();
            finish();
        }

        @Override
        public void backedUp(SimArchive.Backup taken) {
            stretches.add(new Stretch(taken, new ArrayList<>()));
        }

        @Override
        public void replay(SimArchive.Backup from, ChangeSource.Round round) {
            stretches.getLast().rounds().add(round);
        }

        /// The pieces that restore a random moment.
        public SimArchive.Backup any(Prng random) {
            Stretch one =
                    random.pick(
                            stretches.stream()
                                    .filter(stretch ->
                                            !stretch.rounds().isEmpty()
                                                    && stretch.rounds().getLast().untilMicros()
                                                            > stretch.base().stampMicros())
                                    .toList());
            long micros =
                    one.base().stampMicros()
                            + random.nextLong(
                                    one.rounds().getLast().untilMicros()
                                            - one.base().stampMicros());
            List<List<Bytes>> pieces = new ArrayList<>();
            one.base().pieces().forEach(own -> pieces.add(new ArrayList<>(own)));
            one.rounds().stream()
                    .flatMap(round -> round.changes().stream())
                    .filter(change -> change.micros() <= micros)
                    .gather(Gatherers.windowFixed(20))
                    .forEach(some -> {
                        Map<VShardId, BytesWriter> rows = new TreeMap<>();
                        some.forEach(change ->
                                change.writeRow(
                                        rows.computeIfAbsent(
                                                change.vshard(), _ -> new BytesWriter())));
                        rows.forEach(
                                (vshard, piece) -> pieces.get(vshard.value()).add(piece.finish()));
                    });
            return new SimArchive.Backup(pieces, micros, one.base().manifest());
        }
    }
}
