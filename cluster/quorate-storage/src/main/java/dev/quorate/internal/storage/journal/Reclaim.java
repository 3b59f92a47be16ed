package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.JournalDamage;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.internal.storage.journal.SegmentWalk.End;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Frees the oldest segment: copies its live records into the batch that is being written, in
/// slices.
///
/// Recent segments are skipped while there is room, because most of their records are soon
/// obsolete. An older segment is emptied if less than a quarter of it, or of the whole journal, is
/// live; or if the journal exceeds its budget and a quarter of it can be freed in the end. This
/// bounds how often each byte is copied.
///
/// Records may have become unreadable since the journal was opened. Then the affected groups are
/// determined, and no more segments are emptied until [#takeRotten] was called, so that the
/// replicas are quarantined first.
public final class Reclaim {
    private static final int YOUNG_SEGMENTS = 3;
    private static final String UNREADABLE =
            "records became unreadable after the journal was opened";

    /// A group with unreadable live records.
    ///
    /// @param hosted whether records of the hosted replica are affected
    /// @param others whether records about former replicas are affected
    public record Rotten(ReplicaLog log, JournalDamage damage, boolean hosted, boolean others) {}

    private final Disk disk;
    private final JournalOptions options;
    private final SegmentTable segments;
    private final Map<GroupId, ReplicaLog> logs;
    private final RecordCounts accounts;
    private @Nullable SegmentScan scan;
    private long scanned;

    /// Segments before this sequence do not count as recent.
    private long hurriedBefore;

    private final List<JournalDamage> damages = new ArrayList<>();
    private @Nullable Segment rotten;

    public Reclaim(
            Disk disk,
            JournalOptions options,
            SegmentTable segments,
            Map<GroupId, ReplicaLog> logs,
            RecordCounts accounts) {
        this.disk = disk;
        this.options = options;
        this.segments = segments;
        this.logs = logs;
        this.accounts = accounts;
    }

    /// The disk is short of space: the segments that are complete now are not skipped as recent.
    public void hurry() {
        hurriedBefore = segments.current().sequence();
    }

    /// Whether there are records to copy or segments to retire.
    public boolean isDue() {
        return segments.oldestNeeded() > segments.oldest().sequence() || nextToEmpty() != null;
    }

    /// Copies a slice of live records, and records which segments are obsolete afterwards.
    ///
    /// @return sequence of the oldest segment that is needed once the batch is forced
    public long write(BatchWriter out) {
        long bytesLeft = options.copyBytesMax();
        Segment next = nextToEmpty();
        while (next != null && bytesLeft > 0) {
            bytesLeft = copySlice(next, bytesLeft, out);
            next = nextToEmpty();
        }
        long oldestNeeded = segments.oldestNeeded();
        boolean room = out.fits(RecordFormat.RETIRED_BYTES) || segments.hasSpare();
        if (oldestNeeded == segments.oldest().sequence() || !room) {
            return segments.oldest().sequence();
        }
        out.retired(oldestNeeded);
        return oldestNeeded;
    }

    /// Damage found since the last call.
    public List<JournalDamage> takeDamages() {
        List<JournalDamage> taken = List.copyOf(damages);
        damages.clear();
        return taken;
    }

    /// Groups whose live records are unreadable, by group id. Allows further segments to be
    /// emptied.
    public List<Rotten> takeRotten() {
        Segment segment = rotten;
        rotten = null;
        if (segment == null) {
            return List.of();
        }
        List<Rotten> all = new ArrayList<>();
        for (ReplicaLog log : affectedLogs(segment)) {
            long offset = segment.gapsFrom().first();
            List<GroupId> group = List.of(log.group());
            all.add(
                    new Rotten(
                            log,
                            new JournalDamage(segment.file(), offset, group, UNREADABLE),
                            log.hostedNeedsAny(at -> segments.isInGap(segment, at)),
                            log.othersNeedAny(at -> segments.isInGap(segment, at))));
        }
        return List.copyOf(all);
    }

    private @Nullable Segment nextToEmpty() {
        Segment next = segments.get(segments.oldestNeeded());
        if (next == segments.current() || rotten != null) {
            return null;
        }
        long total = segments.totalBytesFrom(next.sequence());
        long live = segments.liveBytes();
        boolean isYoung =
                next.sequence() >= hurriedBefore
                        && total <= YOUNG_SEGMENTS * (long) options.segmentBytes();
        boolean worthIt =
                (!isYoung && (next.liveBytes() < options.segmentBytes() / 4 || live < total / 4))
                        || (total > options.budgetBytes() && live < total / 4 * 3)
                        || segments.isPurged(next);
        return worthIt ? next : null;
    }

    /// Copies live records, up to `bytesMax`. Returns the unused part of `bytesMax`, or 0 if
    /// nothing more can be done in this batch.
    private long copySlice(Segment oldest, long bytesMax, BatchWriter out) {
        SegmentScan from = scan;
        if (from == null || scanned != oldest.sequence()) {
            from = scanOf(oldest);
        }
        long readMax = from.offset() + from.length() + 4 * bytesMax;
        long bytesLeft = bytesMax;
        while (bytesLeft > 0 && from.offset() < readMax) {
            if (!next(oldest, from)) {
                boolean isEmptied = from.offset() == oldest.end() && oldest.isDead();
                if (!isEmptied) {
                    findDamage(oldest, from.offset());
                }
                return isEmptied ? bytesLeft : 0;
            }
            if (!out.fits(from.length()) && !segments.hasSpare()) {
                // no room: start again later
                scan = null;
                return 0;
            }
            bytesLeft -= copy(oldest, from, out);
        }
        return 0;
    }

    /// Moves to the next record, skipping the gaps that were found when the journal was opened.
    private static boolean next(Segment oldest, SegmentScan from) {
        boolean found = from.next();
        for (long on = oldest.after(from.offset()); !found && on > from.offset(); ) {
            found = from.nextFrom(on);
            on = oldest.after(on);
        }
        return found;
    }

    private int copy(Segment oldest, SegmentScan from, BatchWriter out) {
        long location = Location.pack(oldest.sequence(), from.offset(), from.length());
        if (from.isEntry()) {
            // most entries are obsolete, so check this before decoding them
            ReplicaLog log = logs.get(new GroupId(from.groupHere()));
            if (log == null || log.entries().at(from.entryIndexHere()) != location) {
                return 0;
            }
        }
        JournalRecord record = from.recordIfAny();
        if (record == null) {
            // this damage was reported when the journal was opened; the record is not live
            return 0;
        }
        GroupId group = record.group();
        ReplicaLog log = group == null ? null : logs.get(group);
        if (log == null || !log.needs(record, location)) {
            return 0;
        }
        log.moved(record, out.copy(from.raw(), accounts.next(log)), segments);
        return from.length();
    }

    /// An expected record cannot be read: finds all unreadable ranges of the segment, and the
    /// groups that need records in them.
    private void findDamage(Segment segment, long scannedTo) {
        scan = null;
        segment.forgetGaps();
        new SegmentWalk(disk, segment.header(), segment.end(), End.KNOWN, 0)
                .walk(
                        new SegmentWalk.Visitor() {
                            @Override
                            public void record(SegmentScan at, JournalRecord record) {
                                // the record is valid
                            }

                            @Override
                            public void gap(long from, long to, String cause) {
                                segment.gap(from, to);
                            }
                        });
        List<ReplicaLog> affected = affectedLogs(segment);
        if (!affected.isEmpty()) {
            rotten = segment;
        } else if (segment.gapsFrom().isEmpty() && scannedTo == segment.end()) {
            throw new IllegalStateException(segment.file() + " has uncopied live records");
        }
        List<GroupId> groups = affected.stream().map(ReplicaLog::group).toList();
        for (long offset : segment.gapsFrom()) {
            damages.add(new JournalDamage(segment.file(), offset, groups, UNREADABLE));
        }
        Recovery.keepEvidence(disk, damages);
    }

    /// Groups that need an unreadable record of the segment.
    private List<ReplicaLog> affectedLogs(Segment segment) {
        return logs.values().stream()
                .filter(log ->
                        log.hostedNeedsAny(at -> segments.isInGap(segment, at))
                                || log.othersNeedAny(at -> segments.isInGap(segment, at)))
                .sorted(Comparator.comparing(ReplicaLog::group))
                .toList();
    }

    private SegmentScan scanOf(Segment oldest) {
        SegmentScan from =
                new SegmentScan(
                        disk, oldest.file(), oldest.seed(), Segment.HEADER_BYTES, oldest.end());
        scan = from;
        scanned = oldest.sequence();
        return from;
    }
}
