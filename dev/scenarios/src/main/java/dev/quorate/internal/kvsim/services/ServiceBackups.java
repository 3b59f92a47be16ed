package dev.quorate.internal.kvsim.services;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine;
import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backup.PieceRows;
import dev.quorate.internal.backup.SavedMetadata;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.backups.export.ClusterImport;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Takes backups of a service and restores one, with the production steps, and checks them against
/// the history of the clients.
public final class ServiceBackups {
    private static final String NAME = "backup";

    /// A backup, and the lists that it must contain.
    ///
    /// @param pages by vShard, like `lists`
    public record Backup(
            BackupManifest manifest,
            List<List<Bytes>> pages,
            long stampMicros,
            List<List<Long>> lists) {}

    private final SimService service;
    private final SimCluster cluster;
    private final ClusterRest rest;
    private @Nullable Backup latest;

    /// Whether the restore has come as far as the data, so that writes no longer prevent it.
    private boolean hasLoaded;

    public ServiceBackups(SimService service) {
        this.service = service;
        cluster = service.cluster;
        rest = new ClusterRest(service);
    }

    public void take(StoreProcess process) {
        long begun = ++service.lastSent;
        try (ClusterExport.Cut cut = SimArchive.export(process).cut()) {
            List<List<Bytes>> pages = new ArrayList<>();
            for (VShardId vshard : StoreDraws.VSHARDS) {
                pages.add(new ArrayList<>());
                cut.pieces(vshard, 100).forEachRemaining(pages.getLast()::add);
            }
            Backup backup =
                    new Backup(
                            BackupManifest.decode(cut.manifest().encode()),
                            pages,
                            cut.stampMicros(),
                            listsIn(pages));
            requireOneMoment(backup, begun);
            latest = backup;
            service.count("backups");
        }
    }

    private List<List<Long>> listsIn(List<List<Bytes>> pages) {
        ShardedStateMachine machine = (ShardedStateMachine) service.services.open(new GroupId(1));
        PieceRows.pieces(pages.stream().flatMap(List::stream).iterator())
                .forEachRemaining(piece ->
                        machine.apply(
                                List.of(
                                        new StateMachine.Command(
                                                1, 1, machine.loading(piece, List.of())))));
        return StoreDraws.VSHARDS.stream()
                .map(vshard -> NumberLists.read(machine, vshard))
                .toList();
    }

    /// The backup has all that was acknowledged before it began, or before any of its writes was
    /// sent.
    private void requireOneMoment(Backup backup, long begun) {
        List<Long> catalog =
                backup.manifest().metadata().catalog().stream()
                        .map(change ->
                                Long.valueOf(
                                        ((MetadataEntry.CatalogDdl) MetadataCodec.decode(change))
                                                .payload()
                                                .toUtf8()))
                        .toList();
        long last =
                Stream.concat(catalog.stream(), backup.lists().stream().flatMap(List::stream))
                        .reduce(begun, Math::max);
        service.requireWrites("a backup", null, catalog, write -> write.lastSent() < last);
        for (VShardId vshard : StoreDraws.VSHARDS) {
            service.requireWrites(
                    "a backup",
                    vshard,
                    backup.lists().get(vshard.value()),
                    write -> write.lastSent() < last);
        }
    }

    /// The latest backup; takes one if there is none.
    public Backup latest() {
        keepOperating("a backup", () -> latest != null, this::take);
        return Objects.requireNonNull(latest);
    }

    /// Empties the cluster and restores the latest backup under faults, on any nodes, while clients
    /// write.
    public void restore() {
        Backup backup = latest();
        empty();
        BackupManifest manifest = withLostMetadata(backup.manifest());
        Consumer<StoreProcess> load = process -> load(process, backup, manifest);
        boolean cancels = service.random.chance(0.2);
        service.lateSteps.start();
        service.repeat(
                Duration.ofMillis(100),
                () -> {
                    if (!hasLoaded) {
                        service.operate(load);
                    } else if (incomplete() != null) {
                        service.operate(
                                cancels ? process -> process.node.restore().cancel() : load);
                    }
                });
        service.repeat(
                Duration.ofMillis(15),
                () -> {
                    if (hasLoaded) {
                        service.write();
                    }
                });
        cluster.storm(0.4);
        service.stop();
        service.lateSteps.stop();
        cluster.simulation().heal();
        rest.await();
        keepOperating("the restore", () -> hasLoaded && incomplete() == null, load);
        rest.await();
        requireRestored(backup, manifest.metadata(), cancels);
        service.count(service.isMovable ? "restores" : "restores of undivided states");
    }

    private @Nullable RestoreState incomplete() {
        MetadataView view = cluster.view();
        return view == null ? null : RestoreState.in(view.settings());
    }

    private void keepOperating(
            String what, BooleanSupplier isDone, Consumer<StoreProcess> operation) {
        cluster.await(
                what,
                ClusterRest.LIMIT,
                () -> {
                    if (service.operations == 0 && !isDone.getAsBoolean()) {
                        service.operate(operation);
                    }
                    return service.operations == 0 && isDone.getAsBoolean()
                            ? ""
                            : "it has not ended";
                });
    }

    private void empty() {
        // the network may still hold writes with an unknown outcome
        cluster.simulation().run(Duration.ofSeconds(3));
        while (StoreDraws.VSHARDS.stream()
                .anyMatch(vshard ->
                        !NumberLists.read(rest.owners(vshard).getFirst(), vshard).isEmpty())) {
            StoreDraws.VSHARDS.forEach(vshard -> service.send(vshard, NumberLists.DELETE));
            rest.await();
        }
        service.acknowledged.clear();
    }

    /// Group 0 cannot be emptied, so the backup gets more metadata than the cluster has.
    private BackupManifest withLostMetadata(BackupManifest taken) {
        List<Bytes> catalog = new ArrayList<>(SavedMetadata.of(rest.view()).catalog());
        for (int left = 12; left > 0; left--) {
            catalog.add(SimService.catalogChange(++service.lastSent));
        }
        return new BackupManifest(
                taken.formats(),
                taken.owners(),
                taken.undivided(),
                new SavedMetadata(
                        catalog,
                        new TreeMap<>(Map.of("colour", "red")),
                        new TreeMap<>(Map.of("orders", 700L)),
                        taken.metadata().floors()));
    }

    private void load(StoreProcess process, Backup backup, BackupManifest manifest) {
        ClusterImport restore =
                ClusterImport.begin(
                        process.node.restore(), SimArchive.export(process), NAME, manifest);
        hasLoaded = true;
        for (List<VShardId> round : manifest.rounds()) {
            List<VShardId> vshards = new ArrayList<>(StoreDraws.VSHARDS);
            vshards.retainAll(round);
            Collections.shuffle(vshards, service.random);
            vshards.forEach(vshard ->
                    restore.load(vshard, backup.pages().get(vshard.value()), backup.stampMicros()));
        }
        restore.end();
    }

    private void requireRestored(Backup backup, SavedMetadata saved, boolean mayBeCancelled) {
        for (VShardId vshard : StoreDraws.VSHARDS) {
            List<Long> expected = backup.lists().get(vshard.value());
            for (StateMachine replica : rest.owners(vshard)) {
                List<Long> found = NumberLists.read(replica, vshard);
                service.requireWrites("a restored replica", vshard, found, _ -> true);
                if (Collections.indexOfSubList(found, expected) != 0
                        && !(mayBeCancelled && Collections.disjoint(found, expected))) {
                    throw cluster.unsafe(
                            "%s was restored from %s, and holds %s"
                                    .formatted(vshard, expected, found));
                }
            }
        }
        SavedMetadata found = SavedMetadata.of(rest.view());
        long highest = Collections.max(saved.sequences().values());
        if (!saved.catalog().equals(found.catalog())
                || !saved.settings().equals(found.settings())
                || !saved.sequences().keySet().equals(found.sequences().keySet())
                || Collections.min(found.sequences().values()) < highest + IssuedNumbers.GAP) {
            throw cluster.unsafe(
                    "group 0 was restored from %s, and holds %s".formatted(saved, found));
        }
    }
}
