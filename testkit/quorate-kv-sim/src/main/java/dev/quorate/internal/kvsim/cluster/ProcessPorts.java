package dev.quorate.internal.kvsim.cluster;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.types.NodeId;

/// The ports on which the processes of a [SimProgram] serve clients.
public interface ProcessPorts {
    /// Opens those of a process that is ready.
    void listen(StoreProcess process, StateMachineFactory machines);

    /// Sends what a node has written.
    void pump(NodeId node);

    /// Resets the connections of a node.
    void crashed(NodeId node);
}
