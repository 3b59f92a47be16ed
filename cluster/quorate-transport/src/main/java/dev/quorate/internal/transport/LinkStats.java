package dev.quorate.internal.transport;

import dev.quorate.types.NodeId;
import java.util.List;

/// State of the link to one peer at one moment. Counters start with this node.
///
/// @param up whether frames can be sent to the peer
/// @param breaker whether the peer counts as reachable
/// @param rttMicros last round-trip time of a keepalive, including its time in the queue of lane 0;
///   0 if none was measured on this connection
/// @param bytesOut bytes of frames passed to the carrier
/// @param framesOut frames queued
/// @param bytesIn bytes of frames from the peer, on the connection that it dialled
/// @param framesIn frames from the peer
/// @param laneBytes bytes queued on each lane, lane 0 first
/// @param framesRefused frames dropped because the link was down or its queue full
/// @param dials attempts to connect to the peer
/// @param losses number of times that an established link was lost
public record LinkStats(
        NodeId peer,
        boolean up,
        Reach breaker,
        long rttMicros,
        long bytesOut,
        long framesOut,
        long bytesIn,
        long framesIn,
        List<Long> laneBytes,
        long framesRefused,
        long dials,
        long losses) {
    public LinkStats {
        laneBytes = List.copyOf(laneBytes);
    }

    /// Bytes queued on all lanes.
    public long queuedBytes() {
        return laneBytes.stream().mapToLong(Long::longValue).sum();
    }

    /// Reachability of a peer.
    public enum Reach {
        /// The peer counts as reachable.
        REACHABLE,
        /// Several consecutive attempts failed; the next is a probe.
        UNREACHABLE,
        /// A probe is under way.
        PROBING
    }
}
