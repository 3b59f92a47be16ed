package dev.quorate.internal.listener.topology;

/// What a listener presents to its clients.
public enum ListenerRole {
    /// A node of a Redis Cluster: clients are redirected to the leader of each slot.
    CLUSTER,
    /// A replica in a Redis Cluster: it answers reads, which may lag behind.
    REPLICA,
    /// A standalone Redis server that has the keys of the whole cluster: commands are forwarded to
    /// the leaders.
    PLAIN,
}
