package dev.quorate.app;

import dev.quorate.app.cluster.DevProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// Existing Redis clients on one cluster. They take turns, because each kills and restarts a node.
@Execution(ExecutionMode.SAME_THREAD)
@Tag("full")
class ClientLibrariesIT {
    private static DevProcess dev;

    @TempDir private static Path home;

    @BeforeAll
    static void startCluster() throws IOException {
        dev = Clusters.start(home);
    }

    @AfterAll
    static void stopCluster() {
        dev.close();
    }

    /// The cluster, without the keys of the clients before.
    static DevProcess emptyCluster() {
        HostAndPort plain = HostAndPort.from(dev.ready().nodes().getFirst().plain());
        Awaitility.await("FLUSHALL")
                .atMost(Clusters.READY)
                .ignoreExceptions()
                .until(() -> {
                    try (Jedis jedis =
                            new Jedis(
                                    plain.getHost(),
                                    plain.getPort(),
                                    (int) Clusters.READY.toMillis())) {
                        return jedis.flushAll().equals("OK");
                    }
                });
        return dev;
    }

    @Nested
    class Clients extends RedisClientCases {}

    @Nested
    class Spring extends SpringCases {}

    @Nested
    class Sentinel extends SentinelCases {}

    @Nested
    class Redisson extends RedissonCases {}

    @Nested
    class JavaScript extends JavaScriptCases {}

    @Nested
    class Applications extends ApplicationCases {}

    @Nested
    class PlainPort extends PlainPortCases {}
}
