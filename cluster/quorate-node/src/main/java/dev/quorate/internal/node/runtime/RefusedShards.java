package dev.quorate.internal.node.runtime;

import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The vShards whose requests on this node keep failing. Thread-safe.
public final class RefusedShards {
    /// Shorter series are part of a failover or a move.
    private static final long LASTING_NANOS = 5_000_000_000L;

    /// A series ends if no request fails for longer than the usual deadline.
    private static final long GAP_NANOS = 8_000_000_000L;

    /// Failures without a success between them.
    ///
    /// @param ofWrites whether a write has failed, so that a read does not end the series
    /// @param cause of the last one
    public record Series(
            VShardId vshard, boolean ofWrites, long firstNanos, long lastNanos, String cause) {}

    private final AtomicReferenceArray<@Nullable Series> series =
            new AtomicReferenceArray<>(VShardId.COUNT);

    /// Notes a request that was served.
    public void served(VShardId vshard, boolean isWrite) {
        Series open = series.get(vshard.value());
        if (open != null && (isWrite || !open.ofWrites())) {
            series.set(vshard.value(), null);
        }
    }

    /// Notes a request that has failed for a cause in the cluster.
    public void failed(VShardId vshard, boolean isWrite, long nowNanos, String cause) {
        series.updateAndGet(
                vshard.value(),
                open ->
                        open == null || nowNanos - open.lastNanos() > GAP_NANOS
                                ? new Series(vshard, isWrite, nowNanos, nowNanos, cause)
                                : new Series(
                                        vshard,
                                        isWrite || open.ofWrites(),
                                        open.firstNanos(),
                                        nowNanos,
                                        cause));
    }

    /// The series that have lasted long, and have not ended.
    public List<Series> lasting(long nowNanos) {
        List<Series> all = new ArrayList<>();
        for (int vshard = 0; vshard < VShardId.COUNT; vshard++) {
            Series open = series.get(vshard);
            if (open != null
                    && open.lastNanos() - open.firstNanos() >= LASTING_NANOS
                    && nowNanos - open.lastNanos() <= GAP_NANOS) {
                all.add(open);
            }
        }
        return all;
    }
}
