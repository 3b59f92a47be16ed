package dev.quorate.entities;

import dev.quorate.entity.Tasks;
import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.entities.HostedEntities;
import dev.quorate.internal.entities.TestedValues;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Checks a program against all values of a backup, one vShard at a time (rule V5).
final class BackupCheck {
    private static final int FAILURES_MAX = 100;

    private BackupCheck() {}

    /// See [EntityTester#checkBackup].
    static void run(Path directory, Keyring keys, Entities program, Tasks tasks)
            throws IOException {
        StoredBackup backup =
                new BackupCatalog(new DirectoryStore(directory), keys)
                        .required()
                        .getLast()
                        .backup();
        StoredBackup.Content content = backup.listed();
        BackupManifest manifest = backup.manifest(content);
        if (!manifest.formats().contains(ExportRequest.ENTITIES)) {
            throw new IllegalArgumentException(backup + " is no backup of entities");
        }
        try (HostedEntities host = program.inMemory()) {
            TestedLog.refuse(new ProgramSchemas(host).refusalOfBackup(manifest.shapes()));
        }
        List<String> failures = new ArrayList<>();
        for (VShardId vshard : VShardId.all()) {
            Iterator<Bytes> pieces = backup.pieces(content, vshard);
            if (pieces.hasNext() && failures.size() < FAILURES_MAX) {
                try (HostedEntities host = program.inMemory()) {
                    host.register(tasks);
                    TestedLog log = new TestedLog(host, content.stampMicros());
                    pieces.forEachRemaining(
                            piece -> log.apply(log.machine.loading(piece, List.of())));
                    new TestedValues(log.machine).check(failures::add);
                }
            }
        }
        TestedLog.refuse(ProgramSchemas.sentence("the backup has", failures));
    }
}
