package dev.quorate.internal.node.call;

import java.time.Duration;

/// The setting `limits.min-deadline`.
public record MinDeadline(Duration least) {
    public static final MinDeadline NONE = new MinDeadline(Duration.ZERO);

    public Duration lengthen(Duration deadline) {
        return deadline.compareTo(least) < 0 ? least : deadline;
    }

    public long lengthen(long nanos) {
        return Math.max(nanos, least.toNanos());
    }
}
