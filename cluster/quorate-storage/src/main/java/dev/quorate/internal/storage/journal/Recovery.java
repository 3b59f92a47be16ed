package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.JournalDamage;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.GroupId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Opens an existing journal: verifies it, makes the records found durable, and starts a new
/// segment, so that no record is ever written after a torn tail.
///
/// @param found recovered state and damage
public record Recovery(SegmentTable segments, Map<GroupId, ReplicaLog> logs, Replay.Result found) {
    static final String EVIDENCE_SUFFIX = ".damaged";
    private static final int EVIDENCE_MAX = 2;
    private static final int REWRITE_BYTES = 1 << 16;

    /// Reads every record of the journal.
    ///
    /// @throws Disk.DiskFull if there is no room for a segment, and the newest one cannot be
    ///   continued
    public static Recovery of(Disk disk, JournalOptions options) {
        TailMarker tailMarker = TailMarker.open(disk);
        SegmentChain chain = SegmentChain.read(disk, options, tailMarker);
        SegmentTable segments = new SegmentTable(disk, options, tailMarker);
        for (SegmentChain.Link link : chain.links()) {
            requireOwner(link, options);
        }
        Replay replay = replay(disk, chain, segments);
        Replay.Result found = replay.result();
        Map<GroupId, ReplicaLog> logs = replay.logs();
        keepEvidence(disk, found.damages());
        settleTail(disk, chain);
        start(disk, chain, segments);
        segments.end(
                chain.links().isEmpty() || !found.damages().isEmpty()
                        ? JournalPosition.ALL
                        : replay.end());
        return new Recovery(segments, logs, found);
    }

    /// Verifies all records and collects their content. Changes nothing on disk.
    public static Replay replay(Disk disk, SegmentChain chain, SegmentTable segments) {
        Replay replay = new Replay(segments);
        SegmentChain.Link newest = newest(chain);
        for (SegmentChain.Link link : chain.links()) {
            Segment segment = new Segment(link.header());
            if (!link.isMissing() && (!link.equals(newest) || chain.newestHasContent())) {
                segments.adopt(segment);
            }
            segment.end(replay.read(disk, link, segment));
            if (!link.isMissing() && !segments.isReadable(link.file(), segment.end())) {
                segment.markDefective();
            }
        }
        return replay;
    }

    /// The newest existing segment; null if there is none.
    private static SegmentChain.@Nullable Link newest(SegmentChain chain) {
        return chain.links().reversed().stream()
                .filter(link -> !link.isMissing())
                .findFirst()
                .orElse(null);
    }

    /// Copies damaged segments for later analysis by operators. Optional: skipped if there is no
    /// room.
    static void keepEvidence(Disk disk, List<JournalDamage> damages) {
        TreeSet<String> files = new TreeSet<>();
        damages.forEach(damage -> files.add(damage.segment()));
        for (String file : files) {
            String copy = file + EVIDENCE_SUFFIX;
            long kept = disk.list().stream().filter(f -> f.endsWith(EVIDENCE_SUFFIX)).count();
            long size = disk.size(file);
            if (size < 0 || kept >= EVIDENCE_MAX || disk.size(copy) >= 0) {
                continue;
            }
            try {
                disk.preallocate(copy, size);
                copy(disk, file, copy, size);
            } catch (Disk.DiskFull _) {
                return;
            }
        }
    }

    private static void copy(Disk disk, String from, String to, long size) {
        DamagedFileReader source = new DamagedFileReader(disk, from);
        for (long at = 0; at < size; at += REWRITE_BYTES) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(REWRITE_BYTES, size - at));
            source.read(at, bytes);
            disk.write(to, at, bytes.flip());
        }
        disk.force(to);
    }

    private static void requireOwner(SegmentChain.Link link, JournalOptions options) {
        SegmentHeader header = link.header();
        if (!header.cluster().equals(options.cluster()) || !header.node().equals(options.node())) {
            throw new Disk.StorageFailure(
                    "journal segment %s belongs to %s of cluster %s, not to %s of cluster %s"
                            .formatted(
                                    link.file(),
                                    header.node(),
                                    header.cluster(),
                                    options.node(),
                                    options.cluster()));
        }
    }

    /// Makes records after the forced position durable. They are written again first: if an earlier
    /// force failed, the kernel may regard pages as clean that never reached the disk.
    private static void settleTail(Disk disk, SegmentChain chain) {
        SegmentChain.Link newest = newest(chain);
        if (newest == null) {
            return;
        }
        new DamagedFileReader(disk, newest.file()).rewrite(chain.newestForced(), newest.end());
        disk.force(newest.file());
    }

    private static void start(Disk disk, SegmentChain chain, SegmentTable segments) {
        for (String file : disk.list()) {
            if (file.endsWith(SegmentTable.SPARE_SUFFIX)) {
                segments.adoptSpare(file);
            }
        }
        chain.leftovers().forEach(segments::recycle);
        disk.forceNames();
        provideTailMarker(segments.tailMarker(), chain);
        SegmentChain.Link newest = newest(chain);
        long sequence =
                chain.links().isEmpty() ? 1 : chain.links().getLast().header().sequence() + 1;
        if (newest == null) {
            segments.start(null, sequence);
            return;
        }
        try {
            segments.provide(1);
        } catch (Disk.DiskFull full) {
            if (!newest.equals(chain.links().getLast())) {
                throw full; // the last segment is missing, so none can be continued
            }
            goOnInNewest(disk, chain, newest, segments, full);
            return;
        }
        segments.start(segments.isEmpty() ? null : segments.current(), sequence);
        if (!chain.newestHasContent()) {
            segments.recycle(newest.file());
            disk.forceNames();
        }
    }

    /// Creates the tail marker. An existing journal can do without it while the disk is full.
    private static void provideTailMarker(TailMarker tailMarker, SegmentChain chain) {
        try {
            tailMarker.provide();
        } catch (Disk.DiskFull full) {
            if (chain.links().isEmpty()) {
                throw full;
            }
        }
    }

    /// Continues in the newest segment because the disk is full. Overwrites the torn tail first, so
    /// that its records cannot reappear.
    private static void goOnInNewest(
            Disk disk,
            SegmentChain chain,
            SegmentChain.Link newest,
            SegmentTable segments,
            Disk.DiskFull full) {
        long size = disk.size(newest.file());
        if (size != segments.segmentBytes() || !segments.isReadable(newest.file(), 0)) {
            throw full;
        }
        for (long at = newest.end(); at < size; at += REWRITE_BYTES) {
            int length = (int) Math.min(REWRITE_BYTES, size - at);
            disk.write(newest.file(), at, ByteBuffer.allocate(length));
        }
        disk.force(newest.file());
        if (!chain.newestHasContent()) {
            Segment segment = new Segment(newest.header());
            segment.end(newest.end());
            segments.adopt(segment);
        }
    }
}
