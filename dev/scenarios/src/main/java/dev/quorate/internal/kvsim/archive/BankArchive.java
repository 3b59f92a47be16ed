package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.export.ChangeSource;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Checks the total of every backup of a bank, and of every moment that could be restored.
public final class BankArchive extends SimArchive {
    /// A row's key follows its kind and vShard.
    private static final int KEY_AT = 3;

    /// The last backup, with the changes since the round before it.
    private Map<String, Long> restored = Map.of();

    private final SimBank bank;

    public BankArchive(SimBank bank, boolean isCalm) {
        super(bank, isCalm);
        this.bank = bank;
    }

    public static Map<String, Long> balancesOf(Backup backup) {
        Map<String, Long> balances = new TreeMap<>();
        backup.pieces().stream().flatMap(List::stream).forEach(piece -> load(balances, piece));
        return balances;
    }

    /// Adds the accounts in a piece of a backup.
    static void load(Map<String, Long> balances, Bytes piece) {
        for (BytesReader in = new BytesReader(piece); in.hasMore(); ) {
            Bytes row = in.bytes();
            in.u8();
            store(balances, row, in.bytes());
        }
    }

    @Override
    public void backedUp(Backup taken) {
        restored = balancesOf(taken);
        bank.requireTotal("a backup", restored);
    }

    /// Checks that the last backup and its changes give the final balances.
    public void requireWhole(Map<String, Long> balances) {
        if (!restored.equals(balances)) {
            throw bank.cluster.unsafe("the archive gives " + restored + " instead of " + balances);
        }
        bank.count("whole archives");
    }

    @Override
    public void replay(Backup base, ChangeSource.Round round) {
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

    static void store(Map<String, Long> balances, Bytes row, Bytes value) {
        balances.put(
                row.toUtf8().substring(KEY_AT),
                Long.parseLong(Cell.decode(value).value().toUtf8()));
    }
}
