package dev.quorate.internal.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingCallsTest {
    private static final WaitingCalls.Room WRITES =
            new WaitingCalls.Room(ClientCommand.Pool.CALLS, false, "order");
    private static final WaitingCalls.Room READS =
            new WaitingCalls.Room(ClientCommand.Pool.CALLS, true, "order");

    private final WaitingCalls waiting = new WaitingCalls();
    private final List<Long> sent = new ArrayList<>();
    private int places;
    private int tries;

    private void await(long number) {
        waiting.add(
                WRITES,
                number,
                () -> {
                    tries++;
                    if (sent.size() < places) {
                        sent.add(number);
                    } else {
                        await(number);
                    }
                });
    }

    @Test
    void aFloodCostsFewTriesKeepsItsOrderAndHoldsUpNoOtherKind() {
        for (int i = 0; i < 10_000; i++) {
            await(waiting.nextNumber());
        }
        waiting.add(READS, waiting.nextNumber(), () -> sent.add(0L));

        waiting.wakeAll();
        assertThat(tries).isEqualTo(WaitingCalls.TRIES_MAX);
        assertThat(sent).containsExactly(0L);

        waiting.wakeFirst(WRITES.pool(), /* isRead= */ false);
        places = Integer.MAX_VALUE;
        waiting.wakeAll();
        assertThat(sent).hasSize(10_001).isSorted();
        assertThat(waiting.isEmpty()).isTrue();
    }

    @Test
    void typesTakeTurnsAtFreePlaces() {
        places = Integer.MAX_VALUE;
        for (int i = 0; i < 100; i++) {
            await(waiting.nextNumber());
        }
        waiting.add(
                new WaitingCalls.Room(WRITES.pool(), false, "user"),
                waiting.nextNumber(),
                () -> sent.add(0L));

        for (int i = 0; i < 3; i++) {
            waiting.wakeFirst(WRITES.pool(), /* isRead= */ false);
        }

        assertThat(sent).containsExactly(1L, 0L, 2L);
    }
}
