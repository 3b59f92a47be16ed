package dev.quorate.internal.transport.failure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;

/// Messages for addresses that cannot be bound.
public final class BindFailure {
    private BindFailure() {}

    /// Refuses an unresolved host name, because binding it would fail without a message.
    ///
    /// @throws UncheckedIOException if the address is unresolved
    public static void requireResolved(String protocol, InetSocketAddress address) {
        if (address.isUnresolved()) {
            throw of(
                    protocol,
                    address,
                    new IOException("this machine cannot resolve " + address.getHostString()));
        }
    }

    /// Exception for a failure to bind `address`.
    public static UncheckedIOException of(
            String protocol, InetSocketAddress address, Throwable cause) {
        String host =
                address.isUnresolved()
                        ? address.getHostString()
                        : address.getAddress().getHostAddress();
        String why = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return new UncheckedIOException(
                "cannot listen on %s address %s:%d: %s"
                        .formatted(protocol, host, address.getPort(), why),
                cause instanceof IOException io ? io : new IOException(cause));
    }
}
