package dev.quorate.internal.effect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairQueueTest {
    @Test
    void callersTakeTurnsBetweenSlicesAndKeepTheirOwnOrder() {
        FairQueue<String> queue = new FairQueue<>();
        List.of("a2", "a3", "a4", "a5").forEach(work -> queue.add(1, work));
        List.of("b1", "b2", "b3").forEach(work -> queue.add(2, work));
        queue.addFirst(1, "a1");

        List<String> order = new ArrayList<>();
        while (!queue.isEmpty()) {
            order.add(queue.remove());
            if (order.size() % 2 == 0) {
                queue.endTurn();
            }
        }

        assertThat(order).containsExactly("a1", "a2", "b1", "b2", "a3", "a4", "b3", "a5");
    }
}
