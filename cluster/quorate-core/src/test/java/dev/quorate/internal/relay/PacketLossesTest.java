package dev.quorate.internal.relay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PacketLossesTest {
    private final PacketLosses detector = new PacketLosses();
    private long sent;
    private long lost;
    private long received;

    private boolean interval(int packetBytes, int sentBytes, int lostBytes) {
        sent += sentBytes;
        lost += lostBytes;
        return detector.isBlackHole(packetBytes, sent, lost, ++received);
    }

    @Test
    void largePacketsThatKeepGettingLostAreGivenUp() {
        assertThat(interval(1450, 15_000, 14_500)).isFalse();
        assertThat(interval(1450, 3_200, 2_900)).isFalse();
        assertThat(interval(1450, 3_200, 2_900)).isTrue();
    }

    @Test
    void largePacketsWithoutAnyReplyAreGivenUp() {
        assertThat(detector.isBlackHole(1450, 14_500, 0, 0)).isFalse();
        assertThat(detector.isBlackHole(1450, 17_400, 0, 0)).isFalse();
        assertThat(detector.isBlackHole(1450, 17_400, 0, 0)).isTrue();
    }

    @Test
    void pausesBetweenRetransmissionsDoNotHideTheLosses() {
        assertThat(interval(1450, 9_700, 8_400)).isFalse();
        assertThat(interval(1450, 4_000, 2_800)).isFalse();
        assertThat(interval(1450, 1_100, 0)).isFalse();
        assertThat(interval(1450, 4_000, 2_800)).isTrue();
    }

    @Test
    void rareLossesOfAQuietConnectionDoNotAddUp() {
        for (int i = 0; i < 100; i++) {
            assertThat(i % 25 == 0 ? interval(1450, 4_000, 2_800) : interval(1450, 100, 0))
                    .isFalse();
        }
    }

    @Test
    void ordinaryLossIsNoBlackHole() {
        for (int i = 0; i < 20; i++) {
            assertThat(interval(1450, 1_000_000, i % 2 == 0 ? 50_000 : 600_000)).isFalse();
        }
    }

    @Test
    void lostProbesAreNoBlackHole() {
        for (int i = 0; i < 20; i++) {
            assertThat(interval(1200, 3_000, 2_900)).isFalse();
        }
    }
}
