package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Compression;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the files of a backup: the rows of the vShards ([RowFiles]), their checksums as
/// `sha256sum` writes them, and the [BackupDescription]. Every file is checked when it is read.
/// Thread-safe.
///
/// @param keys for an encrypted backup
public record StoredBackup(ObjectStore files, Keyring keys) {
    static final String SUMS = "SHA256SUMS";
    static final String USERS = "users";
    static final String MANIFEST = "manifest";

    private static final Pattern OWN_FILE =
            Pattern.compile(
                    "vshard-\\d{4}-\\d{5,}|users|manifest|SHA256SUMS|backup\\.properties|begun");

    /// What is known of a complete backup.
    ///
    /// @param id random; names the backup
    /// @param stampMicros log time of its last write
    /// @param changes see [BackupDescription#changes]
    /// @param files checksum of each file's content, by name
    public record Content(
            String id,
            String cluster,
            long keys,
            long stampMicros,
            String changes,
            boolean encrypted,
            Map<String, String> files) {
        /// The log time of the last write, to the second.
        public Instant time() {
            return Instant.ofEpochSecond(stampMicros / 1_000_000);
        }
    }

    /// The name of a file with rows.
    static String rowFile(VShardId vshard, int number) {
        return String.format(Locale.ROOT, "vshard-%04d-%05d", vshard.value(), number);
    }

    /// Whether Quorate writes a file with this name into a backup.
    public static boolean isOwnFile(String name) {
        return OWN_FILE.matcher(name).matches();
    }

    static String sumOf(Bytes content) {
        return HexFormat.of().formatHex(Checksums.sha256(content).toByteArray());
    }

    static BackupFailed damaged(String file) {
        return new BackupFailed(file + " is missing or damaged: use another backup");
    }

    static BackupFailed none(ObjectStore folder) {
        return new BackupFailed(
                folder + " contains no complete backup: " + BackupDescription.FILE + " is missing");
    }

    /// Reads the description, for which no key is needed.
    ///
    /// @throws BackupFailed if there is none, or it is damaged
    public BackupDescription described() throws IOException {
        Bytes content = files.read(BackupDescription.FILE);
        if (content == null || content.equals(ObjectDrafts.ABANDONED)) {
            throw none(files);
        }
        return BackupDescription.decode(content, files.locate(BackupDescription.FILE));
    }

    /// Reads the description and the list of files.
    ///
    /// @throws BackupFailed if they are damaged, or the key is missing
    public Content listed() throws IOException {
        BackupDescription description = described();
        boolean isEncrypted = !description.keyId().isEmpty();
        keys.require(description.keyId(), files.toString());
        // the label authenticates the description, too
        Bytes list =
                isEncrypted
                        ? decrypted(SUMS, description.checksum())
                        : plain(SUMS, description.checksums());
        Map<String, String> sums = new TreeMap<>();
        for (String line : list.toUtf8().lines().toList()) {
            String[] parts = line.split("  ", 2);
            sums.put(parts[1], parts[0]);
        }
        if (sums.containsKey(USERS) && !description.hasChecksum()) {
            // only backups of earlier releases, which have no users, lack it
            throw damaged(files.locate(BackupDescription.FILE));
        }
        return new Content(
                description.id(),
                description.cluster(),
                description.keys(),
                description.stampMicros(),
                description.changes(),
                isEncrypted,
                Collections.unmodifiableMap(sums));
    }

    /// Like [#listed()], for a caller that has found this backup by its id: its folder may have
    /// been renamed since, and a later backup may have taken the name.
    public Content listed(String id) throws IOException {
        Content content = listed();
        if (!content.id().equals(id)) {
            throw new BackupFailed("the backup " + id + " is not in " + this + " any more");
        }
        return content;
    }

    /// Reads all files, and compares them with the checksums of the cut.
    ///
    /// @throws BackupFailed if the backup is incomplete or damaged, or the key is missing
    public Content verified() throws IOException {
        return verified(_ -> {});
    }

    /// Reads and verifies the whole backup, and reports its progress.
    ///
    /// @param progress receives the size of each file
    public Content verified(LongConsumer progress) throws IOException {
        Content content = listed();
        for (String name : content.files().keySet()) {
            progress.accept(read(content, name).length());
        }
        return content;
    }

    /// Whether it still has a description. The retention may delete a backup while it is read.
    public boolean exists() throws IOException {
        return files.read(BackupDescription.FILE) != null;
    }

    /// When it became complete, by the clock of the store.
    long completeMicros() throws IOException {
        String name = BackupDescription.FILE;
        for (ObjectStore.Listed file : files.list(name.substring(0, name.length() - 1), 1)) {
            return file.modifiedMicros();
        }
        throw new IOException(this + " was deleted meanwhile");
    }

    /// Whether all files exist, without reading them.
    public boolean isWhole() throws IOException {
        try {
            Set<String> missing = new TreeSet<>(listed().files().keySet());
            files.list().forEach(file -> missing.remove(file.name()));
            return missing.isEmpty();
        } catch (BackupFailed _) {
            return false;
        }
    }

    /// The content of a listed file.
    Bytes read(Content content, String name) throws IOException {
        String sum = Objects.requireNonNull(content.files().get(name));
        if (!content.encrypted()) {
            return plain(name, sum);
        }
        Bytes found = decrypted(name, sum);
        if (!sumOf(found).equals(sum)) {
            throw damaged(files.locate(name));
        }
        return found;
    }

    private Bytes plain(String name, String sum) throws IOException {
        Bytes stored = stored(name);
        if (!sumOf(stored).equals(sum)) {
            throw damaged(files.locate(name));
        }
        return stored;
    }

    private Bytes decrypted(String name, String label) throws IOException {
        return keys.decrypt(label, stored(name), files.locate(name));
    }

    private Bytes stored(String name) throws IOException {
        Bytes stored = files.read(name);
        if (stored == null) {
            throw damaged(files.locate(name));
        }
        return stored;
    }

    /// The manifest; that of the store for a backup without one.
    public BackupManifest manifest(Content content) throws IOException {
        return content.files().containsKey(MANIFEST)
                ? BackupManifest.decode(read(content, MANIFEST))
                : BackupManifest.OF_STORE;
    }

    /// What the backup holds, for messages. The keys of an application are not counted exactly.
    public String summary(Content content) throws IOException {
        return summary(manifest(content), content.keys());
    }

    /// A summary for a backup that is not read.
    public static String summary(BackupManifest manifest, long keys) {
        return manifest.isOfStore() ? keys + " keys" : "the data of an application";
    }

    /// The users; null if an earlier release wrote the backup without them.
    public @Nullable SavedUsers users(Content content) throws IOException {
        return content.files().containsKey(USERS) ? SavedUsers.decode(read(content, USERS)) : null;
    }

    /// The pieces of a vShard, with one file in memory at a time. Reading throws
    /// [UncheckedIOException] or [BackupFailed].
    public Iterator<Bytes> pieces(Content content, VShardId vshard) {
        return new Iterator<>() {
            private BytesReader file = new BytesReader(Bytes.EMPTY);
            private int number;

            @Override
            public boolean hasNext() {
                while (!file.hasMore() && content.files().containsKey(rowFile(vshard, number))) {
                    try {
                        file =
                                new BytesReader(
                                        Compression.expand(read(content, rowFile(vshard, number))));
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                    number++;
                }
                return file.hasMore();
            }

            @Override
            public Bytes next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return file.bytes();
            }
        };
    }

    @Override
    public String toString() {
        return files.toString();
    }
}
