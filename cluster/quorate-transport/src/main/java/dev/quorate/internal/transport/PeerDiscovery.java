package dev.quorate.internal.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/// Settings of peer discovery.
///
/// @param names resolves host names, each time that a peer is dialled
/// @param seeds addresses of any nodes of the cluster, tried for each peer that is not at its known
///   address. May be unresolved
public record PeerDiscovery(HostNames names, List<InetSocketAddress> seeds) {
    /// The operating system's resolver, without seeds.
    public static final PeerDiscovery DEFAULT = new PeerDiscovery(HostNames.SYSTEM, List.of());

    public PeerDiscovery {
        seeds = List.copyOf(seeds);
    }

    /// Resolves an address; empty if its name is unknown. Blocks if the address has a host name.
    public List<InetSocketAddress> lookUp(InetSocketAddress place) {
        if (!place.isUnresolved()) {
            return List.of(place);
        }
        List<InetSocketAddress> found = new ArrayList<>();
        for (InetAddress address : names.lookUp(place.getHostString())) {
            found.add(new InetSocketAddress(address, place.getPort()));
        }
        return List.copyOf(found);
    }
}
