package dev.quorate.internal.client.core;

import java.util.List;

/// What a [ClientCore] reports for logs and listeners. No method blocks, or calls the core.
public interface ClientObserver {
    /// Reports nothing.
    ClientObserver NONE = new ClientObserver() {};

    /// See `ConnectionState`.
    enum State {
        CONNECTED,
        SUSPENDED,
        LOST
    }

    /// The first failure of an address since its last login.
    default void connectionLost(String address, String cause) {}

    /// An address accepts the client again.
    default void reconnected(String address) {}

    /// The client has left a cluster for the one that serves its data now.
    default void clusterChanged(String former, String next) {}

    /// A session has ended although the client is open.
    ///
    /// @param claims those that the application had got
    default void sessionLost(long session, List<String> claims) {}

    /// The state differs from the last one; at first it is [State#SUSPENDED].
    default void stateChanged(State state) {}
}
