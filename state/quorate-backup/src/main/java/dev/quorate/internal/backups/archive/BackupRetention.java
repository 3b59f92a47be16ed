package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// Deletes the backups and segments that are not needed any more, and packs small segments. Each
/// deletion stays right however long its node is paused before it, because it relies only on
/// objects that are newer. Methods block.
public final class BackupRetention {
    private static final long SMALL_BYTES = 1 << 20;
    private static final long PACK_BYTES = 4 << 20;

    private final BackupCatalog catalog;
    private final BackupDrafts drafts;
    private final SegmentFolder segments;

    /// Creates the retention of a location.
    public BackupRetention(BackupCatalog catalog, BackupDrafts drafts) {
        this.catalog = catalog;
        this.drafts = drafts;
        segments = catalog.segments();
    }

    /// Deletes all but the latest backups of a cluster (rule A6). Those that are renamed or known
    /// to be damaged do not count.
    ///
    /// @param verified was just read back intact; only older backups are deleted
    /// @param sparedMicros backups of less than this time before it neither count nor are deleted
    /// @param damaged ids
    /// @return how many were deleted
    int keepLatest(BackupDescription verified, int keep, long sparedMicros, List<String> damaged)
            throws IOException {
        int kept = 0;
        boolean isOlder = false;
        List<StoredBackup> old = new ArrayList<>();
        for (BackupCatalog.Entry one : catalog.all().reversed()) {
            BackupDescription description = one.description();
            if (description == null
                    || !description.cluster().equals(verified.cluster())
                    || !one.hasOwnName()) {
                continue;
            }
            boolean isSpared =
                    sparedMicros > 0
                            && verified.stampMicros() - description.stampMicros() < sparedMicros;
            if (!isSpared && kept >= keep && isOlder && !description.id().equals(verified.id())) {
                old.add(one.backup());
            } else if (!isSpared && !damaged.contains(description.id()) && one.backup().isWhole()) {
                kept++;
            }
            isOlder |= description.id().equals(verified.id());
        }
        for (StoredBackup one : old.reversed()) {
            drafts.delete(one);
        }
        return old.size();
    }

    /// Deletes what is left of failed writes and the segments that no backup needs, and packs the
    /// rest.
    void maintain(long nowMicros, ArchiveTiming timing) throws IOException {
        drafts.deleteAbandoned();
        segments.abortWrites(nowMicros - timing.abandonedMicros());
        // first the segments: a backup that begins later needs none before the last of these
        NavigableMap<SegmentName, Long> names = segments.list(null, SegmentFolder.LISTED_MAX);
        if (!drafts.mayComplete()) {
            long neededMicros = nowMicros - timing.keptMicros();
            for (BackupCatalog.Entry one : catalog.all()) {
                neededMicros = Math.min(neededMicros, neededMicros(one.description()));
            }
            deleteAll(unused(names.navigableKeySet(), neededMicros), names);
            long firstMicros = names.isEmpty() ? 0 : names.firstKey().afterMicros();
            segments.parts()
                    .deleteUntil(
                            Math.min(firstMicros, neededMicros),
                            nowMicros - timing.abandonedMicros());
        }
        deleteAll(packed(names.navigableKeySet()), names);
        for (List<SegmentName> run : runs(names, nowMicros - timing.retryMicros())) {
            pack(run);
        }
    }

    private static long neededMicros(@Nullable BackupDescription backup) {
        // the files of cluster version 4 continue in the first segment
        return backup == null || backup.changes().isEmpty()
                ? Long.MAX_VALUE
                : backup.position().orElse(0);
    }

    private void deleteAll(List<SegmentName> some, Map<SegmentName, Long> all) throws IOException {
        for (SegmentName name : some) {
            segments.delete(name);
            all.remove(name);
        }
    }

    /// The segments without changes after a time, oldest first; never the head.
    static List<SegmentName> unused(NavigableSet<SegmentName> names, long neededMicros) {
        List<SegmentName> found = new ArrayList<>();
        for (SegmentName name : names) {
            SegmentName next = names.ceiling(SegmentName.after(name.afterMicros() + 1));
            if (next != null
                    && (name.isPack() ? name.untilMicros() : next.afterMicros()) <= neededMicros) {
                found.add(name);
            }
        }
        return found;
    }

    /// The segments that a pack has replaced.
    static List<SegmentName> packed(NavigableSet<SegmentName> names) {
        return names.stream()
                .filter(SegmentName::isPack)
                .flatMap(pack ->
                        names
                                .subSet(
                                        SegmentName.after(pack.afterMicros()),
                                        SegmentName.after(pack.untilMicros()))
                                .stream())
                .filter(name -> !name.isPack())
                .distinct()
                .toList();
    }

    /// Lists of small segments that follow each other, and end before a time; never the head.
    static List<List<SegmentName>> runs(NavigableMap<SegmentName, Long> names, long beforeMicros) {
        List<List<SegmentName>> runs = new ArrayList<>();
        long bytes = PACK_BYTES;
        for (Map.Entry<SegmentName, Long> one : names.entrySet()) {
            SegmentName next = names.higherKey(one.getKey());
            if (next == null
                    || next.afterMicros() > beforeMicros
                    || one.getKey().isPack()
                    || one.getValue() > SMALL_BYTES) {
                bytes = PACK_BYTES;
                continue;
            }
            if (bytes >= PACK_BYTES) {
                runs.add(new ArrayList<>());
                bytes = 0;
            }
            runs.getLast().add(one.getKey());
            bytes += one.getValue();
        }
        runs.removeIf(run -> run.size() < 2);
        return runs;
    }

    private void pack(List<SegmentName> run) throws IOException {
        List<ArchiveSegment> parts = new ArrayList<>();
        for (SegmentName name : run) {
            ArchiveSegment next = packable(name);
            if (next == null
                    || (!parts.isEmpty() && !next.header().follows(parts.getLast().header()))) {
                replace(parts);
                parts.clear();
            }
            if (next != null) {
                parts.add(next);
            }
        }
        replace(parts);
    }

    /// Null for a gap or a seal, and for a segment that has parts, or is gone, damaged, or of other
    /// keys. Also for one that may bring a checkpoint of the catalog: no moment within it can be
    /// restored.
    private @Nullable ArchiveSegment packable(SegmentName name) throws IOException {
        try {
            ArchiveSegment found = segments.read(name, /* mayBePlain= */ false);
            return found == null
                            || found.header().isGap()
                            || found.overflow().parts() > 0
                            || (found.manifest() != null && found.manifest().hasCheckpoint())
                            || found.header().ending() instanceof ArchiveSegment.Ending.Seal
                    ? null
                    : found;
        } catch (BackupFailed _) {
            return null;
        }
    }

    private void replace(List<ArchiveSegment> parts) throws IOException {
        if (parts.size() < 2) {
            return;
        }
        ArchiveSegment pack = ArchiveSegment.join(parts);
        // if the name is taken, another node has packed the same changes
        var _ =
                segments.create(
                        new SegmentName(pack.header().afterMicros(), pack.header().untilMicros()),
                        pack);
        for (ArchiveSegment part : parts) {
            segments.delete(SegmentName.after(part.header().afterMicros()));
        }
    }
}
