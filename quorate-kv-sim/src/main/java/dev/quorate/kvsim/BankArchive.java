package dev.quorate.kvsim;

import dev.quorate.backup.BackupManifest;
import dev.quorate.backup.RowChange;
import dev.quorate.kv.keyspace.Cell;
import dev.quorate.node.WholeState;
import dev.quorate.node.backup.ChangeFollower;
import dev.quorate.node.backup.ClusterExport;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardId;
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

    record Backup(
            List<List<Bytes>> pieces,
            long stampMicros,
            BackupManifest manifest,
            Map<String, Long> balances) {}

    private final SimBank bank;
    private @Nullable Backup backup;

    /// The last backup, with the changes since the round before it.
    private Map<String, Long> restored = Map.of();

    private boolean isStopped;

    BankArchive(SimBank bank) {
        this.bank = bank;
    }

    static ClusterExport export(StoreProcess process) {
        return new ClusterExport(process.node.wholeState(), process.node::group, process);
    }

    /// Ends the archive, and returns a complete backup.
    @Nullable Backup stop() {
        isStopped = true;
        return backup;
    }

    /// Follows one sequence of changes, until some are lost.
    void follow(StoreProcess process) {
        ClusterExport export = export(process);
        ChangeFollower follower =
                new ChangeFollower(export, bank.random.pick(List.of(2_000, 1 << 20, 1 << 20)));
        Backup base = null;
        while (!isStopped) {
            try {
                ChangeFollower.Round round = follower.round();
                if (base != null) {
                    replay(base, round);
                }
                if (round.isLast()) {
                    bank.count("full recordings");
                    break;
                }
                if (round.mayPrecedeBackup() && (base == null || bank.random.chance(0.1))) {
                    base = backUp(export);
                }
            } catch (WholeState.Failed failed) {
                bank.cluster.event("the archive waits: " + failed.getMessage());
            }
            process.sleep(bank.random.nextLong(60_000_000));
        }
        follower.end();
    }

    private void replay(Backup base, ChangeFollower.Round round) {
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
