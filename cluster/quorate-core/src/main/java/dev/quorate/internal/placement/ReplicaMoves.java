package dev.quorate.internal.placement;

import dev.quorate.metadata.Compensation;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.MigrationPayload;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Begins and aborts the moves of replicas. [MoveProgress] decides the checkpoints in between.
public final class ReplicaMoves {
    private ReplicaMoves() {}

    /// The entries that the leader of group 0 proposes for these steps of [Placement#next]. If
    /// moves have failed, these are only their aborts: the groups are planned anew once that is
    /// done.
    public static List<MetadataEntry> entries(MetadataView view, List<PlacementStep> steps) {
        if (view.version() < MigrationStateTable.VERSION) {
            return steps.isEmpty() ? List.of() : List.of(Placement.batch(steps, view.version()));
        }
        List<MetadataEntry> aborts = aborts(view, steps);
        if (!aborts.isEmpty() || steps.isEmpty()) {
            return aborts;
        }
        List<MetadataEntry> entries = new ArrayList<>();
        List<MetadataEntry> begun = new ArrayList<>();
        for (PlacementStep step : steps) {
            MigrationStateTable.Row failed = strandedBy(view, step);
            if (failed != null) {
                // it cannot be undone, so the step names another target
                entries.add(new MigrationChange.Abort(failed.id(), whyStranded(step), List.of()));
            }
            MetadataEntry first = firstCheckpoint(view, step);
            if (first != null
                    && view.migrations().rows().size() + begun.size()
                            < MigrationStateTable.ROWS_MAX) {
                begun.add(first);
            }
        }
        entries.addAll(Placement.batch(steps, view.version()).entries());
        entries.addAll(begun);
        return List.of(new MetadataEntry.Batch(entries));
    }

    /// The entry that aborts a move and restores the placement from before it. Group 0 rejects it
    /// if the move has been cut over, or that placement cannot be restored.
    public static MigrationChange.Abort abort(MigrationStateTable.Row row, String reason) {
        return new MigrationChange.Abort(row.id(), reason, Compensation.of(row));
    }

    private static List<MetadataEntry> aborts(MetadataView view, List<PlacementStep> steps) {
        List<MetadataEntry> aborts = new ArrayList<>();
        for (MigrationStateTable.Row row : view.migrations().rows()) {
            if (row.failed()) {
                MigrationChange.Abort abort = abort(row, "a checkpoint was damaged");
                aborts.add(
                        isAccepted(view, abort)
                                ? abort
                                : new MigrationChange.Abort(row.id(), abort.reason(), List.of()));
            }
        }
        for (PlacementStep step : steps) {
            MigrationStateTable.Row row = strandedBy(view, step);
            if (row != null && !row.failed() && isAccepted(view, abort(row, whyStranded(step)))) {
                aborts.add(abort(row, whyStranded(step)));
            }
        }
        return aborts;
    }

    private static MigrationStateTable.@Nullable Row strandedBy(
            MetadataView view, PlacementStep step) {
        MigrationStateTable.Row row = view.migrations().rowOf(step.group());
        return row != null
                        && step.reason() == PlacementStep.Reason.WITHDRAWN
                        && row.phase().isAbortable()
                ? row
                : null;
    }

    private static String whyStranded(PlacementStep step) {
        return step.from() + " does not answer, or its replica has lost data";
    }

    private static boolean isAccepted(MetadataView view, MetadataEntry entry) {
        return new MetadataState(view).apply(view.index() + 1, view.stampMicros(), entry).outcome()
                instanceof MetadataOutcome.Applied;
    }

    /// Null if the step copies no replica.
    private static @Nullable MetadataEntry firstCheckpoint(MetadataView view, PlacementStep step) {
        GroupInfo group = Objects.requireNonNull(view.routing().group(step.group()));
        Member target =
                step.members().stream()
                        .filter(member ->
                                !group.members().contains(member)
                                        && !group.voters().contains(member))
                        .findFirst()
                        .orElse(null);
        if (target == null) {
            return null;
        }
        List<Member> prior = group.isSettled() ? group.members() : group.voters();
        NodeId source =
                prior.stream()
                        .filter(member -> !step.members().contains(member))
                        .map(Member::node)
                        .filter(node -> view.topology().node(node) != null)
                        .findFirst()
                        .orElse(target.node());
        VShardId vshard =
                view.routing().vshardsOf(group.id()).stream().findFirst().orElse(new VShardId(0));
        return MigrationChange.Checkpoint.of(
                new UUID(view.index(), group.id().value()),
                /* attempt= */ 0,
                new MigrationPayload.AddLearner(
                        vshard,
                        source,
                        target.node(),
                        group.id(),
                        MigrationPayload.AddLearner.WRITE_PAUSE_BUDGET_MICROS,
                        view.stampMicros(),
                        prior));
    }
}
