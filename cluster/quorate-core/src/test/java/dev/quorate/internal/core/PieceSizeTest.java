package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PieceSizeTest {
    private static final long MILLI = 1_000_000;
    private final PieceSize size = new PieceSize();

    /// Sends ten pieces over a link, and returns the size of the next one.
    private int settle(long roundTripMillis, long bytesPerMilli) {
        size.applied(20, roundTripMillis * MILLI);
        for (int i = 0; i < 10; i++) {
            size.applied(size.bytes(1), (roundTripMillis + size.bytes(1) / bytesPerMilli) * MILLI);
        }
        return size.bytes(1);
    }

    @Test
    void piecesGrowOnALongLinkAndShrinkWhenItIsCongested() {
        assertThat(settle(80, 100_000)).isEqualTo(PieceSize.BYTES_MAX);
        assertThat(settle(80, 1_000)).isEqualTo(PieceSize.BYTES_MIN);
    }

    @Test
    void piecesStaySmallOnALocalNetwork() {
        assertThat(settle(5, 1_000_000)).isEqualTo(PieceSize.BYTES_MIN);
    }

    @Test
    void theMovesOfANodeShareOneWindow() {
        settle(80, 100_000);

        assertThat(size.bytes(4)).isEqualTo(1 << 20);
        assertThat(size.bytes(32)).isEqualTo(PieceSize.BYTES_MIN);
    }
}
