package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The scenarios of expiring keys and of full disks reach their situations.
@Tag("full")
@Tag("always")
class ExpiryAndFullDisksTest {
    @Test
    void keysWithOneExpiryTimeVanishTogether() {
        assertThat(PlainPortScenario.STORE_EXPIRY.count(1, 4))
                .containsKeys("live pairs", "expired pairs");
    }

    @Test
    void disksThatAreFullOfDataCanBeEmptied() {
        assertThat(PlainPortScenario.FULL_DISKS.count(2, 2)).containsKeys("EQUAL", "ONE_SMALL");
    }
}
