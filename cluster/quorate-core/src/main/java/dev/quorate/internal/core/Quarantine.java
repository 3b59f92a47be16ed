package dev.quorate.internal.core;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The replicas of this node that have lost data (rule R7). Their groups still count them as
/// members, so each is reported to group 0, which replaces it under a new id.
///
/// Level-triggered: a report is repeated until group 0 has recorded the quarantine or removed the
/// replica from its group. A node that has lost its own replica of group 0 cannot see either: it
/// reports for as long as other nodes send messages to the lost replica.
final class Quarantine {
    private static final long PERIOD_NANOS = 250_000_000;
    private static final int REPORTS_MAX = 64;

    private final NodeId self;
    private final Turn turn;
    private final MetadataReports reporting;
    private final TreeMap<ReplicaId, LostReplica> lost = new TreeMap<>();
    private long nextNanos;
    private boolean dueNow = true;
    private boolean pending;

    Quarantine(NodeId self, Turn turn, MetadataReports reporting, List<LostReplica> found) {
        this.self = self;
        this.turn = turn;
        this.reporting = reporting;
        found.forEach(replica -> lost.put(replica.replica(), replica));
        pending = !lost.isEmpty();
    }

    void add(LostReplica replica) {
        lost.put(replica.replica(), replica);
        reportSoon();
    }

    /// Whether a message is addressed to a lost replica of group 0. This node cannot read group 0
    /// then, and the sender may be the leader to which reports go.
    boolean isForLostMetadata(PeerMessage.Raft envelope) {
        return envelope.group().equals(GroupId.METADATA) && lost.containsKey(envelope.to());
    }

    /// Whether the replica, or a later one of its group on this node, is lost; then it must not be
    /// created again. A node's replicas of a group have ascending ids.
    boolean excludes(GroupId group, ReplicaId replica) {
        return lost.tailMap(replica, true).values().stream()
                .anyMatch(one -> one.group().equals(group));
    }

    /// Makes the next check due at once, because the view changed or a replica was lost.
    void reportSoon() {
        if (!lost.isEmpty()) {
            pending = true;
            dueNow = true;
        }
    }

    long nextDeadlineNanos() {
        if (!pending) {
            return turn.now().nanos() + NodeCore.FOREVER_NANOS;
        }
        return dueNow ? turn.now().nanos() : nextNanos;
    }

    /// The reports to propose to group 0 now, at most [#REPORTS_MAX].
    List<Bytes> reports(MetadataView view) {
        if (!pending || (!dueNow && turn.now().nanos() - nextNanos < 0)) {
            return List.of();
        }
        dueNow = false;
        nextNanos = turn.now().nanos() + PERIOD_NANOS;
        pending = false;
        List<Bytes> due = new ArrayList<>();
        for (LostReplica replica : lost.values()) {
            if (mustReport(replica, view)) {
                pending = true;
                Bytes report = reporting.quarantine(replica.group(), member(replica));
                if (report != null) {
                    due.add(report);
                }
            }
            if (due.size() == REPORTS_MAX) {
                return List.copyOf(due);
            }
        }
        return List.copyOf(due);
    }

    /// Whether group 0 may not have recorded the quarantine yet.
    private boolean mustReport(LostReplica replica, MetadataView view) {
        if (!view.founded()) {
            return lostMetadata();
        }
        GroupInfo known = view.routing().group(replica.group());
        return known != null
                && known.involves(member(replica))
                && !known.isQuarantined(replica.replica());
    }

    /// Whether this node cannot read group 0, because it has lost its replica of it.
    private boolean lostMetadata() {
        return lost.values().stream().anyMatch(one -> one.group().equals(GroupId.METADATA));
    }

    /// Adds the status of lost replicas that are not replaced yet.
    void describe(MetadataView view, List<GroupStatus> into) {
        for (LostReplica replica : lost.values()) {
            GroupInfo known = view.routing().group(replica.group());
            boolean counts = known == null || known.involves(member(replica));
            boolean replaced =
                    into.stream().anyMatch(status -> status.group().equals(replica.group()));
            if (counts && !replaced) {
                into.add(status(replica, known));
            }
        }
    }

    private GroupStatus status(LostReplica replica, @Nullable GroupInfo known) {
        Configuration configuration =
                known == null
                        ? Configuration.of(List.of(member(replica)))
                        : new Configuration(
                                known.configuration().voters(),
                                known.configuration().outgoing(),
                                known.configuration().learners());
        return new GroupStatus(
                replica.group(),
                RoleName.FOLLOWER,
                0,
                /* leader= */ null,
                configuration,
                LogPosition.ZERO,
                LogPosition.ZERO,
                0,
                0,
                0,
                /* asleep= */ false,
                sentence(replica),
                ReplicaProgress.CURRENT);
    }

    private static String sentence(LostReplica replica) {
        return "%s is in quarantine, to be replaced under a new id: %s"
                .formatted(replica.replica(), replica.cause());
    }

    private Member member(LostReplica replica) {
        return new Member(self, replica.replica());
    }
}
