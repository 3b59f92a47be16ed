package dev.quorate.internal.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Rule Q7: otherwise one query could block a node.
class QueryThreadsTest {
    @Test
    @Timeout(60)
    void longWorkYieldsToLaterWorkOnASingleTurn() throws InterruptedException {
        QueryThreads threads = new QueryThreads(1);
        CountDownLatch later = new CountDownLatch(1);

        threads.execute(
                1,
                () -> {
                    while (later.getCount() > 0) {
                        threads.yieldIfDue();
                    }
                });
        threads.execute(1, later::countDown);
        threads.close();

        assertThat(later.getCount()).isZero();
    }

    @Test
    @Timeout(60)
    void aCallerWaitsForOneTurnOfAnotherWithMuchWork() throws InterruptedException {
        QueryThreads threads = new QueryThreads(1);
        Semaphore queued = new Semaphore(0);
        List<String> order = new CopyOnWriteArrayList<>();
        threads.execute(1, queued::acquireUninterruptibly);
        for (int i = 0; i < 50; i++) {
            threads.execute(1, () -> order.add("flood"));
        }
        threads.execute(2, () -> order.add("bystander"));

        queued.release();
        threads.close();

        assertThat(order.indexOf("bystander")).isEqualTo(1);
    }
}
