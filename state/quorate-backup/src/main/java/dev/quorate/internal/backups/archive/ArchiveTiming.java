package dev.quorate.internal.backups.archive;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The intervals of the archive and of scheduled backups. The simulator uses shorter ones.
///
/// @param round between two segments
/// @param takeover how long the archive may stand still before the first other node continues it
/// @param retry between two attempts at a backup, and between two looks at the backups
/// @param refresh age of the last backup, or of its verification, at which another one is due
/// @param abandoned how long a backup or a verification may show no progress
/// @param kept how long changes remain that no backup needs
/// @param packing between two merges of small segments
/// @param idle the longest time between two segments while nothing changes
public record ArchiveTiming(
        Duration round,
        Duration takeover,
        Duration retry,
        Duration refresh,
        Duration abandoned,
        Duration kept,
        Duration packing,
        Duration idle) {
    public static final ArchiveTiming DEFAULT =
            new ArchiveTiming(
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(4),
                    Duration.ofMinutes(1),
                    Duration.ofDays(1),
                    Duration.ofHours(1),
                    Duration.ofDays(2),
                    Duration.ofMinutes(5),
                    Duration.ofMinutes(10));

    /// How long one request of a backup or restore may keep failing.
    public Duration retryLimit() {
        return retry.multipliedBy(5);
    }

    /// Between two looks at the location by a node that has nothing to do there.
    long restNanos(int rank) {
        return 6 * idle.toNanos() * (1 + rank);
    }

    long retryMicros() {
        return micros(retry);
    }

    long abandonedMicros() {
        return micros(abandoned);
    }

    long keptMicros() {
        return micros(kept);
    }

    static long micros(Duration time) {
        return TimeUnit.MICROSECONDS.convert(time);
    }
}
