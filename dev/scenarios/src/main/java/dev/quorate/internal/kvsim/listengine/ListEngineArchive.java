package dev.quorate.internal.kvsim.listengine;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backup.SavedMetadata;
import dev.quorate.internal.backups.export.ChangeSource;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks every backup of a [ListEngine], and every moment that its archive could restore.
public final class ListEngineArchive extends SimArchive {
    /// A row's key follows its kind and vShard.
    private static final int KEY_AT = 3;

    private static final List<Long> RESTORED = List.of(5L, 10L);

    private final ListEngineClients clients;
    private final Map<VShardId, Map<Bytes, Bytes>> rows = new TreeMap<>();

    public ListEngineArchive(ListEngineClients clients) {
        super(clients.run, /* isCalm= */ false);
        this.clients = clients;
    }

    /// Restores a backup whose catalog has a checkpoint into the empty cluster, under faults.
    public void restoreFirst() {
        List<List<Bytes>> pieces = new ArrayList<>();
        for (VShardId vshard : StoreDraws.VSHARDS) {
            BytesWriter piece = new BytesWriter();
            Bytes row =
                    new Rows(GroupId.METADATA, 0).dataFrom(vshard.value(), Bytes.utf8("list 0"));
            new RowChange(0, Rows.suffix(row), ListEngine.text(RESTORED)).writeRow(piece);
            pieces.add(List.of(piece.finish()));
        }
        SavedMetadata none = SavedMetadata.NONE;
        Bytes catalog =
                MetadataCodec.encode(new CatalogEntry.Checkpoint(0, ListEngine.text(RESTORED)));
        List<String> formats =
                ((ShardedStateMachine) clients.run.create(new GroupId(1))).backupFormats();
        restore(
                clients.run,
                new Backup(
                        pieces,
                        1,
                        new BackupManifest(
                                formats,
                                List.of(),
                                List.of(),
                                new SavedMetadata(
                                        List.of(catalog),
                                        none.settings(),
                                        none.sequences(),
                                        none.floors()))));
        clients.run.settle();
        clients.restored(RESTORED, new ClusterRest(clients.run).view().index());
        clients.run.count("restores");
    }

    @Override
    public void backedUp(Backup taken) {
        rows.clear();
        for (Bytes piece : taken.pieces().stream().flatMap(List::stream).toList()) {
            for (BytesReader in = new BytesReader(piece); in.hasMore(); ) {
                store(new RowChange(0, in.bytes(), in.u8() == 0 ? null : in.bytes()));
            }
        }
        var _ = numbers();
    }

    @Override
    public void replay(Backup from, ChangeSource.Round round) {
        long micros = 0;
        for (RowChange change : round.changes()) {
            if (change.micros() > Math.max(micros, from.stampMicros())) {
                var _ = numbers();
                clients.run.count("moments");
            }
            micros = change.micros();
            store(change);
        }
    }

    private void store(RowChange change) {
        rows.computeIfAbsent(change.vshard(), _ -> new HashMap<>())
                .compute(
                        change.row().slice(KEY_AT, change.row().length()),
                        (_, _) -> change.value());
    }

    private List<List<Long>> numbers() {
        return StoreDraws.VSHARDS.stream()
                .map(vshard -> ListEngine.numbersIn(rows.getOrDefault(vshard, Map.of())))
                .toList();
    }

    /// Checks that the last backup and its changes give the final numbers.
    public void requireWhole(List<List<Long>> expected) {
        if (!numbers().equals(expected)) {
            throw clients.run.cluster.unsafe(
                    "the archive gives " + numbers() + " instead of " + expected);
        }
        clients.run.count("whole archives");
    }
}
