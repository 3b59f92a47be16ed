package dev.quorate.internal.kv.route;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.listener.resp.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShardOrderTest {
    private static final Reply.Unserved PAUSED =
            new Reply.Unserved(Reply.Unserved.Cause.PAUSED, "TRYAGAIN paused");
    private static final long RETRY_NANOS = 100;

    private final List<List<Named>> requests = new ArrayList<>();
    private final List<String> givenUp = new ArrayList<>();
    private final ShardOrder<Named> order = new ShardOrder<>(this::send);

    /// A write if its name begins with `w`.
    private final class Named implements ShardOrder.Command {
        private final List<Integer> vshards;
        private final String name;

        Named(int vshard, String name) {
            this(List.of(vshard), name);
        }

        Named(List<Integer> vshards, String name) {
            this.vshards = vshards;
            this.name = name;
        }

        @Override
        public List<Integer> vshards() {
            return vshards;
        }

        @Override
        public boolean isExclusive() {
            return name.startsWith("w");
        }

        @Override
        public boolean givesUp(Reply.Unserved refusal, long refusedNanos) {
            return refusedNanos >= RETRY_NANOS && givenUp.add(name);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private int send(Iterator<Named> waiting, int most) {
        List<Named> request = new ArrayList<>(List.of(waiting.next()));
        while (request.getFirst().isExclusive() && waiting.hasNext() && request.size() < most) {
            Named next = waiting.next();
            if (!next.isExclusive()) {
                break;
            }
            request.add(next);
        }
        requests.add(request);
        return request.size();
    }

    private void enter(int vshard, String... names) {
        Stream.of(names).forEach(name -> order.enter(new Named(vshard, name)));
        order.start();
    }

    private void done(int request) {
        order.done(requests.get(request), requests.get(request).size());
        order.start();
    }

    private void refuseAndRetry(long nowNanos) {
        order.refused(requests.getLast(), PAUSED, nowNanos);
        order.retry();
        order.start();
    }

    @Test
    void writesWaitForTheRequestInFlightAndThenGoTogether() {
        enter(1, "w1");
        enter(1, "w2", "w3");
        enter(2, "w4");
        assertThat(requests).hasToString("[[w1], [w4]]");
        done(0);
        assertThat(requests).hasToString("[[w1], [w4], [w2, w3]]");
    }

    @Test
    void readsRunSideBySideBetweenWrites() {
        enter(1, "w1", "r2", "r3", "w4");
        assertThat(requests).hasSize(1);
        done(0);
        done(2);
        assertThat(requests).hasToString("[[w1], [r2], [r3]]");
        done(1);
        assertThat(requests.getLast()).hasToString("[w4]");
    }

    @Test
    void nothingOvertakesARefusedWrite() {
        enter(1, "w1", "w2");
        order.refused(requests.getFirst(), PAUSED, 0);
        enter(1, "w3", "r4");
        assertThat(requests).hasSize(1);
        assertThat(order.isRefusing()).isTrue();
        order.retry();
        order.start();
        assertThat(requests).hasToString("[[w1, w2], [w1, w2, w3]]");
        assertThat(order.isRefusing()).isFalse();
    }

    @Test
    void aWriteWaitsForARefusedRead() {
        enter(1, "r1", "r2", "w3");
        order.refused(requests.getFirst(), PAUSED, 0);
        done(1);
        order.retry();
        order.start();
        assertThat(requests).hasToString("[[r1], [r2], [r1]]");
    }

    @Test
    void theRestOfABatchIsSentAgainInSmallerBatches() {
        enter(1, "w1", "w2", "w3", "w4", "w5");
        order.done(requests.getFirst(), 1);
        order.start();
        done(1);
        assertThat(requests.subList(1, 3)).hasToString("[[w2], [w3, w4]]");
    }

    @Test
    void commandsGiveUpTogetherWhenTheirVShardHasRefusedForLong() {
        enter(1, "w1", "r2");
        refuseAndRetry(1_000);
        assertThat(givenUp).isEmpty();
        refuseAndRetry(1_000 + RETRY_NANOS);
        assertThat(givenUp).containsExactly("w1", "r2");
        enter(1, "w3");
        refuseAndRetry(5_000);
        assertThat(requests).hasToString("[[w1], [w1], [w3], [w3]]");
    }

    private void queue(List<Integer> vshards, String name) {
        order.enter(new Named(vshards, name));
    }

    @Test
    void aTransactionHasItsPlaceOnAllItsVShardsAndTakesTheNextAlong() {
        enter(2, "w1");
        queue(List.of(1, 2), "w2");
        queue(List.of(2, 3), "w3");
        enter(3, "r4");
        queue(List.of(1, 3), "w5");
        enter(4, "w6");
        assertThat(requests).hasToString("[[w1], [w6]]");
        done(0);
        assertThat(requests).hasToString("[[w1], [w6], [w2, w3]]");
        done(2);
        done(3);
        assertThat(requests).hasToString("[[w1], [w6], [w2, w3], [r4], [w5]]");
    }

    @Test
    void refusedTransactionsFailSingly() {
        queue(List.of(1, 2), "w1");
        queue(List.of(1, 3), "w2");
        order.start();
        refuseAndRetry(0);
        refuseAndRetry(RETRY_NANOS);
        assertThat(requests).hasToString("[[w1, w2], [w1], [w2]]");
        assertThat(givenUp).containsExactly("w1");
    }

    @Test
    void aCommandWithUnknownKeysRunsBetweenItsNeighbours() {
        enter(1, "w1");
        queue(ShardOrder.ANY, "w2");
        enter(2, "r3");
        assertThat(requests).hasSize(1);
        done(0);
        assertThat(requests).hasSize(2);
        done(1);
        assertThat(requests).hasToString("[[w1], [w2], [r3]]");
    }
}
