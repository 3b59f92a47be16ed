package dev.quorate.internal.metadata.rules;

import static dev.quorate.metadata.MetadataOutcome.Code.CHECKSUM_MISMATCH;
import static dev.quorate.metadata.MetadataOutcome.Code.CONFLICT;
import static dev.quorate.metadata.MetadataOutcome.Code.ILLEGAL_EDGE;
import static dev.quorate.metadata.MetadataOutcome.Code.INVALID;
import static dev.quorate.metadata.MetadataOutcome.Code.LIMIT_REACHED;
import static dev.quorate.metadata.MetadataOutcome.Code.STALE;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_GROUP;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_MIGRATION;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_NODE;

import dev.quorate.internal.metadata.MetadataFormatException;
import dev.quorate.internal.metadata.codec.MigrationFields;
import dev.quorate.metadata.Compensation;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.MigrationPayload;
import dev.quorate.metadata.MigrationPhase;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rules for the checkpoints and aborts of replica moves.
final class MigrationRules {
    private MigrationRules() {}

    static MetadataOutcome apply(MetadataDraft draft, MigrationChange change) {
        return switch (change) {
            case MigrationChange.Checkpoint c -> checkpoint(draft, c);
            case MigrationChange.Abort c -> abort(draft, c);
        };
    }

    private static MetadataOutcome checkpoint(
            MetadataDraft draft, MigrationChange.Checkpoint change) {
        long actual = MigrationChange.Checkpoint.crc32c(change.payload());
        if (actual != change.crc32c()) {
            draft.failMigration(change.id());
            return new Rejected(
                    CHECKSUM_MISMATCH,
                    String.format(
                            "checkpoint %s of migration %s is damaged: CRC32C %08x instead of %08x;"
                                    + " the migration can only be aborted",
                            change.phase(), change.id(), actual, change.crc32c()));
        }
        MigrationPayload payload;
        try {
            payload = MigrationFields.decode(change.phase(), change.payload());
        } catch (IllegalArgumentException | MetadataFormatException e) {
            return new Rejected(
                    INVALID, "checkpoint of migration " + change.id() + ": " + e.getMessage());
        }
        MigrationStateTable.Row row = draft.migrations.row(change.id());
        return row == null ? begin(draft, change, payload) : advance(draft, row, change, payload);
    }

    private static MetadataOutcome begin(
            MetadataDraft draft, MigrationChange.Checkpoint change, MigrationPayload payload) {
        MigrationStateTable.Ended end = draft.migrations.endOf(change.id());
        if (end != null) {
            return end.completed() && change.phase() == MigrationPhase.COMPLETE
                    ? MetadataDraft.APPLIED
                    : new Rejected(
                            CONFLICT,
                            "migration " + change.id() + " ended with entry " + end.index());
        }
        if (!(payload instanceof MigrationPayload.AddLearner origin)) {
            return new Rejected(
                    UNKNOWN_MIGRATION,
                    "migration " + change.id() + " has not begun and cannot be " + change.phase());
        }
        Rejected refusal = originRefusal(draft, origin);
        if (refusal != null) {
            return refusal;
        }
        draft.migrations = draft.migrations.with(row(draft, change, origin));
        return MetadataDraft.APPLIED;
    }

    private static @Nullable Rejected originRefusal(
            MetadataDraft draft, MigrationPayload.AddLearner origin) {
        MigrationStateTable.Row other =
                isPerGroup(draft)
                        ? draft.migrations.rowOf(origin.group())
                        : draft.migrations.rowOf(origin.vshard());
        if (other != null) {
            Object subject = isPerGroup(draft) ? origin.group() : origin.vshard();
            return new Rejected(
                    CONFLICT, subject + " is already being moved by migration " + other.id());
        }
        if (!isPerGroup(draft) && draft.vshardMoves.row(origin.vshard()) != null) {
            return new Rejected(CONFLICT, origin.vshard() + " is moving to another group");
        }
        if (draft.migrations.rows().size() >= MigrationStateTable.ROWS_MAX) {
            return new Rejected(
                    LIMIT_REACHED, MigrationStateTable.ROWS_MAX + " migrations are in progress");
        }
        if (draft.routing.group(origin.group()) == null) {
            return new Rejected(UNKNOWN_GROUP, "there is no group " + origin.group());
        }
        for (NodeId node : List.of(origin.source(), origin.target())) {
            if (draft.topology.node(node) == null) {
                return new Rejected(UNKNOWN_NODE, node + " is not part of the cluster");
            }
        }
        return null;
    }

    private static MetadataOutcome advance(
            MetadataDraft draft,
            MigrationStateTable.Row row,
            MigrationChange.Checkpoint change,
            MigrationPayload payload) {
        int distance = change.phase().compareTo(row.phase());
        if (row.failed()) {
            return new Rejected(
                    CHECKSUM_MISMATCH, "migration " + row.id() + " is damaged: abort it");
        }
        if (!payload.vshard().equals(row.vshard())) {
            return new Rejected(
                    INVALID, "migration " + row.id() + " moves " + row.vshard() + " only");
        }
        if (change.attempt() == row.attempt()
                && distance == 0
                && change.payload().equals(row.payload())) {
            return MetadataDraft.APPLIED;
        }
        boolean newDriver = change.attempt() > row.attempt();
        if (change.attempt() < row.attempt() || distance < 0 || (distance == 0 && !newDriver)) {
            return new Rejected(
                    STALE,
                    "migration "
                            + row.id()
                            + " is at "
                            + row.phase()
                            + " in attempt "
                            + row.attempt());
        }
        boolean skipsTransfer =
                isPerGroup(draft)
                        && row.phase() == MigrationPhase.PROMOTE_LEARNER
                        && change.phase() == MigrationPhase.CUTOVER;
        if (distance > 1 && !skipsTransfer) {
            return new Rejected(
                    ILLEGAL_EDGE,
                    "migration " + row.id() + " is " + row.phase() + ", not yet " + change.phase());
        }
        if (change.phase() == MigrationPhase.COMPLETE) {
            end(draft, row, /* reason= */ null, "is complete");
        } else {
            draft.migrations = draft.migrations.with(row(draft, change, row.origin()));
        }
        return MetadataDraft.APPLIED;
    }

    private static MigrationStateTable.Row row(
            MetadataDraft draft,
            MigrationChange.Checkpoint change,
            MigrationPayload.AddLearner origin) {
        return new MigrationStateTable.Row(
                change.id(),
                change.attempt(),
                change.phase(),
                origin,
                change.payload(),
                change.crc32c(),
                draft.index,
                draft.nowMicros,
                false);
    }

    private static MetadataOutcome abort(MetadataDraft draft, MigrationChange.Abort change) {
        MigrationStateTable.Row row = draft.migrations.row(change.id());
        if (row == null) {
            MigrationStateTable.Ended end = draft.migrations.endOf(change.id());
            if (end == null) {
                return new Rejected(UNKNOWN_MIGRATION, "there is no migration " + change.id());
            }
            return end.completed()
                    ? new Rejected(CONFLICT, "migration " + change.id() + " has completed")
                    : MetadataDraft.APPLIED;
        }
        if (!row.phase().isAbortable()) {
            return new Rejected(
                    ILLEGAL_EDGE,
                    "migration " + row.id() + " is " + row.phase() + " and can only be completed");
        }
        String undone = change.compensations().isEmpty() ? "" : " and undone";
        end(draft, row, change.reason(), "was aborted in " + row.phase() + undone);
        GroupInfo zero = draft.routing.group(GroupId.METADATA);
        for (Compensation compensation : change.compensations()) {
            MetadataOutcome outcome = compensate(draft, compensation);
            if (outcome instanceof Rejected) {
                return outcome;
            }
        }
        return isPerGroup(draft)
                ? keepsReplicas(zero, draft.routing.group(GroupId.METADATA))
                : MetadataDraft.APPLIED;
    }

    /// A node stops when its replica of group 0 is removed, so no compensation may remove one.
    private static MetadataOutcome keepsReplicas(
            @Nullable GroupInfo before, @Nullable GroupInfo after) {
        if (before != null && after != null) {
            for (Member member :
                    Stream.concat(before.members().stream(), before.listeners().stream())
                            .toList()) {
                if (!member.equals(after.replicaOn(member.node()))) {
                    return new Rejected(CONFLICT, member.node() + " would lose its replica of g0");
                }
            }
        }
        return MetadataDraft.APPLIED;
    }

    /// Ends the group's move, if it has one, because what it was to reach is no longer wanted.
    static void supersede(MetadataDraft draft, GroupId group, String reason) {
        MigrationStateTable.Row row = draft.migrations.rowOf(group);
        if (row != null && isPerGroup(draft)) {
            end(draft, row, reason, "has ended in " + row.phase());
        }
    }

    /// @param reason why it did not complete; null if it did
    private static void end(
            MetadataDraft draft, MigrationStateTable.Row row, @Nullable String reason, String how) {
        draft.migrations =
                draft.migrations.without(
                        row.id(),
                        new MigrationStateTable.Ended(
                                row.id(),
                                reason == null,
                                reason == null ? "" : reason,
                                draft.index));
        if (isPerGroup(draft)) {
            MigrationPayload.AddLearner origin = row.origin();
            String text = "the move to " + origin.target() + " " + how;
            if (reason != null
                    && text.length() + 2 + reason.length() <= Decision.CAUSE_LENGTH_MAX) {
                text += ": " + reason;
            }
            List<NodeId> nodes = Stream.of(origin.source(), origin.target()).distinct().toList();
            draft.apply(Decision.onReplicas(origin.group(), nodes, text), 0);
        }
    }

    /// Earlier cluster versions tie a move to a vShard.
    private static boolean isPerGroup(MetadataDraft draft) {
        return draft.version >= MigrationStateTable.VERSION;
    }

    private static MetadataOutcome compensate(MetadataDraft draft, Compensation compensation) {
        return switch (compensation) {
            case Compensation.RemoveLearner c -> withdraw(draft, c.group(), c.node());
            case Compensation.RemoveVoter c -> withdraw(draft, c.group(), c.node());
            case Compensation.RestorePlacement c ->
                    RoutingRules.place(
                            draft,
                            new MetadataEntry.SetPlacement(
                                    c.group(),
                                    c.members(),
                                    listeners(draft, c.group(), c.members())));
            // hints and stubs are not part of the replicated state
            case Compensation.RestoreLeaderHint _, Compensation.RemoveGhostStub _ ->
                    MetadataDraft.APPLIED;
        };
    }

    /// The permanent learners that are not to become members.
    private static List<Member> listeners(MetadataDraft draft, GroupId id, List<Member> members) {
        GroupInfo group = draft.routing.group(id);
        return group == null
                ? List.of()
                : group.listeners().stream()
                        .filter(one -> members.stream().noneMatch(m -> m.node().equals(one.node())))
                        .toList();
    }

    private static MetadataOutcome withdraw(MetadataDraft draft, GroupId id, NodeId node) {
        GroupInfo group = draft.routing.group(id);
        if (group == null) {
            return new Rejected(UNKNOWN_GROUP, "there is no group " + id);
        }
        List<Member> rest =
                group.members().stream().filter(member -> !member.node().equals(node)).toList();
        if (rest.isEmpty()) {
            return new Rejected(INVALID, id + " would have no member without " + node);
        }
        Member withdrawn = group.memberOn(node);
        if (withdrawn != null) {
            List<Member> listeners = new ArrayList<>(group.listeners());
            if (isPerGroup(draft) && id.equals(GroupId.METADATA)) {
                listeners.add(withdrawn);
            }
            draft.routing = draft.routing.with(group.withPlacement(rest, listeners, draft.index));
        }
        return MetadataDraft.APPLIED;
    }
}
