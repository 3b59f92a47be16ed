package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Numbers the records of each group, and regularly writes accounts: lists of the groups' latest
/// numbers. After damage they show which groups lost records and which did not (rule R7).
///
/// Each segment has an account of all groups near its start. Later accounts, the last one before
/// the lane becomes idle, list only groups with new records. Each account also covers the interval
/// of the previous one, which may be damaged itself.
public final class RecordCounts {
    private static final int LINES_MAX = 1000;
    private static final long INTERVAL_BYTES_MIN = 1024;

    private final SegmentTable segments;
    private final Map<GroupId, ReplicaLog> logs;
    private final int linesMax;
    private final long intervalBytes;
    private List<ReplicaLog> recent = new ArrayList<>();
    private List<ReplicaLog> earlier = List.of();
    private long number = 1;
    private Place before;
    private Place last;
    private long fullIn;
    private long bytes;

    /// Position in the journal.
    private record Place(long sequence, long offset) {
        static final Place START = new Place(0, 0);
    }

    public RecordCounts(
            JournalOptions options, SegmentTable segments, Map<GroupId, ReplicaLog> logs) {
        this.segments = segments;
        this.logs = logs;
        int roomBytes = options.segmentBytes() / 4 - RecordFormat.accountBytes(0);
        linesMax = Math.max(1, Math.min(LINES_MAX, roomBytes / RecordFormat.ACCOUNT_LINE_BYTES));
        before = new Place(segments.current().sequence(), segments.current().end());
        last = before;
        intervalBytes = Math.max(INTERVAL_BYTES_MIN, options.segmentBytes() / 16);
    }

    /// Number of the group's next record, which the caller is about to write.
    public int next(ReplicaLog log) {
        if (log.accounted() != number) {
            log.accounted(number);
            recent.add(log);
        }
        return log.nextOrdinal();
    }

    /// Adds to the number of bytes since the last account.
    public void wrote(long count) {
        bytes += count;
    }

    /// Adds an account to the batch if there are records since the last one.
    public void writeIfOpen(BatchWriter out) {
        if (!recent.isEmpty()) {
            write(out);
        }
    }

    /// Adds an account to the batch if one is due. Never starts a new segment.
    public void writeIfDue(BatchWriter out) {
        if (fullIn != segments.current().sequence() || bytes >= intervalBytes) {
            write(out);
        }
    }

    /// Adds an account to the batch if it fits the segment.
    private void write(BatchWriter out) {
        boolean full = fullIn != segments.current().sequence();
        List<ReplicaLog> listed = full ? new ArrayList<>(logs.values()) : touched();
        listed.sort(Comparator.comparing(ReplicaLog::group));
        if (!out.fits(bytesOf(listed.size()))) {
            return;
        }
        Place from = full ? Place.START : before;
        long first = 0;
        for (int at = 0; at == 0 || at < listed.size(); at += linesMax) {
            List<ReplicaLog> part = listed.subList(at, Math.min(at + linesMax, listed.size()));
            boolean isLast = at + linesMax >= listed.size();
            long through = isLast ? Long.MAX_VALUE : part.getLast().group().value();
            out.record(
                    new JournalRecord.Account(
                            from.sequence, from.offset, first, through, lines(part)),
                    0);
            first = through + 1;
        }
        before = last;
        last = new Place(segments.current().sequence(), segments.current().end());
        fullIn = full ? segments.current().sequence() : fullIn;
        earlier = recent;
        recent = new ArrayList<>();
        number++;
        bytes = 0;
    }

    private List<ReplicaLog> touched() {
        TreeMap<GroupId, ReplicaLog> touched = new TreeMap<>();
        earlier.forEach(log -> touched.put(log.group(), log));
        recent.forEach(log -> touched.put(log.group(), log));
        return new ArrayList<>(touched.values());
    }

    private long bytesOf(int lines) {
        long parts = Math.max(1, (lines + linesMax - 1) / linesMax);
        return parts * RecordFormat.accountBytes(0)
                + (long) lines * RecordFormat.ACCOUNT_LINE_BYTES;
    }

    private static List<JournalRecord.Account.Line> lines(List<ReplicaLog> logs) {
        List<JournalRecord.Account.Line> lines = new ArrayList<>(logs.size());
        for (ReplicaLog log : logs) {
            ReplicaId hosted = log.hosted();
            lines.add(
                    new JournalRecord.Account.Line(
                            log.group().value(),
                            log.ordinal(),
                            hosted == null ? 0 : hosted.value()));
        }
        return lines;
    }
}
