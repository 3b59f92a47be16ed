package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.export.ArchiveClient;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.backups.objects.Compression;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.ClusterId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the files of a backup into a draft. A file that is equal to one of an earlier backup
/// becomes a link to it, where the store has links. So each backup is self-contained, and any of
/// them may be deleted. Several vShards may be written at a time.
public final class BackupFiles {
    private static final Logger LOG = LoggerFactory.getLogger(BackupFiles.class);

    private final BackupDrafts.Draft draft;
    private final Keyring keys;
    private final Map<String, String> sums = new ConcurrentSkipListMap<>();
    private final AtomicLong newBytes = new AtomicLong();
    private @Nullable Earlier earlier;
    private long markMicros;

    /// @param names of its files, by checksum
    private record Earlier(
            StoredBackup backup, StoredBackup.Content content, Map<String, String> names) {}

    /// Begins the files of a backup.
    public BackupFiles(BackupDrafts.Draft draft, Keyring keys) {
        this.draft = draft;
        this.keys = keys;
    }

    /// Links to the files of a backup, if it has the same key.
    ///
    /// @return whether it will
    public boolean reuse(StoredBackup backup) {
        try {
            if (backup.described().keyId().equals(keys.id())) {
                StoredBackup.Content content = backup.listed();
                Map<String, String> names = new HashMap<>();
                content.files().forEach((name, sum) -> names.put(sum, name));
                earlier = new Earlier(backup, content, names);
            }
        } catch (IOException | BackupFailed damaged) {
            LOG.warn(
                    "Taking a full backup, because {} is damaged: {}",
                    backup,
                    damaged.getMessage());
        }
        return earlier != null;
    }

    /// Ties the backup to the archive's history, right after its cut (rule A9).
    public void mark(ClusterExport.Cut cut, ArchiveClient groups) {
        markMicros = groups.mark(cut.number());
    }

    /// Writes a vShard; no file is written for one without data.
    ///
    /// @param pages of its export
    public void write(VShardId vshard, Iterator<Bytes> pages) throws IOException {
        RowFiles divided =
                new RowFiles(
                        new RowFiles.Output() {
                            private BytesWriter file = new BytesWriter();
                            private int count;

                            @Override
                            public void add(Bytes piece) {
                                file.bytes(piece);
                            }

                            @Override
                            public void end() throws IOException {
                                writeRows(StoredBackup.rowFile(vshard, count++), file.finish());
                                file = new BytesWriter();
                            }
                        });
        while (pages.hasNext()) {
            divided.add(pages.next());
        }
        divided.end();
    }

    private void writeRows(String name, Bytes rows) throws IOException {
        Bytes content = Compression.compress(rows);
        String sum = StoredBackup.sumOf(content);
        if (link(name, sum)) {
            sums.put(name, sum);
        } else {
            write(name, sum, content);
            newBytes.addAndGet(content.length());
        }
    }

    /// Links to an earlier file, after a check that it is not damaged.
    private boolean link(String name, String sum) {
        Earlier from = earlier;
        String same = from == null ? null : from.names().get(sum);
        if (from == null || same == null) {
            return false;
        }
        try {
            var _ = from.backup().read(from.content(), same);
            return draft.link(name, from.backup(), same);
        } catch (IOException | BackupFailed _) {
            return false;
        }
    }

    private void write(String name, String sum, Bytes content) throws IOException {
        draft.write(name, keys.encrypt(sum, content));
        sums.put(name, sum);
    }

    /// Writes the users.
    public void write(SavedUsers users) throws IOException {
        Bytes content = users.encode();
        write(StoredBackup.USERS, StoredBackup.sumOf(content), content);
    }

    /// Size of the rows that are not links to earlier ones.
    public long newBytes() {
        return newBytes.get();
    }

    /// Completes the backup, after all vShards of the cut were written.
    ///
    /// @param changes see [BackupDescription#changes]
    public StoredBackup publish(ClusterExport.Cut cut, ClusterId cluster, String changes)
            throws IOException {
        BackupManifest manifest = cut.manifest();
        Bytes encoded = manifest.encode();
        write(StoredBackup.MANIFEST, StoredBackup.sumOf(encoded), encoded);
        StringBuilder lines = new StringBuilder();
        sums.forEach((name, sum) -> lines.append(sum).append("  ").append(name).append('\n'));
        Bytes list = Bytes.utf8(lines.toString());
        BackupDescription description =
                new BackupDescription(
                        BackupDescription.FORMAT,
                        HexFormat.of().toHexDigits(cut.number()),
                        cluster.toString(),
                        cut.keysRead(),
                        cut.stampMicros(),
                        changes,
                        keys.id().isEmpty() ? StoredBackup.sumOf(list) : "",
                        keys.id(),
                        /* hasChecksum= */ true,
                        markMicros,
                        cut.groupMicros());
        draft.write(StoredBackup.SUMS, keys.encrypt(description.checksum(), list));
        return new StoredBackup(draft.publish(description.encode()), keys);
    }
}
