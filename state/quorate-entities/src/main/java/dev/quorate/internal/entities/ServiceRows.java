package dev.quorate.internal.entities;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.rows.fetch.FetchedRows;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.service.DetachedKey;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Converts the keys in a backup of services to the rows of their adapters. It runs on the node
/// that restores, so a state that does not load ends the restore, and stops no replica.
final class ServiceRows {
    private ServiceRows() {}

    static Bytes of(Bytes piece, Map<String, EntityType> types) {
        BytesWriter rows = new BytesWriter();
        for (DetachedKey.Saved saved : DetachedKey.in(piece)) {
            try {
                EntityChecks.requireKey(saved.key(), "the key");
                EntityType type = Objects.requireNonNull(types.get(saved.service()));
                DetachedKey key = type.value().decode(saved.state());
                long timerMicros =
                        Math.max(
                                0,
                                key.state(Objects.requireNonNull(type.adapted())).wakeAtMicros());
                EntityHead head =
                        new EntityHead(
                                timerMicros,
                                type.version(),
                                List.of(),
                                type.value().encodeVerified(key));
                new RowChange(
                                0,
                                Rows.suffix(
                                        FetchedRows.ROWS.entity(
                                                EntityName.of(type.name(), saved.key()))),
                                head.encode())
                        .writeRow(rows);
            } catch (RuntimeException failure) {
                throw new BackupFailed(
                        "the key %s of service %s cannot become an entity: %s"
                                .formatted(
                                        PrintableText.line(saved.key()),
                                        saved.service(),
                                        failure.getMessage()),
                        failure);
            }
        }
        return rows.finish();
    }
}
