package dev.quorate.listener.client;

/// The order in which the pipelined commands of a connection take effect on the plain port.
public enum CommandOrder {
    /// The order in which they were sent, as in Redis. Needs cluster version 4.
    CONNECTION,
    /// That order within each vShard; other commands may overtake them.
    VSHARD
}
