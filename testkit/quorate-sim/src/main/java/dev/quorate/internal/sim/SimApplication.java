package dev.quorate.internal.sim;

import dev.quorate.internal.core.CoreOptions;
import dev.quorate.internal.core.NodeCore;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// An application in a simulated cluster: its state machines, and the code that runs beside the
/// core of each node and sends it requests.
public interface SimApplication {
    /// A new, empty machine.
    StoredMachine create(GroupId group);

    /// Hash of the state in a snapshot; equal to [StoredMachine#stateHash()] of that state.
    long snapshotHash(Bytes snapshot);

    /// See [dev.quorate.api.StateMachineFactory#versionOf].
    int versionOf(Bytes command);

    /// The options of a node that starts.
    default CoreOptions configure(CoreOptions usual) {
        return usual;
    }

    /// Sees the core of each start, before its first step.
    default void observe(NodeCore core) {}

    /// A process has started, with this saved state of group 0.
    void started(NodeId node, MetadataView view);

    /// The core of a process has emitted an effect.
    void effect(NodeId node, NodeEffect effect);

    /// A process has ended a turn of its core.
    default void turned(NodeId node) {}

    /// Lets the application keep a message from the network, to deliver it with [SimCluster#post]
    /// at a worse moment.
    ///
    /// @return whether it has taken the message
    boolean delays(NodeId from, NodeId to, PeerMessage message);

    /// A process has received a frame of a query.
    default void received(NodeId node, NodeId from, PeerMessage.QueryFrame frame) {}

    /// The query of a process that waits for a view with this ticket; null for none.
    default @Nullable ViewBorrower borrower(NodeId node, long ticket) {
        return null;
    }

    /// A process has crashed.
    void crashed(NodeId node);

    /// Whether the states get identities (rule H2). Their hashes must then leave those out.
    default boolean keepsOwners() {
        return false;
    }
}
