package dev.quorate.node.archive;

import dev.quorate.node.backup.BackupFailed;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads segments in order, while the writer adds, packs and deletes some. Blocks; one thread owns
/// it.
public final class SegmentReader {
    /// A listing can miss both a new pack and the segments that it replaces.
    private static final int LISTINGS_MAX = 3;

    private final SegmentFolder folder;
    private final boolean mayBePlain;

    /// The listed segments that may have changes after `micros`.
    private final NavigableSet<SegmentName> names = new TreeSet<>();

    private @Nullable SegmentName lastListed;
    private long micros;

    /// The changes after a time are not in the archive.
    public static final class Missing extends BackupFailed {
        private static final long serialVersionUID = 1L;

        private final boolean isGap;

        Missing(String sentence, boolean isGap) {
            super(sentence);
            this.isGap = isGap;
        }

        /// Whether they were never archived; otherwise they were deleted.
        public boolean isGap() {
            return isGap;
        }
    }

    /// Begins after a log time.
    ///
    /// @param mayBePlain whether segments without encryption are accepted although there are keys
    public SegmentReader(SegmentFolder folder, long afterMicros, boolean mayBePlain) {
        this.folder = folder;
        this.mayBePlain = mayBePlain;
        micros = afterMicros;
    }

    /// The log time up to which segments were returned.
    public long micros() {
        return micros;
    }

    /// The changes after [#micros], up to the end of their segment; null while there are none.
    ///
    /// @throws Missing if they will never be there
    /// @throws BackupFailed if the segment is damaged, or its key is missing
    public @Nullable ArchiveSegment next() throws IOException {
        boolean isListed = false;
        for (int listings = 0; ; ) {
            SegmentName name = candidate();
            ArchiveSegment found = name == null ? null : folder.read(name, mayBePlain);
            boolean covers = found != null && found.header().untilMicros() > micros;
            if (found != null && covers && !found.header().isGap()) {
                return advance(found);
            }
            if (found != null && !covers) {
                names.remove(name);
                continue;
            }
            boolean isAtEnd = name == null && names.isEmpty();
            if (isAtEnd && isListed) {
                return null;
            }
            if (!isAtEnd && listings++ == LISTINGS_MAX) {
                throw missing(covers);
            }
            // a paused writer may have left a gap under the name of a segment that is packed now
            list(isAtEnd ? lastListed : null);
            isListed = true;
        }
    }

    private Missing missing(boolean isGap) {
        Instant time = Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
        return isGap
                ? new Missing("the changes after " + time + " were not archived", /* isGap= */ true)
                : new Missing(
                        folder.locate(SegmentName.after(micros))
                                + ", with the changes after "
                                + time
                                + ", is missing",
                        /* isGap= */ false);
    }

    private void list(@Nullable SegmentName after) throws IOException {
        Set<SegmentName> found = folder.list(after, Integer.MAX_VALUE).keySet();
        if (after == null) {
            names.clear();
        }
        names.addAll(found);
        lastListed = names.isEmpty() ? lastListed : names.last();
    }

    /// A pack with the next changes, or else the last segment that begins before them. Forgets all
    /// other names that begin before them.
    private @Nullable SegmentName candidate() {
        Set<SegmentName> begun = names.headSet(SegmentName.after(micros + 1), false);
        SegmentName best = null;
        for (SegmentName name : begun) {
            if (name.covers(micros) || (!name.isPack() && (best == null || !best.isPack()))) {
                best = name;
            }
        }
        begun.clear();
        if (best != null) {
            names.add(best);
        }
        return best;
    }

    private ArchiveSegment advance(ArchiveSegment found) {
        long afterMicros = micros;
        micros = found.header().untilMicros();
        names.headSet(SegmentName.after(micros), false).removeIf(name -> !name.covers(micros));
        return afterMicros == found.header().afterMicros()
                ? found
                : new ArchiveSegment(
                        found.header().from(afterMicros),
                        found.users().stream().filter(one -> one.micros() > afterMicros).toList(),
                        found.changes().stream()
                                .filter(one -> one.micros() > afterMicros)
                                .toList());
    }
}
