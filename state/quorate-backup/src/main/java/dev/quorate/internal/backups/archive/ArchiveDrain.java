package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backup.ArchiveHeartbeat;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.metadata.RestorableRange;
import dev.quorate.internal.node.BackupCut;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Waits until all acknowledged writes can be restored, before an archive ends (rule A11). Any node
/// can do that. Blocks.
public record ArchiveDrain(ArchiveHost host, ArchivePlan plan, ArchiveTiming timing) {
    /// No backup has this number.
    private static final long MARK = -1;

    /// How far the archive is.
    ///
    /// @param untilMicros the last moment that can be restored; 0 if none is known
    /// @param obstacle why later writes are missing; empty if none are
    public record Result(long untilMicros, String obstacle) {
        /// The last moment that can be restored; null if none is known.
        public @Nullable Instant moment() {
            return untilMicros == 0 ? null : Instant.EPOCH.plus(untilMicros, ChronoUnit.MICROS);
        }
    }

    /// Waits, at most for about a limit.
    public Result await(Duration limit) {
        long endNanos = host.scheduler().nanos() + limit.toNanos();

        long wantedMicros = Long.MAX_VALUE;
        Result last = new Result(0, "");
        while (true) {
            try {
                last = progress(wantedMicros);
                if (wantedMicros == Long.MAX_VALUE) {
                    wantedMicros = host.groups().mark(MARK);
                }
            } catch (IOException | BackupFailed | BackupCut.Failed failed) {
                last =
                        new Result(
                                last.untilMicros(),
                                failed instanceof BackupCut.Failed
                                        ? String.valueOf(failed.getMessage())
                                        : host.explain(failed, plan.target()));
            }
            if (last.obstacle().isEmpty() || host.scheduler().nanos() - endNanos >= 0) {
                return last;
            }
            host.scheduler().sleep(timing.round().toNanos() / 10);
        }
    }

    private Result progress(long wantedMicros) throws IOException {
        ArchiveHeartbeat head = host.groups().heartbeat(host.self());
        Map<String, String> settings = host.state().view().settings();
        List<RestorableRange> ranges = RestorableRange.in(settings);
        boolean hasBackup =
                !ranges.isEmpty()
                        && ranges.getLast().isOpen()
                        && ranges.getLast().fromMicros() >= head.sinceMicros();
        if (!hasBackup) {
            return new Result(
                    ranges.stream()
                            .filter(one -> !one.isOpen())
                            .mapToLong(RestorableRange::untilMicros)
                            .max()
                            .orElse(0),
                    "no backup precedes the latest changes");
        }
        return new Result(
                head.untilMicros(),
                head.untilMicros() >= wantedMicros
                        ? ""
                        : "the archive does not advance; see `quorate health`");
    }
}
