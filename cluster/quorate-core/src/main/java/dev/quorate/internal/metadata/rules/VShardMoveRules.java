package dev.quorate.internal.metadata.rules;

import static dev.quorate.metadata.MetadataOutcome.Code.CONFLICT;
import static dev.quorate.metadata.MetadataOutcome.Code.INVALID;
import static dev.quorate.metadata.MetadataOutcome.Code.STALE;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_GROUP;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_MIGRATION;

import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import org.jspecify.annotations.Nullable;

/// Rules for moves of vShards between groups.
final class VShardMoveRules {
    private VShardMoveRules() {}

    static MetadataOutcome apply(MetadataDraft draft, VShardMove change) {
        VShardMoves.Row row = draft.vshardMoves.row(change.vshard());
        return switch (change) {
            case VShardMove.Prepare c -> prepare(draft, row, c);
            case VShardMove.Cancel c -> {
                if (row == null || row.epoch() != c.epoch()) {
                    yield unknown(change, c.epoch());
                }
                draft.vshardMoves =
                        draft.vshardMoves.with(
                                new VShardMoves.Row(
                                        row.vshard(),
                                        row.source(),
                                        row.target(),
                                        row.epoch(),
                                        row.pauseBudgetMicros(),
                                        true));
                // otherwise the move would be requested again
                draft.vshardMoves = draft.vshardMoves.withoutMergeOf(row.source());
                yield MetadataDraft.APPLIED;
            }
            case VShardMove.Abandoned c -> end(draft, row, c, c.epoch());
            case VShardMove.Cancelled c -> {
                VShardMoves before = draft.vshardMoves;
                draft.vshardMoves =
                        before.withoutAbandoned(
                                one -> one.vshard().equals(c.vshard()) && one.epoch() == c.epoch());
                yield draft.vshardMoves.equals(before)
                        ? end(draft, row, c, c.epoch())
                        : MetadataDraft.APPLIED;
            }
        };
    }

    private static MetadataOutcome end(
            MetadataDraft draft, VShardMoves.@Nullable Row row, VShardMove change, long epoch) {
        if (row == null || row.epoch() != epoch) {
            return unknown(change, epoch);
        }
        if (!row.cancelling()) {
            return new Rejected(
                    CONFLICT, "no cancellation was requested for the move of " + row.vshard());
        }
        draft.vshardMoves =
                change instanceof VShardMove.Abandoned
                        ? draft.vshardMoves.withAbandoned(row)
                        : draft.vshardMoves.without(row.vshard());
        return MetadataDraft.APPLIED;
    }

    /// The reason why a report of an owner contradicts the move in progress; null if it does not.
    static @Nullable Rejected reportRefusal(
            MetadataDraft draft, RoutingChange.ReassignVShard report, long epoch) {
        VShardMoves.Row row = draft.vshardMoves.row(report.vshard());
        if (row == null || (epoch == row.epoch() && report.group().equals(row.target()))) {
            return null;
        }
        return new Rejected(
                CONFLICT,
                report.vshard()
                        + " is moving to "
                        + row.target()
                        + " under epoch "
                        + row.epoch()
                        + ", not to "
                        + report.group()
                        + " under "
                        + epoch);
    }

    private static MetadataOutcome prepare(
            MetadataDraft draft, VShardMoves.@Nullable Row row, VShardMove.Prepare change) {
        GroupId owner = draft.routing.groupOf(change.vshard());
        if (row != null) {
            return new Rejected(
                    CONFLICT, change.vshard() + " is already moving to " + row.target());
        }
        Rejected restoring = RestoreRules.moveRefusal(draft);
        if (restoring != null) {
            return restoring;
        }
        if (draft.vshardMoves.abandoned().stream()
                .anyMatch(one ->
                        one.vshard().equals(change.vshard())
                                && one.target().equals(change.target()))) {
            return new Rejected(
                    CONFLICT,
                    change.target()
                            + " has not discarded its copy of "
                            + change.vshard()
                            + " from a cancelled move yet; retry when it has a leader");
        }
        if (draft.version < MigrationStateTable.VERSION
                && draft.migrations.rowOf(change.vshard()) != null) {
            return new Rejected(
                    CONFLICT,
                    "a replica is already being moved on behalf of " + change.vshard() + "");
        }
        if (change.target().equals(GroupId.METADATA) || change.target().equals(change.source())) {
            return new Rejected(INVALID, change.vshard() + " cannot go to " + change.target());
        }
        if (draft.routing.group(change.target()) == null) {
            return new Rejected(UNKNOWN_GROUP, "there is no group " + change.target());
        }
        VShardMoves.Merge merge = draft.vshardMoves.mergeOf(change.target());
        if (merge != null) {
            return new Rejected(CONFLICT, merge.group() + " is being merged into " + merge.into());
        }
        if (!change.source().equals(owner)
                || draft.routing.epochOf(change.vshard()) >= draft.index) {
            return new Rejected(
                    STALE,
                    change.vshard() + " belongs to " + owner + ", not to " + change.source());
        }
        draft.vshardMoves =
                draft.vshardMoves.with(
                        new VShardMoves.Row(
                                change.vshard(),
                                change.source(),
                                change.target(),
                                draft.index,
                                change.pauseBudgetMicros(),
                                false));
        return MetadataDraft.APPLIED;
    }

    private static Rejected unknown(VShardMove change, long epoch) {
        return new Rejected(
                UNKNOWN_MIGRATION, change.vshard() + " has no move with epoch " + epoch);
    }
}
