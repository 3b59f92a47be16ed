package dev.quorate.node.changes;

import dev.quorate.backup.RowChange;
import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedBytes;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedTransaction;
import dev.quorate.node.archive.ArchiveSegment;
import dev.quorate.node.archive.BackupCatalog;
import dev.quorate.node.archive.SegmentReader;
import dev.quorate.node.archive.StoredBackup;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.objects.Keyring;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads all transactions after a position, first those of its backup. Blocks; one thread owns it
/// at a time.
final class FeedCursor {
    private static final int SNAPSHOT_BYTES = 256 << 10;

    /// A file of a backup, and the keys of a vShard's collections.
    private static final long SNAPSHOT_HELD_BYTES = 16 << 20;

    /// Memory of a change or an element beside its bytes.
    private static final int ITEM_BYTES = 128;

    private final BackupCatalog catalog;
    private final ChangeDecoder decoder;
    private final SegmentReader segments;
    private FeedPosition position;
    private @Nullable Snapshot snapshot;
    private @Nullable Iterator<FeedChange> keys;

    /// What is left of the last segment.
    private List<RowChange> rows = List.of();

    private long rowBytes;

    private record Snapshot(StoredBackup backup, StoredBackup.Content content) {}

    FeedCursor(BackupCatalog catalog, ChangeDecoder decoder, FeedPosition position) {
        this.catalog = catalog;
        this.decoder = decoder;
        this.position = position;
        segments =
                new SegmentReader(catalog.segments(), position.micros(), /* mayBePlain= */ false);
    }

    FeedPosition position() {
        return position;
    }

    /// Approximately.
    long heldBytes() {
        return keys == null ? rowBytes : SNAPSHOT_HELD_BYTES;
    }

    /// Approximate memory of some changes.
    static long bytesOf(List<FeedChange> changes) {
        long bytes = 0;
        for (FeedChange change : changes) {
            bytes +=
                    ITEM_BYTES
                            + change.key().length()
                            + (change.value() == null ? 0 : change.value().length());
            for (FeedChange.Part part : change.parts()) {
                for (FeedChange.Element element : part.elements()) {
                    bytes +=
                            ITEM_BYTES
                                    + element.name().length()
                                    + element.values().stream().mapToLong(FeedBytes::length).sum();
                }
            }
        }
        return bytes;
    }

    /// The next transaction, which may have no changes; null while there is none.
    ///
    /// @throws ChangesGoneException if the archive does not have it
    @Nullable FeedTransaction next() throws IOException {
        if (!position.backup().isEmpty()) {
            return nextKeys();
        }
        if (rows.isEmpty() && !readSegment()) {
            return null;
        }
        long micros = rows.isEmpty() ? segments.micros() : rows.getFirst().micros();
        int count = 0;
        while (count < rows.size() && rows.get(count).micros() == micros) {
            count++;
        }
        List<FeedChange> changes = decoder.changes(rows.subList(0, count));
        rows = count == rows.size() ? List.of() : rows.subList(count, rows.size());
        rowBytes = rows.isEmpty() ? 0 : rowBytes;
        position = FeedPosition.after(rows.isEmpty() ? segments.micros() : micros);
        return new FeedTransaction(
                position.toString(), instant(micros), /* isSnapshot= */ false, changes);
    }

    private boolean readSegment() throws IOException {
        try {
            ArchiveSegment segment = segments.next();
            rows = segment == null ? List.of() : List.copyOf(segment.changes());
            rowBytes = rows.stream().mapToLong(row -> ITEM_BYTES + row.bytes()).sum();
            return segment != null;
        } catch (SegmentReader.Missing missing) {
            throw gone(
                    missing.isGap()
                            ? missing.getMessage() + ", or have left the retention"
                            : "the changes after "
                                    + instant(position.micros())
                                    + " have left the retention");
        } catch (Keyring.WrongKey missing) {
            throw missing;
        } catch (BackupFailed damaged) {
            throw gone(
                    damaged.getMessage()
                            + ". Run `quorate backup` there, unless a later one exists");
        }
    }

    private static ChangesGoneException gone(String cause) {
        return new ChangesGoneException(
                cause
                        + ". The reader must discard its state, and begin again at the position"
                        + " `all`");
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    private FeedTransaction nextKeys() throws IOException {
        try {
            return nextKeys(snapshot == null ? open() : snapshot);
        } catch (BackupFailed damaged) {
            var _ = find(); // the retention may have deleted it
            throw damaged;
        }
    }

    private StoredBackup find() throws IOException {
        for (BackupCatalog.Entry one : new BackupCatalog(catalog.root(), catalog.keys()).all()) {
            if (one.description() != null && one.description().id().equals(position.backup())) {
                return one.backup();
            }
        }
        throw gone("the backup with the present keys has left the retention");
    }

    private Snapshot open() throws IOException {
        StoredBackup backup = find();
        snapshot = new Snapshot(backup, backup.listed());
        if (!snapshot.content().encrypted() && !catalog.keys().id().isEmpty()) {
            throw gone("the backup with the present keys is not encrypted, as the archive is");
        }
        return snapshot;
    }

    private FeedTransaction nextKeys(Snapshot from) {
        Iterator<FeedChange> left = keys;
        if (left == null) {
            VShardId vshard = new VShardId(position.vshard());
            left = decoder.keys(() -> from.backup().pieces(from.content(), vshard));
            for (long i = 0; i < position.count() && left.hasNext(); i++) {
                left.next();
            }
        }
        List<FeedChange> changes = new ArrayList<>();
        for (long bytes = 0; bytes < SNAPSHOT_BYTES && left.hasNext(); ) {
            changes.add(left.next());
            bytes += bytesOf(List.of(changes.getLast()));
        }
        keys = left.hasNext() ? left : null;
        if (keys != null) {
            position =
                    new FeedPosition(
                            position.micros(),
                            position.backup(),
                            position.vshard(),
                            position.count() + changes.size());
        } else if (position.vshard() + 1 < VShardId.COUNT) {
            position =
                    new FeedPosition(
                            position.micros(), position.backup(), position.vshard() + 1, 0);
        } else {
            position = FeedPosition.after(position.micros());
            snapshot = null;
        }
        return new FeedTransaction(
                position.toString(),
                instant(from.content().stampMicros()),
                /* isSnapshot= */ true,
                changes);
    }
}
