package dev.quorate.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotPortTest {
    @TempDir private Path directory;

    @Test
    void theDefaultIsFixedUnlessThatPortCannotBeUsed() throws IOException {
        int port;
        try (DatagramSocket taken = new DatagramSocket(0)) {
            port = taken.getLocalPort();
            assertThat(choose("auto", "0.0.0.0", port - 10_000)).isZero();
        }
        assertThat(choose("auto", "0.0.0.0", port - 10_000)).isEqualTo(port);
        assertThat(choose("auto", "127.0.0.1", port - 10_000)).isZero();
        assertThat(choose("auto", "0.0.0.0", 60_000)).isZero();
        KnownPeer peer =
                new KnownPeer(new NodeId(2), Bytes.utf8("p".repeat(32)), "10.0.0.1:" + port);
        assertThat(choose("auto", "0.0.0.0", port - 10_000, peer)).isZero();
    }

    @Test
    void configuredPortsAreKept() {
        assertThat(choose("7401", "127.0.0.1", 7400)).isEqualTo(7401);
        assertThat(choose("0", "0.0.0.0", 7400)).isZero();
    }

    private int choose(String setting, String host, int links, KnownPeer... peers) {
        QuorateConfig config =
                QuorateConfig.load(directory, Map.of(), Map.of("links.bulk-port", setting));
        return SnapshotPort.choose(config, new InetSocketAddress(host, links), List.of(peers));
    }
}
