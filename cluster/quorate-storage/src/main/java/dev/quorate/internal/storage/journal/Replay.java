package dev.quorate.internal.storage.journal;

import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.GoneReplica;
import dev.quorate.internal.storage.JournalDamage;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Rebuilds the state of all groups from the records, in the order of writing, and determines which
/// groups lost records by damage.
///
/// After damage each group counts as incomplete until it is verified: by its next record, which
/// must have the next number, or by an account (see [RecordCounts]). A group that cannot be
/// verified has lost records (rule R7).
public final class Replay {
    private final SegmentTable segments;
    private final TreeMap<GroupId, ReplayedGroup> groups = new TreeMap<>();
    private final List<Damage> damages = new ArrayList<>();
    private @Nullable Segment reading;
    private long endSegment;
    private long endOffset;

    /// Position of missing or invalid records, and the groups that lost records there.
    private record Damage(
            String file, long sequence, long offset, String cause, TreeSet<GroupId> groups) {
        boolean isBefore(long otherSequence, long otherOffset) {
            return sequence < otherSequence || (sequence == otherSequence && offset < otherOffset);
        }

        JournalDamage report() {
            return new JournalDamage(file, offset, List.copyOf(groups), cause);
        }
    }

    /// A replica that lost records.
    ///
    /// @param replica null if the id is lost too
    public record Lost(GroupId group, @Nullable ReplicaId replica, JournalDamage damage) {}

    /// Result of the recovery.
    ///
    /// @param stored replicas whose records are complete, by group id
    /// @param lost replicas with lost records
    /// @param gone replicas that must never return, by group and replica id
    public record Result(
            List<StoredReplica> stored,
            List<Lost> lost,
            List<GoneReplica> gone,
            List<JournalDamage> damages) {}

    Replay(SegmentTable segments) {
        this.segments = segments;
    }

    /// Reads a segment.
    ///
    /// @return end of its records, in bytes
    long read(Disk disk, SegmentChain.Link link, Segment segment) {
        reading = segment;
        String problem = link.problem();
        if (problem != null) {
            segment.markDefective();
            damaged(link, 0, problem);
        }
        if (link.isMissing()) {
            return Segment.HEADER_BYTES;
        }
        return link.walk(disk)
                .walk(
                        new SegmentWalk.Visitor() {
                            @Override
                            public void record(SegmentScan scan, JournalRecord record) {
                                add(link, scan, record);
                            }

                            @Override
                            public void gap(long from, long to, String cause) {
                                segment.gap(from, to);
                                damaged(link, from, cause);
                            }
                        });
    }

    /// Position after the last record of any group.
    JournalPosition end() {
        return new JournalPosition(endSegment, endOffset);
    }

    /// Determines which replicas lost records.
    public Result result() {
        List<StoredReplica> stored = new ArrayList<>(groups.size());
        List<Lost> lost = new ArrayList<>();
        List<GoneReplica> gone = new ArrayList<>();
        for (ReplayedGroup group : groups.values()) {
            try {
                StoredReplica replica = group.stored();
                if (replica != null && isWhole(group)) {
                    stored.add(replica);
                }
            } catch (IllegalArgumentException hole) {
                lose(group, String.valueOf(hole.getMessage()));
            }
            gone.addAll(group.gone());
        }
        for (ReplayedGroup group : groups.values()) {
            if (!isWhole(group)) {
                Damage damage = damages.get(group.verified());
                damage.groups.add(group.id());
                lost.add(new Lost(group.id(), group.replica(), damage.report()));
            }
        }
        return new Result(stored, lost, gone, damages.stream().map(Damage::report).toList());
    }

    /// Positions of the records, by group.
    public Map<GroupId, ReplicaLog> logs() {
        Map<GroupId, ReplicaLog> logs = new HashMap<>();
        groups.forEach((id, group) -> logs.put(id, group.settled(segments, isWhole(group))));
        return logs;
    }

    private boolean isWhole(ReplayedGroup group) {
        return group.verified() == damages.size();
    }

    private void damaged(SegmentChain.Link link, long offset, String cause) {
        damages.add(
                new Damage(link.file(), link.header().sequence(), offset, cause, new TreeSet<>()));
        // groups that were complete so far must be verified again; all others remain incomplete
    }

    private void add(SegmentChain.Link link, SegmentScan scan, JournalRecord record) {
        if (record instanceof JournalRecord.Account account) {
            account(account);
            return;
        }
        GroupId id = record.group();
        if (id == null) {
            return;
        }
        endSegment = link.header().sequence();
        endOffset = scan.offset() + scan.length();
        ReplayedGroup group = groups.computeIfAbsent(id, ReplayedGroup::new);
        verify(group, record, scan.ordinal());
        long location = Location.pack(link.header().sequence(), scan.offset(), scan.length());
        try {
            group.add(record, location, segments);
        } catch (IllegalArgumentException e) {
            lose(group, String.valueOf(e.getMessage()));
        }
    }

    private void verify(ReplayedGroup group, JournalRecord record, int ordinal) {
        boolean follows = !group.isSeen() ? damages.isEmpty() : ordinal == group.ordinal() + 1;
        if (voidsAll(record)) {
            group.verified(damages.size(), ordinal);
        } else if (follows && !group.isLost()) {
            group.verified(damages.size(), ordinal);
        } else {
            lose(group, "records of " + group.id() + " are missing");
            group.ordinal(ordinal);
        }
    }

    private void account(JournalRecord.Account account) {
        TreeMap<GroupId, JournalRecord.Account.Line> lines = new TreeMap<>();
        for (JournalRecord.Account.Line line : account.lines()) {
            lines.put(new GroupId(line.group()), line);
        }
        lines.forEach((id, line) -> account(id, line));
        if (damages.isEmpty()) {
            return;
        }
        for (ReplayedGroup group : groups.values()) {
            long id = group.id().value();
            boolean unlisted =
                    id >= account.firstGroup()
                            && id <= account.lastGroup()
                            && !lines.containsKey(group.id());
            if (unlisted && !isWhole(group) && !group.isLost() && group.isSeen()) {
                Damage first = damages.get(group.verified());
                if (!first.isBefore(account.fromSequence(), account.fromOffset())) {
                    group.verified(damages.size(), group.ordinal());
                }
            }
        }
    }

    private void account(GroupId id, JournalRecord.Account.Line line) {
        ReplayedGroup group = groups.get(id);
        boolean isSeen = group != null && group.isSeen();
        group = groups.computeIfAbsent(id, ReplayedGroup::new);
        if (!isSeen && damages.isEmpty()) {
            // its live records were copied, so they follow in a later segment
            group.verified(0, line.ordinal());
        } else if (isSeen && line.ordinal() == group.ordinal()) {
            if (!group.isLost()) {
                group.verified(damages.size(), line.ordinal());
            }
        } else {
            lose(group, "records of " + id + " are missing");
            group.ordinal(line.ordinal());
        }
        if (line.replica() > 0) {
            group.hosts(new ReplicaId(line.replica()));
        }
    }

    /// Marks a group as damaged. If no known damage can be the cause, a new one is added.
    private void lose(ReplayedGroup group, String otherwise) {
        if (group.isLost()) {
            return;
        }
        if (isWhole(group)) {
            // the newest segment is not in the table if it seems to be empty
            Segment oldest =
                    segments.isEmpty() ? Objects.requireNonNull(reading) : segments.oldest();
            damages.add(
                    new Damage(oldest.file(), oldest.sequence(), 0, otherwise, new TreeSet<>()));
            groups.values().forEach(other -> skip(other, group));
        }
        group.lose();
    }

    /// Damage to one group's records does not affect the verification of other groups.
    private void skip(ReplayedGroup other, ReplayedGroup lost) {
        if (other != lost && other.verified() == damages.size() - 1) {
            other.verified(damages.size(), other.ordinal());
        }
    }

    private static boolean voidsAll(JournalRecord record) {
        return switch (record) {
            case JournalRecord.ReplicaCreated(var _, var before) ->
                    before == JournalRecord.Before.VOID;
            case JournalRecord.ReplicasGone(var _, var _, var before) ->
                    before == JournalRecord.Before.VOID;
            case JournalRecord.ReplicaQuarantined(var _, var _, var _, var before) ->
                    before == JournalRecord.Before.VOID;
            default -> false;
        };
    }
}
