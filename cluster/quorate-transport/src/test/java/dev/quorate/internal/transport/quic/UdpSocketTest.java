package dev.quorate.internal.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Number of packets per system call.
class UdpSocketTest {
    @ParameterizedTest
    @ValueSource(ints = {1200, 1350, 4094, 4095, 8900, 32_753, 32_754, 65_000})
    void packetsOfOneSendFitOneDatagram(int payloadBytes) {
        int segments = UdpSocket.segmentsPerSend(payloadBytes);
        assertThat(segments).isPositive();
        assertThat(segments * payloadBytes).isLessThanOrEqualTo(65_507);
    }

    @Test
    void smallPacketsAreSentSixteenAtATime() {
        assertThat(UdpSocket.segmentsPerSend(1350)).isEqualTo(16);
    }
}
