package dev.quorate.internal.relay;

import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;

/// Tests the route from one node to another through a relay. The target answers through the same
/// relay.
///
/// @param bootEpoch of the origin
/// @param generation raised whenever frames from the origin to the target may have been lost; 0
///   while the origin uses no relay for the target
/// @param sentNanos when the probe left, by the clock of the node that asked
/// @param relayLosses how often the relay has lost frames for the node that is asked; the relay
///   sets it in the probe, and the answer repeats it
/// @param hello what the origin would present on a link
public record RouteProbe(
        boolean isAnswer,
        NodeId origin,
        NodeId target,
        long bootEpoch,
        long generation,
        long sentNanos,
        long relayLosses,
        Bytes hello) {
    RouteProbe withRelayLosses(long losses) {
        return new RouteProbe(
                isAnswer, origin, target, bootEpoch, generation, sentNanos, losses, hello);
    }
}
