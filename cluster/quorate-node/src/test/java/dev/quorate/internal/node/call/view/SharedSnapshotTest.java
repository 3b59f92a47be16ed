package dev.quorate.internal.node.call.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.types.SlotSet;
import org.junit.jupiter.api.Test;

class SharedSnapshotTest {
    @Test
    void theAnchorOfAGroupIsInItsLatestLockAlsoWithinAVShard() {
        SlotSet later = SlotSet.of(5);
        SlotAccess locks =
                (SlotAccess)
                        java.lang.reflect.Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {SlotAccess.class},
                                (_, method, arguments) -> {
                                    boolean isLater = later.contains((Integer) arguments[0]);
                                    if (method.getName().equals("stampOf")) {
                                        return isLater ? 2L : 1L;
                                    }
                                    return isLater ? later : SlotSet.ALL.minus(later);
                                });

        assertThat(SharedSnapshot.lockedLast(SlotSet.ALL, locks)).isEqualTo(5);
    }
}
