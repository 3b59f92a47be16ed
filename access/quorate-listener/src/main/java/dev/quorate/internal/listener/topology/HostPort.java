package dev.quorate.internal.listener.topology;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// Address of a Redis listener as announced to clients.
public record HostPort(String host, int port) {
    /// Parses `host:port` or `[host]:port`. Returns null if the text is invalid, or a wildcard
    /// address such as `0.0.0.0`, to which clients cannot connect.
    public static @Nullable HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            return null;
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        try {
            int port = Integer.parseInt(text.substring(colon + 1));
            boolean usable = !host.isEmpty() && port > 0 && port <= 0xffff && !isWildcard(host);
            return usable ? new HostPort(host, port) : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static boolean isWildcard(String host) {
        try {
            return InetAddress.ofLiteral(host).isAnyLocalAddress();
        } catch (IllegalArgumentException name) {
            return false;
        }
    }

    /// IPv6 addresses have no brackets, as in Redis: clients split at the last colon.
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
