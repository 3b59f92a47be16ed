package dev.quorate.internal.transport;

import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// The use of relays for one peer.
///
/// @param detour null unless the frames to the peer pass a relay
/// @param framesRelayed frames that were sent to the peer through relays
/// @param framesForwarded frames of other nodes that this node has relayed to the peer
public record RelayStats(
        NodeId peer, @Nullable Detour detour, long framesRelayed, long framesForwarded) {
    /// The route to a peer whose link does not work.
    ///
    /// @param millis for how long relays have been used
    public record Detour(NodeId relay, long millis) {}
}
