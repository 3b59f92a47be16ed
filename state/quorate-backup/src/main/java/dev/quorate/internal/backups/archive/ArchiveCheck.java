package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the moments that can be restored from a location, by reading its segments as a restore
/// would (rule A10). It remembers what it has read, so a repeated check costs a few listings and
/// the new segments. Blocks; one thread owns it at a time.
public final class ArchiveCheck {
    /// A listing can miss both a new pack and the segments that it replaces.
    private static final int ATTEMPTS = 3;

    private final CheckedSegments segments = new CheckedSegments();

    /// The locations of the backups that had all their files.
    private final Set<String> whole = new HashSet<>();

    private Set<String> knownDamage = Set.of();

    /// The changes after a backup.
    ///
    /// @param history 0 if it is not known
    record Followed(BackupSurvey.Base base, long history) {}

    /// Makes the next check look at all files of the backups again.
    void forgetBackups() {
        whole.clear();
    }

    /// Makes the next check read all segments again.
    void forgetSegments() {
        segments.forget();
    }

    /// Runs the check.
    ///
    /// @param isWritten whether a backup was being written before this call
    /// @param damaged the ids of backups with damaged content
    /// @param headMicros the archive is known to reach this time; 0 if its end is not known
    public BackupSurvey run(
            BackupCatalog catalog, boolean isWritten, Collection<String> damaged, long headMicros)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            BackupSurvey survey = survey(catalog, isWritten, damaged, headMicros);
            Set<String> damage = new HashSet<>(survey.damaged());
            survey.backups().stream()
                    .filter(one -> one.end() == BackupSurvey.End.DAMAGE)
                    .forEach(one -> damage.add(one.cause()));
            // new damage may be the retention at work
            boolean isCertain = knownDamage.containsAll(damage) || attempt == ATTEMPTS;
            knownDamage = damage;
            if (isCertain) {
                return survey;
            }
        }
    }

    private BackupSurvey survey(
            BackupCatalog catalog,
            boolean isWritten,
            Collection<String> damagedIds,
            long headMicros)
            throws IOException {
        List<BackupCatalog.Entry> all = catalog.all();
        segments.list(catalog.segments());
        List<BackupSurvey.Base> bases = new ArrayList<>();
        List<String> damaged = new ArrayList<>();
        boolean isLatestDamaged = false;
        boolean isPending = false;
        Followed later = null;
        for (BackupCatalog.Entry one : all.reversed()) {
            BackupDescription description = one.description();
            if (description == null
                    || description.position().isEmpty()
                    || !catalog.keys().reads(description.keyId())
                    || !segments.isListed(description.position().orElseThrow())) {
                continue;
            }
            SegmentReader in = SegmentReader.after(description, catalog.segments(), segments);
            Followed followed = follow(catalog.segments(), in, description, later, headMicros);
            if (followed == null) {
                continue;
            }
            if (damagedIds.contains(description.id()) || !isWhole(one.backup(), bases.isEmpty())) {
                isLatestDamaged |= bases.isEmpty();
                damaged.add("the backup " + one.backup() + " is damaged, or lacks files");
            } else if (in.isConfirmed() || followed.base().end() != BackupSurvey.End.HEAD) {
                bases.add(followed.base());
                later = in.isConfirmed() ? followed : later;
            } else {
                isPending = true;
            }
        }
        return new BackupSurvey(
                List.copyOf(bases.reversed()),
                isWritten || isPending,
                damaged,
                isLatestDamaged,
                segments.count());
    }

    private boolean isWhole(StoredBackup backup, boolean isLatest) throws IOException {
        if (isLatest || !whole.contains(backup.toString())) {
            whole.remove(backup.toString());
            return backup.isWhole() && whole.add(backup.toString());
        }
        return true;
    }

    /// Reads the changes after a backup to their end.
    ///
    /// @param later the changes after a later backup, which these may join
    /// @return null if the backup is of another history
    static @Nullable Followed follow(
            SegmentFolder folder,
            SegmentReader in,
            BackupDescription backup,
            @Nullable Followed later,
            long headMicros)
            throws IOException {
        BackupSurvey.End end = BackupSurvey.End.HEAD;
        String cause = "";
        long untilMicros = in.micros();
        try {
            while (in.next() != null) {
                untilMicros = in.micros();
                if (later != null
                        && in.isConfirmed()
                        && in.history() == later.history()
                        && untilMicros > later.base().positionMicros()
                        && untilMicros <= later.base().untilMicros()) {
                    BackupSurvey.Base joined = later.base();
                    return new Followed(
                            new BackupSurvey.Base(
                                    backup.position().orElseThrow(),
                                    backup.stampMicros(),
                                    joined.untilMicros(),
                                    joined.end(),
                                    joined.cause()),
                            in.history());
                }
            }
            if (untilMicros < headMicros) {
                throw SegmentReader.deleted(folder, untilMicros);
            }
        } catch (SegmentReader.Missing missing) {
            if (missing.kind() == SegmentReader.Missing.Kind.UNRELATED && !in.isConfirmed()) {
                return null;
            }
            end =
                    missing.kind() == SegmentReader.Missing.Kind.GAP
                            ? BackupSurvey.End.GAP
                            : BackupSurvey.End.DAMAGE;
            cause =
                    end == BackupSurvey.End.GAP
                            ? missing.gap()
                            : String.valueOf(missing.getMessage());
        } catch (BackupFailed damaged) {
            // after a backup without encryption, only the gap before another archive is encrypted
            boolean isReplaced = damaged instanceof Keyring.WrongKey && backup.keyId().isEmpty();
            end = isReplaced ? BackupSurvey.End.GAP : BackupSurvey.End.DAMAGE;
            cause = isReplaced ? "" : String.valueOf(damaged.getMessage());
        }
        // no moment can be restored before the backup is confirmed
        untilMicros =
                in.isConfirmed() ? untilMicros : Math.min(untilMicros, backup.stampMicros() - 1);
        return new Followed(
                new BackupSurvey.Base(
                        backup.position().orElseThrow(),
                        backup.stampMicros(),
                        untilMicros,
                        end,
                        cause),
                in.history());
    }
}
