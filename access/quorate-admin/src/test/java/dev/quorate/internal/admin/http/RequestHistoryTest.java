package dev.quorate.internal.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.admin.http.HistoryDocument.RatePoint;
import dev.quorate.internal.admin.http.RequestHistory.Interval;
import dev.quorate.node.NodeDurations;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestHistoryTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);

    private final RequestHistory history = new RequestHistory(1_002, totals(0));

    /// Counts with one bucket that is not empty.
    private static List<Long> counts(int bucket, long count) {
        return IntStream.rangeClosed(0, NodeDurations.BOUNDS_NANOS.size())
                .mapToObj(i -> i == bucket ? count : 0L)
                .toList();
    }

    private static NodeDurations totals(long writes) {
        var none = new NodeDurations.Histogram(counts(0, 0), 0);
        return new NodeDurations(new NodeDurations.Histogram(counts(0, writes), 0), none, none);
    }

    private static Interval step(long endSeconds, int bucket, long writes) {
        return new Interval(endSeconds, counts(bucket, writes), counts(0, 0));
    }

    @Test
    void aPauseIsSpreadOverItsSteps() {
        history.record(1_004, totals(3));
        history.record(1_005, totals(10));
        history.record(1_021, totals(41));

        assertThat(history.after(0))
                .containsExactly(
                        step(1_005, 0, 10),
                        step(1_010, 0, 11),
                        step(1_015, 0, 10),
                        step(1_020, 0, 10));
        assertThat(history.after(1_015)).hasSize(1);
    }

    @Test
    void anHourIsKeptAlsoWhenTheClockJumps() {
        for (long now = 1_005; now <= 9_000; now += 5) {
            history.record(now, totals(now));
        }
        assertThat(history.after(0)).hasSize(720).startsWith(step(5_405, 0, 5));

        history.record(8_000, totals(9_000));
        history.record(8_005, totals(9_007));
        assertThat(history.after(7_995)).containsExactly(step(8_000, 0, 5), step(8_005, 0, 7));

        history.record(2_000_000_000, totals(9_007));
        assertThat(history.after(0)).hasSize(720);
    }

    @Test
    void theClusterHasThePercentileOfAllRequestsAndOnlyCompleteSteps() {
        HistoryDocument document =
                HistoryDocument.of(
                        Map.of(
                                N1,
                                List.of(step(5, 0, 980), step(10, 0, 1)),
                                N2,
                                List.of(step(5, 6, 20))),
                        List.of(N1, N2, new NodeId(3)));

        // request 990 of 1,000 is in the middle of the bucket from 5 to 10 ms
        assertThat(document.cluster()).containsExactly(new RatePoint(5, 200, 0, 7_500L, null));
        assertThat(document.unanswered()).containsExactly(3L);
    }
}
