package dev.quorate.internal.backups.feed;

import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedBytes;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedTransaction;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.SegmentReader;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads all transactions after a position, first those of its backup. Blocks; one thread owns it
/// at a time.
final class FeedCursor {
    /// Of a piece of a snapshot, or of a divided transaction.
    private final int pieceBytes;

    /// A file of a backup or a part of a segment, and the keys of its collections.
    private static final long SNAPSHOT_HELD_BYTES = 16 << 20;

    /// Memory of a change or an element beside its bytes.
    private static final int ITEM_BYTES = 128;

    private final BackupCatalog catalog;
    private final ChangeDecoder decoder;
    private final SegmentReader segments;
    private FeedPosition position;
    private @Nullable FeedSnapshot snapshot;

    /// What is left of a vShard of the snapshot, or of a divided transaction.
    private @Nullable Iterator<FeedChange> keys;

    /// What is left of the last segment, and that segment without it while its overflow follows.
    private List<RowChange> rows = List.of();

    private @Nullable ArchiveSegment overflowing;
    private long rowBytes;
    private boolean needsPredecessor;
    private boolean lacksPredecessor;
    private boolean isUndone;

    FeedCursor(
            BackupCatalog catalog, ChangeDecoder decoder, FeedPosition position, int pieceBytes) {
        this.catalog = catalog;
        this.decoder = decoder;
        this.position = position;
        this.pieceBytes = pieceBytes;
        needsPredecessor = !position.isInSnapshot();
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
    /// @param headMicros the archive is known to end no later
    /// @throws ChangesGoneException if the archive does not have it
    @Nullable FeedTransaction next(long headMicros) throws IOException {
        if (!position.backup().isEmpty() && snapshot == null) {
            snapshot = new FeedSnapshot(catalog, position.backup());
        }
        if (position.isInSnapshot()) {
            return nextKeys(Objects.requireNonNull(snapshot));
        }
        try {
            if (rows.isEmpty() && overflowing == null && !readSegment(headMicros)) {
                return null;
            }
            return rows.isEmpty() && overflowing != null ? nextPiece(overflowing) : nextWhole();
        } catch (SegmentReader.Missing missing) {
            throw gone(
                    switch (missing.kind()) {
                        case GAP -> missing.getMessage() + ", or have left the retention";
                        case DELETED ->
                                "the changes after "
                                        + instant(position.micros())
                                        + " have left the retention, or their file is lost";
                        case FOREIGN, UNRELATED -> String.valueOf(missing.getMessage());
                    });
        } catch (Keyring.WrongKey missing) {
            throw missing;
        } catch (BackupFailed damaged) {
            throw gone(
                    damaged.getMessage()
                            + ". Run `quorate backup` there, unless a later one exists");
        }
    }

    private boolean readSegment(long headMicros) throws IOException {
        if (segments.history() != 0 && segments.micros() >= headMicros) {
            return false;
        }
        if (needsPredecessor) {
            isUndone = position.lastChange() != 0 && segments.lacksChangeAt(position.lastChange());
            boolean isOfSegments = position.history() != 0 && position.backup().isEmpty();
            lacksPredecessor = !segments.readPredecessor() && isOfSegments;
            needsPredecessor = false;
        }
        ArchiveSegment segment = segments.next();
        if (segments.history() != 0
                && position.history() != 0
                && segments.history() != position.history()) { // A7
            throw gone(
                    "the position is of another history: of another cluster, or of this one before"
                            + " its data was replaced");
        }
        if (lacksPredecessor) { // A7
            throw gone(
                    "the changes up to "
                            + instant(position.micros())
                            + " have left the retention, or their file is lost or damaged");
        }
        if (isUndone) { // A7
            throw gone(
                    "the change of "
                            + instant(position.lastChange())
                            + " was undone: the cluster and its archive have returned to an earlier"
                            + " state");
        }
        if (segments.history() != 0) {
            position = position.in(segments.history());
        }
        if (segment != null) {
            rows = List.copyOf(segment.changes());
            rowBytes = rows.stream().mapToLong(row -> ITEM_BYTES + row.bytes()).sum();
            overflowing = segment.overflow().parts() == 0 ? null : segment.outline();
        }
        return segment != null;
    }

    private FeedTransaction nextWhole() {
        long micros = rows.isEmpty() ? segments.micros() : rows.getFirst().micros();
        int count = 0;
        while (count < rows.size() && rows.get(count).micros() == micros) {
            count++;
        }
        // a segment of another writer may have as a whole what the reader has a part of
        List<FeedChange> changes = decoder.changes(wanted(rows.subList(0, count)));
        rows = count == rows.size() ? List.of() : rows.subList(count, rows.size());
        rowBytes = rows.isEmpty() ? 0 : rowBytes;
        position = count == 0 ? position : position.afterChange(micros);
        advance(rows.isEmpty() && overflowing == null ? segments.micros() : micros, 0);
        return new FeedTransaction(
                position.toString(), instant(micros), /* isSnapshot= */ false, changes);
    }

    private FeedTransaction nextPiece(ArchiveSegment segment) {
        long micros = segment.header().untilMicros();
        long taken = position.micros() == micros - 1 ? position.taken() : 0;
        Iterable<List<RowChange>> parts =
                () ->
                        IntStream.range(0, segment.overflow().parts())
                                .mapToObj(number -> wanted(read(segment, number)))
                                .iterator();
        List<FeedChange> changes = take(() -> decoder.divided(parts), taken);
        position = position.afterChange(micros);
        if (keys == null) {
            overflowing = null;
            advance(micros, 0);
        } else {
            advance(micros - 1, taken + changes.size());
        }
        return new FeedTransaction(
                position.toString(), instant(micros), /* isSnapshot= */ false, changes);
    }

    private List<RowChange> read(ArchiveSegment segment, int part) {
        try {
            return catalog.segments().parts().read(segment, part);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private List<RowChange> wanted(List<RowChange> changes) {
        return snapshot == null ? changes : snapshot.later(changes);
    }

    private void advance(long micros, long taken) {
        position = position.at(micros, taken);
        if (snapshot != null && micros >= snapshot.stampMicros()) {
            position = position.withoutBackup();
            snapshot = null;
        }
    }

    /// The next piece of some changes; `keys` is null after the last.
    private List<FeedChange> take(Supplier<Iterator<FeedChange>> all, long taken) {
        Iterator<FeedChange> left = keys;
        if (left == null) {
            left = all.get();
            for (long i = 0; i < taken && left.hasNext(); i++) {
                left.next();
            }
        }
        List<FeedChange> changes = new ArrayList<>();
        for (long bytes = 0; bytes < pieceBytes && left.hasNext(); ) {
            changes.add(left.next());
            bytes += bytesOf(List.of(changes.getLast()));
        }
        keys = left.hasNext() ? left : null;
        return changes;
    }

    static ChangesGoneException gone(String cause) {
        return new ChangesGoneException(
                cause
                        + ". The reader must discard its state, and begin again at the position"
                        + " `all`");
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    private FeedTransaction nextKeys(FeedSnapshot from) throws IOException {
        List<FeedChange> changes;
        try {
            changes =
                    take(
                            () -> decoder.keys(from.pieces(new VShardId(position.vshard()))),
                            position.count());
        } catch (BackupFailed damaged) {
            throw from.explain(damaged);
        }
        position =
                keys == null
                        ? position.inSnapshot(position.vshard() + 1, 0)
                        : position.inSnapshot(position.vshard(), position.count() + changes.size());
        if (!position.isInSnapshot() && !from.isExact()) {
            position = position.withoutBackup();
            snapshot = null;
        }
        return new FeedTransaction(
                position.toString(), instant(from.stampMicros()), /* isSnapshot= */ true, changes);
    }
}
