package dev.quorate.internal.storage;

import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.storage.journal.Recovery;
import dev.quorate.internal.storage.journal.Replay;
import dev.quorate.internal.storage.journal.SegmentChain;
import dev.quorate.internal.storage.journal.SegmentHeader;
import dev.quorate.internal.storage.journal.SegmentScan;
import dev.quorate.internal.storage.journal.SegmentTable;
import dev.quorate.internal.storage.journal.SegmentWalk;
import dev.quorate.internal.storage.journal.TailMarker;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Content of a journal, for inspection by operators. Reading changes nothing. A journal in use may
/// be read too, but its end may then appear torn.
///
/// @param segments readable segments, oldest first
/// @param groups records of each group in the segments, by group id
/// @param replicas replicas that a node would recover if it started now
/// @param gone replicas that must never return
/// @param damages missing or invalid records; a start would quarantine the replicas of those groups
public record JournalReport(
        List<SegmentReport> segments,
        List<GroupReport> groups,
        List<StoredReplica> replicas,
        List<GoneReplica> gone,
        List<JournalDamage> damages) {
    /// One segment.
    ///
    /// @param endBytes end of its records
    /// @param records number of records, those about the journal itself included
    public record SegmentReport(
            String file, long sequence, long sizeBytes, long endBytes, long records) {}

    /// Records of one group in all segments, live or not.
    public record GroupReport(GroupId group, long records, long recordBytes) {}

    /// One record and its position.
    public record Line(String segment, long offset, int lengthBytes, JournalRecord record) {}

    public JournalReport {
        segments = List.copyOf(segments);
        groups = List.copyOf(groups);
        replicas = List.copyOf(replicas);
        gone = List.copyOf(gone);
        damages = List.copyOf(damages);
    }

    /// Verifies a journal like a start does, and counts its records.
    ///
    /// @throws Disk.StorageFailure if the disk reports an error, or the directory holds no journal
    public static JournalReport of(Disk disk) {
        SegmentChain chain = SegmentChain.read(disk, null, TailMarker.open(disk));
        List<SegmentReport> segments = new ArrayList<>();
        TreeMap<GroupId, GroupReport> groups = new TreeMap<>();
        for (SegmentChain.Link link : chain.links()) {
            if (!link.isMissing()) {
                segments.add(count(disk, link, groups));
            }
        }
        Replay.Result found = found(disk, chain);
        return new JournalReport(
                segments,
                List.copyOf(groups.values()),
                found.stored(),
                found.gone(),
                found.damages());
    }

    /// Passes every readable record to `to`, in the order of writing.
    ///
    /// @throws Disk.StorageFailure if the disk reports an error, or the directory holds no journal
    public static void dump(Disk disk, Consumer<Line> to) {
        for (SegmentChain.Link link :
                SegmentChain.read(disk, null, TailMarker.open(disk)).links()) {
            if (!link.isMissing()) {
                walk(disk, link, to);
            }
        }
    }

    private static SegmentReport count(
            Disk disk, SegmentChain.Link link, TreeMap<GroupId, GroupReport> groups) {
        long[] records = {0};
        walk(
                disk,
                link,
                line -> {
                    records[0]++;
                    GroupId group = line.record().group();
                    if (group != null) {
                        groups.merge(
                                group,
                                new GroupReport(group, 1, line.lengthBytes()),
                                JournalReport::sum);
                    }
                });
        return new SegmentReport(
                link.file(),
                link.header().sequence(),
                disk.size(link.file()),
                link.end(),
                records[0]);
    }

    private static GroupReport sum(GroupReport one, GroupReport other) {
        return new GroupReport(
                one.group, one.records + other.records, one.recordBytes + other.recordBytes);
    }

    private static void walk(Disk disk, SegmentChain.Link link, Consumer<Line> to) {
        link.walk(disk)
                .walk(
                        new SegmentWalk.Visitor() {
                            @Override
                            public void record(SegmentScan scan, JournalRecord record) {
                                to.accept(
                                        new Line(
                                                link.file(), scan.offset(), scan.length(), record));
                            }

                            @Override
                            public void gap(long from, long to, String cause) {
                                // the report lists it among the damages
                            }
                        });
    }

    private static Replay.Result found(Disk disk, SegmentChain chain) {
        if (chain.links().isEmpty()) {
            return new Replay.Result(List.of(), List.of(), List.of(), List.of());
        }
        SegmentHeader header = chain.links().getLast().header();
        JournalOptions options = JournalOptions.of(header.cluster(), header.node());
        return Recovery.replay(disk, chain, new SegmentTable(disk, options, TailMarker.open(disk)))
                .result();
    }
}
