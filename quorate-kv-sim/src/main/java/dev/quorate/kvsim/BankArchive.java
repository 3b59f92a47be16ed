package dev.quorate.kvsim;

import dev.quorate.backup.BackupManifest;
import dev.quorate.backup.RowChange;
import dev.quorate.kv.keyspace.Cell;
import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.backup.ArchiveClient;
import dev.quorate.node.backup.ChangeSource;
import dev.quorate.node.backup.ChangesMissed;
import dev.quorate.node.backup.ClusterExport;
import dev.quorate.node.backup.ReplicaFollower;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Archives the changes of a bank and takes backups, with the production steps, and checks the
/// total of every backup and of every moment that could be restored.
final class BankArchive {
    /// A row's key follows its kind and vShard.
    private static final int KEY_AT = 3;

    private static final long ENOUGH_BYTES = 1 << 20;
    private static final long CLOCKS_MICROS = 500_000;

    record Backup(
            List<List<Bytes>> pieces,
            long stampMicros,
            BackupManifest manifest,
            Map<String, Long> balances) {}

    private final SimBank bank;
    private @Nullable Backup backup;

    /// The last backup, with the changes since the round before it.
    private Map<String, Long> restored = Map.of();

    private @Nullable Backup base;
    private long untilMicros;
    private final ReplicaFollower.Bounds bounds;
    private final boolean isCalm;
    private boolean isStopped;

    BankArchive(SimBank bank, boolean isCalm) {
        this.bank = bank;
        this.isCalm = isCalm;
        bounds =
                new ReplicaFollower.Bounds(
                        bank.random.pick(List.of(2_000L, ENOUGH_BYTES, ENOUGH_BYTES)),
                        Duration.ofSeconds(1));
    }

    static ClusterExport export(StoreProcess process) {
        return new ClusterExport(process.node.wholeState(), process.node::group, process);
    }

    /// Ends the archive, and returns a complete backup.
    @Nullable Backup stop() {
        isStopped = true;
        return backup;
    }

    /// Writes the archive on one node for a while, from where the last one has stopped. The fields
    /// of this class are the files.
    void follow(StoreProcess process) {
        ClusterExport export = export(process);
        MetadataView view = process.node.wholeState().confirmed();
        if (!ArchiveSettings.isOn(view)) {
            set(process, ArchiveSettings.ARCHIVE, "simulated");
            return;
        }
        ReplicaFollower follower =
                new ReplicaFollower(
                        new ArchiveClient(process.node.wholeState(), process.node::group, process),
                        process.id,
                        bounds,
                        ArchiveSettings.lineage(view),
                        untilMicros);
        bank.count(base == null ? "begun archives" : "continued archives");
        try {
            while (!isStopped && !bank.random.chance(0.1)) {
                ChangeSource.Round round = follower.round();
                if (base != null) {
                    replay(base, round);
                }
                untilMicros = round.untilMicros();
                if (!round.drained().isEmpty()) {
                    set(process, ArchiveSettings.READ, ArchiveSettings.read(round.drained()));
                    bank.count("drained groups");
                }
                if (round.mayPrecedeBackup() && (base == null || bank.random.chance(0.1))) {
                    base = backUp(export);
                }
                process.sleep(
                        bank.random.nextLong(bank.random.pick(List.of(60_000_000L, 400_000_000L))));
            }
        } catch (ChangesMissed missed) {
            if (base != null && isCalm && bounds.bytesMax() == ENOUGH_BYTES) {
                throw bank.cluster.unsafe(
                        "without any fault the archive has a hole: " + missed.getMessage());
            }
            bank.count("holes");
            base = null;
            untilMicros = 0;
        }
    }

    private void set(StoreProcess process, String name, String value) {
        bank.cluster.propose(process.id, new MetadataEntry.SetClusterSetting(name, value));
    }

    /// Lets the archive go on, after the load has ended.
    void resume() {
        isStopped = false;
        bank.repeat(Duration.ofMillis(50), () -> bank.operate(this::follow));
    }

    /// Ends the archive once it has reached the present.
    void finish() {
        long endMicros = bank.cluster.simulation().trueTimeMicros() + CLOCKS_MICROS;
        bank.cluster.await(
                "the archive",
                Duration.ofSeconds(60),
                () ->
                        base != null && untilMicros > Math.max(endMicros, base.stampMicros())
                                ? ""
                                : "it has reached " + untilMicros);
        isStopped = true;
        bank.cluster.propose(
                bank.nodes().getFirst(),
                new MetadataEntry.SetClusterSetting(ArchiveSettings.ARCHIVE, ""));
    }

    /// Checks that the last backup and its changes give the final balances.
    void requireWhole(Map<String, Long> balances) {
        if (!restored.equals(balances)) {
            throw bank.cluster.unsafe("the archive gives " + restored + " instead of " + balances);
        }
        bank.count("whole archives");
    }

    private void replay(Backup base, ChangeSource.Round round) {
        long micros = 0;
        for (RowChange change : round.changes()) {
            if (change.micros() > Math.max(micros, base.stampMicros())) {
                bank.requireTotal("the moment before " + change.micros(), restored);
                bank.count("moments");
            }
            micros = change.micros();
            store(restored, change.row(), Objects.requireNonNull(change.value()));
        }
        if (round.untilMicros() >= base.stampMicros()) {
            bank.requireTotal("the moment " + round.untilMicros(), restored);
        }
    }

    private Backup backUp(ClusterExport export) {
        try (ClusterExport.Cut cut = export.cut()) {
            List<List<Bytes>> pieces = new ArrayList<>();
            Map<String, Long> balances = new TreeMap<>();
            for (VShardId vshard : CommandMix.VSHARDS) {
                pieces.add(new ArrayList<>());
                cut.pieces(vshard, 2_000).forEachRemaining(pieces.getLast()::add);
                for (Bytes piece : pieces.getLast()) {
                    for (BytesReader in = new BytesReader(piece); in.hasMore(); ) {
                        Bytes row = in.bytes();
                        in.u8();
                        store(balances, row, in.bytes());
                    }
                }
            }
            bank.requireTotal("a backup", balances);
            bank.count("backups");
            restored = new TreeMap<>(balances);
            backup = new Backup(pieces, cut.stampMicros(), cut.manifest(), balances);
            return backup;
        }
    }

    private static void store(Map<String, Long> balances, Bytes row, Bytes value) {
        balances.put(
                row.toUtf8().substring(KEY_AT),
                Long.parseLong(Cell.decode(value).value().toUtf8()));
    }
}
