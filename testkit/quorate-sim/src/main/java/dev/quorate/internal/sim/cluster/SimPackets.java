package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.relay.PacketLosses;
import dev.quorate.internal.sim.Prng;
import java.util.List;

/// The packets of one connection. It finds the path's MTU when it opens, as the QUIC library does.
/// If the path becomes narrower, the first full packet is retransmitted without end, and blocks all
/// later messages. Keepalives have small packets and a stream of their own, so they still arrive.
final class SimPackets {
    /// The configured upper limit of a packet's payload.
    static final int PAYLOAD_BYTES = 1_450;

    private static final int SMALL_BYTES = 100;
    private static final double FULL_CHANCE = 0.2;
    private static final double ORDINARY_LOSS = 0.02;

    /// What a blocked connection still receives.
    private enum Feedback {
        /// Acknowledgements of small packets, which reveal the losses.
        LOSSES,
        /// Packets that acknowledge nothing. Retransmissions back off.
        UNRELATED,
        /// Nothing, because the congestion window is full.
        NONE
    }

    private final PacketLosses losses = new PacketLosses();
    private final Prng random;
    private final int packetBytes;
    private final Feedback feedback;

    private boolean isBlocked;
    private int blockedIntervals;
    private long sentBytes;
    private long lostBytes;
    private long received;

    SimPackets(int pathBytes, Prng random) {
        this.random = random;
        packetBytes = pathBytes;
        feedback = random.pick(List.of(Feedback.values()));
    }

    int packetBytes() {
        return packetBytes;
    }

    /// Sends a message over a path that carries packets of this size. On a path that has become
    /// narrower it assumes the worst case, a full packet.
    ///
    /// @return whether it arrives
    boolean send(int pathBytes) {
        int bytes =
                packetBytes > pathBytes || random.chance(FULL_CHANCE) ? packetBytes : SMALL_BYTES;
        isBlocked |= bytes > pathBytes;
        if (!isBlocked) {
            int lost = random.chance(ORDINARY_LOSS) ? bytes : 0;
            sentBytes += bytes + lost;
            lostBytes += lost;
            received++;
        }
        return !isBlocked;
    }

    /// Ends an interval of the production detector, and returns its verdict.
    boolean isBlackHole() {
        if (isBlocked) {
            blockedIntervals++;
            boolean waits =
                    feedback == Feedback.UNRELATED && Integer.bitCount(blockedIntervals) > 1;
            long retransmitted = waits ? 0 : (1L + random.nextInt(4)) * packetBytes;
            sentBytes += retransmitted + SMALL_BYTES;
            lostBytes += feedback == Feedback.NONE ? 0 : retransmitted;
            received += feedback == Feedback.NONE ? 0 : 1;
        }
        return losses.isBlackHole(packetBytes, sentBytes, lostBytes, received);
    }
}
