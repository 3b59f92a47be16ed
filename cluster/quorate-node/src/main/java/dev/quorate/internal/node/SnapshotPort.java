package dev.quorate.internal.node;

import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses the port from which peers fetch snapshots: the setting `links.bulk-port`.
///
/// A firewall needs a fixed port. The default is at a large distance from the port of the links,
/// because nodes on one machine usually have consecutive ones.
final class SnapshotPort {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotPort.class);
    private static final int DISTANCE = 10_000;
    private static final int PORT_MAX = 65_535;
    private static final int ANY = 0;

    private SnapshotPort() {}

    /// The port; 0 for any free one. A default that cannot be used does not prevent the start,
    /// since snapshots can also travel on the links.
    ///
    /// @param links listen address of the links
    static int choose(QuorateConfig config, InetSocketAddress links, List<KnownPeer> peers) {
        int configured = config.links().bulkPort();
        if (configured != ANY || !config.text(SettingKey.LINKS_BULK_PORT).equals("auto")) {
            return configured;
        }
        if (links.isUnresolved()
                || links.getPort() == ANY
                || links.getAddress().isLoopbackAddress()) {
            return ANY; // no firewall can have a rule for these links
        }
        int port = links.getPort() + DISTANCE;
        // a peer on this machine may not have started yet
        boolean isOfPeer =
                peers.stream().anyMatch(peer -> peer.linksAddress().endsWith(":" + port));
        if (port <= PORT_MAX
                && !isOfPeer
                && isFree(
                        new InetSocketAddress(links.getAddress(), port),
                        config.links().transport())) {
            return port;
        }
        LOG.warn(
                "Snapshots are served on a random port, because port {} is not available: behind a"
                        + " firewall, set links.bulk-port",
                port);
        return ANY;
    }

    private static boolean isFree(InetSocketAddress address, String transport) {
        try {
            if (transport.equals("tcp")) {
                try (ServerSocket probe = new ServerSocket()) {
                    probe.bind(address);
                }
            } else {
                new DatagramSocket(address).close();
            }
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
