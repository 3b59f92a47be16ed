package dev.quorate.internal.kvsim;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.entities.EntityMachine;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.entities.DeletedType;
import dev.quorate.internal.kvsim.entities.EntityWaits;
import dev.quorate.internal.kvsim.entities.Floods;
import dev.quorate.internal.kvsim.entities.GroupLists;
import dev.quorate.internal.kvsim.entities.LaneBursts;
import dev.quorate.internal.kvsim.entities.ProgramChanges;
import dev.quorate.internal.kvsim.entities.RandomEntity;
import dev.quorate.internal.kvsim.entities.RandomEntityClients;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.entities.SlotLedgers;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Handlers that are random, differ on each node, change at each restart, fail and hang, beside
/// transactions and moves (rules E1 to E13).
///
/// Replicas must be equal, every reply must agree with the stored state, and each write and timer
/// must count once.
public enum EffectScenario implements CountingScenario {
    /// With faults. Some runs roll out a program with a new field.
    EFFECTS,
    /// [SlotLedgers] instead: transactions that are effects (rules E14 and E15).
    EFFECTS_SLOT,

    /// [GroupLists] instead: transactions over several slots (rules G2 to G7).
    EFFECTS_GROUP,

    /// [LaneBursts] instead: callers take turns (rule G1).
    EFFECTS_BURST,

    /// [Floods] instead: no kind of work holds up another (rule G1).
    EFFECTS_FLOOD,

    /// [DeletedType] instead: a retired type is deleted with all that belongs to it.
    EFFECTS_DELETION,
    /// [ProgramChanges] instead: rollouts, rollbacks and a backfill (rules V1 to V7).
    EFFECTS_PROGRAMS;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        return switch (this) {
            case EFFECTS -> playRandomHandlers(cluster);
            case EFFECTS_SLOT -> new SlotLedgers(cluster).play();
            case EFFECTS_GROUP -> new GroupLists(cluster).play();
            case EFFECTS_BURST -> new LaneBursts(cluster).play();
            case EFFECTS_FLOOD -> new Floods(cluster).play();
            case EFFECTS_DELETION -> new DeletedType(cluster).play();
            case EFFECTS_PROGRAMS -> new ProgramChanges(cluster).play();
        };
    }

    private static Map<String, Integer> playRandomHandlers(SimCluster cluster) {
        List<SimEntities> created = new ArrayList<>(1);
        RandomEntity handlers =
                new RandomEntity(cluster.random(), () -> created.getFirst().handlerTime.detach());
        Entity<?> oldType = handlers.oldType(0);
        Entity<?> type = handlers.type(0);
        Entities after = Entities.of(type);
        Entities before = cluster.random().chance(0.3) ? Entities.of(oldType) : after;
        SimEntities program = new SimEntities(cluster, before, after);
        program.checkOwners();
        created.add(program);
        program.atStart =
                installed -> {
                    long fee = program.random.nextInt(1_000);
                    return Entities.of(
                            installed.equals(after) ? handlers.type(fee) : handlers.oldType(fee));
                };
        RandomEntityClients clients =
                new RandomEntityClients(program, client -> client.isUpgraded() ? type : oldType);
        try {
            play(program, handlers, clients);
            return program.counts;
        } finally {
            program.close();
        }
    }

    private static void play(
            SimEntities program, RandomEntity handlers, RandomEntityClients clients) {
        program.start(
                StoreScenario.STORE_CALM
                        .config(program.random)
                        .withRoomForServices()
                        .withLargeSegments(),
                1);
        program.load(clients::next);
        handlers.isRandom = true;
        handlers.misbehaves = true;
        if (program.hasOldNodes()) {
            program.rollOut();
        } else {
            program.cluster.storm(0.7);
            program.restart(program.random.pick(List.of(new NodeId(1), new NodeId(2))), () -> {});
        }
        handlers.misbehaves = false;
        program.settle();
        program.handlerTime.awaitDetachedCalls();
        EntityWaits.awaitTimers(program);
        program.run(clients::check);
        requireNoRecords(program);
        clients.checkFairness();
    }

    /// No timer fails any more, so none may be reported once the replicas have caught up.
    private static void requireNoRecords(SimEntities program) {
        program.cluster.await("the replicas", ClusterRest.LIMIT, () -> reportedTimer(program));
    }

    private static String reportedTimer(SimEntities program) {
        ClusterRest rest = new ClusterRest(program);
        for (GroupInfo group : rest.view().routing().groups()) {
            for (StoredMachine replica : rest.machines(group.id())) {
                if (((EntityMachine) ((StoreMachine) replica).machine())
                        .sizes()
                        .containsKey(EntityName.failedTimersOf("random"))) {
                    return group.id() + " reports a timer that fails no more";
                }
            }
        }
        return "";
    }
}
