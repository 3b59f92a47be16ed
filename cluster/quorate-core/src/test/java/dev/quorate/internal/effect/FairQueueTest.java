package dev.quorate.internal.effect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.effect.FairQueue.Owner;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairQueueTest {
    @Test
    void callersTakeTurnsBetweenSlicesAndKeepTheirOwnOrder() {
        FairQueue<String> queue = new FairQueue<>();
        List.of("a2", "a3", "a4", "a5").forEach(work -> queue.add(new Owner(1), work));
        List.of("b1", "b2", "b3").forEach(work -> queue.add(new Owner(2), work));
        queue.addFirst(new Owner(1), "a1");

        assertThat(inSlicesOfTwo(queue))
                .containsExactly("a1", "a2", "b1", "b2", "a3", "a4", "b3", "a5");
    }

    @Test
    void typesTakeTurnsWithinACallerAndKeysWithinAType() {
        FairQueue<String> queue = new FairQueue<>();
        for (String work : "Ax1 Ax2 Ax3 Ax4 Ay1 Ay2 Az1 Az2 Bx1 Bx2 Bx3 Bx4".split(" ", -1)) {
            queue.add(new Owner(1, work.substring(0, 1), work.substring(1, 2)), work);
        }

        assertThat(String.join(" ", inSlicesOfTwo(queue)))
                .isEqualTo("Ax1 Ax2 Bx1 Bx2 Ay1 Ay2 Bx3 Bx4 Az1 Az2 Ax3 Ax4");
    }

    private static List<String> inSlicesOfTwo(FairQueue<String> queue) {
        List<String> order = new ArrayList<>();
        while (!queue.isEmpty()) {
            order.add(queue.remove());
            if (order.size() % 2 == 0) {
                queue.endTurn();
            }
        }
        return order;
    }
}
