package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The backups in a directory or bucket. It keeps the descriptions that it has read, so that a
/// later listing costs one request. Thread-safe.
public final class BackupCatalog {
    /// Names of backups sort by time.
    public static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private static final Pattern NAMED = Pattern.compile("\\d{8}-\\d{6}");

    /// Begins the name of a backup that is being written in a directory.
    public static final String UNFINISHED = ".unfinished-";

    private final ObjectStore root;
    private final Keyring keys;
    private final Map<String, Entry> known;

    /// A complete backup.
    ///
    /// @param description null if it is damaged
    /// @param name of its folder; empty if the location is that folder
    public record Entry(StoredBackup backup, @Nullable BackupDescription description, String name) {
        /// Whether it has the name that it was given. The retention deletes no other.
        boolean hasOwnName() {
            return isName(name);
        }

        /// Orders by content (rule B3). Only the name tells how old a damaged description is.
        private long orderMicros() {
            if (description != null || !hasOwnName()) {
                return stampMicros();
            }
            try {
                return ChronoUnit.MICROS.between(
                        Instant.EPOCH, Instant.from(NAME.parse(name)).plusSeconds(1));
            } catch (DateTimeException _) {
                return 0;
            }
        }

        /// See [BackupDescription#position].
        public OptionalLong position() {
            return description == null ? OptionalLong.empty() : description.position();
        }

        /// Log time of its last write; 0 if that is not known.
        public long stampMicros() {
            return description == null ? 0 : description.stampMicros();
        }
    }

    /// Creates the catalog; reads nothing.
    public BackupCatalog(ObjectStore root, Keyring keys) {
        this(root, keys, new ConcurrentHashMap<>());
    }

    private BackupCatalog(ObjectStore root, Keyring keys, Map<String, Entry> known) {
        this.root = root;
        this.keys = keys;
        this.known = known;
    }

    /// Opens a location with the present content of its key file.
    public static BackupCatalog at(TargetAddress address) throws IOException {
        return new BackupCatalog(address.open(), address.keys());
    }

    /// The same catalog with other keys.
    public BackupCatalog with(Keyring others) {
        return new BackupCatalog(root, others, known);
    }

    /// The same location through another store.
    public BackupCatalog through(UnaryOperator<ObjectStore> wrapper) {
        return new BackupCatalog(wrapper.apply(root), keys);
    }

    public ObjectStore root() {
        return root;
    }

    public Keyring keys() {
        return keys;
    }

    /// The segments beside these backups.
    public SegmentFolder segments() {
        return new SegmentFolder(root, keys);
    }

    /// Whether the location is that of one backup.
    public boolean isBackup() throws IOException {
        return entryOf(root) != null;
    }

    /// All complete backups, the latest last; if the location is a backup itself, only that.
    public List<Entry> all() throws IOException {
        List<ObjectStore.Listed> listing = root.list();
        if (listing.stream().anyMatch(one -> one.name().equals(BackupDescription.FILE))) {
            Entry own = entryOf(root);
            return own == null ? List.of() : List.of(own);
        }
        Map<String, Entry> found = new LinkedHashMap<>();
        for (ObjectStore.Listed one : listing) {
            if (one.isFolder()
                    && !one.name().startsWith(UNFINISHED)
                    && !one.name().equals(SegmentFolder.NAME)) {
                Entry entry =
                        known.containsKey(one.name())
                                ? known.get(one.name())
                                : entryOf(root.folder(one.name()));
                if (entry != null) {
                    found.put(
                            one.name(),
                            new Entry(
                                    new StoredBackup(entry.backup().files(), keys),
                                    entry.description(),
                                    one.name()));
                }
            }
        }
        known.keySet().retainAll(found.keySet());
        found.forEach((name, entry) -> {
            if (entry.description() != null) {
                known.put(name, entry);
            }
        });
        return found.values().stream()
                .sorted(Comparator.comparingLong(Entry::orderMicros))
                .toList();
    }

    private @Nullable Entry entryOf(ObjectStore folder) throws IOException {
        Bytes content;
        try {
            content = folder.read(BackupDescription.FILE);
        } catch (AccessDeniedException _) {
            return null; // such as lost+found
        }
        if (content == null || content.equals(ObjectDrafts.ABANDONED)) {
            return null;
        }
        StoredBackup backup = new StoredBackup(folder, keys);
        try {
            return new Entry(backup, BackupDescription.decode(content, ""), "");
        } catch (BackupFailed _) {
            return new Entry(backup, null, "");
        }
    }

    /// Like [#all].
    ///
    /// @throws BackupFailed if there are none
    public List<Entry> required() throws IOException {
        List<Entry> found = all();
        if (found.isEmpty()) {
            throw StoredBackup.none(root);
        }
        return found;
    }

    /// The latest backup with an intact description; null if there is none.
    public @Nullable Entry latest() throws IOException {
        return all().reversed().stream()
                .filter(one -> one.description() != null)
                .findFirst()
                .orElse(null);
    }

    static boolean isName(String name) {
        return NAMED.matcher(name).matches();
    }

    /// The folders with the name of a backup, in order.
    List<String> names() throws IOException {
        return root.list().stream()
                .filter(one -> one.isFolder() && isName(one.name()))
                .map(ObjectStore.Listed::name)
                .toList();
    }

    /// Folders with the name and some files of a backup, but without its description.
    public List<ObjectStore> incomplete() throws IOException {
        List<ObjectStore> found = new ArrayList<>();
        for (String name : names()) {
            if (!known.containsKey(name)
                    && entryOf(root.folder(name)) == null
                    && isOfBackup(root.folder(name).list())) {
                found.add(root.folder(name));
            }
        }
        return found;
    }

    /// The retention leaves a folder with the files of others.
    private static boolean isOfBackup(List<ObjectStore.Listed> files) {
        return files.isEmpty()
                || files.stream().anyMatch(file -> StoredBackup.isOwnFile(file.name()));
    }

    /// The latest backup of each cluster, the latest of all last.
    private SequencedMap<String, Entry> clusters() throws IOException {
        SequencedMap<String, Entry> latest = new LinkedHashMap<>();
        for (Entry one : all()) {
            if (one.description() != null) {
                latest.putLast(one.description().cluster(), one);
            }
        }
        return latest;
    }

    /// Checks that a cluster may add backups and changes.
    ///
    /// @throws BackupFailed if the location is a backup, or its latest backup is of another
    ///   cluster, or is encrypted and there is no key
    public void requireTarget(ClusterId cluster) throws IOException {
        if (isBackup()) {
            throw new BackupFailed(
                    root + " is a backup itself: name the directory that contains it");
        }
        Entry latest = latest();
        BackupDescription last = latest == null ? null : latest.description();
        if (last != null && !last.cluster().equals(cluster.toString())) {
            throw new BackupFailed(
                    ("%s has backups of another cluster, %s; this one is %s. Name a new directory,"
                         + " or move these backups away. A restored cluster is a new cluster, too.")
                            .formatted(root, last.cluster(), cluster));
        }
        if (last != null && !last.keyId().isEmpty() && keys.id().isEmpty()) {
            throw new BackupFailed(
                    "the backups in %s are encrypted: name a key with --key-file, or another directory"
                            .formatted(root));
        }
    }

    /// Checks that "the latest backup" is unambiguous.
    ///
    /// @throws BackupFailed if there are backups of several clusters
    public void requireOneCluster() throws IOException {
        List<String> latest = new ArrayList<>();
        clusters().forEach((cluster, one) -> latest.add(one.backup() + " of cluster " + cluster));
        if (latest.size() > 1) {
            throw new BackupFailed(
                    "%s has backups of several clusters: name one backup, such as %s"
                            .formatted(root, String.join(", or ", latest)));
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
