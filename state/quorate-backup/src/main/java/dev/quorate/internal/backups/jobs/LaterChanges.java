package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.archive.SegmentReader;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.olddata.ChangePosition;
import dev.quorate.internal.backups.olddata.ChangeReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the archived changes after a backup, to their end, a gap, or the first damage. Those of an
/// earlier cluster version continue in segments.
final class LaterChanges implements AutoCloseable {
    private final SegmentFolder folder;
    private final boolean isPlain;
    private final ArrayDeque<ChangeReader.Frame> frames = new ArrayDeque<>();
    private @Nullable ChangeReader files;
    private @Nullable SegmentReader segments;
    private @Nullable ChangePosition filesEnd;
    private @Nullable String damage;
    private boolean isUnrelated;
    private String gap = "";
    private @Nullable BackupManifest manifest;

    /// The segment whose parts follow, and the next of them.
    private @Nullable ArchiveSegment overflowing;

    private int part;
    private long untilMicros;

    private LaterChanges(StoredBackup backup, BackupDescription description) {
        folder = new SegmentFolder(backup.files().parent(), backup.keys());
        isPlain = description.keyId().isEmpty();
    }

    /// Opens the changes; null if none are archived beside the backup.
    static @Nullable LaterChanges after(
            StoredBackup backup, @Nullable BackupDescription description) throws IOException {
        if (description == null) {
            return null;
        }
        LaterChanges changes = new LaterChanges(backup, description);
        ChangePosition start = ChangePosition.of(description.changes());
        if (description.position().isPresent()) {
            changes.segments = SegmentReader.after(description, changes.folder);
        } else if (start != null
                && backup.files().parent() instanceof DirectoryStore(Path directory)
                && Files.exists(ChangePosition.directory(directory))) {
            changes.files = new ChangeReader(directory, start);
        } else {
            return null; // a backup is complete without the archive, and may have been copied alone
        }
        return changes;
    }

    /// Opens the changes for a backup that must have them.
    ///
    /// @throws BackupFailed if there are none
    static LaterChanges required(StoredBackup backup) throws IOException {
        LaterChanges changes = after(backup, backup.described());
        if (changes == null) {
            throw new BackupFailed("the changes after " + backup + " are not archived");
        }
        return changes;
    }

    /// The next frame; null at the end, after which it must not be called.
    ChangeReader.@Nullable Frame next() throws IOException {
        ChangeReader.Frame frame = files == null ? null : nextOfFiles(files);
        if (frame == null && frames.isEmpty() && segments != null) {
            readSegment(segments);
        }
        frame = frame == null ? frames.poll() : frame;
        untilMicros = Math.max(untilMicros, frame == null ? 0 : frame.untilMicros());
        return frame;
    }

    private ChangeReader.@Nullable Frame nextOfFiles(ChangeReader in) throws IOException {
        ChangeReader.Frame frame = in.next();
        filesEnd = in.position();
        if (frame == null) {
            damage = in.damage();
            close();
            segments =
                    damage == null && untilMicros > 0
                            ? new SegmentReader(folder, untilMicros, isPlain)
                            : null;
        }
        return frame;
    }

    private void readSegment(SegmentReader in) throws IOException {
        try {
            ArchiveSegment segment = overflowing;
            if (segment != null) {
                frames.add(new ChangeReader.Frame(folder.parts().read(segment, part++), 0, null));
            } else {
                segment = in.next();
                if (segment == null) {
                    return;
                }
                segment.users()
                        .forEach(users -> frames.add(new ChangeReader.Frame(List.of(), 0, users)));
                frames.add(new ChangeReader.Frame(segment.changes(), 0, null));
                part = 0;
                manifest = segment.manifest() == null ? manifest : segment.manifest();
            }
            overflowing = part < segment.overflow().parts() ? segment.outline() : null;
            if (overflowing == null) {
                frames.add(new ChangeReader.Frame(List.of(), segment.header().untilMicros(), null));
            }
        } catch (BackupFailed.Cancelled cancelled) {
            throw cancelled;
        } catch (SegmentReader.Missing missing) {
            damage = missing.isDamage() ? missing.getMessage() : null;
            isUnrelated = missing.kind() == SegmentReader.Missing.Kind.UNRELATED;
            gap = missing.isDamage() ? "" : String.valueOf(missing.getMessage());
        } catch (Keyring.WrongKey missing) {
            // after a backup without encryption, only the gap before another archive is encrypted
            damage = isPlain ? null : missing.getMessage();
            gap = isPlain ? "a later archive is encrypted, and has no backup" : "";
        } catch (BackupFailed damaged) {
            damage = damaged.getMessage();
        }
    }

    /// How far the changes are complete, in log time; 0 if there are none.
    ///
    /// @param enoughMicros reads no further than necessary to see that they reach this time
    long skipTo(long enoughMicros) throws IOException {
        while ((untilMicros < enoughMicros || !isConfirmed()) && next() != null) {
            // `next` counts the time
        }
        return isConfirmed() ? untilMicros : 0;
    }

    private boolean isConfirmed() {
        return segments == null || segments.isConfirmed();
    }

    /// The last manifest of the segments that were read; null if there is none, or it may be older
    /// than that of the backup.
    @Nullable BackupManifest manifest() {
        return isConfirmed() ? manifest : null;
    }

    /// Why [#next] has returned null although intact segments follow; empty if it has not.
    String gap() {
        return gap;
    }

    /// Whether the changes have shown that the backup is of another history.
    boolean isUnrelated() {
        return isUnrelated;
    }

    /// Whether what was read includes the start of another backup's files of changes.
    boolean hasReached(BackupDescription other) {
        ChangePosition start = ChangePosition.of(other.changes());
        return start != null && filesEnd != null && start.isReachedBy(filesEnd);
    }

    /// Why [#next] has returned null before the end or a gap; null if it has not.
    @Nullable String damage() {
        return damage;
    }

    @Override
    public void close() throws IOException {
        ChangeReader open = files;
        files = null;
        if (open != null) {
            open.close();
        }
    }
}
