package dev.quorate.internal.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuerySharesTest {
    private final QueryShares shares = new QueryShares();

    @Test
    void aCallerWaitsForItsOwnQueriesAndHoldsUpNoOther() {
        IntStream.range(0, QueryShares.THREADS_MAX)
                .forEach(thread -> assertThat(shares.enter(1, thread)).isDone());
        CompletableFuture<Boolean> late = shares.enter(1, "gives up");
        CompletableFuture<Boolean> next = shares.enter(1, "next");
        assertThat(shares.enter(2, "other")).isDone();
        assertThat(shares.enter(1, 0)).as("a nested query").isDone();

        shares.leave(1, "gives up");
        shares.leave(1, 0);
        assertThat(next).isNotDone();
        shares.leave(1, 0);

        assertThat(next).isDone();
        assertThat(late).isNotDone();
    }
}
