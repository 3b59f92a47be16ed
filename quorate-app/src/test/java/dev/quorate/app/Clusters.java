package dev.quorate.app;

import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.PidFile;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;

/// Common functions of tests with node processes. Time limits are long, because the machine may be
/// busy.
final class Clusters {
    static final Duration READY = Duration.ofMinutes(3);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int CONNECTIONS_MAX = 64;
    private static final int ATTEMPTS = 5;
    // shared, because creating a client costs more than a request
    private static final AdminClient ADMIN = new AdminClient(ANSWER_TIMEOUT);

    private Clusters() {}

    static DevProcess start(Path directory, String... options) throws IOException {
        return DevProcess.start(directory, READY, options);
    }

    static RedisClusterClient jedis(ReadyFile ready) {
        return jedis(ready, ATTEMPTS, TIMEOUT);
    }

    /// A client that reports failures without a pause: below three attempts, Jedis does not wait
    /// between them.
    static RedisClusterClient failFastJedis(ReadyFile ready) {
        return failFastJedis(ready, TIMEOUT);
    }

    /// @param timeout of each request
    static RedisClusterClient failFastJedis(ReadyFile ready, Duration timeout) {
        return jedis(ready, 2, timeout);
    }

    /// A client that sends every command once, because a repeated command may take effect twice.
    static RedisClusterClient singleAttemptJedis(ReadyFile ready, Duration timeout) {
        return jedis(ready, 1, timeout);
    }

    private static RedisClusterClient jedis(ReadyFile ready, int attempts, Duration timeout) {
        Set<HostAndPort> nodes = new HashSet<>();
        for (ReadyFile.Node node : ready.nodes()) {
            nodes.add(HostAndPort.from(node.redis()));
        }
        ConnectionPoolConfig pool = new ConnectionPoolConfig();
        pool.setMaxTotal(CONNECTIONS_MAX);
        pool.setMaxIdle(CONNECTIONS_MAX);
        return RedisClusterClient.builder()
                .nodes(nodes)
                .clientConfig(
                        DefaultJedisClientConfig.builder()
                                .connectionTimeoutMillis((int) timeout.toMillis())
                                .socketTimeoutMillis((int) timeout.toMillis())
                                .build())
                .maxAttempts(attempts)
                .maxTotalRetriesDuration(timeout.multipliedBy(attempts))
                .poolConfig(pool)
                .build();
    }

    /// A pooled client without support for Redis Cluster.
    static RedisClient plainJedis(HostAndPort address) {
        return RedisClient.create(address);
    }

    /// A key that belongs to a group.
    static String keyOf(int group, int groups, String prefix) {
        for (int i = 0; ; i++) {
            String key = prefix + i;
            byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
            if (1 + KeySlot.vshardOf(bytes).value() % groups == group) {
                return key;
            }
        }
    }

    static NodeReport report(ReadyFile.Node node) throws IOException {
        return ADMIN.call(new AdminEndpoint(node.admin(), null), AdminApi.STATUS);
    }

    static void awaitReady(ReadyFile.Node node) {
        await("node " + node.id() + " knows a leader of every group")
                .atMost(READY)
                .ignoreExceptions()
                .until(() -> {
                    NodeReport report = report(node);
                    return report.ready() && report.leaderless() == 0;
                });
    }

    static NodeProcess restart(ReadyFile.Node node) throws IOException {
        return NodeProcess.start(Path.of(node.dir()));
    }

    static void kill(long pid) {
        ProcessHandle process =
                ProcessHandle.of(pid)
                        .orElseThrow(() -> new AssertionError("no process " + pid + " to kill"));
        process.destroyForcibly();
        process.onExit().orTimeout(60, TimeUnit.SECONDS).join();
    }

    /// Kills the present process of a node, which may have been restarted.
    static void kill(ReadyFile.Node node) {
        kill(PidFile.process(Path.of(node.dir())).orElseThrow().pid());
    }

    /// A client for requests that take long.
    static RedisClusterClient jedis(ReadyFile ready, Duration timeout) {
        return jedis(ready, ATTEMPTS, timeout);
    }
}
