package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads the segments of one history in order, while the writer adds, packs and deletes some. It
/// alone decides which changes follow a backup: for restores, the feed and the [ArchiveCheck].
/// Blocks; one thread owns it.
public final class SegmentReader {
    /// A listing can miss both a new pack and the segments that it replaces.
    private static final int LISTINGS_MAX = 3;

    private final SegmentFolder folder;
    private final Source source;
    private final boolean mayBePlain;

    /// The listed segments that may have changes after `micros`.
    private final NavigableSet<SegmentName> names = new TreeSet<>();

    /// A complete listing that saves the first request of [#readPredecessor].
    private @Nullable Set<SegmentName> unusedListing;

    private @Nullable SegmentName lastListed;
    private long micros;

    /// The segment that ends at `micros`, if it was read.
    private ArchiveSegment.@Nullable Header last;

    private @Nullable SegmentName lastName;

    /// The last segment, for a reader that returns its changes: it may be deleted meanwhile.
    private @Nullable ArchiveSegment returned;

    private long history;
    private @Nullable BackupDescription backup;
    private boolean isConfirmed = true;

    /// Where the names and segments come from.
    interface Source {
        /// See [SegmentFolder#from].
        NavigableSet<SegmentName> from(long micros) throws IOException;

        /// See [SegmentFolder#after].
        NavigableSet<SegmentName> after(SegmentName name) throws IOException;

        /// See [SegmentFolder#read].
        @Nullable ArchiveSegment read(SegmentName name, boolean mayBePlain) throws IOException;
    }

    private record Stored(SegmentFolder folder) implements Source {
        @Override
        public NavigableSet<SegmentName> from(long micros) throws IOException {
            return folder.from(micros);
        }

        @Override
        public NavigableSet<SegmentName> after(SegmentName name) throws IOException {
            return folder.after(name);
        }

        @Override
        public @Nullable ArchiveSegment read(SegmentName name, boolean mayBePlain)
                throws IOException {
            return folder.read(name, mayBePlain);
        }
    }

    /// The changes after a time are not in the archive.
    public static final class Missing extends BackupFailed {
        private static final long serialVersionUID = 1L;

        private final Kind kind;
        private final String gap;

        /// Why they are not.
        public enum Kind {
            /// They were never archived.
            GAP,
            /// Their segment was deleted.
            DELETED,
            /// A segment of another history has their place.
            FOREIGN,
            /// The backup is of another history than the segments after it.
            UNRELATED
        }

        Missing(String sentence, Kind kind, String gap) {
            super(sentence);
            this.kind = kind;
            this.gap = gap;
        }

        public Kind kind() {
            return kind;
        }

        /// Whether something has happened to the archive's files.
        public boolean isDamage() {
            return kind == Kind.DELETED || kind == Kind.FOREIGN;
        }

        /// The cause of a gap; empty if no archive was wanted then.
        public String gap() {
            return gap;
        }
    }

    /// Begins after a log time.
    ///
    /// @param mayBePlain whether segments without encryption are accepted although there are keys
    public SegmentReader(SegmentFolder folder, long afterMicros, boolean mayBePlain) {
        this(folder, new Stored(folder), afterMicros, mayBePlain);
    }

    private SegmentReader(
            SegmentFolder folder, Source source, long afterMicros, boolean mayBePlain) {
        this.folder = folder;
        this.source = source;
        this.mayBePlain = mayBePlain;
        micros = afterMicros;
    }

    /// Reads the changes after a backup that has a position.
    public static SegmentReader after(BackupDescription backup, SegmentFolder folder) {
        return after(backup, folder, new Stored(folder));
    }

    static SegmentReader after(BackupDescription backup, SegmentFolder folder, Source source) {
        SegmentReader reader =
                new SegmentReader(
                        folder, source, backup.position().orElseThrow(), backup.keyId().isEmpty());
        reader.backup = backup;
        reader.isConfirmed = backup.markMicros() == 0;
        return reader;
    }

    /// Whether a segment covers a log time, but has no change at it. The last change of an idle
    /// cluster may have left the retention, or have an old key; that does not count. Called first.
    public boolean lacksChangeAt(long changeMicros) throws IOException {
        for (int listings = 0; listings < LISTINGS_MAX; listings++) {
            SegmentReader earlier = new SegmentReader(folder, source, changeMicros - 1, mayBePlain);
            earlier.list(null);
            boolean isReusable =
                    earlier.names.size() < SegmentFolder.PAGE && changeMicros <= micros;
            unusedListing = isReusable ? Set.copyOf(earlier.names) : null;
            SegmentName name = earlier.candidate();
            if (name == null) {
                return false;
            }
            try {
                ArchiveSegment found = source.read(name, mayBePlain);
                if (found != null) {
                    return found.lacksChangeAt(changeMicros);
                }
            } catch (BackupFailed _) {
                return false;
            }
        }
        return false;
    }

    /// Reads the segment that ends where this reader begins, so that the next one must follow it.
    /// For a reader whose earlier changes are from segments too. Called before [#next], if at all.
    ///
    /// @return false if no intact segment has the moment before, so that a clone's may have had it
    public boolean readPredecessor() throws IOException {
        for (int listings = 0; listings < LISTINGS_MAX; listings++) {
            micros--;
            list(null);
            SegmentName name = candidate();
            micros++;
            ArchiveSegment found;
            try {
                found = name == null ? null : source.read(name, mayBePlain);
            } catch (BackupFailed unreadable) {
                // the key of an earlier archive may be gone
                return unreadable instanceof Keyring.WrongKey;
            }
            if (found != null && found.header().untilMicros() >= micros) {
                if (found.header().untilMicros() == micros && !found.header().isGap()) {
                    names.remove(name);
                    last = found.header();
                    lastName = name;
                    returned = source instanceof Stored ? found : null;
                    history = last.history();
                }
                return true;
            }
        }
        return false;
    }

    /// The log time up to which segments were returned.
    public long micros() {
        return micros;
    }

    /// The [history][ArchiveSegment.Header#history] at that time, or at the archive's end if that
    /// is earlier; 0 before a segment was read.
    public long history() {
        return history;
    }

    /// Whether the segments have shown that the backup is of their history (rule A9). Until then,
    /// their changes must not be applied to it.
    public boolean isConfirmed() {
        return isConfirmed;
    }

    /// Reads until the backup is confirmed, and the history is known.
    ///
    /// @return false if the archive ends before
    /// @throws BackupFailed like [#next]
    public boolean confirm() throws IOException {
        boolean hasMore = true;
        while (hasMore && (!isConfirmed || history == 0)) {
            hasMore = next() != null;
        }
        return isConfirmed && history != 0;
    }

    /// The changes after [#micros], up to the end of their segment; null while there are none.
    ///
    /// @throws Missing if they will never be there
    /// @throws BackupFailed if the segment is damaged, or its key is missing
    public @Nullable ArchiveSegment next() throws IOException {
        boolean isListed = false;
        for (int listings = 0; ; ) {
            SegmentName name = candidate();
            ArchiveSegment found = name == null ? null : source.read(name, mayBePlain);
            boolean covers = found != null && found.header().untilMicros() > micros;
            if (name != null
                    && found != null
                    && covers
                    && !found.header().isGap()
                    && continues(found.header())) {
                return advance(name, found);
            }
            if (name != null && found != null && !covers) {
                names.remove(name);
                history = history == 0 ? found.header().history() : history;
                continue;
            }
            boolean isAtEnd = name == null && names.isEmpty();
            if (isAtEnd && isListed) {
                return null;
            }
            if (!isAtEnd && listings++ == LISTINGS_MAX) {
                throw missing(name, found);
            }
            // a paused writer may have left a gap under the name of a segment that is packed now
            list(isAtEnd ? lastListed : null);
            isListed = true;
        }
    }

    /// Rule A7. What a paused writer has left under a name that a pack had freed is true, but no
    /// segment names it as its predecessor. It has the same changes as the pack, unlike one of a
    /// clone.
    private boolean continues(ArchiveSegment.Header next) throws IOException {
        if (last == null || next.follows(last)) {
            return true;
        }
        ArchiveSegment.Link link = last.link();
        if (next.history() != last.history() || link == null) {
            return next.history() == last.history();
        }
        for (SegmentName name : source.from(link.lastAfterMicros())) {
            if (name.covers(link.lastAfterMicros()) && !name.equals(lastName)) {
                return isConfirmedBy(name, next);
            }
        }
        return false;
    }

    /// Whether another object leads to the next segment, and has the changes of the last one in the
    /// time that both cover, as far as that still exists.
    private boolean isConfirmedBy(SegmentName other, ArchiveSegment.Header next)
            throws IOException {
        ArchiveSegment first =
                returned != null
                        ? returned
                        : folder.read(Objects.requireNonNull(lastName), mayBePlain);
        ArchiveSegment second = folder.read(other, mayBePlain);
        if (second == null
                || (second.header().untilMicros() == next.afterMicros()
                        && !next.follows(second.header()))) {
            return false;
        }
        if (first == null) {
            return true;
        }
        long afterMicros = Math.max(first.header().afterMicros(), second.header().afterMicros());
        long untilMicros = Math.min(wholeUntil(first), wholeUntil(second));
        Function<ArchiveSegment, Set<RowChange>> shared =
                segment ->
                        segment.changes().stream()
                                .filter(change ->
                                        change.micros() > afterMicros
                                                && change.micros() <= untilMicros)
                                .collect(Collectors.toSet());
        return shared.apply(first).equals(shared.apply(second));
    }

    private static long wholeUntil(ArchiveSegment segment) {
        return segment.header().untilMicros() - (segment.overflow().parts() == 0 ? 0 : 1);
    }

    private Missing missing(@Nullable SegmentName name, @Nullable ArchiveSegment found) {
        Instant time = Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
        if (name == null || found == null) {
            return deleted(folder, micros);
        }
        ArchiveSegment.Header header = found.header();
        if (header.isGap()) {
            String cause =
                    header.gaps().stream()
                            .filter(gap -> gap.untilMicros() == header.untilMicros())
                            .map(ArchiveSegment.Gap::cause)
                            .findFirst()
                            .orElse("");
            return new Missing(
                    "the changes after "
                            + time
                            + " were not archived"
                            + (cause.isEmpty() ? "" : " (" + cause + ")"),
                    Missing.Kind.GAP,
                    cause);
        }
        return new Missing(
                folder.locate(name)
                        + " does not continue the changes up to "
                        + time
                        + ": one of them was written by another cluster, or by a copy of this one",
                Missing.Kind.FOREIGN,
                "");
    }

    static Missing deleted(SegmentFolder folder, long micros) {
        return new Missing(
                folder.locate(SegmentName.after(micros))
                        + ", with the changes after "
                        + Instant.EPOCH.plus(micros, ChronoUnit.MICROS)
                        + ", is missing",
                Missing.Kind.DELETED,
                "");
    }

    private void list(@Nullable SegmentName after) throws IOException {
        Set<SegmentName> found = unusedListing;
        unusedListing = null;
        if (found == null) {
            found = after == null ? source.from(micros) : source.after(after);
        }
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

    private ArchiveSegment advance(SegmentName name, ArchiveSegment found) {
        if (backup != null) {
            isConfirmed |= found.marks().contains(backup.mark());
            if (!found.header().isOf(backup.cluster())
                    || (!isConfirmed
                            && found.header().untilMicros() >= backup.markMicros())) { // A9
                throw new Missing(
                        "the backup "
                                + backup.id()
                                + " was written by another cluster than the changes beside it, or"
                                + " before a rollback",
                        Missing.Kind.UNRELATED,
                        "");
            }
        }
        long afterMicros = micros;
        last = found.header();
        lastName = name;
        returned = source instanceof Stored ? found : null;
        history = last.history();
        micros = last.untilMicros();
        names.headSet(SegmentName.after(micros), false).removeIf(one -> !one.covers(micros));
        return afterMicros == found.header().afterMicros() ? found : found.after(afterMicros);
    }
}
