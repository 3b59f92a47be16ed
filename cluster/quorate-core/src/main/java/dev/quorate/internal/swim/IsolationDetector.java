package dev.quorate.internal.swim;

import dev.quorate.internal.types.Moment;
import java.time.Duration;

/// Detects that this node receives nothing from any member. If many members are silent at the same
/// time, a fault of this node or its network is more likely, so it suspects none of them for a
/// grace period. After that it assumes a partition with itself alone on one side.
///
/// With only one other member the two cases cannot be distinguished, and there is no grace period.
final class IsolationDetector {
    private final SwimConfig config;
    private final MemberTable table;
    private long heardNanos;

    IsolationDetector(SwimConfig config, MemberTable table, Moment start) {
        this.config = config;
        this.table = table;
        heardNanos = start.nanos();
    }

    /// Records a received message.
    ///
    /// @return the length of the silence that it ends, if that was long enough to matter; else zero
    Duration contact(Moment now) {
        boolean wasSilent = isSilent(now);
        Duration silence = Duration.ofNanos(now.nanos() - heardNanos);
        heardNanos = now.nanos();
        return wasSilent ? silence : Duration.ZERO;
    }

    /// Excludes time in which this process was paused.
    void postpone(Duration late) {
        heardNanos += late.toNanos();
    }

    /// Whether nothing has been received for so long that this node's suspicions are worthless to
    /// others.
    boolean isSilent(Moment now) {
        return config.isLifeguard()
                && now.nanos() - heardNanos > 2 * config.timing().probeInterval().toNanos();
    }

    /// Whether the failure of a probe that began then may be this node's own fault, so that its
    /// target is not suspected.
    boolean excuses(Moment now, long sinceNanos) {
        return isGuarded() && heardNanos - sinceNanos < 0 && !isGraceOver(now);
    }

    /// Whether suspicions must not expire now, because this node would not receive a refutation.
    boolean isIsolated(Moment now) {
        return isGuarded() && isSilent(now) && !isGraceOver(now);
    }

    /// End of the grace period.
    long graceEndNanos() {
        return heardNanos + config.suspicion().isolation().toNanos();
    }

    private boolean isGraceOver(Moment now) {
        return now.nanos() - graceEndNanos() >= 0;
    }

    private boolean isGuarded() {
        return config.isLifeguard() && table.size() > 2;
    }
}
