package dev.quorate.internal.client.core;

/// The effects of a [ClientCore] on its connections. No method blocks, or calls the core.
public interface ClientNetwork {
    /// Opens a connection. Its bytes go to [ClientCore#received], and its end to
    /// [ClientCore#disconnected].
    void connect(long connection, String address);

    /// Sends bytes, as soon as the connection is open.
    void send(long connection, byte[] bytes);

    /// Closes a connection, if it still exists.
    void close(long connection);
}
