package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.ReadyFile;
import io.lettuce.core.RedisClient;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// Clients of the plain port that are configured for Sentinel. Needs the package ruby-sidekiq.
abstract class SentinelCases {
    private static final String EVENTS = "notify-keyspace-events";

    private final List<ReadyFile.Node> nodes = ClientLibrariesIT.emptyCluster().ready().nodes();

    @TempDir private Path directory;

    @Test
    void clientsContinueWhenTheirNodeIsKilled() throws IOException {
        // the node that is killed is also the first sentinel that they ask
        LinkedHashSet<String> sentinels = new LinkedHashSet<>(List.of(master().plain()));
        nodes.forEach(node -> sentinels.add(node.plain()));
        RedisSentinelConfiguration configuration =
                new RedisSentinelConfiguration("mymaster", sentinels);
        LettuceConnectionFactory lettuce = new LettuceConnectionFactory(configuration);
        JedisConnectionFactory jedis = new JedisConnectionFactory(configuration);
        ClientScript.install("/sidekiq_sentinel.rb", directory.resolve("jobs.rb"));
        try (ClientScript sidekiq =
                new ClientScript(
                        directory,
                        directory.resolve("errors"),
                        List.of(
                                "env",
                                "SENTINELS=" + String.join(",", sentinels),
                                "ruby",
                                "jobs.rb"))) {
            sidekiq.awaitRunning();
            lettuce.start();
            jedis.start();
            List<StringRedisTemplate> templates =
                    List.of(new StringRedisTemplate(lettuce), new StringRedisTemplate(jedis));
            templates.forEach(template -> template.opsForValue().increment("visits"));
            ReadyFile.Node victim = master();
            Clusters.kill(victim);
            try {
                for (StringRedisTemplate template : templates) {
                    await("the failover")
                            .atMost(Clusters.READY)
                            .ignoreExceptions()
                            .until(() ->
                                    "2".equals(template.opsForValue().getAndSet("visits", "2")));
                }
                sidekiq.finish();
            } finally {
                Clusters.restart(victim);
                Clusters.awaitReady(victim);
            }
        } finally {
            lettuce.destroy();
            jedis.destroy();
        }
    }

    @Test
    void keyspaceEventsAreASettingOfTheCluster() throws IOException {
        ReadyFile.Node other = nodes.getLast();
        CompletableFuture<String> changed = new CompletableFuture<>();
        try (Jedis writer = connect(nodes.getFirst())) {
            writer.configSet(EVENTS, "");
            try (RedisClient client = RedisClient.create("redis://" + other.plain());
                    var subscriber = client.connectPubSub()) {
                subscriber.addListener(
                        new RedisPubSubAdapter<>() {
                            @Override
                            public void message(String channel, String key) {
                                changed.complete(key);
                            }
                        });
                subscriber.sync().subscribe("__keyevent@0__:set");

                writer.configSet(EVENTS, "E$");
                writer.set("first", "1");

                assertThat(changed).succeedsWithin(Clusters.READY).isEqualTo("first");
            }
            Clusters.kill(other);
            Clusters.restart(other);
            Clusters.awaitReady(other);
            try (Jedis restarted = connect(other)) {
                assertThat(restarted.configGet(EVENTS)).containsEntry(EVENTS, "$E");
            }
            writer.configSet(EVENTS, "");
        }
    }

    private ReadyFile.Node master() {
        try (Jedis sentinel = connect(nodes.getFirst())) {
            String address = String.join(":", sentinel.sentinelGetMasterAddrByName("mymaster"));
            return nodes.stream()
                    .filter(node -> node.plain().equals(address))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static Jedis connect(ReadyFile.Node node) {
        HostAndPort plain = HostAndPort.from(node.plain());
        return new Jedis(plain.getHost(), plain.getPort(), (int) Clusters.READY.toMillis());
    }
}
