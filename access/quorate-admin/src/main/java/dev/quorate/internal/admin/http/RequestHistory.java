package dev.quorate.internal.admin.http;

import dev.quorate.node.NodeDurations;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.stream.IntStream;

/// The requests of one node in the last hour, counted by duration. Reads no clock; thread-safe.
final class RequestHistory {
    static final int STEP_SECONDS = 5;
    static final int STEPS_KEPT = 3600 / STEP_SECONDS;

    private final ArrayDeque<Interval> ring = new ArrayDeque<>();
    private NodeDurations before;
    private long beforeSeconds;

    /// The requests of one step.
    ///
    /// @param endSeconds since the Unix epoch, a multiple of the step
    /// @param writes counts in the buckets of [NodeDurations#BOUNDS_NANOS]
    record Interval(long endSeconds, List<Long> writes, List<Long> reads) {
        Interval plus(Interval other) {
            return new Interval(
                    endSeconds,
                    combine(writes, other.writes, Long::sum),
                    combine(reads, other.reads, Long::sum));
        }
    }

    RequestHistory(long nowSeconds, NodeDurations totals) {
        beforeSeconds = nowSeconds - nowSeconds % STEP_SECONDS;
        before = totals;
    }

    /// Ends a step if one is over. The requests of a longer pause are spread over its steps.
    ///
    /// @param totals since the node's start
    synchronized void record(long nowSeconds, NodeDurations totals) {
        long endSeconds = nowSeconds - nowSeconds % STEP_SECONDS;
        long steps = (endSeconds - beforeSeconds) / STEP_SECONDS;
        if (steps == 0) {
            return;
        }
        // the clock may have been set back
        ring.removeIf(one ->
                one.endSeconds() > endSeconds
                        || one.endSeconds() <= endSeconds - STEPS_KEPT * STEP_SECONDS);
        for (long left = Math.min(steps, STEPS_KEPT) - 1; left >= 0; left--) {
            long step = left;
            LongBinaryOperator share = (now, then) -> (now - then + step) / steps;
            ring.add(
                    new Interval(
                            endSeconds - step * STEP_SECONDS,
                            combine(totals.writes().counts(), before.writes().counts(), share),
                            combine(totals.reads().counts(), before.reads().counts(), share)));
        }
        before = totals;
        beforeSeconds = endSeconds;
    }

    /// The steps that have ended after a time, oldest first.
    synchronized List<Interval> after(long seconds) {
        return ring.stream().filter(one -> one.endSeconds() > seconds).toList();
    }

    private static List<Long> combine(List<Long> left, List<Long> right, LongBinaryOperator how) {
        return IntStream.range(0, left.size())
                .mapToObj(i -> how.applyAsLong(left.get(i), right.get(i)))
                .toList();
    }
}
