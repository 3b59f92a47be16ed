package dev.quorate.internal.metadata.rules;

import dev.quorate.internal.machine.CauseWords;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.VShardMove;
import org.jspecify.annotations.Nullable;

/// Rules for a standby, and for a source that hands over to one: what they refuse (rules S1, S10
/// and S13), and when they may begin and end.
final class ClosedRules {
    private static final Rejected NO_STATE =
            new Rejected(MetadataOutcome.Code.INVALID, "not the state of a closed cluster");

    private ClosedRules() {}

    /// The refusal of an entry; null if these rules admit it.
    ///
    /// @param isRestoring whether the entry is a part of a restore
    static @Nullable Rejected refusal(
            MetadataDraft draft, MetadataEntry entry, boolean isRestoring) {
        if (!PastFeature.STANDBYS.isIn(draft.version)) {
            return null;
        }
        if (entry instanceof RegistryChange.Put put && put.key().equals(ClosedState.KEY)) {
            return refusalOfState(draft, ClosedState.decode(put.content(), draft.index));
        }
        if (entry instanceof MetadataEntry.SetClusterSetting setting
                && ClusterSettings.isCredential(setting.key())
                && ClusterFeature.COMPLETE_CLOSING.isIn(draft.version)) {
            return refusalOfUsers(draft);
        }
        ClosedState closed = needsOpenCluster(draft, entry) ? stateOf(draft) : null;
        return closed == null || (isRestoring && isOpening(closed))
                ? null
                : conflict(closed.refusal());
    }

    private static @Nullable ClosedState stateOf(MetadataDraft draft) {
        return ClosedState.of(draft.registry.value(ClosedState.KEY));
    }

    private static boolean isOpening(ClosedState closed) {
        return closed instanceof StandbyState standby
                && standby.stage() == StandbyState.Stage.OPENING;
    }

    private static Rejected conflict(String sentence) {
        return new Rejected(MetadataOutcome.Code.CONFLICT, sentence);
    }

    /// Whether both clusters could grant the same thing, the other cluster would miss the change,
    /// or the vShards would not stay closed.
    private static boolean needsOpenCluster(MetadataDraft draft, MetadataEntry entry) {
        return switch (entry) {
            case MetadataEntry.CatalogDdl _,
                    MetadataEntry.CatalogDdlAudited _,
                    MetadataEntry.SurrogateAlloc _ ->
                    true;
            case VShardMove.Prepare _, GroupMerge.Begin _ ->
                    !(stateOf(draft) instanceof EmptyStandby);
            case MetadataEntry.SetClusterSetting setting ->
                    ClusterSettings.isOfApplication(setting.key())
                            || (TaskPause.isOfClass(setting.key())
                                    && stateOf(draft) instanceof HandOverState
                                    && ClusterFeature.COMPLETE_CLOSING.isIn(draft.version));
            case RegistryChange.Put put ->
                    put.key().kind().equals(IssuedNumbers.SEQUENCE)
                            || (QueuedClaim.isExclusive(put.key().kind())
                                    && draft.registry.value(put.key()) == null);
            case ClientChange.Claim claim -> QueuedClaim.isExclusive(claim.kind());
            case ClientChange.Hold hold ->
                    hold.number() == 0 || ClusterFeature.COMPLETE_CLOSING.isIn(draft.version);
            case RestoreStep step ->
                    step.next().stage() == RestoreState.Stage.CLOSING
                            && !(stateOf(draft) instanceof EmptyStandby
                                    && step.next().name().equals(StandbyState.RESTORE));
            default -> false;
        };
    }

    /// Rule S13. A standby's loader changes users in the entry that stores its state.
    private static @Nullable Rejected refusalOfUsers(MetadataDraft draft) {
        RegistryValue stored = draft.registry.value(ClosedState.KEY);
        ClosedState closed = ClosedState.of(stored);
        if (stored == null
                || closed == null
                || closed instanceof EmptyStandby
                || stored.changedIndex() == draft.index) {
            return null;
        }
        return conflict(
                closed instanceof StandbyState
                        ? CauseWords.STANDBY + "and has the users of its source: change them there"
                        : closed.refusal());
    }

    private static @Nullable Rejected refusalOfState(
            MetadataDraft draft, @Nullable ClosedState next) {
        ClosedState present = stateOf(draft);
        if (present != null && next != null && present.role() != next.role()) {
            return conflict(present.refusal());
        }
        RestoreState restore = RestoreState.in(draft.settings);
        return switch (next) {
            case null -> NO_STATE;
            case EmptyStandby _
                    when present == null && ClusterFeature.COMPLETE_CLOSING.isIn(draft.version) ->
                    null;
            case EmptyStandby _ -> NO_STATE;
            case StandbyState standby ->
                    standby.restore().equals(restore)
                            ? null
                            : conflict("the standby was cancelled");
            case HandOverState handOver when present != null || handOver.isSealed() -> null;
            case HandOverState _ -> {
                String obstacle =
                        RestoreRules.refusalOfBeginning(draft.settings, draft.vshardMoves);
                yield obstacle == null ? null : conflict(obstacle);
            }
        };
    }

    /// Ends a standby together with its restore (rule S9).
    ///
    /// @return the refusal of the restore's step; null if it is admitted
    static @Nullable Rejected follow(MetadataDraft draft, RestoreState next) {
        if (!PastFeature.STANDBYS.isIn(draft.version)
                || next.stage() == RestoreState.Stage.LOADING
                || !(stateOf(draft) instanceof StandbyState standby)) {
            return null;
        }
        if ((next.stage() == RestoreState.Stage.DONE) != isOpening(standby)) {
            return conflict(standby.refusal());
        }
        for (RegistryValue value : draft.registry.valuesOf(ClosedState.KIND)) {
            draft.registry = draft.registry.without(value.key());
        }
        return null;
    }
}
