package dev.quorate.internal.metadata.rules;

import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.VShardMoves;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rules for restores: one at a time, stage by stage, and never together with moves of vShards.
public final class RestoreRules {
    private RestoreRules() {}

    static MetadataOutcome apply(MetadataDraft draft, RestoreStep step) {
        RestoreState next = step.next();
        String refusal = refusal(draft.settings, draft.vshardMoves, next);
        if (refusal != null) {
            return new Rejected(MetadataOutcome.Code.CONFLICT, refusal);
        }
        Rejected ofStandby = ClosedRules.follow(draft, next);
        if (ofStandby != null) {
            return ofStandby;
        }
        boolean begins = next.stage() == RestoreState.Stage.CLOSING;
        MetadataEntry stored =
                (begins ? new RestoreState(next.name(), draft.index, next.stage()) : next).stored();
        boolean pausesTasks =
                next.stage() == RestoreState.Stage.LOADING
                        && PastFeature.OUTBOX.isIn(draft.version);
        return draft.apply(
                pausesTasks
                        ? new MetadataEntry.Batch(List.of(stored, TaskPause.after("a restore")))
                        : stored,
                0);
    }

    /// Why a restore cannot enter this state; null if it can. Steps after the first may be
    /// repeated.
    public static @Nullable String refusal(
            Map<String, String> settings, VShardMoves moves, RestoreState next) {
        RestoreState present = RestoreState.in(settings);
        if (next.stage() == RestoreState.Stage.CLOSING) {
            return refusalOfBeginning(settings, moves);
        }
        boolean isAllowed =
                present == null
                        ? next.stage() != RestoreState.Stage.LOADING
                                && next.text().equals(settings.get(RestoreState.LAST))
                        : present.number() == next.number()
                                && (next.equals(present) || next.stage().follows(present.stage()));
        return isAllowed
                ? null
                : "the restore of backup "
                        + next.name()
                        + " was cancelled, or another node has continued it";
    }

    /// Why the vShards cannot be closed now; null if they can.
    public static @Nullable String refusalOfBeginning(
            Map<String, String> settings, VShardMoves moves) {
        RestoreState present = RestoreState.in(settings);
        if (present != null) {
            return present.refusal();
        }
        return moves.rows().isEmpty() && moves.merges().isEmpty()
                ? null
                : "vShards are moving between groups; try again when they have arrived";
    }

    /// The refusal of a move or merge; null if no restore prevents it.
    static @Nullable Rejected moveRefusal(MetadataDraft draft) {
        RestoreState restore =
                !PastFeature.EXCLUSIVE_RESTORES.isIn(draft.version)
                        ? null
                        : RestoreState.in(draft.settings);
        return restore == null
                ? null
                : new Rejected(MetadataOutcome.Code.CONFLICT, restore.refusal());
    }

    /// The change that an entry of a restore loads; null for other entries. Such an entry is a
    /// batch that begins with a [RestoreStep] and ends with the change.
    static @Nullable MetadataEntry loadedBy(MetadataEntry entry) {
        return entry instanceof MetadataEntry.Batch batch
                        && batch.entries().size() > 1
                        && batch.entries().getFirst() instanceof RestoreStep
                ? batch.entries().getLast()
                : null;
    }
}
