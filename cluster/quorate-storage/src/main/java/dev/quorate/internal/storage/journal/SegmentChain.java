package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.JournalDamaged;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.internal.storage.journal.SegmentWalk.End;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The segments of a journal, oldest first, and the end of each one's records. Read-only.
///
/// Each header contains the sequence and end of the previous segment, which was forced before the
/// header was written. So only the newest segment must be searched for its end, and only records
/// after the highest forced position stated in it may be a torn tail (rule R5).
///
/// @param links segments in use, missing ones included; empty for a new journal
/// @param newestForced highest forced position that the newest segment states, in bytes
/// @param newestHasContent whether the newest segment has records of any group
/// @param leftovers files of obsolete segments
public record SegmentChain(
        List<Link> links, long newestForced, boolean newestHasContent, List<String> leftovers) {
    private static final String SUFFIX = ".segment";
    private static final long UNKNOWN = -1;

    /// One segment.
    ///
    /// @param end end of its records, in bytes; if unknown, the size of the file
    /// @param problem defect of the segment as a whole; null for none
    public record Link(SegmentHeader header, long end, End kind, @Nullable String problem) {
        public String file() {
            return Segment.fileName(header.sequence());
        }

        public boolean isMissing() {
            return kind == End.LOST && end < 0;
        }

        public SegmentWalk walk(Disk disk) {
            return new SegmentWalk(disk, header, end, kind, 0);
        }
    }

    /// Cluster and node that the journal belongs to.
    private record Owner(ClusterId cluster, NodeId node) {
        /// Replaces a header that cannot be read.
        SegmentHeader header(long sequence) {
            return new SegmentHeader(cluster, node, sequence, UNKNOWN, UNKNOWN, 1, UNKNOWN);
        }
    }

    /// Summary of the newest segment.
    private static final class Tail implements SegmentWalk.Visitor {
        private final SegmentHeader header;
        private long forced = Segment.HEADER_BYTES;
        private long oldest;
        private boolean hasContent;
        private boolean hasLostEnd;
        private long end;

        Tail(Disk disk, SegmentHeader header, End kind, long knownForced) {
            this.header = header;
            oldest = header.oldestSequence();
            long size = disk.size(Segment.fileName(header.sequence()));
            end = new SegmentWalk(disk, header, size, kind, knownForced).walk(this);
        }

        @Override
        public void record(SegmentScan scan, JournalRecord record) {
            switch (record) {
                case JournalRecord.Batch(long sequence, long offset) -> {
                    if (sequence == header.sequence()) {
                        forced = Math.max(forced, offset);
                    }
                }
                case JournalRecord.SegmentsRetired(long sequence) ->
                        oldest = Math.max(oldest, sequence);
                default -> hasContent |= record.group() != null;
            }
        }

        @Override
        public void gap(long from, long to, String cause) {
            hasContent = true;
            hasLostEnd |= to == from;
        }
    }

    public SegmentChain {
        links = List.copyOf(links);
        leftovers = List.copyOf(leftovers);
    }

    /// Reads all headers, and the records of the newest segment.
    ///
    /// @param options expected cluster and node; null to take them from the journal
    /// @throws Disk.StorageFailure if the directory has unexpected files, or no header can be read
    public static SegmentChain read(
            Disk disk, @Nullable JournalOptions options, TailMarker tailMarker) {
        TreeMap<Long, SegmentHeader> valid = new TreeMap<>();
        TreeSet<Long> found = new TreeSet<>();
        headers(disk, valid, found);
        long lastKnown = tailMarker.sequence();
        if (found.isEmpty() && lastKnown == 0) {
            return new SegmentChain(List.of(), 0, false, List.of());
        }
        Owner owner = owner(options, valid);
        if (found.isEmpty()) {
            Link lost = missing(owner.header(lastKnown), "all segments are missing");
            return new SegmentChain(List.of(lost), 0, true, List.of());
        }
        SegmentHeader newest = valid.get(found.last());
        SegmentHeader last = newest == null ? owner.header(found.last()) : newest;
        Tail tail = new Tail(disk, last, End.TORN, tailMarker.forcedIn(last.sequence()));
        long oldest = newest == null ? oldestOf(disk, valid, tail) : tail.oldest;
        List<Link> links = new ArrayList<>();
        boolean isCut = tail.hasLostEnd;
        links.add(new Link(last, tail.end, isCut ? End.LOST : End.KNOWN, problemOf(disk, newest)));
        found.removeLast();
        addEarlier(disk, owner, oldest, valid, found, links);
        boolean whole = links.stream().allMatch(link -> link.problem == null);
        if (lastKnown > tail.header.sequence()) {
            links.add(missing(owner.header(lastKnown), "the newest segment is missing"));
        }
        List<String> leftovers =
                (whole ? found : found.headSet(oldest)).stream().map(Segment::fileName).toList();
        return new SegmentChain(links, tail.forced, tail.hasContent, leftovers);
    }

    /// Creates an exception for a damaged position in a segment.
    static JournalDamaged damaged(Disk disk, SegmentHeader header, long offset, String cause) {
        String file = Segment.fileName(header.sequence());
        return new JournalDamaged(file, offset, groupsIn(disk, header), cause);
    }

    /// Groups with readable records in a segment, before or after damage.
    private static List<GroupId> groupsIn(Disk disk, SegmentHeader header) {
        TreeSet<GroupId> groups = new TreeSet<>();
        long size = disk.size(Segment.fileName(header.sequence()));
        new SegmentWalk(disk, header, size, End.LOST, 0)
                .walk(
                        new SegmentWalk.Visitor() {
                            @Override
                            public void record(SegmentScan scan, JournalRecord record) {
                                GroupId group = record.group();
                                if (group != null) {
                                    groups.add(group);
                                }
                            }

                            @Override
                            public void gap(long from, long to, String cause) {
                                // gaps have no group
                            }
                        });
        return List.copyOf(groups);
    }

    /// Adds the segments before the first of `links`, back to the oldest one in use.
    private static void addEarlier(
            Disk disk,
            Owner owner,
            long oldest,
            TreeMap<Long, SegmentHeader> valid,
            TreeSet<Long> found,
            List<Link> links) {
        SegmentHeader later = links.getFirst().header;
        while (later.sequence() > oldest) {
            long sequence = later.previousSequence();
            if (sequence == UNKNOWN) {
                Long below = found.lower(later.sequence());
                sequence = below == null ? oldest : below;
            }
            if (sequence < oldest || sequence >= later.sequence()) {
                return;
            }
            SegmentHeader header = valid.get(sequence);
            boolean isSound = header != null;
            header = header == null ? owner.header(sequence) : header;
            if (found.remove(sequence)) {
                long end = later.previousEnd();
                long size = disk.size(Segment.fileName(sequence));
                String problem = problemOf(disk, isSound ? header : null);
                links.addFirst(
                        end == UNKNOWN
                                ? new Link(header, size, End.LOST, problem)
                                : new Link(header, end, End.KNOWN, problem));
            } else {
                links.addFirst(missing(header, "the file is missing"));
            }
            later = header;
        }
    }

    private static Link missing(SegmentHeader header, String problem) {
        return new Link(header, UNKNOWN, End.LOST, problem);
    }

    private static @Nullable String problemOf(Disk disk, @Nullable SegmentHeader header) {
        if (header == null) {
            return "the header is damaged";
        }
        long size = disk.size(Segment.fileName(header.sequence()));
        return size == header.fileBytes()
                ? null
                : "the file has %d bytes instead of %d".formatted(size, header.fileBytes());
    }

    /// Finds the oldest segment in use although the newest header is damaged: from the other
    /// headers and the records of the segment before.
    private static long oldestOf(Disk disk, TreeMap<Long, SegmentHeader> valid, Tail tail) {
        long oldest = tail.oldest;
        for (SegmentHeader header : valid.values()) {
            oldest = Math.max(oldest, header.oldestSequence());
        }
        Map.Entry<Long, SegmentHeader> before = valid.lastEntry();
        if (before != null) {
            oldest = Math.max(oldest, new Tail(disk, before.getValue(), End.LOST, 0).oldest);
        }
        return oldest;
    }

    private static Owner owner(
            @Nullable JournalOptions options, TreeMap<Long, SegmentHeader> valid) {
        if (options != null) {
            return new Owner(options.cluster(), options.node());
        }
        if (valid.isEmpty()) {
            throw new Disk.StorageFailure(
                    "no segment has a readable header: the owner of the journal is unknown");
        }
        SegmentHeader header = valid.lastEntry().getValue();
        return new Owner(header.cluster(), header.node());
    }

    private static void headers(
            Disk disk, TreeMap<Long, SegmentHeader> valid, TreeSet<Long> found) {
        for (String file : disk.list()) {
            if (file.endsWith(SUFFIX)) {
                long sequence = sequenceOf(file);
                ByteBuffer bytes = ByteBuffer.allocate(Segment.HEADER_BYTES);
                new DamagedFileReader(disk, file).read(0, bytes);
                SegmentHeader header = SegmentHeader.decode(bytes.flip());
                found.add(sequence);
                if (header != null && header.sequence() == sequence) {
                    valid.put(sequence, header);
                }
            }
        }
    }

    private static long sequenceOf(String file) {
        try {
            String digits = file.substring(0, file.length() - SUFFIX.length());
            long sequence = Long.parseUnsignedLong(digits, 16);
            if (sequence > 0 && Segment.fileName(sequence).equals(file)) {
                return sequence;
            }
        } catch (NumberFormatException _) {
            // not a segment: reported below
        }
        throw new Disk.StorageFailure("unexpected file in the journal: " + file);
    }
}
