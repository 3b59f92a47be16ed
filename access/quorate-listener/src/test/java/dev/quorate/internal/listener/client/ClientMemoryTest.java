package dev.quorate.internal.listener.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The limit of client memory and the order of waiting reservations.
class ClientMemoryTest {
    private final ClientMemory memory = new ClientMemory(100);
    private final List<String> granted = new ArrayList<>();

    private boolean reserve(long bytes, String name) {
        return memory.reserve(bytes, () -> granted.add(name));
    }

    @Test
    void reservationsAboveTheLimitWaitInOrder() {
        assertThat(reserve(60, "a")).isTrue();
        assertThat(reserve(50, "b")).isFalse();
        assertThat(reserve(10, "c")).as("after a waiting reservation").isFalse();
        assertThat(memory.isShort()).isTrue();

        memory.adjust(-10);
        assertThat(granted).containsExactly("b");
        assertThat(memory.usedBytes()).isEqualTo(100);
        memory.release(10);
        assertThat(granted).containsExactly("b", "c");
        assertThat(memory.isShort()).isFalse();
    }

    @Test
    void reservationLargerThanTheLimitIsGrantedAlone() {
        assertThat(reserve(1, "a")).isTrue();
        assertThat(reserve(500, "b")).isFalse();
        memory.release(1);
        assertThat(granted).containsExactly("b");
        assertThat(reserve(1, "c")).isFalse();
        memory.release(500);
        assertThat(granted).containsExactly("b", "c");
    }

    @Test
    void twoGrowingReservationsDoNotDeadlock() {
        reserve(50, "a");
        reserve(50, "b");
        reserve(60, "c");

        memory.exchange(50, 70, () -> granted.add("a"));
        memory.exchange(50, 70, () -> granted.add("b"));
        memory.release(70);

        assertThat(granted).containsExactly("b", "a");
        assertThat(memory.usedBytes()).isEqualTo(70);
    }
}
