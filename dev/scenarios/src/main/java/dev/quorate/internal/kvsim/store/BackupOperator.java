package dev.quorate.internal.kvsim.store;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.backups.export.ClusterImport;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.cluster.SimEngine;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.ShardHistory;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes backups and restores them, with the production steps, on any node and whatever else is
/// going on.
public final class BackupOperator {
    private record Backup(
            String name,
            List<List<Bytes>> pieces,
            long stampMicros,
            BackupManifest manifest,
            List<ShardHistory.State> content) {}

    private final SimStore store;
    private final List<Backup> backups = new ArrayList<>();
    private int running;
    private int restoring;

    public BackupOperator(SimStore store) {
        this.store = store;
    }

    public void act() {
        if (running > (store.random.chance(0.3) ? 1 : 0)) {
            return;
        }
        if (unfinished() != null && store.random.chance(0.7)) {
            finish();
        } else if (backups.isEmpty() || store.random.chance(0.6)) {
            // a large set, whose removal takes many entries
            RedisCall fill =
                    store.commands.call(
                            RedisCall.Kind.WRITE,
                            store.random.pick(StoreDraws.VSHARDS),
                            "sadd @e" + " N".repeat(1 + store.random.nextInt(60)));
            after(fill, this::backUp);
        } else {
            Backup backup = backups.getLast();
            store.isQuiet = store.random.chance(0.8);
            after(RedisCall.FLUSHALL, process -> restore(process, backup));
            store.cluster.after(store.random.nextLong(400_000_000), () -> store.isQuiet = false);
            if (store.random.chance(0.2)) {
                cancelWithin(200_000_000);
            }
        }
    }

    private void cancelWithin(long nanos) {
        running++;
        store.cluster.after(
                store.random.nextLong(nanos),
                () -> {
                    running--;
                    run(this::cancel);
                });
    }

    private void after(RedisCall call, Consumer<StoreProcess> operation) {
        running++;
        store.admin.send(
                List.of(call),
                _ ->
                        store.cluster.after(
                                0,
                                () -> {
                                    running--;
                                    run(operation);
                                }));
    }

    /// What has not ended yet; empty for nothing. Repeats or cancels an interrupted restore.
    String settle() {
        if (running == 0 && unfinished() != null) {
            finish();
        }
        return running > 0 || unfinished() != null ? "a backup or restore" : "";
    }

    /// Whether a restore runs, or was interrupted.
    boolean isRestoring() {
        return restoring > 0 || unfinished() != null;
    }

    /// Runs a restore or its cancellation.
    private void restoring(Runnable operation) {
        restoring++;
        if (store.scripts != null) {
            store.scripts.restored();
        }
        try {
            operation.run();
        } finally {
            restoring--;
        }
    }

    private @Nullable Backup unfinished() {
        MetadataView view = store.cluster.view();
        RestoreState restore = view == null ? null : RestoreState.in(view.settings());
        return backups.stream()
                .filter(backup -> restore != null && restore.name().equals(backup.name()))
                .findFirst()
                .orElse(null);
    }

    private void finish() {
        Backup backup = Objects.requireNonNull(unfinished());
        run(store.random.nextBoolean() ? process -> restore(process, backup) : this::cancel);
    }

    private void cancel(StoreProcess process) {
        restoring(() -> {
            if (process.node.restore().cancel()) {
                store.count("cancelled restores");
            }
        });
    }

    private void run(Consumer<StoreProcess> operation) {
        StoreProcess process = store.anyProcess();
        if (process == null) {
            return;
        }
        running++;
        process.spawn(() -> {
            try {
                operation.accept(process);
            } catch (BackupCut.Failed failed) {
                store.cluster.event(
                        "an operation on " + process.id + " failed: " + failed.getMessage());
                process.sleep(50_000_000);
            } finally {
                running--;
            }
        });
    }

    private void backUp(StoreProcess process) {
        int pieceBytes = store.random.pick(List.of(300, 2_000));
        try (ClusterExport.Cut cut = SimArchive.export(process).cut()) {
            List<List<Bytes>> pieces = new ArrayList<>();
            for (VShardId vshard : StoreDraws.VSHARDS) {
                pieces.add(new ArrayList<>());
                cut.pieces(vshard, pieceBytes).forEachRemaining(pieces.getLast()::add);
            }
            Backup backup =
                    new Backup(
                            Long.toHexString(cut.number()),
                            pieces,
                            cut.stampMicros(),
                            cut.manifest(),
                            Objects.requireNonNull(store.oracle.cuts.get(cut.number())));
            verify(backup);
            backups.add(backup);
            store.count("backups");
        }
    }

    /// A backup holds all vShards as they were at one moment.
    private void verify(Backup backup) {
        long micros = store.oracle.laterMicros();
        for (VShardId vshard : StoreDraws.VSHARDS) {
            StoreMachine loaded =
                    new StoreMachine(
                            new GroupId(1),
                            store.sizes,
                            StoreMachine.Observer.NONE,
                            new SimEngine(),
                            KvStateMachine::new);
            long index = 0;
            for (Bytes piece : backup.pieces().get(vshard.value())) {
                index++;
                loaded.apply(
                        List.of(
                                new StateMachine.Command(
                                        index, index, loaded.loading(piece, List.of()))));
            }
            List<RedisCall> reads = store.commands.whole(vshard);
            List<String> found = store.oracle.direct.read(loaded, reads, micros);
            List<String> expected = backup.content().get(vshard.value()).replies(reads, micros);
            if (!found.equals(expected)) {
                throw store.cluster.unsafe(
                        "a backup of %s holds %s instead of %s".formatted(vshard, found, expected));
            }
        }
    }

    private void restore(StoreProcess process, Backup backup) {
        restoring(() -> load(process, backup));
    }

    private void load(StoreProcess process, Backup backup) {
        ClusterImport restore =
                ClusterImport.begin(
                        process.node.restore(),
                        SimArchive.export(process),
                        backup.name(),
                        backup.manifest());
        long number = restore.number();
        store.oracle.restores.put(number, backup.content());
        if (store.cluster.isHarsh() && store.random.chance(0.4)) {
            cancelWithin(20_000_000);
        }
        for (VShardId vshard : StoreDraws.VSHARDS) {
            restore.load(vshard, backup.pieces().get(vshard.value()), backup.stampMicros());
        }
        restore.end();
        for (VShardId vshard : StoreDraws.VSHARDS) {
            if (store.oracle.restored.getOrDefault(vshard, 0L) < number) {
                throw store.cluster.unsafe("a restore reports success without " + vshard);
            }
        }
        store.count("restores");
    }
}
