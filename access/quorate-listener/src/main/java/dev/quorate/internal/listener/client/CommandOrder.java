package dev.quorate.internal.listener.client;

/// The order in which the pipelined commands of a connection take effect on the plain port.
public enum CommandOrder {
    /// The order in which they were sent, as in Redis.
    CONNECTION,
    /// The order in which they were sent, within each vShard; commands of other vShards may
    /// overtake them.
    VSHARD
}
