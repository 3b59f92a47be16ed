package dev.quorate.internal.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Rule Q7: otherwise one query could block a node.
class QueryThreadsTest {
    @Test
    @Timeout(60)
    void longWorkYieldsToLaterWorkOnASingleTurn() throws InterruptedException {
        QueryThreads threads = new QueryThreads(1);
        CountDownLatch later = new CountDownLatch(1);

        threads.execute(() -> {
            while (later.getCount() > 0) {
                threads.yieldIfDue();
            }
        });
        threads.execute(later::countDown);
        threads.close();

        assertThat(later.getCount()).isZero();
    }
}
