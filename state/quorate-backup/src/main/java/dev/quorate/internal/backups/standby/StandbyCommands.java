package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ClusterImport;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupPlans;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.ClosedStates;
import dev.quorate.metadata.MetadataView;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What an operator asks of a standby. Each command records a state, on which the [StandbyDriver]s
/// act.
///
/// Methods block, and throw [BackupCut.Failed] or [BackupFailed] with the cause. Thread-safe.
public record StandbyCommands(StandbyHost host) {
    /// The loader changes the state a few times per second.
    private static final int ATTEMPTS_MAX = 20;

    /// Makes this empty cluster a standby. A repetition has no effect.
    public StandbyState follow(TargetAddress target) throws IOException {
        ClosedStates states = host.state().closedStates();
        MetadataView view = states.confirmedView();

        if (ClosedState.in(view) instanceof StandbyState present) {
            if (TargetAddress.of(present.source().target()).equals(target)) {
                return present;
            }
            throw new BackupFailed(
                    "this cluster follows %s already. Add --again to replace its data"
                            .formatted(present.source().target().arguments()));
        }
        if (ArchiveSettings.isOn(view)) {
            throw new BackupFailed(
                    "this cluster writes an archive itself: run this command on a new cluster");
        }
        BaseCopy.Chosen base = chooseBase(target, view);
        BackupManifest manifest = base.metadata().manifest();
        if (manifest.owners().stream().distinct().count() > 1
                && host.restore().incomplete() == null) {
            host.export().requireEmpty();
            host.endCompactness();
        }
        long number = ClusterImport.beginStandby(host.restore(), host.export(), manifest);
        StandbyState state = beginning(number, target, base, StandbyState.Loader.FIRST_ATTEMPT);
        states.replace(
                ClosedState.in(view) instanceof EmptyStandby empty ? empty : null,
                state,
                base.metadata().entries(states.confirmedView()));
        return state;
    }

    /// Lets this standby drop its data, and begin again with the latest backup. It stays closed
    /// meanwhile, since its source serves (rule S10).
    public StandbyState followAgain(TargetAddress target) throws IOException {
        ClosedStates states = host.state().closedStates();
        StandbyState checked = standby();
        BaseCopy.Chosen base = chooseBase(target, states.confirmedView());
        host.restore().requireReadable(base.metadata().manifest().shapes());
        return change(
                checked,
                present -> {
                    if (present.stage().compareTo(StandbyState.Stage.FOLLOWING) > 0) {
                        throw new BackupFailed(
                                "this standby is being promoted, and may have sealed its archive:"
                                        + " let a new cluster follow instead");
                    }
                    requireNewer(base, present);
                    StandbyState next =
                            beginning(
                                    present.number(), target, base, present.loader().attempt() + 1);
                    states.replace(present, next, base.metadata().entries(states.confirmedView()));
                    return next;
                });
    }

    /// An older backup would bring back revoked users, and the archive may never lead past it.
    private static void requireNewer(BaseCopy.Chosen base, StandbyState present) {
        if (base.description().cluster().equals(present.source().cluster())
                && base.progress().targetMicros() < present.progress().targetMicros()) {
            throw new BackupFailed(
                    "this standby has later writes than the latest backup: run `quorate backup` on"
                            + " the source, after cancelling a hand-over. If the source is lost,"
                            + " promote this standby");
        }
    }

    private BaseCopy.Chosen chooseBase(TargetAddress target, MetadataView view) throws IOException {
        BackupCatalog catalog = host.open(target);
        BaseCopy.Chosen base = BaseCopy.choose(catalog, followable(catalog), /* failed= */ null);
        if (!catalog.keys().id().isEmpty() && base.description().keyId().isEmpty()) {
            throw new BackupFailed(
                    catalog + " is not encrypted: if you expect that, leave out --key-file");
        }
        var _ = base.metadata().entries(view);
        return base;
    }

    private StandbyState beginning(
            long number, TargetAddress target, BaseCopy.Chosen base, long attempt) {
        return new StandbyState(
                number,
                StandbyState.Stage.COPYING,
                new StandbyState.Source(
                        new BackupPlans.Target(target.location(), target.keyFile()),
                        base.description().cluster(),
                        base.history()),
                base.base(),
                base.progress(),
                new StandbyState.Loader(
                        host.self(),
                        attempt,
                        host.state().nowMicros(),
                        "",
                        /* isStopped= */ false));
    }

    private ArchiveSegment.Header followable(BackupCatalog catalog) throws IOException {
        ArchiveSegment.Header head = catalog.segments().confirmedHead(0);
        if (head == null) {
            throw new BackupFailed(
                    catalog
                            + " has no archive, as this node sees it: name the location of the"
                            + " source's `quorate backup LOCATION --continuous`");
        }
        if (head.isDamaged()) {
            throw new BackupFailed(
                    "the archive ends with damage: " + head.gaps().getLast().cause());
        }
        if (head.clusterVersion() == 0) {
            throw new BackupFailed(
                    "the source needs cluster version 7: see `quorate upgrade` there");
        }
        if (head.isOf(host.view().cluster().toString())) {
            throw new BackupFailed(
                    catalog + " is the archive of this cluster: run this command on a new cluster");
        }
        if (head.ending() instanceof ArchiveSegment.Ending.Seal(String standby)) {
            throw new BackupFailed(
                    "this archive has ended, because the standby %s was promoted: follow the archive of that cluster"
                            .formatted(standby));
        }
        return head;
    }

    /// The state of this standby.
    public StandbyState standby() {
        ClosedState closed = host.state().closedStates().confirmed();
        if (closed instanceof StandbyState state) {
            return state;
        }
        throw new BackupFailed(
                switch (closed) {
                    case null -> "this cluster is no standby, and serves clients already";
                    case EmptyStandby empty -> empty.refusal();
                    default -> "this cluster is the source: run this command on its standby";
                });
    }

    /// Checks that a promotion can begin.
    ///
    /// @param mode `PLANNED`, `FORCED` or `UNSEALED`
    /// @return the head of the archive; null for a promotion that needs none
    public ArchiveSegment.@Nullable Header check(StandbyState state, StandbyState.Stage mode)
            throws IOException {
        if (state.stage() == StandbyState.Stage.COPYING) {
            throw new BackupFailed(
                    "the standby has loaded only %d of %d vShards of its first backup: wait until `quorate standby status` shows a moment"
                            .formatted(state.base().vshards(), host.restore().vshards().size()));
        }
        if (mode == StandbyState.Stage.UNSEALED || state.stage() == StandbyState.Stage.OPENING) {
            return null;
        }
        ArchiveSegment.Header head =
                host.open(TargetAddress.of(state.source().target())).segments().confirmedHead(0);
        String refusal =
                Promotion.refusal(
                        head,
                        state,
                        Promotion.nameOf(host, state),
                        mode == StandbyState.Stage.FORCED);
        if (!refusal.isEmpty()) {
            throw new BackupFailed(refusal);
        }
        return head;
    }

    /// Begins the promotion on this node, or goes on with a more forceful one.
    public void promote(StandbyState.Stage mode) throws IOException {
        StandbyState checked = standby();
        var _ = check(checked, mode);
        var _ =
                change(
                        checked,
                        state -> {
                            if (state.stage() == StandbyState.Stage.COPYING) {
                                throw new BackupFailed("the standby has begun again meanwhile");
                            }
                            StandbyState.Stage stage =
                                    Collections.max(List.of(state.stage(), mode));
                            StandbyState next =
                                    (stage == StandbyState.Stage.OPENING ? state : state.working())
                                            .at(stage)
                                            .claimedBy(host.self(), host.state().nowMicros());
                            host.state().closedStates().replace(state, next);
                            return next;
                        });
    }

    /// Repeats a replacement of the present state, which the loader may overtake.
    private StandbyState change(StandbyState checked, UnaryOperator<StandbyState> replacement) {
        for (int attempts = 1; ; attempts++) {
            StandbyState state = standby();
            if (state.number() != checked.number()) {
                throw new BackupFailed("the standby was cancelled meanwhile");
            }
            try {
                return replacement.apply(state);
            } catch (BackupCut.Failed overtaken) {
                if (attempts == ATTEMPTS_MAX) {
                    throw overtaken;
                }
            }
        }
    }
}
