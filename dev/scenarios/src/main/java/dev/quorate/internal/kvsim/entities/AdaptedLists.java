package dev.quorate.internal.kvsim.entities;

import dev.quorate.entities.Entities;
import dev.quorate.entity.ServiceAdapter;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.services.NumberLists;
import dev.quorate.internal.kvsim.services.ServiceBackups;
import dev.quorate.internal.kvsim.services.SimService;
import dev.quorate.internal.kvsim.services.TimedLists;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.service.Services;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Moves [TimedLists] to disk: one cluster runs the service and takes a backup, and a second one
/// restores that into the entities of its adapter.
public final class AdaptedLists {
    private static final ServiceAdapter<Long, Long, List<Long>> ADAPTER =
            ServiceAdapter.of(TimedLists.SERVICE);

    private final SimEntities program;
    private final ServiceBackups.Backup backup;

    /// By vShard, the numbers that were written after the restore.
    private final List<List<Long>> written =
            NumberLists.KEYS.stream().<List<Long>>map(_ -> new ArrayList<>()).toList();

    private long lastSent;

    private AdaptedLists(SimEntities program, ServiceBackups.Backup backup, long lastSent) {
        this.program = program;
        this.backup = backup;
        this.lastSent = lastSent;
    }

    public static Map<String, Integer> play(SimCluster cluster) {
        SimConfig config = StoreScenario.STORE_CALM.config(cluster.random());
        SimService service = new SimService(cluster, Services.of(TimedLists.SERVICE));
        ServiceBackups.Backup backup;
        try {
            backup = backUp(service, config);
        } finally {
            service.close();
        }
        Entities adapted = Entities.of(ADAPTER.entity());
        SimEntities program = new SimEntities(cluster, adapted, adapted);
        try {
            program.start(config, 1);
            new AdaptedLists(program, backup, service.lastSent).run();
            return program.counts;
        } finally {
            program.close();
        }
    }

    private static ServiceBackups.Backup backUp(SimService service, SimConfig config) {
        SimCluster cluster = service.cluster;
        cluster.create(
                service, config, StoreDraws.drawFaults(service.random), 1, ClusterVersion.LATEST);
        cluster.simulation().heal();
        new ClusterRest(service).await();
        service.repeat(Duration.ofMillis(30), service::write);
        service.repeat(Duration.ofMillis(250), new MoveOperator(service)::act);
        cluster.storm(0.7);
        service.stop();
        cluster.simulation().heal();
        return new ServiceBackups(service).latest();
    }

    private void run() {
        SimCluster cluster = program.cluster;
        // the time of each simulated cluster begins anew
        Duration behind =
                Duration.ofNanos(
                        1_000 * (backup.stampMicros() - cluster.simulation().trueTimeMicros()));
        if (cluster.isHarsh() && behind.toSeconds() > 0) {
            program.nodes().forEach(node -> cluster.simulation().pause(node, behind));
            cluster.simulation().run(behind);
        }
        cluster.await(
                "the time of the backup",
                ClusterRest.LIMIT,
                () ->
                        cluster.simulation().trueTimeMicros() > backup.stampMicros()
                                ? ""
                                : "it is earlier");
        SimArchive.restore(
                program,
                new SimArchive.Backup(backup.pages(), backup.stampMicros(), backup.manifest()));
        backup.lists().stream()
                .flatMap(List::stream)
                .filter(TimedLists::isPending)
                .forEach(_ -> program.count("restored timers"));
        // a write would set the timer of its entity again
        if (program.random.nextBoolean()) {
            check();
        }
        program.stop();
        program.load(this::write);
        cluster.storm(0.4);
        check();
    }

    private void write(EntitySimulation.Client client) {
        int vshard = program.random.nextInt(written.size());
        long number = ++lastSent;
        client.ask(ADAPTER.entity(), NumberLists.KEYS.get(vshard), ADAPTER.command(number));
        written.get(vshard).add(number);
        program.count("writes");
    }

    private void check() {
        EntityWaits.awaitTimers(program);
        program.run(client -> {
            for (int vshard = 0; vshard < written.size(); vshard++) {
                check(
                        backup.lists().get(vshard),
                        written.get(vshard),
                        client.ask(
                                ADAPTER.entity(), NumberLists.KEYS.get(vshard), ADAPTER.query(0L)));
            }
        });
    }

    /// A list begins as in the backup. Then it has each pending timer of the backup, each later
    /// number and its timer exactly once.
    private void check(List<Long> saved, List<Long> later, List<Long> found) {
        List<Long> kept = saved.stream().filter(one -> !TimedLists.isPending(one)).toList();
        List<Long> added =
                Stream.concat(
                                saved.stream().filter(TimedLists::isPending).map(TimedLists::fired),
                                later.stream())
                        .toList();
        if (found.size() != saved.size() + 2 * later.size()
                || !found.subList(0, kept.size()).equals(kept)
                || !found.containsAll(added)
                || found.stream().distinct().count() < found.size()
                || found.stream().anyMatch(TimedLists::isPending)) {
            throw program.cluster.unsafe(
                    "an entity was restored from %s and got %s, but holds %s after all timers"
                            .formatted(saved, later, found));
        }
    }
}
