package dev.quorate.internal.transport.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.relay.RouteProbe;
import dev.quorate.internal.transport.TestCluster;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.link.RelayFrames.RelayEnvelope;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The bytes of envelopes and probes.
class RelayFramesTest {
    private static final RouteProbe PROBE =
            new RouteProbe(true, TestCluster.N1, TestCluster.N2, 3, 4, 5, 6, Bytes.utf8("h"));
    private static final RelayEnvelope ENVELOPE =
            new RelayEnvelope(3, TestCluster.N1, TestCluster.N2, 4);

    private static String hex(ByteBuffer frames) {
        return HexFormat.of().formatHex(Bytes.read(frames, frames.remaining()).toByteArray());
    }

    @Test
    void theFormatsAreFixed() throws Refused {
        assertThat(hex(ENVELOPE.around(TestCluster.frames("a"), 1)))
                .isEqualTo(
                        "1a000000f203"
                                + "010000000000000002000000000000000400000000000000"
                                + "0100000061");
        assertThat(hex(RelayFrames.of(PROBE)))
                .isEqualTo(
                        "33000000f301"
                                + "010000000000000002000000000000000300000000000000"
                                + "040000000000000005000000000000000600000000000000"
                                + "68");
        assertThat(RelayFrames.probe(RelayFrames.of(PROBE).position(Integer.BYTES)))
                .isEqualTo(PROBE);
    }

    @Test
    void damagedFramesAreDecodedOrRefused() {
        Random random = new Random(1);
        FrameSplitter.Sink decoder =
                new RelayFrames.EnvelopeJoiner(content -> {
                    if (RelayFrames.isRelayed(content)) {
                        RelayFrames.open(content).around(content, 1);
                    } else {
                        RelayFrames.probe(content);
                    }
                });
        int refused = 0;
        for (int round = 0; round < 20_000; round++) {
            ByteBuffer frame =
                    random.nextBoolean()
                            ? RelayFrames.of(PROBE)
                            : ENVELOPE.around(TestCluster.frames("a"), 1).limit(30);
            frame.put(random.nextInt(frame.limit()), (byte) random.nextInt());
            if (random.nextInt(4) == 0) {
                frame.limit(random.nextInt(Integer.BYTES, frame.limit()));
            }
            try {
                decoder.frame(frame.position(Integer.BYTES));
            } catch (Refused _) {
                refused++;
            }
        }
        assertThat(refused).isBetween(1, 19_999);
    }

    @Test
    void relayedFramesMayFillOnlyHalfOfAQueue() {
        SendQueue queue = new SendQueue(1_000, 1_000);
        queue.offer(1, ByteBuffer.allocate(400));
        assertThat(queue.isHalfFull(2)).isFalse();

        queue.offer(1, ByteBuffer.allocate(100));

        assertThat(queue.isHalfFull(2)).isTrue();
        assertThat(queue.isHalfFull(0)).isFalse();
    }
}
