package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;
import java.util.List;

/// All inputs of store liveness.
public sealed interface SupportInput {
    /// The members of the cluster have changed; other nodes neither give nor get support.
    record MembersChanged(Members members) implements SupportInput {}

    /// The nodes whose support is needed now: those with replicas of groups that this node leads.
    record Wanted(List<NodeId> givers) implements SupportInput {
        public Wanted {
            givers = List.copyOf(givers);
        }
    }

    /// A message arrived on the link of a peer.
    record Received(NodeId from, SupportMessage message) implements SupportInput {}

    /// Other messages are being sent: a request that is due soon can share their packets.
    record Sending() implements SupportInput {}

    /// [StoreLiveness#nextDeadlineNanos()] may have passed. Harmless if it has not.
    record Wakeup() implements SupportInput {}
}
