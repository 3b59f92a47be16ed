package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static redis.clients.jedis.Protocol.Command.ACL;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import io.lettuce.core.LMoveArgs;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.args.ListDirection;
import redis.clients.jedis.params.SetParams;

/// Existing Redis clients work without changes.
abstract class RedisClientCases {
    private static final int SECONDS_MAX = 120;
    private static final int KEYS = 200;
    static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

    /// Releases a lock that has this value.
    private static final String RELEASE =
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end"
                    + " return 0";

    /// Lettuce asks for the nodes of the slots only once if it has no such options.
    static final ClusterClientOptions FOLLOWING_CHANGES =
            ClusterClientOptions.builder()
                    .topologyRefreshOptions(
                            ClusterTopologyRefreshOptions.builder()
                                    .enablePeriodicRefresh(Duration.ofSeconds(5))
                                    .build())
                    .build();

    @TempDir private static Path directory;
    private static DevProcess dev;

    @BeforeAll
    static void useCluster() {
        dev = ClientLibrariesIT.emptyCluster();
    }

    @Test
    void redisCliFollowsRedirects() throws Exception {
        assumeInstalled("redis-cli");
        for (int i = 0; i < 10; i++) {
            assertThat(run("redis-cli", "-c", "-p", port(i % 3), "set", "cli:" + i, "v" + i))
                    .isEqualTo("OK");
        }
        for (int i = 0; i < 10; i++) {
            assertThat(run("redis-cli", "-c", "-p", port(0), "get", "cli:" + i)).isEqualTo("v" + i);
        }
        assertThat(run("redis-cli", "-p", port(0), "cluster", "info"))
                .contains("cluster_state:ok", "cluster_slots_assigned:16384");
    }

    @Test
    void redisBenchmarkRunsAgainstTheCluster() throws Exception {
        assumeInstalled("redis-benchmark");
        List<String> command = new ArrayList<>(List.of("redis-benchmark", "--cluster"));
        command.addAll(List.of("-p", port(0), "-t", "set,get,incr", "-n", "6000"));
        command.addAll(List.of("-c", "30", "-r", "1000", "--csv"));
        String printed = run(command.toArray(String[]::new));
        assertThat(printed).contains("\"SET\",", "\"GET\",", "\"INCR\",");
        assertThat(printed).doesNotContainIgnoringCase("error");
    }

    @Test
    void jedisReadsWhatItWrote() {
        try (UnifiedJedis jedis = Clusters.jedis(dev.ready())) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(jedis.set("jedis:" + i, "v" + i)).isEqualTo("OK");
            }
            for (int i = 0; i < KEYS; i++) {
                assertThat(jedis.get("jedis:" + i)).isEqualTo("v" + i);
            }
            assertThat(jedis.mset("{tag}a", "1", "{tag}b", "2")).isEqualTo("OK");
            assertThat(jedis.mget("{tag}a", "{tag}b", "{tag}c")).containsExactly("1", "2", null);
            assertThat(jedis.incrBy("jedis:count", 41)).isEqualTo(41);
            assertThat(jedis.incr("jedis:count")).isEqualTo(42);
            assertThat(jedis.del("{tag}a", "{tag}b")).isEqualTo(2);
        }
    }

    @Test
    void lettuceReadsWhatItWrote() {
        RedisURI uri = RedisURI.create("redis://" + dev.ready().nodes().getFirst().redis());
        RedisClusterClient client = RedisClusterClient.create(uri);
        try (StatefulRedisClusterConnection<String, String> connection = client.connect()) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(connection.sync().set("lettuce:" + i, "v" + i)).isEqualTo("OK");
            }
            for (int i = 0; i < KEYS; i++) {
                assertThat(connection.sync().get("lettuce:" + i)).isEqualTo("v" + i);
            }
            assertThat(connection.getPartitions()).hasSize(6);
            connection.setReadFrom(ReadFrom.REPLICA);
            for (int i = 0; i < KEYS; i++) {
                String key = "lettuce:" + i;
                await("a replica has " + key)
                        .until(() -> ("v" + key.substring(8)).equals(connection.sync().get(key)));
            }
        } finally {
            client.shutdown();
        }
    }

    @Test
    void clientsWithoutClusterSupportUseAnyNode() throws Exception {
        assumeInstalled("redis-cli");
        for (int i = 0; i < 3; i++) {
            HostAndPort address = HostAndPort.from(dev.ready().nodes().get(i).plain());
            String port = Integer.toString(address.getPort());
            for (int k = 0; k < 20; k++) {
                assertThat(run("redis-cli", "-p", port, "set", "plain:" + k, "v" + i))
                        .isEqualTo("OK");
            }
            try (UnifiedJedis jedis = Clusters.plainJedis(address)) {
                assertThat(jedis.mget("plain:1", "plain:2", "plain:3")).containsOnly("v" + i);
                assertThat(jedis.mset("plain:1", "1", "plain:2", "2")).isEqualTo("OK");
                assertThat(jedis.del("plain:1", "plain:2", "plain:none")).isEqualTo(2);
            }
            RedisClient lettuce = RedisClient.create("redis://" + address);
            try (StatefulRedisConnection<String, String> connection = lettuce.connect()) {
                assertThat(connection.sync().get("plain:3")).isEqualTo("v" + i);
                assertThat(connection.sync().incr("plain:count")).isEqualTo(i + 1);
            } finally {
                lettuce.shutdown();
            }
        }
    }

    @Test
    void clientsWorkWhileANodeIsKilledAndComesBack() throws Exception {
        ClientScript.install("/redis-py.py", directory.resolve("redis-py.py"));
        HostAndPort plain = HostAndPort.from(dev.ready().nodes().getFirst().plain());
        // needs the package python3-redis
        List<String> python = new ArrayList<>(List.of("/usr/bin/python3", "redis-py.py"));
        python.addAll(List.of(port(1), Integer.toString(plain.getPort())));
        RedisClusterClient aware =
                RedisClusterClient.create("redis://" + dev.ready().nodes().getFirst().redis());
        RedisClient unaware = RedisClient.create("redis://" + plain);
        aware.setOptions(FOLLOWING_CHANGES);
        try (UnifiedJedis jedis = Clusters.jedis(dev.ready());
                UnifiedJedis plainJedis = Clusters.plainJedis(plain);
                StatefulRedisClusterConnection<String, String> lettuce = aware.connect();
                StatefulRedisClusterConnection<String, String> replicas = aware.connect();
                StatefulRedisConnection<String, String> plainLettuce = unaware.connect();
                ClientScript redisPy =
                        new ClientScript(directory, directory.resolve("redis-py.err"), python);
                RepeatedWork work = new RepeatedWork()) {
            redisPy.awaitRunning();
            lettuce.setTimeout(ANSWER_TIMEOUT);
            replicas.setTimeout(ANSWER_TIMEOUT);
            plainLettuce.setTimeout(ANSWER_TIMEOUT);
            replicas.setReadFrom(ReadFrom.REPLICA_PREFERRED);
            work.add("Jedis", prefix -> lockAndQueue(jedis, prefix));
            work.add("Jedis without cluster support", prefix -> lockAndQueue(plainJedis, prefix));
            work.add("Lettuce", prefix -> lockAndQueue(lettuce.sync(), prefix));
            work.add(
                    "Lettuce without cluster support",
                    prefix -> lockAndQueue(plainLettuce.sync(), prefix));
            work.add(
                    "Lettuce with replicas",
                    prefix -> {
                        lettuce.sync().set(prefix, "value");
                        await("a replica has the value")
                                .atMost(ANSWER_TIMEOUT)
                                .until(() -> "value".equals(replicas.sync().get(prefix)));
                    });
            work.continueWithout(dev.ready().nodes().getLast(), List.of(redisPy));
        } finally {
            aware.shutdown();
            unaware.shutdown();
        }
    }

    /// Clients may send a command twice if they get no answer.
    private static void lockAndQueue(UnifiedJedis jedis, String prefix) {
        String lock = prefix + "lock";
        jedis.set(lock, "mine", SetParams.setParams().nx().ex(SECONDS_MAX));
        assertThat(jedis.set(lock, "other", SetParams.setParams().nx())).isNull();
        assertThat(jedis.get(lock)).isEqualTo("mine");
        jedis.eval(RELEASE, List.of(lock), List.of("mine"));
        assertThat(jedis.exists(lock)).isFalse();
        jedis.rpush(prefix + "jobs", "job");
        jedis.blmove(prefix + "jobs", prefix + "done", ListDirection.LEFT, ListDirection.LEFT, 1);
        assertThat(jedis.lrange(prefix + "done", 0, 0)).containsExactly("job");
    }

    private static void lockAndQueue(RedisClusterCommands<String, String> lettuce, String prefix) {
        String lock = prefix + "lock";
        lettuce.set(lock, "mine", SetArgs.Builder.nx().ex(SECONDS_MAX));
        assertThat(lettuce.set(lock, "other", SetArgs.Builder.nx())).isNull();
        assertThat(lettuce.get(lock)).isEqualTo("mine");
        lettuce.eval(RELEASE, ScriptOutputType.INTEGER, new String[] {lock}, "mine");
        assertThat(lettuce.exists(lock)).isZero();
        lettuce.rpush(prefix + "jobs", "job");
        lettuce.blmove(prefix + "jobs", prefix + "done", LMoveArgs.Builder.leftLeft(), 1);
        assertThat(lettuce.lrange(prefix + "done", 0, 0)).containsExactly("job");
    }

    @Test
    void messagesReachTheClientsOfEveryNode() throws Exception {
        int messages = 50;
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        List<RedisClient> clients = new ArrayList<>();
        try (UnifiedJedis jedis = Clusters.jedis(dev.ready())) {
            for (ReadyFile.Node node : dev.ready().nodes()) {
                RedisClient client = RedisClient.create("redis://" + node.redis());
                clients.add(client);
                StatefulRedisPubSubConnection<String, String> connection = client.connectPubSub();
                connection.addListener(
                        new RedisPubSubAdapter<>() {
                            @Override
                            public void message(String channel, String message) {
                                received.add(channel + " " + message);
                            }
                        });
                connection.sync().subscribe("news");
            }
            for (int i = 0; i < messages; i++) {
                jedis.publish("news", "m" + i);
            }
            List<String> all = new ArrayList<>();
            while (all.size() < messages * clients.size()) {
                String next = received.poll(SECONDS_MAX, TimeUnit.SECONDS);
                assertThat(next).as("after %s messages", all.size()).isNotNull();
                all.add(next);
            }
            for (int i = 0; i < messages; i++) {
                assertThat(Collections.frequency(all, "news m" + i)).isEqualTo(clients.size());
            }
        } finally {
            clients.forEach(RedisClient::shutdown);
        }
    }

    @Test
    void changesOfOneUserOnAllNodesAtOnceAreAllKept() {
        int changes = 20;
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (ReadyFile.Node node : dev.ready().nodes()) {
            running.add(
                    CompletableFuture.runAsync(() -> {
                        try (Jedis jedis = new Jedis(HostAndPort.from(node.plain()))) {
                            for (int i = 0; i < changes; i++) {
                                String rule = "~" + node.id() + ":" + i;
                                jedis.sendCommand(ACL, "SETUSER", "shared", rule);
                            }
                        }
                    }));
        }
        running.forEach(CompletableFuture::join);
        for (ReadyFile.Node node : dev.ready().nodes()) {
            try (Jedis jedis = new Jedis(HostAndPort.from(node.plain()))) {
                await("node " + node.id() + " has all rules")
                        .atMost(SECONDS_MAX, TimeUnit.SECONDS)
                        .until(() ->
                                jedis.aclGetUser("shared").getKeys().split(" ", -1).length
                                        == changes * running.size());
            }
        }
    }

    @Test
    void aChangeOfAUserIsInForceOnAllNodesWhenItIsAcknowledged() {
        List<Jedis> nodes =
                dev.ready().nodes().stream()
                        .map(node ->
                                new Jedis(
                                        HostAndPort.from(node.plain()),
                                        DefaultJedisClientConfig.builder()
                                                .timeoutMillis((int) ANSWER_TIMEOUT.toMillis())
                                                .build()))
                        .toList();
        try {
            for (int i = 0; i < 30; i++) {
                nodes.get(i % nodes.size()).aclSetUser("revoked", "resetkeys", "~" + i);
                for (Jedis node : nodes) {
                    assertThat(node.aclGetUser("revoked").getKeys()).isEqualTo("~" + i);
                }
            }
        } finally {
            nodes.forEach(Jedis::close);
        }
    }

    private static String port(int node) {
        ReadyFile.Node target = dev.ready().nodes().get(node);
        return target.redis().substring(target.redis().lastIndexOf(':') + 1);
    }

    private static void assumeInstalled(String program) {
        boolean installed = false;
        for (String folder : System.getenv("PATH").split(":", -1)) {
            installed |= Path.of(folder, program).toFile().canExecute();
        }
        if (!installed) {
            System.err.println(
                    "SKIPPED: " + program + " is not installed (apt-get install redis-tools)");
        }
        assumeTrue(installed, program + " is not installed: apt-get install redis-tools");
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Path printed = directory.resolve("printed-by-" + command[0]);
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(printed.toFile())
                        .start();
        try {
            process.getOutputStream().close();
            boolean ended = process.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
            String text = Files.readString(printed, StandardCharsets.UTF_8);
            assertThat(ended).as("%s ended; it printed: %s", List.of(command), text).isTrue();
            return text.strip();
        } finally {
            process.destroyForcibly();
        }
    }
}
