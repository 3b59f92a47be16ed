package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.archive.SegmentReader;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ChangeLoader;
import dev.quorate.internal.metadata.StandbyState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads the segments after a standby's checkpoint, batch by batch (rules S2, S4 and S5):
///
/// 1. It downloads and checks segments, with their parts.
/// 2. It records their end as the target, with the source's metadata.
/// 3. It loads their rows.
/// 4. It records their end as the checkpoint.
///
/// Methods block. After a failure it is unusable. One thread owns it.
final class SegmentBatches {
    private static final long BATCH_BYTES =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64);

    /// Memory of a change beside its bytes.
    private static final int ROW_BYTES = 128;

    private static final int SEGMENTS_MAX = 256;

    private final LoaderClaim claim;
    private @Nullable Reading reading;

    /// The start of the last segment that was loaded; 0 before the first.
    private long headMicros;

    private boolean hasRead;

    /// Why the segment after the last batch cannot be loaded.
    private @Nullable BackupFailed obstacle;

    private record Reading(SegmentFolder folder, SegmentReader reader) {}

    SegmentBatches(LoaderClaim claim) {
        this.claim = claim;
    }

    /// Loads the next batch.
    ///
    /// @return false if the archive has no further segment
    /// @throws BackupFailed if the next one is missing, damaged, foreign, or cannot be read
    boolean loadNext() throws IOException {
        if (obstacle != null) {
            throw obstacle;
        }
        if (reading == null) {
            reading = open();
        }
        List<ArchiveSegment> batch = download(reading);
        if (batch.isEmpty()) {
            return false;
        }
        StandbyState.Progress before = claim.state().progress();
        ArchiveSegment.Header last = batch.getLast().header();
        headMicros = last.afterMicros();
        KeptMetadata metadata = claim.kept();
        long changeMicros = 0;
        for (ArchiveSegment segment : batch) {
            metadata = metadata.after(segment);
            changeMicros = Math.max(changeMicros, lastChangeMicros(segment));
        }
        if (changeMicros > 0) {
            claim.record(
                    claim.state().with(before.loading(last.untilMicros(), changeMicros)),
                    metadata); // S2
            load(batch, reading.folder());
        }
        StandbyState.Progress after =
                before.loaded(last.untilMicros(), changeMicros, tailOf(batch.getLast()));
        claim.record(claim.state().working().with(after), metadata);
        return true;
    }

    /// Checks that the archive may still grow. A reader passes over a seal, and takes a location
    /// that has lost its end for an idle one.
    ///
    /// @throws BackupFailed otherwise
    void requireEnd() throws IOException {
        StandbyState state = claim.state();
        SegmentFolder folder = claim.catalog().segments();
        ArchiveSegment.Header head = folder.head(headMicros);
        if (head != null
                && (head.ending() instanceof ArchiveSegment.Ending.Seal
                        || head.untilMicros() < state.progress().checkpointMicros())) {
            head = folder.confirmedHead(headMicros);
        }
        if (head == null
                || (!head.isDamaged()
                        && head.untilMicros() < state.progress().checkpointMicros())) {
            throw new BackupFailed(
                    folder
                            + " ends before what the standby has: its disk is not mounted, or it"
                            + " has returned to an earlier state");
        }
        if (head.ending() instanceof ArchiveSegment.Ending.Seal(String standby)
                && head.untilMicros() == state.progress().checkpointMicros()) {
            throw new BackupFailed(
                    standby.equals(Promotion.nameOf(claim.host, state))
                            ? "this standby has sealed the archive. If it was promoted then, its"
                                    + " disks have returned to an earlier state, and its own writes"
                                    + " are lost"
                            : "the archive has ended, because the standby %s was promoted: follow the archive of that cluster instead"
                                    .formatted(standby));
        }
        headMicros = head.afterMicros();
    }

    /// Rule S4: the segment before the checkpoint must be the one that was loaded, as far as the
    /// archive shows that.
    private Reading open() throws IOException {
        StandbyState.Progress progress = claim.state().progress();
        SegmentFolder folder = claim.catalog().segments();
        SegmentReader reader =
                new SegmentReader(folder, progress.checkpointMicros(), /* mayBePlain= */ false);
        // without it, the next segment shows only its history
        var _ = reader.readPredecessor();
        return new Reading(folder, reader);
    }

    private List<ArchiveSegment> download(Reading from) throws IOException {
        List<ArchiveSegment> batch = new ArrayList<>();
        try {
            for (long bytes = 0; bytes < BATCH_BYTES && batch.size() < SEGMENTS_MAX; ) {
                ArchiveSegment next = from.reader().next();
                if (from.reader().history() != 0
                        && from.reader().history() != claim.state().source().history()) { // S4
                    throw new BackupFailed(
                            from.folder()
                                    + " has another history now: that of another cluster, or of the"
                                    + " source after its data was replaced");
                }
                if (next == null) {
                    break;
                }
                check(next, from.folder());
                batch.add(next);
                bytes += next.changes().stream().mapToLong(row -> ROW_BYTES + row.bytes()).sum();
                claim.renew();
            }
        } catch (BackupFailed failed) {
            if (batch.isEmpty()) {
                throw failed;
            }
            obstacle = failed;
        }
        return batch;
    }

    /// Rule S4: the archive must still have the last change that may be loaded. After a rollback it
    /// reaches that time only with its next segment, so each one is checked.
    private void requireLastChange(ArchiveSegment next, SegmentFolder folder) throws IOException {
        long micros = claim.state().progress().changeMicros();
        boolean isUndone =
                micros > next.header().afterMicros()
                        ? next.lacksChangeAt(micros)
                        : !hasRead
                                && micros != 0
                                && new SegmentReader(folder, micros, /* mayBePlain= */ false)
                                        .lacksChangeAt(micros);
        if (isUndone) {
            throw new BackupFailed(
                    "the archive lacks a change that the standby has: the source and its archive"
                            + " have returned to an earlier state");
        }
        hasRead = true;
    }

    private void check(ArchiveSegment segment, SegmentFolder folder) throws IOException {
        requireLastChange(segment, folder);
        int version = segment.header().clusterVersion();
        if (version > claim.host.state().view().version()) {
            throw new NewerSource("the source has cluster version " + version);
        }
        BackupManifest manifest = segment.manifest();
        if (manifest != null) { // S5
            claim.requireReadable(manifest);
        }
        // they may exceed the memory, so they are read again
        for (int part = 0; part < segment.overflow().parts(); part++) {
            var _ = folder.parts().read(segment, part);
            claim.renew();
        }
    }

    private void load(List<ArchiveSegment> batch, SegmentFolder folder) throws IOException {
        ChangeLoader loader = new ChangeLoader(claim.shards(claim.state().base().vshards()));
        for (ArchiveSegment segment : batch) {
            segment.changes().forEach(loader::add);
            for (int part = 0; part < segment.overflow().parts(); part++) {
                folder.parts().read(segment, part).forEach(loader::add);
                claim.renew();
            }
            claim.renew();
        }
        loader.flush();
    }

    /// 0 for none.
    private static long lastChangeMicros(ArchiveSegment segment) {
        if (segment.overflow().parts() > 0) {
            return segment.header().untilMicros();
        }
        return segment.changes().isEmpty() ? 0 : segment.changes().getLast().micros();
    }

    private static StandbyState.Tail tailOf(ArchiveSegment last) {
        if (last.header().ending() instanceof ArchiveSegment.Ending.Final) {
            return StandbyState.Tail.FINAL;
        }
        return lastChangeMicros(last) == 0 ? StandbyState.Tail.IDLE : StandbyState.Tail.CHANGES;
    }
}
