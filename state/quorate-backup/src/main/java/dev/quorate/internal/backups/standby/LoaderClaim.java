package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.ClosedShards;
import dev.quorate.internal.node.ClosedStates;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// One node's right to load, under one attempt (rule S3). Each change of the state is a
/// compare-and-set, which fails once another node or a command has changed it.
///
/// Methods block, and throw [BackupCut.Failed] then. One thread owns it.
final class LoaderClaim {
    final StandbyHost host;
    final ArchiveTiming timing;
    private final BooleanSupplier isEnding;
    private final ClosedShards shards;
    private StandbyState state;
    private KeptMetadata kept;
    private long recordedNanos;
    private boolean hasShards;

    /// Takes over from the loader of a state.
    ///
    /// @param isEnding whether the node stops
    LoaderClaim(
            StandbyHost host, ArchiveTiming timing, StandbyState before, BooleanSupplier isEnding) {
        this.host = host;
        this.timing = timing;
        this.isEnding = isEnding;
        state = before.claimedBy(host.self(), host.state().nowMicros());
        ClosedStates states = host.state().closedStates();
        MetadataView view = states.confirmedView();
        if (!before.equals(ClosedState.in(view))) {
            throw lost();
        }
        kept = KeptMetadata.in(view);
        states.replace(before, state, kept.userEntries(view));
        recordedNanos = host.scheduler().nanos();
        shards = host.restore().shards(state.number(), state.loader().attempt());
    }

    private static BackupCut.Failed lost() {
        return new BackupCut.Failed("another node or command has taken over");
    }

    StandbyState state() {
        return state;
    }

    KeptMetadata kept() {
        return kept;
    }

    /// The location with the present keys, so that a changed key file needs no restart.
    BackupCatalog catalog() throws IOException {
        return host.open(TargetAddress.of(state.source().target()));
    }

    /// The vShards, which refuse the pieces of earlier loaders from now on.
    ///
    /// @param loaded how many of them keep their rows, in their order
    ClosedShards shards(int loaded) {
        if (!hasShards) {
            List<VShardId> all = host.restore().vshards();
            List<VShardId> rest = all.subList(loaded, all.size());
            shards.resume(all.subList(0, loaded));
            if (!shards.empty(rest).equals(rest)) {
                throw lost();
            }
            hasShards = true;
        }
        return shards;
    }

    /// Stores the next state.
    void record(StandbyState next) {
        record(next, kept);
    }

    /// Stores the next state with the source's metadata.
    void record(StandbyState next, KeptMetadata metadata) {
        StandbyState renewed = next.with(next.loader().renewed(host.state().nowMicros()));
        ClosedStates states = host.state().closedStates();
        MetadataView view = states.confirmedView();
        states.replace(
                state,
                renewed,
                metadata.equals(kept) ? metadata.userEntries(view) : metadata.entries(view));
        state = renewed;
        kept = metadata;
        recordedNanos = host.scheduler().nanos();
    }

    /// Whether other nodes should see a sign of work now.
    boolean isDue() {
        return host.scheduler().nanos() - recordedNanos >= timing.takeover().toNanos();
    }

    /// Fails if the node stops.
    void requireWanted() {
        if (isEnding.getAsBoolean()) {
            throw new BackupCut.Failed("the node stops");
        }
    }

    /// Keeps the claim during long work.
    void renew() {
        requireWanted();
        if (isDue()) {
            record(state);
        }
    }

    /// Checks that all nodes can read rows with a manifest, and makes that a condition of their
    /// start (rule S5).
    ///
    /// @throws NewerSource if they cannot
    void requireReadable(BackupManifest stored) {
        StateRestore restore = host.restore();
        BackupManifest manifest = stored.withoutEntities(restore.retiredEntities());
        List<String> own = BackupManifest.formatsOf(host.formats());
        if (manifest.refusal(own, List.of()) != null) {
            throw new NewerSource(
                    "the source uses "
                            + manifest.formats().stream()
                                    .filter(one -> !own.contains(one))
                                    .collect(Collectors.joining(", ")));
        }
        try {
            restore.requireReadable(manifest.shapes());
        } catch (BackupCut.Failed other) {
            throw new NewerSource(String.valueOf(other.getMessage()));
        }
        restore.adopt(manifest.shapes());
        long endNanos = host.scheduler().nanos() + timing.takeover().toNanos();
        for (String inactive = restore.activate(manifest.entityVersions());
                !inactive.isEmpty();
                inactive = restore.activate(manifest.entityVersions())) {
            if (host.scheduler().nanos() - endNanos >= 0) {
                throw new NewerSource("the source uses " + inactive);
            }
            host.scheduler().sleep(timing.round().toNanos() / 20);
            renew();
        }
    }
}
