package dev.quorate.internal.node.address;

import dev.quorate.internal.transport.HostNames;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads `host:port` and `[v6]:port`.
public final class Addresses {
    private Addresses() {}

    /// Parses an address without a DNS lookup: a host name stays unresolved.
    ///
    /// @throws IllegalArgumentException if the text has no port
    public static InetSocketAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("not host:port: " + text);
        }
        String host = text.substring(0, colon);
        int port = Integer.parseInt(text.substring(colon + 1));
        try {
            return new InetSocketAddress(InetAddress.ofLiteral(host), port);
        } catch (IllegalArgumentException name) {
            return InetSocketAddress.createUnresolved(host, port);
        }
    }

    /// Parses an address that comes from another node or from a file: null if it is invalid.
    public static @Nullable InetSocketAddress parseOrNull(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// Parses a comma-separated list of addresses.
    public static List<InetSocketAddress> parseAll(String texts) {
        return Arrays.stream(texts.split(","))
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .map(Addresses::parse)
                .toList();
    }

    /// Resolves this node's own listen address; it stays unresolved if the lookup finds nothing.
    /// Blocks during the DNS lookup.
    public static InetSocketAddress own(String text, HostNames names) {
        InetSocketAddress address = parse(text);
        if (!address.isUnresolved()) {
            return address;
        }
        List<InetAddress> found = names.lookUp(address.getHostString());
        return found.isEmpty()
                ? address
                : new InetSocketAddress(found.getFirst(), address.getPort());
    }

    /// Whether other nodes can connect to this listen address: a wildcard address and port 0 are
    /// not usable by them.
    public static boolean canBeCalled(String listened) {
        InetSocketAddress address = parseOrNull(listened);
        return address != null
                && address.getPort() != 0
                && (address.isUnresolved() || !address.getAddress().isAnyLocalAddress());
    }
}
