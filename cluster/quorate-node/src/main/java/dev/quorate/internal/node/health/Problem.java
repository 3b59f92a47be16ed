package dev.quorate.internal.node.health;

import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Something that needs an operator's attention.
///
/// @param subject what it concerns, such as `n2`, `g1 g3` or `cluster`
/// @param groups all that it concerns, also if the subject names only some
/// @param nodes likewise
/// @param since null if that is not known
/// @param vshards those that clients may be unable to use because of it
public record Problem(
        Kind kind,
        Severity severity,
        String subject,
        List<GroupId> groups,
        List<NodeId> nodes,
        @Nullable Instant since,
        String sentence,
        String remedy,
        VShardSet vshards) {
    /// The kinds of problems. Their labels are in metrics and alerts, and never change.
    public enum Kind {
        QUORUM_LOST,
        NO_LEADER,
        VSHARDS_UNSERVED,
        RESTORE_INCOMPLETE,
        NODE_DOWN,
        NODE_SILENT,
        NODE_DEGRADED,
        LINK_DOWN,
        REPLICAS_MISSING,
        REPLICA_STOPPED,
        REPLICAS_DIFFER,
        MOVE_STUCK,
        TRANSACTIONS_IN_DOUBT,
        DISK_LOW,
        SERVICE_MEMORY,
        WRITES_STALLED,
        APPLICATION_FAILED,
        DATA_DAMAGED,
        CERTIFICATE_EXPIRES,
        SECURITY_DIFFERS,
        BUILDS_DIFFER,
        ARCHIVE_STOPPED,
        ARCHIVE_LAGS,
        BACKUP_OVERDUE,
        BACKUP_FAILED,
        QUOTA_LOW,
        DISK_HANGS,
        REPLICA_BEHIND,
        DISK_FULL,
        ARCHIVE_HOLE,
        BACKUP_UNVERIFIED,
        BACKUPS_AT_RISK,
        DIRECTORY_COPIED,
        DIRECTORY_EMPTIED,
        SECOND_CLUSTER,
        CLUSTER_ID_MISSING,
        TIMERS_FAILING,
        TIMERS_LATE,
        HANDLER_HUNG,
        HANDLERS_REPLAYED,
        OUTBOX_FAILING,
        OUTBOX_DELAYED,
        TASKS_PAUSED,
        INDEX_BUILDING,
        INDEX_FAILED,
        VALUES_UNFIT,
        VALUES_UNREADABLE,
        BACKFILL_RUNNING,
        BACKFILL_FAILING,
        GROUP_SATURATED,
        STANDBY_LAGS,
        STANDBY_STOPPED,
        HANDED_OVER;

        /// Such as `node-down`.
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /// @param subject a text, the id of a group or node, or a list of such ids
        Problem critical(Object subject, String sentence, String remedy) {
            List<?> parts = subject instanceof List<?> several ? several : List.of(subject);
            return new Problem(
                    this,
                    Severity.CRITICAL,
                    Evidence.names(parts),
                    parts.stream()
                            .filter(GroupId.class::isInstance)
                            .map(GroupId.class::cast)
                            .toList(),
                    parts.stream()
                            .filter(NodeId.class::isInstance)
                            .map(NodeId.class::cast)
                            .toList(),
                    null,
                    sentence,
                    remedy,
                    VShardSet.NONE);
        }

        Problem warning(Object subject, String sentence, String remedy) {
            return critical(subject, sentence, remedy).criticalIf(false);
        }
    }

    /// How urgent a problem is.
    public enum Severity {
        /// Clients are affected, or data or secrets are at risk now.
        CRITICAL,
        /// The cluster serves, with less protection than it should have.
        WARNING;

        /// Such as `critical`.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Whether both concern one group or node.
    public boolean overlaps(Problem other) {
        return !Collections.disjoint(groups, other.groups)
                || !Collections.disjoint(nodes, other.nodes);
    }

    Problem criticalIf(boolean isCritical) {
        return new Problem(
                kind,
                isCritical ? Severity.CRITICAL : Severity.WARNING,
                subject,
                groups,
                nodes,
                since,
                sentence,
                remedy,
                vshards);
    }

    Problem begunAt(@Nullable Instant time) {
        return new Problem(kind, severity, subject, groups, nodes, time, sentence, remedy, vshards);
    }

    Problem closing(VShardSet closed) {
        return new Problem(kind, severity, subject, groups, nodes, since, sentence, remedy, closed);
    }
}
