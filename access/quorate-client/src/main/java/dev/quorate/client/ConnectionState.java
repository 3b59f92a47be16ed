package dev.quorate.client;

/// How a [QuorateClient] stands with its cluster.
public enum ConnectionState {
    /// A node replies, and the session, if there is one, is renewed in time.
    CONNECTED,

    /// No node replies, or the session's renewals are overdue. Locks are still held.
    SUSPENDED,

    /// The session has ended with its locks. The next state is [#CONNECTED].
    LOST
}
