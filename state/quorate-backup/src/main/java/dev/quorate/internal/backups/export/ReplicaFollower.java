package dev.quorate.internal.backups.export;

import dev.quorate.check.Coverage;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.metadata.ArchiveHole;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.query.Round;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Reads changes from the recordings that all replicas keep. Its only position is a log time, so
/// any node can continue where another has stopped.
public final class ReplicaFollower implements ChangeSource {
    private final ArchiveClient groups;
    private final BackupCut state;
    private final NodeId self;
    private final Bounds bounds;
    private final String lineage;
    private final Map<GroupId, GroupCursor> cursors = new TreeMap<>();

    /// Log time of the last tick of each group, and of the first one after it had become empty.
    private final Map<GroupId, Long> ticks = new TreeMap<>();

    private final Map<GroupId, Long> emptySince = new TreeMap<>();

    /// Since when the replicas of a group that have replied lack changes.
    private final Map<GroupId, Long> lackingSince = new TreeMap<>();

    private final Map<GroupId, LogAnchor> anchors = new TreeMap<>();
    private final HeldPages held;
    private long untilMicros;

    /// Whether its ticks add markers, which allow evictions.
    private boolean isMarked;

    private boolean isHeldBack;

    /// Limits of a follower.
    ///
    /// @param bytesMax half of the memory for the changes that are held here, without markers
    /// @param replicaWait how long to wait for a replica that has the changes which the others lack
    /// @param recordedBytesMax size of the recordings of a node
    /// @param roundBytes how much a round reads of a backlog, if that lets it advance; 0 for all
    public record Bounds(
            long bytesMax, Duration replicaWait, long recordedBytesMax, long roundBytes) {
        /// For rounds that read all that the replicas have recorded.
        public Bounds(long bytesMax, Duration replicaWait) {
            this(bytesMax, replicaWait, bytesMax, 0);
        }
    }

    /// Creates a follower.
    ///
    /// @param lineage of the data whose changes are wanted: see [ArchiveSettings#lineage]
    /// @param afterMicros up to which changes are archived; 0 to begin at the present
    public ReplicaFollower(
            ArchiveClient groups, NodeId self, Bounds bounds, String lineage, long afterMicros) {
        this.groups = groups;
        this.self = self;
        this.bounds = bounds;
        this.lineage = lineage;
        state = groups.state();
        untilMicros = afterMicros;
        held = new HeldPages(cursors, groups, self, bounds.roundBytes());
    }

    /// Makes the first round check that the groups' logs contain those that the archive has
    /// covered.
    public ReplicaFollower continuing(List<LogAnchor> covered) {
        covered.forEach(anchor -> anchors.put(anchor.group(), anchor));
        isMarked = !covered.isEmpty();
        return this;
    }

    static List<GroupId> dataGroups(MetadataView view) {
        return view.routing().groups().stream()
                .map(GroupInfo::id)
                .filter(id -> !id.equals(GroupId.METADATA))
                .toList();
    }

    @Override
    public Round round() {
        return round(untilMicros);
    }

    /// Like [#round()], for a caller that has not stored all earlier rounds.
    ///
    /// @param archivedMicros the replicas may drop their changes up to this time
    public Round round(long archivedMicros) {
        long nowMicros = state.nowMicros();
        MetadataView before = state.view();
        follow(before);
        isMarked |= bounds.roundBytes() > 0;
        ArchiveTick.Kind kind = isMarked ? ArchiveTick.Kind.MARKED : ArchiveTick.Kind.PLAIN;
        Map<GroupId, Long> ticked =
                groups.tick(
                        List.copyOf(cursors.keySet()),
                        new ArchiveTick(archivedMicros, bounds.recordedBytesMax(), kind, 0));
        if (untilMicros == 0) {
            begin(ticked);
        }
        readAll(before, ticked.keySet());
        ticks.putAll(ticked);
        ticked.forEach((group, micros) -> {
            if (isEmptied(before, group)) {
                emptySince.putIfAbsent(group, micros);
            }
        });
        // after the reads: a group that is created later gets its vShards after their closed time
        MetadataView view = state.confirmed();
        follow(view);
        long closedMicros =
                cursors.values().stream()
                        .mapToLong(cursor -> cursor.closedMicros(isMarked))
                        .reduce(nowMicros, Math::min);
        // before that, a group could still write something of an earlier time, which would be left
        // out
        boolean mayPrecedeBackup = closedMicros >= untilMicros;
        HeldPages.Extent extent = held.extent(Math.max(untilMicros, closedMicros));
        List<RowChange> changes =
                held.take(untilMicros, extent.untilMicros() - (extent.overflows() ? 1 : 0));
        untilMicros = extent.untilMicros();
        isHeldBack = untilMicros < closedMicros;
        List<Long> marks = new ArrayList<>();
        List<LogAnchor> covered = new ArrayList<>();
        cursors.values()
                .forEach(cursor ->
                        Optional.ofNullable(cursor.pass(untilMicros, marks))
                                .ifPresent(covered::add));
        return new Round(
                changes,
                untilMicros,
                /* isLast= */ false,
                mayPrecedeBackup,
                drained(view),
                new Coverage(covered, marks, extent.overflows()));
    }

    /// The next few changes of the last round's last moment, if it has an overflow; none after the
    /// last.
    ///
    /// @throws BackupCut.Failed if a replica does not reply; this follower is unusable then
    public List<RowChange> nextOverflow() {
        return held.takeSome(untilMicros);
    }

    /// Whether the last round has left changes unread, so that the next one need not wait.
    public boolean hasBacklog() {
        return isHeldBack || cursors.values().stream().anyMatch(GroupCursor::hasBacklog);
    }

    private int partBytes() {
        return bounds.roundBytes() == 0 ? 0 : Math.clamp(shareBytes(), 1, GroupCursor.PAGE_BYTES);
    }

    private long shareBytes() {
        return bounds.roundBytes() / Math.max(1, cursors.size());
    }

    /// Whether a group's further changes can wait: enough of them are held, and it lets the round
    /// advance.
    private boolean hasEnough(GroupId group) {
        GroupCursor cursor = cursorOf(group);
        return bounds.roundBytes() > 0
                && cursor.heldBytes() > shareBytes()
                && cursor.closedMicros(isMarked) > untilMicros;
    }

    /// Chooses a time after which some replica of each group has all changes.
    private void begin(Map<GroupId, Long> ticked) {
        long firstMicros = 0;
        Map<GroupId, RecordedQuery> queries = new TreeMap<>();
        cursors.forEach((group, cursor) ->
                queries.put(group, cursor.query(self, Long.MAX_VALUE, partBytes())));
        Map<GroupId, RecordedQuery.Page> pages = groups.recorded(queries, self);
        for (GroupId group : cursors.keySet()) {
            long afterMicros =
                    pages.getOrDefault(group, RecordedQuery.Page.NONE).completeAfterMicros();
            if (afterMicros == Long.MAX_VALUE || !ticked.containsKey(group)) {
                throw new BackupCut.Failed(group + " does not record its changes yet");
            }
            firstMicros = Math.max(firstMicros, Math.max(afterMicros, ticked.get(group)));
        }
        untilMicros = firstMicros;
    }

    private static boolean isEmptied(MetadataView view, GroupId group) {
        return view.vshardMoves().mergeOf(group) != null
                && view.routing().vshardsOf(group).isEmpty()
                && !view.vshardMoves().involves(group);
    }

    private List<GroupId> drained(MetadataView view) {
        return dataGroups(view).stream()
                .filter(group -> isEmptied(view, group))
                .filter(group ->
                        ArchiveSettings.hasRead(view, group)
                                || emptySince.getOrDefault(group, Long.MAX_VALUE) <= untilMicros)
                .toList();
    }

    /// Adds new groups, and forgets those whose changes are all archived.
    private void follow(MetadataView view) {
        if (!ArchiveSettings.lineage(view).equals(lineage)) {
            throw new ChangesMissed(ArchiveHole.REPLACED);
        }
        long founding =
                Long.parseLong(view.settings().getOrDefault(ClusterSettings.GROUPS, "1024"));
        List<GroupId> wanted =
                dataGroups(view).stream()
                        .filter(group ->
                                !(isEmptied(view, group) && ArchiveSettings.hasRead(view, group)))
                        .toList();
        for (GroupId group : List.copyOf(cursors.keySet())) {
            if (!wanted.contains(group)) {
                if (emptySince.getOrDefault(group, Long.MAX_VALUE) > untilMicros
                        && !ArchiveSettings.hasRead(view, group)) {
                    throw new ChangesMissed(group + " was removed before its changes were read");
                }
                Stream.of(cursors, ticks, emptySince, lackingSince)
                        .forEach(map -> map.remove(group));
            }
        }
        wanted.forEach(group ->
                cursors.computeIfAbsent(
                        group,
                        _ ->
                                new GroupCursor(
                                        group, group.value() <= founding, anchors.remove(group))));
    }

    /// Asks all groups side by side, each with one replica after the other.
    ///
    /// @param available groups that have accepted this round's tick
    private void readAll(MetadataView view, Set<GroupId> available) {
        Map<GroupId, ArrayDeque<NodeId>> open = new TreeMap<>();
        cursors.forEach((group, cursor) -> {
            GroupInfo info = Objects.requireNonNull(view.routing().group(group));
            List<NodeId> replicas =
                    Stream.concat(info.configuration().all().stream(), info.members().stream())
                            .map(Member::node)
                            .distinct()
                            .toList();
            open.put(group, new ArrayDeque<>(cursor.order(replicas, self)));
        });
        Set<GroupId> lacking = new TreeSet<>();
        open.keySet().removeIf(this::hasEnough);
        while (!open.isEmpty()) {
            Map<GroupId, RecordedQuery> queries = new TreeMap<>();
            open.forEach((group, replicas) ->
                    queries.put(
                            group,
                            cursorOf(group).query(replicas.getFirst(), untilMicros, partBytes())));
            Map<GroupId, RecordedQuery.Page> pages = groups.recorded(queries, self);
            queries.forEach((group, query) -> {
                RecordedQuery.Page page = pages.get(group);
                GroupCursor.Verdict verdict =
                        page == null
                                ? GroupCursor.Verdict.BEHIND
                                : cursorOf(group).take(query, page, ticks.getOrDefault(group, 0L));
                ArrayDeque<NodeId> replicas = Objects.requireNonNull(open.get(group));
                switch (verdict) {
                    case COMPLETE, MORE -> {
                        if (verdict == GroupCursor.Verdict.COMPLETE || hasEnough(group)) {
                            replicas.clear();
                            lacking.remove(group);
                            lackingSince.remove(group);
                        }
                    }
                    case BEHIND -> replicas.remove();
                    case FORKED ->
                            throw new ChangesMissed(
                                    "the log of "
                                            + group
                                            + " lacks what the archive has: the disks were rolled"
                                            + " back, or a copy of the cluster writes here too");
                    case INCOMPLETE -> {
                        replicas.remove();
                        lacking.add(group);
                    }
                }
            });
            open.values().removeIf(ArrayDeque::isEmpty);
            if (isMarked) {
                held.evictSome();
            } else if (held.loadedBytes() > 2 * bounds.bytesMax()) {
                throw new ChangesMissed("the groups write more than the archive can store");
            }
        }
        lacking.stream().filter(available::contains).forEach(this::lacks);
    }

    private GroupCursor cursorOf(GroupId group) {
        return Objects.requireNonNull(cursors.get(group));
    }

    /// A replica that did not reply, or is replaying its log, may still have the changes.
    private void lacks(GroupId group) {
        long sinceNanos = lackingSince.computeIfAbsent(group, _ -> groups.nanos());
        if (groups.nanos() - sinceNanos >= bounds.replicaWait().toNanos()) {
            throw new ChangesMissed(
                    "no replica of "
                            + group
                            + " has all changes any more: they were replaced, or lacked room");
        }
    }

    /// The recordings stay, for this node or another one.
    @Override
    public void end() {}
}
