package dev.quorate.internal.kvsim.entities;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.placement.Rebalancer;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.message.Write;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Changes the layout of a cluster of entities, and checks the budgets of a compact one.
public final class LayoutChanges {
    private static final int GROUPS = 4;
    private static final int KEPT_ENTRIES = 100;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    record Add() implements Write<Long> {}

    private static final Entity<Long> COUNTER =
            Entity.of("counter", 0L).onWrite(Add.class, (one, _) -> one.set(one.get() + 1));

    private final SimCluster cluster;
    private final EntityClients clients;
    private final SimEntities program;

    private LayoutChanges(SimCluster cluster) {
        this.cluster = cluster;
        clients = new EntityClients(cluster);
        Entities entities = Entities.of(clients.type, COUNTER);
        program = new SimEntities(cluster, entities, entities);
        program.effects = clients::applied;
    }

    public static Map<String, Integer> play(SimCluster cluster) {
        LayoutChanges run = new LayoutChanges(cluster);
        try {
            if (cluster.isOneIn(3)) {
                run.keepEntriesOfAllGroups();
            } else {
                run.changeUnderFaults();
            }
            return run.program.counts;
        } finally {
            run.program.close();
        }
    }

    private MetadataView view() {
        return Objects.requireNonNull(cluster.view());
    }

    private void changeUnderFaults() {
        if (program.random.nextBoolean()) {
            cluster.preferCompact();
        }
        SimConfig sizes = StoreScenario.STORE_CALM.config(program.random);
        program.start(sizes.resized(3, 2 + program.random.nextInt(3)), 1);
        program.run(_ -> clients.watch(program));
        change();
        change();
        EntityWaits.awaitTimers(program);
        clients.check(program);
    }

    /// Rule G9: with `rebalance auto`, the leader of group 0 spreads a compact cluster.
    private void change() {
        boolean compacts = !Layout.isCompact(view());
        long before = view().index();
        boolean isAutomatic = !compacts && program.random.nextBoolean();
        program.loadWithoutMoves(client -> clients.next(program, client, /* usesKeys= */ true));
        cluster.storm(0.3);
        program.repeat(Duration.ofMillis(200), () -> request(compacts, isAutomatic));
        cluster.storm(1);
        cluster.simulation().heal();
        cluster.await(
                "the other layout",
                LIMIT,
                // a node that has restarted replays earlier layouts
                () ->
                        view().index() > before && Layout.isCompact(view()) == compacts
                                ? ""
                                : "it has not begun");
        program.stop();
        cluster.await(
                "the moves",
                LIMIT,
                () ->
                        Layout.isMoving(view())
                                ? view().vshardMoves().rows().size() + " are left"
                                : "");
        program.settle();
        RoutingTable routing = view().routing();
        List<Integer> sizes =
                routing.groups().stream().skip(1).map(group -> routing.sizeOf(group.id())).toList();
        if (compacts
                ? !sizes.contains(VShardId.COUNT)
                : Collections.max(sizes) > Collections.min(sizes) + 1) {
            throw cluster.unsafe(
                    "the groups of a %s cluster have %s vShards"
                            .formatted(Layout.nameOf(view()), sizes));
        }
        program.count(
                compacts
                        ? "compactions of the layout"
                        : isAutomatic ? "automatic spreadings" : "spreadings");
    }

    private void request(boolean compacts, boolean isAutomatic) {
        MetadataView view = cluster.view();
        if (view == null || Layout.isCompact(view) == compacts) {
            return;
        }
        MetadataEntry entry;
        if (isAutomatic) {
            entry = new MetadataEntry.SetClusterSetting(ClusterSettings.REBALANCE, Rebalancer.AUTO);
        } else if (!compacts) {
            entry = Layout.spreading(view, "a test");
        } else if (Layout.whyNotCompact(view, ClusterLoad.UNKNOWN).isEmpty()) {
            entry = Layout.compacting(view, "a test");
        } else {
            entry = new MetadataEntry.SetClusterSetting(ClusterSettings.REBALANCE, "manual");
        }
        cluster.propose(program.random.pick(program.nodes()), entry);
    }

    /// Rule G11: a follower that misses the writes of several groups needs no snapshot.
    private void keepEntriesOfAllGroups() {
        cluster.preferCompact();
        SimConfig sizes = SimConfig.ordinary(3, GROUPS).withRoomForServices().withLargeSegments();
        program.startWithoutFaults(
                sizes.withRaftLimits(sizes.raftLimits().withLog(10, KEPT_ENTRIES)));
        write(1);
        program.settle();
        Map.Entry<NodeId, GroupId> leader = program.leadersOf("").entrySet().iterator().next();
        NodeId away =
                program.nodes().stream()
                        .filter(node -> !node.equals(leader.getKey()))
                        .findFirst()
                        .orElseThrow();
        long held = cluster.status(away, leader.getValue()).orElseThrow().last().index();
        cluster.simulation().crash(away);
        for (int round = 1; round <= 2; round++) {
            write(KEPT_ENTRIES * (GROUPS - 1));
            cluster.simulation().run(Duration.ofSeconds(20));
            write(1);
            cluster.simulation().run(Duration.ofSeconds(3));
            long compacted =
                    cluster.status(leader.getKey(), leader.getValue())
                            .orElseThrow()
                            .compacted()
                            .index();
            if ((compacted > held) != (round == 2)) {
                throw cluster.unsafe(
                        "a follower has entry %d, and in round %d its leader has compacted its log up to %d"
                                .formatted(held, round, compacted));
            }
        }
        cluster.simulation().restart(away);
        program.settle();
        program.count("followers of a compact cluster that were away");
    }

    private void write(int count) {
        program.run(_ -> {
            for (int i = 0; i < count; i++) {
                String key = "k" + i;
                var _ =
                        program.callLeader(
                                key, node -> node.entities().ref(COUNTER, key).ask(new Add()));
            }
        });
    }
}
