package dev.quorate.internal.storage.journal;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.storage.EntryTooLarge;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Records that the journal has collected since its last commit.
public final class PendingBatch {
    private final List<Pending> all = new ArrayList<>();

    /// Refuses entries that cannot be written, or that a reader would refuse.
    ///
    /// @throws EntryTooLarge if the payload of an entry exceeds `bytesMax`
    public static void requireValid(GroupId group, List<Entry> entries, int bytesMax) {
        long expected = entries.getFirst().index();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.payload().length() > bytesMax) {
                throw new EntryTooLarge(
                        "%s: entry %s has %d bytes, at most %d are allowed"
                                .formatted(
                                        group,
                                        entry.position(),
                                        entry.payload().length(),
                                        bytesMax));
            }
            if (entry.index() != expected++) {
                throw new IllegalArgumentException(
                        "%s: entry %s does not follow the one before it"
                                .formatted(group, entry.position()));
            }
            if (entry.kind() == Entry.Kind.CONFIGURATION) {
                Configuration.decode(entry.payload());
            }
        }
    }

    public void add(Pending next) {
        all.add(next);
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public void clear() {
        all.clear();
    }

    public void removeAll(List<Pending> written) {
        all.removeAll(written);
    }

    /// All records, in the order of collection.
    public List<Pending> all() {
        return Collections.unmodifiableList(all);
    }

    public boolean hasEntries() {
        return all.stream()
                .anyMatch(next -> next instanceof Pending.Append a && !a.entries().isEmpty());
    }

    /// Number of new segments that a batch of these records will need.
    ///
    /// @param end end of the records in the current segment, in bytes
    public int segmentsStarted(int segmentBytes, long end) {
        SegmentFill fill = new SegmentFill(segmentBytes, end);
        fill.add(RecordFormat.BATCH_BYTES);
        for (Pending next : all) {
            switch (next) {
                case Pending.Append(var _, var hardState, var entries) -> {
                    if (hardState != null) {
                        fill.add(RecordFormat.HARD_STATE_BYTES);
                    }
                    for (int i = 0; i < entries.size(); i++) {
                        fill.add(RecordFormat.entryBytes(entries.get(i).payload().length()));
                    }
                }
                case Pending.Other(var _, var record) -> fill.add(RecordFormat.bytes(record));
            }
        }
        return fill.segmentsStarted();
    }

    /// Records that may be written before all others to free space, up to the size of a segment.
    /// Compactions qualify, because they concern committed entries only. Other records qualify if
    /// no earlier record of their group is left behind; the order between groups does not matter.
    public List<Pending> recordsThatFreeSpace(int segmentBytes) {
        List<Pending> ahead = new ArrayList<>();
        Set<GroupId> behind = new HashSet<>();
        Set<GroupId> restarted = new HashSet<>();
        int bytesLeft = segmentBytes - Segment.HEADER_BYTES - RecordFormat.BATCH_BYTES;
        for (Pending next : all) {
            GroupId group = next.log().group();
            if (!(next instanceof Pending.Other(var log, var record))) {
                behind.add(group);
                continue;
            }
            boolean free =
                    isCompaction(record)
                            ? reaches(log, record) && !restarted.contains(group)
                            : !behind.contains(group);
            int bytes = RecordFormat.bytes(record);
            if (free && bytes <= bytesLeft) {
                bytesLeft -= bytes;
                ahead.add(next);
            } else {
                behind.add(group);
            }
            if (!isCompaction(record)) {
                restarted.add(group);
            }
        }
        return ahead;
    }

    private static boolean isCompaction(JournalRecord record) {
        return record instanceof JournalRecord.LogBegins begins
                && begins.beginning() == JournalRecord.Beginning.COMPACTED;
    }

    /// Whether the compaction concerns committed entries only.
    private static boolean reaches(ReplicaLog log, JournalRecord record) {
        return record instanceof JournalRecord.LogBegins begins
                && begins.upTo().index() <= log.lastIndex();
    }
}
