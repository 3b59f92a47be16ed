package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.backups.archive.SegmentReader;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.RequestRetries;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.ClosedShards;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Chooses the backup with which a standby begins, and loads it. Another loader continues after the
/// last recorded vShard. Methods block.
final class BaseCopy {
    /// The progress is recorded after about this many bytes, and at least this often.
    private static final long STEP_BYTES = 64 << 20;

    private static final int STEPS_MIN = 8;

    private BaseCopy() {}

    /// A backup that the archive continues up to its head.
    ///
    /// @param history of the segments after it
    record Chosen(
            StoredBackup backup,
            BackupDescription description,
            KeptMetadata metadata,
            long history) {
        StandbyState.Base base() {
            return new StandbyState.Base(description.id(), description.stampMicros(), 0);
        }

        StandbyState.Progress progress() {
            return StandbyState.Progress.after(description.position().orElseThrow());
        }
    }

    /// The latest such backup.
    ///
    /// @param failed only a backup after this one is chosen; null for any
    /// @throws BackupFailed if there is none
    static Chosen choose(
            BackupCatalog catalog, ArchiveSegment.Header head, StandbyState.@Nullable Base failed)
            throws IOException {
        String cause = "no backup precedes its latest changes";
        for (BackupCatalog.Entry one : catalog.all().reversed()) {
            BackupDescription description = one.description();
            if (description != null
                    && failed != null
                    && (description.id().equals(failed.backup())
                            || description.stampMicros() < failed.micros())) {
                break;
            }
            if (description == null
                    || !head.isOf(description.cluster())
                    || description.position().orElse(-1) < head.sinceMicros()) {
                continue;
            }
            try {
                Chosen chosen = confirmed(catalog, one.backup(), description);
                if (chosen != null && chosen.history() == head.history()) {
                    return chosen;
                }
            } catch (Keyring.WrongKey missing) {
                throw missing;
            } catch (BackupFailed unusable) {
                cause = String.valueOf(unusable.getMessage());
            }
        }
        throw new BackupFailed(
                "%s has no backup to begin with (%s): run `quorate backup` on the source, and wait for its end"
                        .formatted(catalog, cause));
    }

    /// Null if no segment has confirmed the backup yet (rule A9).
    private static @Nullable Chosen confirmed(
            BackupCatalog catalog, StoredBackup backup, BackupDescription description)
            throws IOException {
        StoredBackup.Content content = backup.listed(description.id());
        if (!backup.isWhole()) {
            throw new BackupFailed("files of " + backup + " are missing");
        }
        SegmentReader in = SegmentReader.after(description, catalog.segments());
        SavedUsers users =
                Objects.requireNonNullElse(backup.users(content), SavedUsers.of(Map.of()));
        return in.confirm()
                ? new Chosen(
                        backup,
                        description,
                        new KeptMetadata(backup.manifest(content), users),
                        in.history())
                : null;
    }

    /// Loads the rest of the backup. If that is damaged or deleted, it records a later one, and
    /// fails.
    static void load(LoaderClaim claim) throws IOException {
        BackupCatalog catalog =
                claim.catalog()
                        .through(
                                new RequestRetries(claim.host.scheduler(), claim.timing.retry())
                                        ::around);
        try {
            load(claim, find(catalog, claim.state().base().backup()));
        } catch (UncheckedIOException failed) {
            throw Objects.requireNonNull(failed.getCause());
        } catch (Keyring.WrongKey missing) {
            throw missing;
        } catch (BackupFailed lost) {
            replace(claim, catalog, lost);
        }
    }

    private static StoredBackup find(BackupCatalog catalog, String id) throws IOException {
        return catalog.all().stream()
                .filter(one -> one.description() != null && one.description().id().equals(id))
                .map(BackupCatalog.Entry::backup)
                .findFirst()
                .orElseThrow(() ->
                        new BackupFailed(
                                "the backup " + id + " is not in " + catalog + " any more"));
    }

    private static void load(LoaderClaim claim, StoredBackup backup) throws IOException {
        StandbyState.Base base = claim.state().base();
        StoredBackup.Content content = backup.listed(base.backup());
        List<VShardId> all = claim.host.restore().vshards();
        ClosedShards shards = claim.shards(base.vshards());
        long bytes = 0;
        for (int next = base.vshards(); next < all.size(); next++) {
            for (Iterator<Bytes> pieces = backup.pieces(content, all.get(next));
                    pieces.hasNext(); ) {
                Bytes piece = pieces.next();
                bytes += piece.length();
                shards.load(all.get(next), piece);
                claim.renew();
            }
            boolean isLast = next == all.size() - 1;
            if (isLast || bytes >= STEP_BYTES || (next + 1) * STEPS_MIN % all.size() < STEPS_MIN) {
                bytes = 0;
                shards.flush();
                claim.record(
                        claim.state()
                                .working()
                                .with(new StandbyState.Base(base.backup(), base.micros(), next + 1))
                                .at(
                                        isLast
                                                ? StandbyState.Stage.FOLLOWING
                                                : StandbyState.Stage.COPYING));
            }
        }
    }

    /// No whole state is lost by that, because there is none yet.
    private static void replace(LoaderClaim claim, BackupCatalog catalog, BackupFailed cause)
            throws IOException {
        StandbyState state = claim.state();
        ArchiveSegment.Header head = catalog.segments().head(0);
        if (head == null || !head.isOf(state.source().cluster())) {
            throw cause;
        }
        Chosen later;
        try {
            later = choose(catalog, head, state.base());
        } catch (BackupFailed _) {
            throw new BackupFailed(
                    cause.getMessage()
                            + ". Run `quorate backup` on the source; the standby then begins with"
                            + " that one",
                    cause);
        }
        claim.record(
                new StandbyState(
                        state.number(),
                        state.stage(),
                        new StandbyState.Source(
                                state.source().target(), state.source().cluster(), later.history()),
                        later.base(),
                        later.progress(),
                        state.loader()),
                later.metadata());
        throw new BackupCut.Failed(
                "it begins again with a later backup, because " + cause.getMessage());
    }
}
