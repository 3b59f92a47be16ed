package dev.quorate.tables.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeConfig;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.tables.store.Declaration;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// One simulated run in which programs with different declarations write and drop tables, under
/// faults and moves. Each key is written by one program, and then by an older one.
final class RacingPrograms {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final List<String> NAMES = List.of("kept", "dropped", "old1", "old2", "old3");

    /// An acknowledged write.
    ///
    /// @param dropsBefore the drops before it; -1 if one was running when it began
    /// @param dropsAtEnd the drops that had begun when it was acknowledged
    private record Written(Table table, Row row, int dropsBefore, int dropsAtEnd) {}

    private final SimCluster cluster;
    private final Prng random;
    private final SimTableNodes nodes;
    private final Set<String> reached;
    private final List<Written> written = new ArrayList<>();
    private int keys;
    private int drops;
    private int dropping;
    private int phase;

    /// @param reached receives the situations that the run has checked
    RacingPrograms(SimCluster cluster, Set<String> reached) {
        this.cluster = cluster;
        this.reached = reached;
        random = cluster.random();
        nodes = new SimTableNodes(cluster);
    }

    void play() {
        SimConfig config =
                new SimConfig(
                        3,
                        2,
                        3,
                        new RaftConfig.Timing(Duration.ofMillis(40), Duration.ofMillis(160)),
                        RaftConfig.Limits.DEFAULT.withLog(20, 20),
                        new NodeConfig.NodeLimits(
                                4096, 4096, 1 << 20, 1_000, 16_000, 500_000_000L, 1_000),
                        new SimConfig.Shell(
                                256 << 10,
                                256,
                                10_000,
                                Duration.ofMillis(300),
                                Duration.ofMillis(1)),
                        new SimConfig.Load(1, 1, Duration.ofMillis(10)));
        Faults faults =
                random.pick(
                        List.of(
                                Faults.NONE,
                                Faults.crashes(random),
                                Faults.partitions(random),
                                Faults.installs(random),
                                Faults.fullDisks(random)));
        cluster.create(nodes, config, faults.withLossesMax(0), 3, ClusterVersion.LATEST);
        try {
            cluster.simulation()
                    .heal()
                    .runUntil(
                            "the newest version",
                            () -> cluster.view().version() == ClusterVersion.LATEST,
                            LIMIT);
            repeat(
                    2,
                    150,
                    () -> {
                        String name = random.pick(NAMES);
                        write(name);
                        write(name);
                    });
            repeat(2, 300, this::move);
            repeat(
                    1,
                    500,
                    () -> {
                        drops++;
                        dropping++;
                        drop();
                    });
            cluster.storm(0.6);
            phase++;
            cluster.storm(0.4);
            phase++;
            cluster.simulation().heal();
            cluster.await("rest", LIMIT, () -> isAtRest() ? "" : "clients, moves or elections");
            NAMES.forEach(this::check);
            if (cluster.simulation().snapshotsInstalled() > 0) {
                reached.add("snapshot");
            }
        } finally {
            nodes.close();
        }
    }

    private boolean isAtRest() {
        return nodes.isIdle()
                && dropping == 0
                && cluster.view().vshardMoves().equals(VShardMoves.EMPTY)
                && cluster.simulation().converged()
                && SimTableNodes.VSHARDS.toList().stream()
                        .map(cluster.view().routing()::groupOf)
                        .allMatch(group -> cluster.simulation().leader(group).isPresent());
    }

    private void repeat(int endPhase, long millisMax, Runnable action) {
        cluster.after(
                1 + random.nextLong(millisMax * 1_000_000),
                () -> {
                    if (phase < endPhase) {
                        if (cluster.stallNanos() == 0) {
                            action.run();
                        }
                        repeat(endPhase, millisMax, action);
                    }
                });
    }

    private void move() {
        MetadataView view = cluster.view();
        VShardId vshard = random.pick(SimTableNodes.VSHARDS.toList());
        GroupId source = view == null ? null : view.routing().groupOf(vshard);
        if (source != null) {
            cluster.propose(
                    nodes.any(),
                    new VShardMove.Prepare(
                            vshard,
                            source,
                            new GroupId(3 - source.value()),
                            VShardMove.PAUSE_MICROS));
        }
    }

    private void drop() {
        nodes.run(
                port -> {
                    new TableCatalog(port).drop("dropped");
                    dropping--;
                },
                this::drop);
    }

    private void write(String name) {
        boolean isOld = name.startsWith("old");
        // an entry of cluster version 4, from a program that has no placement
        boolean lags = isOld && random.chance(0.4);
        Column tag = isOld || random.nextBoolean() ? Column.string("tag") : Column.text("tag");
        Table plain =
                Table.of(name, tag, Column.decimal("c" + random.nextInt(3), random.nextInt(3)));
        Table table = !lags && (isOld || random.chance(0.2)) ? plain.placedBy("tag") : plain;
        String value = random.pick(SimTableNodes.TAGS);
        Row row = table.row("{" + value + "}" + ++keys, lags ? "elsewhere" : value, keys);
        int before = dropping > 0 ? -1 : drops;
        nodes.run(
                port -> {
                    port.scheduler().sleep(random.nextLong(5_000_000));
                    if (!lags) {
                        put(port, table, row);
                    } else if (!isPutUndeclared(port, table, row)) {
                        return;
                    }
                    written.add(new Written(table, row, before, drops));
                    if (name.equals("kept")) {
                        put(port, table.only(List.of(Column.KEY, "tag")), row);
                        reached.add("older program");
                    }
                },
                () -> {});
    }

    private static void put(TablePort port, Table table, Row row) {
        new TableWrite(port, new TableCatalog(port), new IndexingPace(port), table)
                .put(Map.of(row.key(), row.as(table).values().encode()));
    }

    private static boolean isPutUndeclared(TablePort port, Table table, Row row) {
        TableChange put = new TableChange.Put(table, List.of(row.values().encode()));
        TableCommand command =
                new TableCommand(ClusterVersion.V4, Table.vshardOf(row.key()), List.of(put));
        return CommandWindow.checked(CommandWindow.send(port, List.of(command)).getFirst())
                instanceof Outcome.Applied;
    }

    private TableView viewOf(VShardId vshard) {
        GroupId group = cluster.view().routing().groupOf(vshard);
        return ((SimTablesMachine)
                        cluster.machines(cluster.simulation().leader(group).orElseThrow())
                                .get(group))
                .view();
    }

    private void check(String name) {
        Map<Long, Declaration> revisions = new TreeMap<>();
        Map<String, Row> stored = new TreeMap<>();
        for (VShardId vshard : SimTableNodes.VSHARDS.toList()) {
            try (TableView view = viewOf(vshard)) {
                Declaration here = view.declarations().of(vshard, name);
                assertThat(revisions.computeIfAbsent(here.revision(), _ -> here)).isEqualTo(here);
                VShardSet mask = VShardSet.of(List.of(vshard));
                view.storedRows(name, mask, null)
                        .forEachRemaining(row -> stored.put(row.key(), row));
                if (!name.startsWith("old")) {
                    assertThat(view.written(name, mask)).allMatch(here::admits);
                }
            }
        }
        for (Declaration one : revisions.values()) {
            reached.add(one.status().name());
            if (one.status() == Declaration.Status.PLACED) {
                stored.values()
                        .forEach(row -> {
                            one.table().layout().check(name, row);
                            assertThat(row.columns()).contains(one.table().column("tag"));
                        });
            }
        }
        written.stream()
                .filter(one -> one.table().name().equals(name))
                .forEach(one -> {
                    if (!name.equals("dropped") || one.dropsBefore() == drops) {
                        assertThat(stored).containsEntry(one.row().key(), one.row());
                        reached.add("row of " + name);
                    } else if (one.dropsAtEnd() < drops) {
                        assertThat(stored).doesNotContainKey(one.row().key());
                        reached.add("drop");
                    }
                });
    }
}
