package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.cluster.DevLayout;
import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.RedisClusterClient;

/// Starts clusters with the data of released versions. Each archive contains three nodes: one had
/// fetched snapshots, one had a replica replaced after damage, and one was killed.
///
/// The keys and certificates in the archives were made for these tests.
@Tag("full")
@Tag("always")
class ReleasedDataIT {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = "2184bf9")
    void dataOfAReleasedVersionIsComplete(String version) throws Exception {
        unpack("/released/" + version + ".tar.gz");
        Path home = directory.resolve("dev");
        moveToFreePorts(home);

        try (DevProcess dev = Clusters.start(home);
                RedisClusterClient jedis = Clusters.jedis(dev.ready())) {
            for (int i = 0; i < 300; i++) {
                assertThat(jedis.get("plain:" + i)).isEqualTo(i == 5 ? null : "value " + i);
            }
            for (int i = 0; i < 600; i++) {
                assertThat(jedis.get("late:" + i)).isEqualTo("v" + i);
            }
            for (int i = 0; i < 50; i++) {
                assertThat(jedis.get("counter:" + i)).isEqualTo(Integer.toString(i % 7 + 1));
                assertThat(jedis.expireTime("expiring:" + i)).isEqualTo(4_102_444_800L);
            }
            for (int i = 0; i < 20; i++) {
                assertThat(jedis.exists("gone:" + i)).isFalse();
            }
            assertThat(jedis.mget("{t}a", "{t}b")).containsExactly("123", "2");
            assertThat(jedis.get("ünï")).isEqualTo("größe, 日本");
            assertThat(jedis.get("rot:1")).isEqualTo("thisbitwillturnoverinthejournal");
            assertThat(jedis.set("written", "now")).isEqualTo("OK");
        }
    }

    private void unpack(String resource) throws IOException, InterruptedException {
        Path archive = directory.resolve("archive.tar.gz");
        try (InputStream in = getClass().getResourceAsStream(resource)) {
            Files.copy(in, archive);
        }
        Process tar =
                new ProcessBuilder("tar", "xzf", archive.toString(), "-C", directory.toString())
                        .inheritIO()
                        .start();
        assertThat(tar.waitFor()).isZero();
    }

    /// Changes the ports, because those of the archive may be in use.
    private static void moveToFreePorts(Path home) throws IOException {
        FreePorts ports = new FreePorts(new Random());
        DevLayout old = DevLayout.read(home);
        assertThat(old).isNotNull();
        List<DevLayout.Node> nodes = new ArrayList<>();
        for (DevLayout.Node node : old.nodes()) {
            nodes.add(
                    new DevLayout.Node(
                            node.id(), node.dir(), ports.any(), ports.any(), ports.any(), 0, 0));
        }
        new DevLayout(old.clusterId(), old.groups(), old.engine(), nodes).write(home);
        List<String> seeds = nodes.stream().map(node -> "127.0.0.1:" + node.linksPort()).toList();
        for (int i = 0; i < nodes.size(); i++) {
            DevLayout.Node before = old.nodes().get(i);
            DevLayout.Node now = nodes.get(i);
            Path file = home.resolve(now.dir()).resolve(QuorateConfig.FILE);
            String settings =
                    Files.readString(file)
                            .replace(before.redis(), now.redis())
                            .replace(":" + before.adminPort() + "\"", ":" + now.adminPort() + "\"")
                            .replace(":" + before.linksPort() + "\"", ":" + now.linksPort() + "\"")
                            .replace(
                                    "[links]",
                                    "[links]\nseeds = \"" + String.join(", ", seeds) + "\"");
            Files.writeString(file, settings);
        }
    }
}
