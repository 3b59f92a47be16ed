package dev.quorate.internal.backups.export;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backup.TickMarker;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The archive's position in the recording of one replica of a group, and the changes that it has
/// read there and not passed on. Pure.
final class GroupCursor {
    static final int PAGE_BYTES = 1 << 20;

    /// What follows from a page.
    enum Verdict {
        /// All changes up to [#closedMicros] are here.
        COMPLETE,
        /// The replica has more.
        MORE,
        /// The replica has not applied the previous round's tick.
        BEHIND,
        /// The replica lacks changes.
        INCOMPLETE,
        /// The replica's log is not the one that the archive has covered.
        FORKED
    }

    private final GroupId group;
    private final boolean isFounding;
    private boolean hasBacklog;
    private final List<HeldPage> held = new ArrayList<>();
    private final ArrayDeque<TickMarker> markers = new ArrayDeque<>();

    // the first marker after the changes that were passed on, and whether the present replica has
    // it
    private @Nullable LogAnchor anchor;
    private boolean hasAnchor;

    private @Nullable NodeId replica;
    private long recording;
    private long next;
    private long closedMicros;

    // the end and closed time in the first page of a round: a busy group always has more
    private long goalRow = -1;
    private long goalMicros;

    /// @param isFounding whether the group had vShards that it has not received by a move
    /// @param anchor that of the last segment; null for none
    GroupCursor(GroupId group, boolean isFounding, @Nullable LogAnchor anchor) {
        this.group = group;
        this.anchor = anchor;
        hasAnchor = anchor == null;
        this.isFounding = isFounding;
    }

    /// The replicas in the order in which they are asked: the present one, this node's, the others.
    List<NodeId> order(List<NodeId> replicas, NodeId self) {
        return replicas.stream()
                .sorted(
                        Comparator.comparing((NodeId node) -> !node.equals(replica))
                                .thenComparing(node -> !node.equals(self)))
                .toList();
    }

    /// @param partBytes size of a page after which reading may stop; 0 if it may not
    RecordedQuery query(NodeId node, long afterMicros, int partBytes) {
        return new RecordedQuery(
                node,
                afterMicros,
                node.equals(replica) ? recording : 0,
                next,
                partBytes == 0 ? PAGE_BYTES : partBytes,
                partBytes > 0,
                RecordedQuery.ALL);
    }

    /// The query that reads an evicted page again, from a position in it.
    RecordedQuery query(HeldPage page, long from, long afterMicros) {
        return new RecordedQuery(
                Objects.requireNonNull(replica),
                afterMicros,
                recording,
                from,
                PAGE_BYTES,
                /* acceptsPart= */ true,
                page.to);
    }

    /// Whether the reply to that query has what the replica had before.
    boolean isRepeated(RecordedQuery query, RecordedQuery.Page page) {
        return page.recording() == recording && page.end() >= query.to() && isComplete(query, page);
    }

    private boolean isComplete(RecordedQuery query, RecordedQuery.Page page) {
        return page.completeAfterMicros() <= query.afterMicros()
                || (page.isFromFirstMove() && !isFounding);
    }

    /// Forgets what was read, so that a replica sends everything after the archived time again.
    void reset() {
        held.clear();
        markers.clear();
        hasAnchor = anchor == null;
        replica = null;
        next = 0;
        closedMicros = 0;
        goalRow = -1;
    }

    /// Takes the reply to a query.
    ///
    /// @param tickMicros log time that a replica which is up to date has applied
    Verdict take(RecordedQuery query, RecordedQuery.Page page, long tickMicros) {
        if (!isComplete(query, page)) {
            return Verdict.INCOMPLETE;
        }
        if (page.appliedMicros() < tickMicros) {
            return Verdict.BEHIND;
        }
        if (page.recording() != query.recording()) {
            reset();
        } else if (page.end() < next) {
            // it replays its log, or has another one
            reset();
            return Verdict.BEHIND;
        }
        // a recording that began with the group's first vShard may lack earlier ticks
        hasAnchor |= page.completeAfterMicros() > query.afterMicros();
        if (!hold(page)) {
            return Verdict.FORKED;
        }
        replica = query.replica();
        recording = page.recording();
        next = page.next();
        if (goalRow < 0) {
            goalRow = page.end();
            goalMicros = page.closedMicros();
        }
        if (query.acceptsPart()) {
            goalMicros = page.closedMicros();
            closedMicros = Math.max(closedMicros, goalMicros);
        }
        hasBacklog = next < goalRow;
        if (hasBacklog) {
            return Verdict.MORE;
        }
        closedMicros = Math.max(closedMicros, goalMicros);
        goalRow = -1;
        return Verdict.COMPLETE;
    }

    /// @return false if a later tick comes before that of the anchor
    private boolean hold(RecordedQuery.Page page) {
        List<RowChange> changes = new ArrayList<>();
        for (RowChange change : RowChange.list(page.rows())) {
            TickMarker marker = TickMarker.in(change);
            if (marker == null) {
                changes.add(change);
                continue;
            }
            markers.add(marker);
            hasAnchor |= anchorOf(marker).equals(anchor);
            if (!hasAnchor
                    && marker.stampMicros() >= Objects.requireNonNull(anchor).stampMicros()) { // A7
                return false;
            }
        }
        if (!changes.isEmpty()) {
            held.add(new HeldPage(group, next, page.next(), changes));
        }
        return true;
    }

    private LogAnchor anchorOf(TickMarker marker) {
        return new LogAnchor(group, marker.index(), marker.stampMicros());
    }

    /// All changes up to this log time were read.
    ///
    /// @param needsAnchor whether a marker must follow them
    long closedMicros(boolean needsAnchor) {
        if (!needsAnchor) {
            return closedMicros;
        }
        return hasAnchor && !markers.isEmpty()
                ? Math.min(closedMicros, markers.getLast().closedMicros())
                : 0;
    }

    /// Whether the replica had more than the last page.
    boolean hasBacklog() {
        return hasBacklog;
    }

    /// In the order of the recording.
    List<HeldPage> held() {
        held.removeIf(page -> page.bytes() == 0);
        return held;
    }

    /// Also of evicted pages.
    long heldBytes() {
        return held.stream().mapToLong(HeldPage::bytes).sum();
    }

    /// Moves the anchor behind a time up to which all changes are passed on.
    ///
    /// @param marks receives those of the ticks up to there
    /// @return null if no tick is known
    @Nullable LogAnchor pass(long untilMicros, List<Long> marks) {
        while (!markers.isEmpty() && markers.element().closedMicros() < untilMicros) {
            long mark = markers.remove().mark();
            if (mark != 0) {
                marks.add(mark);
            }
        }
        if (hasAnchor && !markers.isEmpty()) {
            anchor = anchorOf(markers.element());
        }
        return anchor;
    }
}
