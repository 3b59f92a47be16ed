package dev.quorate.internal.backups.feed;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/// The backup with which a reader begins. Blocks; one thread owns it at a time.
final class FeedSnapshot {
    private final BackupCatalog catalog;
    private final StoredBackup backup;
    private final BackupDescription description;
    private final StoredBackup.Content content;
    private final List<GroupId> owners;

    /// @throws ChangesGoneException if the location does not have it
    FeedSnapshot(BackupCatalog catalog, String id) throws IOException {
        this.catalog = catalog;
        BackupCatalog.Entry found = find(catalog, id);
        backup = found.backup();
        description = Objects.requireNonNull(found.description());
        try {
            content = backup.listed(id);
            owners =
                    description.groupMicros().isEmpty()
                            ? List.of()
                            : backup.manifest(content).owners();
        } catch (BackupFailed damaged) {
            throw explain(damaged);
        }
        if (!content.encrypted() && !catalog.keys().id().isEmpty()) {
            throw FeedCursor.gone(
                    "the backup with the present keys is not encrypted, as the archive is");
        }
    }

    private static BackupCatalog.Entry find(BackupCatalog catalog, String id) throws IOException {
        for (BackupCatalog.Entry one : new BackupCatalog(catalog.root(), catalog.keys()).all()) {
            if (one.description() != null && one.description().id().equals(id)) {
                return one;
            }
        }
        throw FeedCursor.gone("the backup with the present keys has left the retention");
    }

    /// The failure for a file that cannot be read.
    RuntimeException explain(BackupFailed damaged) throws IOException {
        if (damaged instanceof Keyring.WrongKey) {
            return damaged;
        }
        var _ = find(catalog, description.id()); // the retention may have deleted it
        return FeedCursor.gone(String.valueOf(damaged.getMessage()));
    }

    long stampMicros() {
        return description.stampMicros();
    }

    Iterable<Bytes> pieces(VShardId vshard) {
        return () -> backup.pieces(content, vshard);
    }

    /// Whether it says which changes it contains.
    boolean isExact() {
        return !owners.isEmpty();
    }

    /// The changes that it does not contain (rule A12). A repeated change could take a collection
    /// from its key, and the repeated rename that brings it back has no elements.
    List<RowChange> later(List<RowChange> changes) {
        return changes.stream()
                .filter(change ->
                        change.micros()
                                > description
                                        .groupMicros()
                                        .getOrDefault(owners.get(change.vshard().value()), 0L))
                .toList();
    }
}
