package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Backups in a store without rename and locks. A backup is written under its final name. Its
/// writer and a node that finds it abandoned both try to create the description, so exactly one of
/// them decides whether it becomes complete.
public final class ObjectDrafts implements BackupDrafts {
    /// In place of the description of a backup that can never become complete.
    static final Bytes ABANDONED = Bytes.utf8("#This backup was abandoned.\n");

    /// The first object of a backup, which reserves its name.
    private static final String BEGUN = "begun";

    private static final long SECOND_MICROS = 1_000_000;

    private final BackupCatalog catalog;
    private final Scheduler scheduler;
    private final ArchiveTiming timing;

    /// Creates the drafts of a location.
    public ObjectDrafts(BackupCatalog catalog, Scheduler scheduler, ArchiveTiming timing) {
        this.catalog = catalog;
        this.scheduler = scheduler;
        this.timing = timing;
    }

    @Override
    public Draft begin() throws IOException {
        Bytes token = Bytes.utf8(scheduler.randomId() + "\n");
        List<String> names = catalog.names();
        long second = scheduler.wallMicros() / SECOND_MICROS;
        try {
            // after all others, also if the clock is behind theirs
            second =
                    names.isEmpty()
                            ? second
                            : Math.max(
                                    second,
                                    Instant.from(BackupCatalog.NAME.parse(names.getLast()))
                                                    .getEpochSecond()
                                            + 1);
        } catch (DateTimeException _) {
            // no backup has this name
        }
        while (true) {
            ObjectStore files =
                    catalog.root()
                            .folder(BackupCatalog.NAME.format(Instant.ofEpochSecond(second++)));
            if (files.create(BEGUN, token)) {
                return new Written(files);
            }
        }
    }

    private static final class Written implements Draft {
        private final ObjectStore files;
        private boolean mayBeComplete;
        private boolean isComplete;

        Written(ObjectStore files) {
            this.files = files;
        }

        @Override
        public void write(String name, Bytes content) throws IOException {
            if (!files.create(name, content)) {
                throw new BackupFailed("another process writes " + files + ": retry the backup");
            }
        }

        @Override
        public ObjectStore publish(Bytes description) throws IOException {
            mayBeComplete = true;
            // the mark of an abandoned backup is deleted after a while
            if (files.read(BEGUN) == null || !files.create(BackupDescription.FILE, description)) {
                throw new BackupFailed(
                        "another node has deleted "
                                + files
                                + ", because it made no progress: retry the backup");
            }
            isComplete = true;
            return files;
        }

        @Override
        public void close() throws IOException {
            try {
                if (!mayBeComplete) {
                    deleteContent(files);
                } else if (!isComplete) {
                    abandon(files);
                }
            } catch (ObjectStore.Refused _) {
                // the credentials cannot delete, but others must not wait for this backup
                var _ = files.create(BackupDescription.FILE, ABANDONED);
            }
        }
    }

    /// Deletes a backup, unless its writer has completed it meanwhile.
    static void abandon(ObjectStore files) throws IOException {
        if (files.create(BackupDescription.FILE, ABANDONED)) {
            deleteContent(files);
        }
    }

    private static void deleteContent(ObjectStore files) throws IOException {
        for (ObjectStore.Listed file : files.list()) {
            if (StoredBackup.isOwnFile(file.name())
                    && !file.name().equals(BackupDescription.FILE)
                    && !file.name().equals(BEGUN)) {
                files.delete(file.name());
            }
        }
        files.delete(BEGUN);
    }

    @Override
    public boolean links() {
        return false;
    }

    /// A folder that is no complete backup.
    private record Leftover(
            ObjectStore files, boolean isBegun, boolean isAbandoned, long silentMicros) {}

    private List<Leftover> leftovers() throws IOException {
        List<Leftover> found = new ArrayList<>();
        for (ObjectStore files : catalog.incomplete()) {
            long nowMicros = scheduler.wallMicros();
            List<ObjectStore.Listed> listing = files.list();
            if (listing.isEmpty()) {
                continue; // it was deleted meanwhile
            }
            found.add(
                    new Leftover(
                            files,
                            listing.stream().anyMatch(file -> file.name().equals(BEGUN)),
                            files.has(BackupDescription.FILE, ABANDONED),
                            nowMicros
                                    - listing.stream()
                                            .mapToLong(ObjectStore.Listed::modifiedMicros)
                                            .max()
                                            .orElse(nowMicros)));
        }
        return found;
    }

    @Override
    public boolean isWritten() throws IOException {
        return leftovers().stream()
                .anyMatch(one ->
                        one.isBegun()
                                && !one.isAbandoned()
                                && one.silentMicros() < timing.retryMicros());
    }

    @Override
    public boolean mayComplete() throws IOException {
        return leftovers().stream().anyMatch(one -> one.isBegun() && !one.isAbandoned());
    }

    /// The folders that no writer has created, such as partial copies.
    public List<ObjectStore> foreign() throws IOException {
        return leftovers().stream()
                .filter(one -> !one.isBegun() && !one.isAbandoned())
                .map(Leftover::files)
                .toList();
    }

    @Override
    public void deleteAbandoned() throws IOException {
        try {
            deleteLeftovers();
        } catch (ObjectStore.Refused _) {
            // with credentials that cannot delete, a lifecycle rule does that
        }
    }

    private static boolean isOwnFile(String path) {
        String[] parts = path.split("/", -1);
        return parts.length == 2
                && BackupCatalog.isName(parts[0])
                && StoredBackup.isOwnFile(parts[1]);
    }

    private void deleteLeftovers() throws IOException {
        for (Leftover one : leftovers()) {
            if (one.isAbandoned() && one.silentMicros() > timing.keptMicros()) {
                deleteContent(one.files());
                one.files().delete(BackupDescription.FILE);
            } else if (one.isBegun() && one.silentMicros() > timing.abandonedMicros()) {
                abandon(one.files());
            }
        }
        catalog.root()
                .abortWrites(
                        scheduler.wallMicros() - timing.abandonedMicros(), ObjectDrafts::isOwnFile);
    }

    @Override
    public void delete(StoredBackup backup) throws IOException {
        // first, so that the rest looks like an abandoned backup after a kill
        backup.files().delete(BackupDescription.FILE);
        deleteContent(backup.files());
    }
}
