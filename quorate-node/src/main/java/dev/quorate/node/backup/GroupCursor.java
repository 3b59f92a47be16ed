package dev.quorate.node.backup;

import dev.quorate.backup.RowChange;
import dev.quorate.read.RecordedQuery;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The archive's position in the recording of one replica of a group, and the changes that it has
/// read there and not passed on. Pure.
final class GroupCursor {
    static final int PAGE_BYTES = 1 << 20;

    /// Memory of a change beside its bytes.
    private static final int CHANGE_BYTES = 128;

    /// What follows from a page.
    enum Verdict {
        /// All changes up to [#closedMicros] are here.
        COMPLETE,
        /// The replica has more.
        MORE,
        /// The replica has not applied the previous round's tick.
        BEHIND,
        /// The replica lacks changes.
        INCOMPLETE
    }

    private final boolean isFounding;
    private boolean hasBacklog;
    private List<RowChange> held = new ArrayList<>();
    private long heldBytes;
    private @Nullable NodeId replica;
    private long recording;
    private long next;
    private long closedMicros;

    // the end and closed time in the first page of a round: a busy group always has more
    private long goalRow = -1;
    private long goalMicros;

    /// @param isFounding whether the group had vShards that it has not received by a move
    GroupCursor(boolean isFounding) {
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
                partBytes > 0);
    }

    /// Takes the reply to a query.
    ///
    /// @param tickMicros log time that a replica which is up to date has applied
    Verdict take(RecordedQuery query, RecordedQuery.Page page, long tickMicros) {
        boolean isFromBirth = page.isFromFirstMove() && !isFounding;
        if (page.completeAfterMicros() > query.afterMicros() && !isFromBirth) {
            return Verdict.INCOMPLETE;
        }
        if (page.appliedMicros() < tickMicros) {
            return Verdict.BEHIND;
        }
        if (page.recording() != query.recording()) {
            // it sends everything after the archived time again
            held = new ArrayList<>();
            heldBytes = 0;
            closedMicros = 0;
            goalRow = -1;
        }
        replica = query.replica();
        recording = page.recording();
        next = page.next();
        for (RowChange change : RowChange.list(page.rows())) {
            held.add(change);
            heldBytes += CHANGE_BYTES + change.bytes();
        }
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

    /// All changes up to this log time were read.
    long closedMicros() {
        return closedMicros;
    }

    /// Whether the replica had more than the last page.
    boolean hasBacklog() {
        return hasBacklog;
    }

    long heldBytes() {
        return heldBytes;
    }

    /// Removes and returns the changes up to a time, in the order in which they were written.
    List<RowChange> takeUntil(long untilMicros) {
        Map<Boolean, List<RowChange>> parts =
                held.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        change -> change.micros() <= untilMicros));
        List<RowChange> taken = Objects.requireNonNull(parts.get(true));
        held = new ArrayList<>(Objects.requireNonNull(parts.get(false)));
        taken.forEach(change -> heldBytes -= CHANGE_BYTES + change.bytes());
        return taken;
    }
}
