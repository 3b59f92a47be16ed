package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node whose port another process uses.
class BusyPortTest {
    @TempDir Path directory;

    @Test
    void theStartIsRefusedAndSucceedsWhenThePortIsFree() throws Exception {
        Path home = directory.resolve("node");
        QuorateConfig config;
        try (DatagramSocket other = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            String links = "127.0.0.1:" + other.getLocalPort();
            Map<String, String> settings = Map.of("journal.segment", "8MiB");
            Founders.prepare(
                    new Founders.Plan(
                            List.of(new Founders.Founder(home, links, "", "", settings)),
                            1,
                            1,
                            directory.resolve("ca")));
            config = QuorateConfig.load(home);
            assertThatThrownBy(() -> Quorate.start(config, group -> new Registers()))
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining(links);
        }

        try (Quorate node = Quorate.start(config, group -> new Registers())) {
            assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
        }
    }
}
