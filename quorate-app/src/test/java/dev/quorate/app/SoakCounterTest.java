package dev.quorate.app;

import static dev.quorate.app.SoakCounter.REFUSED;
import static dev.quorate.app.SoakCounter.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The checks of the soak test notice wrong histories.
class SoakCounterTest {
    private static SoakCounter after(boolean mayPermute, Long... replies) {
        SoakCounter counter = new SoakCounter(SoakCounter.Type.LIST, "k");
        counter.written(List.of(replies), mayPermute);
        return counter;
    }

    @Test
    void anOldNodeMayPermuteWritesButNotLoseOrDoubleThem() {
        assertThat(after(true, 2L, 1L).seen()).isEqualTo(2);
        assertThatThrownBy(() -> after(false, 2L, 1L)).hasMessageContaining("out of order");
        assertThatThrownBy(() -> after(true, 1L, 1L)).hasMessageContaining("lost");
        assertThatThrownBy(() -> after(true, 1L, 3L)).hasMessageContaining("doubled");
        assertThatThrownBy(() -> after(true, 2L, 1L).wasRead(1)).hasMessageContaining("stale");
    }

    @Test
    void aWriteOfUnknownOutcomeMayTakeEffectButARefusedOneMayNot() {
        SoakCounter counter = after(false, UNKNOWN, REFUSED, 2L);
        counter.hasElements(List.of("0", "2"));
        assertThatThrownBy(() -> counter.hasElements(List.of("1", "2")))
                .hasMessageContaining("refused");
        assertThatThrownBy(() -> counter.hasElements(List.of("2", "0")))
                .hasMessageContaining("position");
    }
}
