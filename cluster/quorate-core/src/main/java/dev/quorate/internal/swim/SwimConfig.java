package dev.quorate.internal.swim;

import java.time.Duration;

/// Fixed parameters of the failure detector; the same on all nodes of a cluster.
///
/// @param timing intervals and timeouts
/// @param suspicion duration of suspicions
/// @param limits limits on packets and memory
/// @param lifeguard whether the Lifeguard extensions are enabled
public record SwimConfig(
        Timing timing, SuspicionTiming suspicion, Limits limits, Lifeguard lifeguard) {
    /// Defaults: a dead node is declared dead within 3 s in the median and 6 s in 99 % of cases.
    public static final SwimConfig DEFAULT =
            new SwimConfig(Timing.DEFAULT, SuspicionTiming.DEFAULT, Limits.DEFAULT, Lifeguard.ON);

    /// The extensions of the Lifeguard paper.
    public enum Lifeguard {
        /// Local health, suspicions that wait for confirmation, buddy system, nacks, stall guard.
        ON,
        /// Plain SWIM with its suspicion mechanism, for comparison.
        OFF,
    }

    /// Intervals and timeouts.
    ///
    /// @param probeInterval one member is probed per interval (SWIM's protocol period); a probe
    ///   without an answer fails after the same time
    /// @param pingTimeout time after which a silent member is also probed through others
    /// @param gossipInterval interval between gossip rounds while there are updates to send
    /// @param syncInterval interval between view exchanges with a random member when nothing
    ///   changes
    /// @param deadProbeInterval interval between probes of dead members
    /// @param leaveTimeout maximum time for announcing this node's departure
    public record Timing(
            Duration probeInterval,
            Duration pingTimeout,
            Duration gossipInterval,
            Duration syncInterval,
            Duration deadProbeInterval,
            Duration leaveTimeout) {
        /// Probes every 500 ms, asks others after 200 ms, gossips every 100 ms, exchanges views
        /// every 30 s.
        public static final Timing DEFAULT =
                new Timing(
                        Duration.ofMillis(500),
                        Duration.ofMillis(200),
                        Duration.ofMillis(100),
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(3));

        public Timing {
            positive(probeInterval, "probe interval");
            positive(pingTimeout, "ping timeout");
            positive(gossipInterval, "gossip interval");
            positive(syncInterval, "sync interval");
            positive(deadProbeInterval, "dead probe interval");
            positive(leaveTimeout, "leave timeout");
            if (pingTimeout.multipliedBy(2).compareTo(probeInterval) > 0) {
                throw new IllegalArgumentException(
                        "ping timeout (%s) must be at most half the probe interval (%s)"
                                .formatted(pingTimeout, probeInterval));
            }
            if (syncInterval.compareTo(probeInterval) < 0) {
                throw new IllegalArgumentException(
                        "sync interval (%s) must not be below the probe interval (%s)"
                                .formatted(syncInterval, probeInterval));
            }
        }

        private static void positive(Duration value, String name) {
            if (value.isNegative() || value.isZero()) {
                throw new IllegalArgumentException(name + " must be positive: " + value);
            }
        }
    }

    /// Duration of suspicions (Lifeguard, LHA-Suspicion).
    ///
    /// @param floor shortest duration, however small the cluster
    /// @param alpha the minimum is `alpha · log10(n)` probe intervals, but at least the floor
    /// @param beta the maximum is `beta` times the minimum
    /// @param confirmations number of independent accusers, after the first, that reduce the
    ///   duration to the minimum
    /// @param isolation time for which a node that receives nothing at all suspects no other node
    /// @param verifiers average number of members that probe a member themselves when they learn of
    ///   a suspicion
    public record SuspicionTiming(
            Duration floor,
            double alpha,
            double beta,
            int confirmations,
            Duration isolation,
            int verifiers) {
        /// At least 1 s, 1.5 · log10(n) intervals, six times that while unconfirmed.
        public static final SuspicionTiming DEFAULT =
                new SuspicionTiming(Duration.ofSeconds(1), 1.5, 6, 3, Duration.ofSeconds(15), 8);

        public SuspicionTiming {
            if (floor.isNegative() || floor.isZero() || alpha < 0 || beta < 1) {
                throw new IllegalArgumentException(
                        "suspicion of floor %s, alpha %s, beta %s".formatted(floor, alpha, beta));
            }
            if (confirmations < 0 || verifiers < 0 || isolation.isNegative()) {
                throw new IllegalArgumentException(
                        "confirmations, verifiers, isolation must not be negative: %d, %d, %s"
                                .formatted(confirmations, verifiers, isolation));
            }
        }
    }

    /// Limits.
    ///
    /// @param packetBytes longest datagram, in bytes, before encryption
    /// @param helpers members that are asked to probe on this node's behalf (SWIM's k)
    /// @param fanout members that get each round of gossip
    /// @param retransmit each update is sent `retransmit · log2(n + 1)` times (SWIM's λ log n)
    /// @param localHealthMax timeouts grow up to `localHealthMax + 1` times (Lifeguard's S)
    /// @param probesMax concurrent own probes
    /// @param relaysMax concurrent probes on behalf of others
    /// @param syncPacketsMax packets per view exchange; a larger view takes several exchanges
    public record Limits(
            int packetBytes,
            int helpers,
            int fanout,
            int retransmit,
            int localHealthMax,
            int probesMax,
            int relaysMax,
            int syncPacketsMax) {
        /// Datagrams of 1,100 bytes fit a QUIC packet on any path.
        public static final Limits DEFAULT = new Limits(1_100, 3, 3, 3, 8, 8, 256, 8);

        public Limits {
            int least = SwimPacket.HEADER_BYTES + 18 + 4 * MemberUpdate.BYTES;
            if (packetBytes < least || packetBytes > 65_000) {
                throw new IllegalArgumentException(
                        "packets must have %d to 65000 bytes: %d".formatted(least, packetBytes));
            }
            if (helpers < 0 || fanout < 1 || retransmit < 1 || localHealthMax < 0) {
                throw new IllegalArgumentException(
                        "helpers %d, fanout %d, retransmit %d, local health %d"
                                .formatted(helpers, fanout, retransmit, localHealthMax));
            }
            if (probesMax < 1 || relaysMax < 1 || syncPacketsMax < 1) {
                throw new IllegalArgumentException(
                        "probes %d, relays %d, sync packets %d must be positive"
                                .formatted(probesMax, relaysMax, syncPacketsMax));
            }
        }
    }

    boolean isLifeguard() {
        return lifeguard == Lifeguard.ON;
    }
}
