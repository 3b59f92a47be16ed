package dev.quorate.internal.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.ReadLevel;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clients are never sent to a wildcard address.
class AnnouncedAddressTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:7001, '', 127.0.0.1:7001",
        "node1.test:7001, '', node1.test:7001",
        "0.0.0.0:7001, '', 10.1.2.3:7001",
        "[::]:7001, '', [fd00:0:0:0:0:0:0:7]:7001",
        "0.0.0.0:7001, redis.example.test:17001, redis.example.test:17001",
        "'', redis.example.test:17001, ''",
    })
    void clientsAreSentToAnAddressTheyCanUse(String listen, String announce, String expected) {
        assertThat(announced(listen, announce, "fd00::7", "10.1.2.3")).isEqualTo(expected);
    }

    @Test
    void wildcardOnAMachineWithLoopbackOnlyIsRefusedWithTheWayOut() {
        assertThatThrownBy(() -> announced("0.0.0.0:7001", "", "fd00::7"))
                .isInstanceOf(ConfigRefused.class)
                .hasMessageContaining("redis.listen = \"0.0.0.0:7001\"")
                .hasMessageContaining("set redis.announce");
    }

    @ParameterizedTest
    @CsvSource({"redis.announce, 0.0.0.0:7001", "redis.announce, a:0", "links.announce, [::]:1"})
    void addressThatNobodyCanConnectToIsNotAnnounced(String key, String address) {
        assertThatThrownBy(() -> QuorateConfig.load(directory, Map.of(), Map.of(key, address)))
                .isInstanceOf(ConfigRefused.class)
                .hasMessageContaining("other machines cannot connect to it");
    }

    @Test
    void linksAreAnnouncedWhereTheyListenUnlessSaidOtherwise() {
        Map<String, String> listen = Map.of("links.listen", "0.0.0.0:7101");
        assertThat(QuorateConfig.load(directory, Map.of(), listen).links().announced())
                .isEqualTo("0.0.0.0:7101");
        Map<String, String> both =
                Map.of("links.listen", "0.0.0.0:7101", "links.announce", "node1.test:7101");
        assertThat(QuorateConfig.load(directory, Map.of(), both).links().announced())
                .isEqualTo("node1.test:7101");
    }

    private static String announced(String listen, String announce, String... machine) {
        List<InetAddress> addresses = Stream.of(machine).map(InetAddress::ofLiteral).toList();
        return AnnouncedAddress.redis(
                new QuorateConfig.Doors(listen, ReadLevel.LOCAL, "", "memory", announce, "", ""),
                () -> addresses);
    }

    @Test
    void replicaIsAnnouncedOnTheHostOfTheRedisListener() {
        assertThat(replica("10.0.0.1:7001", "10.0.0.1:7011", "")).isEqualTo("10.0.0.1:7011");
        assertThat(replica("10.0.0.1:7001", "0.0.0.0:7011", "")).isEqualTo("10.0.0.1:7011");
        assertThat(replica("0.0.0.0:7001", "0.0.0.0:7011", "redis1.test:17001"))
                .isEqualTo("redis1.test:7011");
        assertThat(replica("10.0.0.1:7001", "", "")).isEmpty();
        assertThat(replica("", "10.0.0.1:7011", "")).isEmpty();
    }

    @Test
    void thePlainPortIsAnnouncedWhereClientsReachIt() {
        assertThat(plain("10.0.0.1:1", "0.0.0.0:2", "")).isEqualTo("10.0.0.1:2");
        assertThat(plain("", "10.0.0.1:2", "")).isEqualTo("10.0.0.1:2");
        assertThat(plain("", "0.0.0.0:2", "redis1.test:3")).isEqualTo("redis1.test:2");
        assertThat(plain("0.0.0.0:1", "127.0.0.1:2", "redis1.test:3")).isEqualTo("127.0.0.1:2");
        assertThat(plain("", "0.0.0.0:2", "")).endsWith(":2").doesNotStartWith("0.0.0.0");
        assertThat(plain("10.0.0.1:1", "", "")).isEmpty();
    }

    private static String plain(String listen, String plain, String announce) {
        return AnnouncedAddress.redisPlain(
                new QuorateConfig.Doors(
                        listen, ReadLevel.LOCAL, "", "memory", announce, plain, ""));
    }

    private static String replica(String listen, String replica, String announce) {
        return AnnouncedAddress.redisReplica(
                new QuorateConfig.Doors(
                        listen, ReadLevel.LOCAL, "", "memory", announce, "", replica));
    }
}
