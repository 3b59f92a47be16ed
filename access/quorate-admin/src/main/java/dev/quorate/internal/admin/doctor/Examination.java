package dev.quorate.internal.admin.doctor;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What one node has measured: the document at `/v1/doctor`.
///
/// @param node such as `n2`; the address of its links if it has no id yet
/// @param transport `quic` or `tcp`
/// @param udpPayloadBytes the value of `links.udp-payload`
/// @param clientsMax the value of `redis.max-clients`
/// @param paths from this node to each other one
public record Examination(
        String node,
        String transport,
        int udpPayloadBytes,
        long electionTimeoutMillis,
        int clientsMax,
        DiskResult disk,
        SystemLimits limits,
        List<PeerPath> paths) {
    public Examination {
        Objects.requireNonNull(node);
        Objects.requireNonNull(transport);
        Objects.requireNonNull(disk.failure());
        Objects.requireNonNull(limits);
        paths = List.copyOf(paths);
    }

    /// The disk of the node's directory. A number is -1 if it is not known.
    ///
    /// @param failure why no write has completed; empty if one has
    public record DiskResult(
            long fsyncMedianMicros, long fsyncMaxMicros, long freeBytes, String failure) {}

    /// Limits of the operating system. A number is -1 if it is not known.
    ///
    /// @param receiveBufferBytes what a UDP socket gets if it asks for as much as the links do
    public record SystemLimits(
            long openFiles, long openFilesMax, int receiveBufferBytes, int sendBufferBytes) {}

    /// The way to another node.
    ///
    /// @param snapshots null if the port is not known
    /// @param tcpAddress an address of the peer that accepts TCP connections; tried only if UDP
    ///   gets no reply, and otherwise empty
    /// @param linkUp null if the node does not run
    /// @param clock null if it could not be read
    public record PeerPath(
            String peer,
            PortResult links,
            @Nullable PortResult snapshots,
            String tcpAddress,
            @Nullable Boolean linkUp,
            @Nullable ClockOffset clock) {
        public PeerPath {
            Objects.requireNonNull(peer);
            Objects.requireNonNull(links);
            Objects.requireNonNull(tcpAddress);
        }

        /// Whether the peer's machine answers over TCP, and its links do not over UDP.
        public boolean answersOnlyTcp() {
            return !links.answers() && !tcpAddress.isEmpty();
        }
    }

    /// The result of probing one port.
    ///
    /// @param failure such as `no reply`; empty if the port answers
    /// @param roundTripMicros the median; -1 without a reply
    /// @param sent probes that measured the round trip
    /// @param lost those of them without a reply
    /// @param payloadBytesMax the largest UDP payload that has arrived in one piece; -1 if that was
    ///   not measured
    public record PortResult(
            String address,
            String failure,
            long roundTripMicros,
            int sent,
            int lost,
            int payloadBytesMax) {
        public PortResult {
            Objects.requireNonNull(failure);
        }

        static PortResult failed(String address, String failure) {
            return new PortResult(address, failure, -1, 0, 0, -1);
        }

        /// Whether a probe got a reply.
        public boolean answers() {
            return failure.isEmpty();
        }
    }

    /// How far the peer's clock is ahead, by Cristian's algorithm.
    ///
    /// @param errorMicros the true offset differs by at most this: half of the round trip
    public record ClockOffset(long aheadMicros, long errorMicros) {
        /// The offset of a remote time that was read between two local times.
        public static ClockOffset of(long beforeMicros, long remoteMicros, long afterMicros) {
            long half = Math.abs(afterMicros - beforeMicros) / 2;
            return new ClockOffset(remoteMicros - beforeMicros - half, half);
        }

        /// The more exact one of this and another measurement.
        public ClockOffset orBetter(@Nullable ClockOffset other) {
            return other != null && other.errorMicros < errorMicros ? other : this;
        }
    }
}
