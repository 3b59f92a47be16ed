package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backup.MetadataRestore;
import dev.quorate.internal.backup.SavedMetadata;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a standby from the request for its promotion to open vShards (rules S7 to S9). Another
/// loader repeats the present stage. Methods block; one thread owns it.
final class Promotion {
    private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);

    private final LoaderClaim claim;
    private final StandbyHost host;
    private final SegmentBatches batches;

    Promotion(LoaderClaim claim) {
        this.claim = claim;
        host = claim.host;
        batches = new SegmentBatches(claim);
    }

    /// How a seal names this standby.
    static String nameOf(StandbyHost host, StandbyState state) {
        return host.view().cluster() + "/" + state.number();
    }

    /// The id of the cluster in a result of [#nameOf].
    static String clusterOf(String name) {
        return name.split("/", 2)[0];
    }

    /// Why a promotion that seals is refused at a head; empty if it is not.
    static String refusal(
            ArchiveSegment.@Nullable Header head,
            StandbyState state,
            String self,
            boolean isForced) {
        String unsealed = ". If the source is stopped for good, add --force --no-seal";
        if (head == null
                || head.isDamaged()
                || head.clusterVersion() == 0
                || !head.isOf(state.source().cluster())) {
            return state.source().target().location()
                    + " does not end with an intact segment of the source, so it cannot be sealed"
                    + unsealed;
        }
        return switch (head.ending()) {
            case ArchiveSegment.Ending.Seal(String standby) ->
                    standby.equals(self)
                            ? ""
                            : "another standby, "
                                    + standby
                                    + ", was promoted: use that one. If it is lost, add --force"
                                    + " --no-seal";
            case ArchiveSegment.Ending.Final _ -> "";
            case ArchiveSegment.Ending.None _ ->
                    isForced
                            ? ""
                            : "the source has not handed over, or has cancelled that: run `quorate"
                                    + " standby hand-over` there, and wait for its end. Only if the"
                                    + " source is lost, add --force";
        };
    }

    /// Returns when the vShards are open, or a planned promotion has become impossible.
    void run() throws IOException {
        switch (claim.state().stage()) {
            case PLANNED -> planned();
            case FORCED -> forced();
            case UNSEALED -> {
                while (!claim.state().isWhole() && batches.loadNext()) {
                    claim.renew();
                }
                endLoading(/* isExact= */ false, "");
            }
            case COPYING, FOLLOWING, OPENING -> {}
        }
        if (claim.state().stage() == StandbyState.Stage.OPENING) {
            open();
        }
    }

    /// Loads first, so that the source can still cancel if that fails (rule S8).
    private void planned() throws IOException {
        while (true) {
            ArchiveSegment.Header head = claim.catalog().segments().confirmedHead(0);
            String refusal =
                    refusal(
                            head,
                            claim.state(),
                            nameOf(host, claim.state()),
                            /* isForced= */ false);
            boolean stops = false;
            if (refusal.isEmpty() && !hasLoaded(Objects.requireNonNull(head))) {
                stops = true;
                refusal = loadRest();
                if (refusal.isEmpty() && !hasLoaded(head)) {
                    continue;
                }
            }
            if (!refusal.isEmpty()) {
                claim.record(
                        claim.state()
                                .at(StandbyState.Stage.FOLLOWING)
                                .with(
                                        claim.state()
                                                .loader()
                                                .reporting(
                                                        ArchiveSettings.sentence(refusal), stops)));
                return;
            }
            if (seal(Objects.requireNonNull(head))) {
                awaitAcknowledgement();
                endLoading(/* isExact= */ true, "");
                return;
            }
        }
    }

    private boolean isAcknowledged() throws IOException {
        return claim.catalog().segments().isAcknowledged(nameOf(host, claim.state()));
    }

    /// A seal in a copy of the archive would not keep the source from reopening.
    private void awaitAcknowledgement() throws IOException {
        long endNanos = host.scheduler().nanos() + 3 * claim.timing.takeover().toNanos();
        while (!isAcknowledged()) {
            if (host.scheduler().nanos() - endNanos >= 0) {
                throw new BackupFailed(
                        "the source has not confirmed the seal: it is stopped, or this location is"
                            + " only a copy of its archive. Start it, or stop it for good and add"
                            + " --force");
            }
            host.scheduler().sleep(claim.timing.round().toNanos() / 20);
            claim.renew();
        }
    }

    /// Whether the rows are those of the closed source, whose final segment is the head or precedes
    /// it.
    private boolean hasLoaded(ArchiveSegment.Header head) {
        StandbyState state = claim.state();
        return state.isWhole()
                && state.progress().tail() == StandbyState.Tail.FINAL
                && state.progress().checkpointMicros() == head.untilMicros()
                && state.source().history() == head.history();
    }

    /// @return why segments remain; empty if none do
    private String loadRest() throws IOException {
        try {
            boolean hasAdvanced = false;
            while (batches.loadNext()) {
                hasAdvanced = true;
            }
            return hasAdvanced ? "" : "the final segment does not continue what the standby has";
        } catch (BackupFailed stopped) {
            return String.valueOf(stopped.getMessage());
        }
    }

    private void forced() throws IOException {
        ArchiveSegment.Header head;
        do {
            claim.renew();
            head = claim.catalog().segments().confirmedHead(0);
            String refusal =
                    refusal(head, claim.state(), nameOf(host, claim.state()), /* isForced= */ true);
            if (!refusal.isEmpty()) {
                throw new BackupFailed(refusal);
            }
        } while (!seal(Objects.requireNonNull(head)));
        String loss = "";
        try {
            while (batches.loadNext()) {
                claim.renew();
            }
        } catch (NewerSource | Keyring.WrongKey curable) {
            throw curable;
        } catch (BackupFailed lost) {
            if (!claim.state().isWhole()) {
                throw lost;
            }
            loss = ArchiveSettings.sentence(String.valueOf(lost.getMessage()));
        }
        endLoading(hasLoaded(head) && isAcknowledged(), loss);
    }

    /// @return false if the source or another standby has appended a segment first
    private boolean seal(ArchiveSegment.Header head) throws IOException {
        SegmentFolder folder = claim.catalog().segments();
        try {
            return head.ending() instanceof ArchiveSegment.Ending.Seal
                    || folder.append(head.seal(nameOf(host, claim.state())));
        } catch (FileSystemException | ObjectStore.Refused refused) {
            throw new BackupFailed(
                    "the standby cannot write its seal to "
                            + folder
                            + ": give its nodes write access there; the promotion is retried"
                            + " automatically. Or stop the source for good, and promote with"
                            + " --force --no-seal",
                    refused);
        }
    }

    /// Rule S9: no loader can record a target afterwards.
    ///
    /// @param isExact whether the source has no later write, and has issued no later number
    /// @param loss why the rest of the archive is not loaded; empty if it is, or was not read
    private void endLoading(boolean isExact, String loss) {
        StandbyState state = claim.state();
        if (!state.isWhole()) {
            throw new BackupFailed(
                    "the archive ends before a state that the source has had, so the standby cannot"
                            + " open: restore a backup into a new cluster instead");
        }
        claim.requireReadable(claim.kept().manifest());
        // S12: those of the time before `follow` have tokens below the source's
        while (ClosedState.awaitsClaims(host.state().view())) {
            host.scheduler().sleep(claim.timing.round().toNanos() / 4);
            claim.renew();
        }
        StandbyState.Progress progress = claim.state().progress();
        claim.record(
                claim.state()
                        .with(claim.state().loader().reporting(loss, /* stops= */ false))
                        .at(StandbyState.Stage.OPENING)
                        .with(
                                progress.loaded(
                                        progress.checkpointMicros(),
                                        0,
                                        isExact
                                                ? StandbyState.Tail.FINAL
                                                : StandbyState.Tail.CHANGES)));
    }

    private void open() {
        StandbyState state = claim.state();
        boolean isExact = state.progress().tail() == StandbyState.Tail.FINAL;
        BackupManifest manifest = claim.kept().manifest();
        SavedMetadata saved = manifest.metadata();
        StateRestore restore = host.restore();
        MetadataRestore metadata =
                new MetadataRestore(
                        isExact ? saved : saved.skippingNumbers(host.state().nowMicros()));
        restore.loadMetadata(StandbyState.RESTORE, state.number(), metadata);
        restore.adoptTimedLocks(state, manifest.timedLocks());
        String loss = state.loader().problem();
        String remarks =
                (loss.isEmpty()
                                ? ""
                                : " Warning: the later writes in the archive are lost: "
                                        + loss
                                        + ".")
                        + (metadata.fits(host.state().view())
                                ? ""
                                : " Warning: the catalog has changes of this cluster, which are"
                                        + " kept.");
        long micros = state.progress().checkpointMicros();
        restore.shards(state.number()).open(restore.vshards(), micros);
        String sentence =
                "%s was promoted with %s.%s"
                        .formatted(
                                "The standby of " + state.source().target().location(),
                                isExact
                                        ? "all writes of its source"
                                        : "the writes up to "
                                                + Instant.EPOCH.plus(micros, ChronoUnit.MICROS),
                                remarks);
        restore.endStandby(state, ArchiveSettings.sentence(sentence));
        LOG.info("{}", PrintableText.line(sentence));
    }
}
