package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The ACKs of a real QUIC link, counted on the network.
class AckCountTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int FRAMES = 500;

    private final Semaphore arrived = new Semaphore(0);

    @Test
    @Tag("full")
    void smallPacketsOfABusyLinkShareTheirAcks() throws Exception {
        try (TestCluster cluster = new TestCluster()) {
            // given
            Node one = cluster.start(N1);
            Node two = cluster.start(N2);
            two.events().onFrame =
                    _ -> {
                        arrived.release();
                        return true;
                    };
            try (UdpRelay relay = new UdpRelay(two.address(), UdpRelay.Conditions.PERFECT, 1)) {
                one.peer(N2, relay.address());
                await().atMost(TIMEOUT).until(() -> one.events().up.contains(N2));

                // then; on a slow machine, the link is not busy in every round
                await().atMost(TIMEOUT).until(() -> acks(one, relay), acks -> acks < FRAMES / 2);
            }
        }
    }

    /// Sends frames in one packet each, and counts all other packets.
    private int acks(Node from, UdpRelay relay) throws InterruptedException {
        int before = relay.datagrams();
        for (int frame = 0; frame < FRAMES; frame++) {
            assertThat(from.links().send(N2, 0, frames("x"))).isTrue();
            assertThat(arrived.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
        return relay.datagrams() - before - FRAMES;
    }
}
