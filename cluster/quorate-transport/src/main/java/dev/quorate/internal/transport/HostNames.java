package dev.quorate.internal.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/// Resolves host names. May block; any thread.
@FunctionalInterface
public interface HostNames {
    /// The resolver of the operating system.
    HostNames SYSTEM =
            host -> {
                try {
                    return List.of(InetAddress.getAllByName(host));
                } catch (UnknownHostException unknown) {
                    return List.of();
                }
            };

    /// The addresses of a host; empty if the name is unknown or the lookup fails.
    List<InetAddress> lookUp(String host);
}
