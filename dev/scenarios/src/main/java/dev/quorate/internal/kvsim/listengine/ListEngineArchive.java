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
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Checks every backup of a [ListEngine], and every moment that its archive could restore.
public final class ListEngineArchive extends SimArchive {
    /// A row's key follows its kind and vShard.
    private static final int KEY_AT = 3;

    private static final List<Long> RESTORED = List.of(5L, 10L);

    private final ListEngineClients clients;
    private final Map<VShardId, Map<Bytes, Bytes>> rows = new TreeMap<>();

    /// The first moment at which the archive has a write that requires a version of the catalog.
    private final Map<Long, Long> firstUseMicros = new TreeMap<>();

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
            if (change.value() != null && Rows.isData(change.row())) {
                for (long number : ListEngine.numbers(change.value())) {
                    firstUseMicros.merge(
                            clients.required.getOrDefault(number, 0L), micros, Math::min);
                }
            }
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
        requireCatalogs();
        clients.run.count("whole archives");
    }

    /// Checks that no restored moment has a write without the change of the catalog that it needs.
    private void requireCatalogs() {
        MetadataView view = new ClusterRest(clients.run).view();
        BackupManifest segment = BackupManifest.ofSegment(view, List.of(), new TreeMap<>());
        List<Bytes> first =
                segment.metadata().catalog().subList(0, segment.hasCheckpoint() ? 1 : 0);
        firstUseMicros.forEach((version, micros) -> {
            Bytes change =
                    MetadataCodec.encode(
                            new MetadataEntry.CatalogDdl(Bytes.utf8(version.toString())));
            if (version > RESTORED.getLast()
                    && !Objects.requireNonNull(segment.catalogAt(micros, first)).contains(change)) {
                throw clients.run.cluster.unsafe(
                        "a restore to %d has a write without version %d of the catalog"
                                .formatted(micros, version));
            }
        });
    }
}
