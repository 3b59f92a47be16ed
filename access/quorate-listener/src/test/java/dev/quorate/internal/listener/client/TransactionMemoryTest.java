package dev.quorate.internal.listener.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionMemoryTest {
    private static final long MIB = 1 << 20;

    private final TransactionMemory memory = new TransactionMemory(10 * MIB);
    private final List<String> granted = new ArrayList<>();
    private final TransactionMemory.Account huge = memory.open(() -> granted.add("huge"));
    private final TransactionMemory.Account other = memory.open(() -> granted.add("other"));
    private final TransactionMemory.Account small = memory.open(() -> granted.add("small"));

    @Test
    void theLargestTransactionTakesNoRoomFromOthers() {
        assertThat(huge.resize(100 * MIB)).isTrue();
        assertThat(other.resize(10 * MIB)).isTrue();
        assertThat(small.resize(TransactionMemory.UNCOUNTED_BYTES)).isTrue();
        assertThat(huge.holdsBackOthers()).isFalse();
    }

    @Test
    void othersWaitAtTheLimitWhileTheLargestContinues() {
        huge.resize(20 * MIB);
        other.resize(10 * MIB);

        assertThat(other.resize(11 * MIB)).isFalse();
        assertThat(small.resize(MIB)).isFalse();
        assertThat(huge.resize(30 * MIB)).isTrue();
        assertThat(huge.holdsBackOthers()).isTrue();
        assertThat(other.holdsBackOthers()).isFalse();

        small.resize(0);
        huge.resize(0);
        assertThat(granted).containsExactly("other");
        assertThat(memory.usedBytes()).isEqualTo(11 * MIB);
    }
}
