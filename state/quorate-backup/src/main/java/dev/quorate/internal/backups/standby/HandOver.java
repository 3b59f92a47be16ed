package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backup.SavedMetadata;
import dev.quorate.internal.backups.archive.ArchiveDrain;
import dev.quorate.internal.backups.archive.ArchivePlan;
import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.metadata.rules.RestoreRules;
import dev.quorate.internal.node.ClosedShards;
import dev.quorate.internal.node.ClosedStates;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The source's side of a hand-over (rules S6 and S7). Any node may repeat a stage. The archive's
/// writer ends the stages that need a segment.
///
/// Methods block, and throw [BackupCut.Failed] or [BackupFailed] with the cause. Thread-safe.
public record HandOver(StandbyHost host, ArchiveTiming timing) {
    /// Fails where [#begin] would, but changes nothing.
    public void dryRun() {
        MetadataView view = host.state().closedStates().confirmedView();
        String refusal = RestoreRules.refusalOfBeginning(view.settings(), view.vshardMoves());
        if (refusal != null && ClosedState.in(view) == null) {
            throw new BackupFailed(refusal);
        }
        var _ = check();
    }

    /// Checks that the archive allows a hand-over, or that one has begun.
    ///
    /// @return the state of one that has
    private @Nullable HandOverState check() {
        MetadataView view = host.state().closedStates().confirmedView();

        ClosedState closed = ClosedState.in(view);
        if (closed instanceof HandOverState begun
                && (begun.endsArchive() || begun.stage() == HandOverState.Stage.CLOSING)) {
            return begun;
        }
        if (closed != null) {
            throw new BackupFailed(
                    closed instanceof StandbyState
                            ? "this cluster is a standby: run this command on its source"
                            : closed.refusal());
        }
        ArchivePlan plan = ArchivePlan.in(view.settings());
        if (plan == null) {
            throw new BackupFailed(
                    "this cluster has no archive, so no standby follows it: begin one with `quorate"
                            + " backup LOCATION --continuous`");
        }
        String obstacle =
                new ArchiveDrain(host, plan, timing)
                        .await(timing.takeover().multipliedBy(5))
                        .obstacle();
        if (!obstacle.isEmpty()) {
            throw new BackupFailed(
                    "the cluster stays open, because its last writes would not reach a standby: "
                            + obstacle);
        }
        return null;
    }

    /// Begins to close the cluster.
    public void begin() {
        if (check() == null) {
            host.state().closedStates().replace(null, HandOverState.BEGUN);
        }
    }

    /// The hand-over that can be cancelled.
    public HandOverState cancellable(boolean forces) {
        if (!(host.state().closedStates().confirmed() instanceof HandOverState present)) {
            throw new BackupFailed("this cluster is not handed over");
        }
        if (present.isSealed() && !forces) {
            throw new BackupFailed(
                    "the standby %s has sealed the archive, and takes the writes now. To return, make a new cluster its standby. Only if it is stopped for good, add --force"
                            .formatted(present.standby()));
        }
        return present;
    }

    /// Begins to reopen the cluster.
    ///
    /// @param forces whether the operator vouches that no standby is writable
    public void cancel(boolean forces) {
        HandOverState present = cancellable(forces);
        ClosedStates states = host.state().closedStates();
        if (present.isSealed()) {
            // a sealed location takes no further segment
            states.replace(
                    present,
                    present.reopeningByForce(),
                    List.of(new MetadataEntry.SetClusterSetting(ArchiveSettings.ARCHIVE, "")));
        } else if (present.stage() != HandOverState.Stage.REOPENING) {
            boolean mayBeFinal = present.stage() != HandOverState.Stage.CLOSING;
            HandOverState.Stage next =
                    mayBeFinal ? HandOverState.Stage.CANCELLING : HandOverState.Stage.REOPENING;
            states.replace(present, forces ? present.reopeningByForce() : present.at(next));
        }
    }

    /// Whether a stage is ended by [#advance].
    static boolean isDue(HandOverState state) {
        return switch (state.stage()) {
            case CLOSING, REOPENING, FENCING -> true;
            case DRAINING, HANDED_OVER, CANCELLING, SEALED -> false;
        };
    }

    /// Ends such a stage.
    void advance(HandOverState state) {
        ClosedStates states = host.state().closedStates();
        MetadataView view = states.confirmedView();
        // a seal may arrive while vShards move; no further move begins
        if (!state.equals(ClosedState.in(view)) || !view.vshardMoves().rows().isEmpty()) {
            return;
        }
        if (state.stage() == HandOverState.Stage.CLOSING && ClosedState.awaitsClaims(view)) { // S12
            return;
        }
        List<VShardId> all = host.restore().vshards();
        ClosedShards shards = host.restore().shards(state.epoch());
        // also before they are opened, since a late step could still close them
        boolean isClosed = shards.close(all);
        if (state.stage() == HandOverState.Stage.REOPENING) {
            shards.withdraw(all);
            states.replace(
                    state, null, state.standby().isEmpty() ? List.of() : takingOver(state, view));
        } else if (isClosed) {
            states.replace(
                    state,
                    state.isSealed()
                            ? state.at(HandOverState.Stage.SEALED)
                            : state.draining(host.groups().present()));
        }
    }

    /// The entries with which a source takes over from a standby that may have been promoted.
    private List<MetadataEntry> takingOver(HandOverState state, MetadataView view) {
        // Rule S9: it may have issued numbers, if only to a job under `whileLeader`. It has skipped
        // by its own clock, which may be ahead, so this cluster skips a further gap.
        List<MetadataEntry> entries =
                new ArrayList<>(
                        SavedMetadata.of(view)
                                .skippingNumbers(host.state().nowMicros() + IssuedNumbers.GAP)
                                .floors()
                                .entries(view));
        // rule C14: its clients return to a cluster that names it
        entries.add(
                new MetadataEntry.SetClusterSetting(
                        StandbyState.SOURCE, Promotion.clusterOf(state.standby())));
        return entries;
    }
}
