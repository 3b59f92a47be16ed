package dev.quorate.internal.swim;

import java.util.List;

/// A snapshot of the failure detector, for display.
///
/// @param self this node's incarnation
/// @param localHealth 0 when healthy; each step extends timeouts (Lifeguard, LHA-Probe)
/// @param members all other members, by id
/// @param counters event counts
public record SwimView(
        Incarnation self, int localHealth, List<MemberStatus> members, Counters counters) {
    /// Event counts since the start.
    ///
    /// @param packetsSent datagrams emitted
    /// @param packetsHeard datagrams accepted
    /// @param packetsRefused datagrams of other clusters or for other nodes
    /// @param probesFailed probe rounds without an answer
    /// @param refutations suspicions against this node that it has refuted
    /// @param stalls pauses of this process, detected by missed deadlines
    public record Counters(
            long packetsSent,
            long packetsHeard,
            long packetsRefused,
            long probesFailed,
            long refutations,
            long stalls) {}

    public SwimView {
        members = List.copyOf(members);
    }
}
