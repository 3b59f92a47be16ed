package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Reach;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestBatcherTest {

    private static final long WAIT_NANOS = BatchLimits.DEFAULT.waitNanos();

    private final RequestBatcher batcher = new RequestBatcher();
    private final List<Request> started = new ArrayList<>();
    private long nowNanos;
    private long lastId;

    @Test
    void noRequestWaitsUnderALightLoad() {
        for (int i = 1; i <= BatchLimits.DEFAULT.loadMin(); i++) {
            turn(1);
            assertThat(started).hasSize(i);
        }
    }

    @Test
    void aBatchStartsInOrderWhenItHasHalfOfTheLoad() {
        turn(40);
        turn(5);
        started.forEach(Request::end);
        started.clear();

        turn(17);
        assertThat(started).isEmpty();
        assertThat(batcher.missing()).isOne();
        turn(1);

        assertThat(started).hasSize(23).isSortedAccordingTo(Comparator.comparingLong(Request::id));
    }

    @Test
    void aRequestAfterABurstWaitsOnceAndNotLongerThanTheLimit() {
        burst();

        turn(1);
        assertThat(batcher.earlierNanos(Long.MAX_VALUE / 2)).isEqualTo(nowNanos + WAIT_NANOS);
        nowNanos += WAIT_NANOS;
        turn(0);
        assertThat(started).hasSize(1);

        turn(1);
        assertThat(started).hasSize(2);
    }

    @Test
    void requestsThatStayInProgressDoNotDelayOthersAgainAndAgain() {
        int delayed = 0;
        for (int round = 0; round < 50; round++) {
            // as if they waited for a lock
            turn(round % 2 == 0 ? 40 : 0);
            started.clear();
            turn(1);
            delayed += started.isEmpty() ? 1 : 0;
            nowNanos += WAIT_NANOS;
            turn(0);
            nowNanos += WAIT_NANOS;
            turn(1);
            nowNanos += WAIT_NANOS;
            turn(0);
        }

        assertThat(delayed).isBetween(1, 8);
    }

    @Test
    void writesAmongManyReadsWaitForEachOtherButALoneOneNotForLong() {
        RequestBatcher reads = new RequestBatcher();
        List<Integer> batches = new ArrayList<>();
        for (int writes : List.of(2, 1, 1, 1, 1)) {
            for (int i = 0; i < 40; i++) {
                var _ = reads.startsNow(request(), nowNanos);
            }
            reads.release(nowNanos, _ -> {});
            reads.release(nowNanos, _ -> {});
            var _ = reads.startsNow(request(), nowNanos);
            batcher.besides(reads, nowNanos);

            turn(writes);
            nowNanos += 2 * WAIT_NANOS;
            turn(0);
            batches.add(started.size());
            nowNanos += WAIT_NANOS;
            turn(0);
            assertThat(started).hasSize(writes).allSatisfy(Request::end);
            started.clear();
        }

        assertThat(batches).containsExactly(0, 0, 0, 0, 1);
    }

    @Test
    void aCancelledRequestDoesNotStart() {
        burst();
        Request cancelled = request();
        assertThat(batcher.startsNow(cancelled, nowNanos)).isFalse();

        cancelled.end();
        nowNanos += WAIT_NANOS;
        turn(0);

        assertThat(started).isEmpty();
    }

    @Test
    void nothingWaitsIfThatIsSwitchedOff() {
        batcher.limit(new BatchLimits(0, 1));
        turn(40);
        turn(1);

        assertThat(started).hasSize(41);
    }

    private void burst() {
        turn(40);
        turn(40);
        started.forEach(Request::end);
        started.clear();
    }

    private void turn(int requests) {
        for (int i = 0; i < requests; i++) {
            Request request = request();
            if (batcher.startsNow(request, nowNanos)) {
                started.add(request);
            }
        }
        batcher.release(nowNanos, started::add);
    }

    private Request request() {
        return new Request(
                ++lastId,
                null,
                lastId,
                Request.Content.of(
                        new NodeInput.Write(
                                lastId, new GroupId(1), Bytes.EMPTY, 0, Reach.FORWARD)));
    }
}
