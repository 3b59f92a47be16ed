package dev.quorate.internal.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.admin.doctor.Examination.PortResult;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UdpProbeTest {
    @Test
    void aReplyIsLessThanHalfOfItsProbeAndIsNotAnswered() {
        byte[] probe = ProbePacket.request(7, 1_500);
        for (int length = 0; length <= probe.length; length++) {
            byte[] reply = ProbePacket.reply(probe, length);
            assertThat(reply == null ? 0 : reply.length).isLessThanOrEqualTo(length / 2);
        }

        byte[] reply = ProbePacket.reply(probe, probe.length);
        assertThat(ProbePacket.answered(reply, reply.length)).hasValue(7);
        assertThat(ProbePacket.reply(Arrays.copyOf(reply, 1_500), 1_500)).isNull();
        assertThat(ProbePacket.answered(probe, probe.length)).isEmpty();
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(ints = {548, 1_252, 1_472})
    void theLargestPayloadIsFoundIfLargerOnesAreDroppedSilently(int carried) throws IOException {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> answerUpTo(carried, server));

            PortResult result =
                    UdpProbe.run(
                            "peer",
                            null,
                            (InetSocketAddress) server.getLocalSocketAddress(),
                            1_350);

            assertThat(result.answers()).isTrue();
            assertThat(result.payloadBytesMax()).isEqualTo(carried);
        }
    }

    private static void answerUpTo(int carried, DatagramSocket server) {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[2_048], 2_048);
                server.receive(packet);
                if (packet.getLength() <= carried) {
                    byte[] reply = ProbePacket.reply(packet.getData(), packet.getLength());
                    server.send(new DatagramPacket(reply, reply.length, packet.getSocketAddress()));
                }
            }
        } catch (IOException _) {
            // the test has closed the socket
        }
    }
}
