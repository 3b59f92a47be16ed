package dev.quorate.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExpiryQueueTest {
    @Test
    void hasTheOrderOfOneHeap() {
        Random random = new Random(1);
        PriorityQueue<Long> heap = new PriorityQueue<>();
        ExpiryQueue<Long> queue = new ExpiryQueue<>(Long::longValue, Comparator.naturalOrder());
        for (int step = 0; step < 5_000; step++) {
            if (heap.isEmpty() || random.nextBoolean()) {
                long micros = random.nextLong(-50_000, 200_000);
                heap.add(micros);
                queue.add(micros);
            } else {
                assertThat(queue.remove()).isEqualTo(heap.remove());
            }
            assertThat(queue.firstMicros())
                    .isEqualTo(heap.isEmpty() ? Long.MAX_VALUE : heap.element());
        }
    }
}
