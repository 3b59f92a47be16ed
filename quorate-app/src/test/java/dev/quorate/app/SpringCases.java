package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.BatchStrategies;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisListCommands.Direction;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.listener.PatternTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;
import org.springframework.session.data.redis.config.ConfigureNotifyKeyspaceEventsAction;
import org.springframework.session.events.SessionExpiredEvent;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// Spring Data Redis and Spring Session, with and without support for Redis Cluster.
abstract class SpringCases {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static DevProcess dev;
    private static Map<String, LettuceConnectionFactory> connections;

    @BeforeAll
    static void start() {
        dev = ClientLibrariesIT.emptyCluster();
        connections = connect(LIMIT);
    }

    /// Factories of connections, by the kind of port.
    private static Map<String, LettuceConnectionFactory> connect(Duration timeout) {
        List<ReadyFile.Node> nodes = dev.ready().nodes();
        HostAndPort plain = HostAndPort.from(nodes.getFirst().plain());
        LettuceClientConfiguration client =
                LettuceClientConfiguration.builder()
                        .commandTimeout(timeout)
                        .clientOptions(RedisClientCases.FOLLOWING_CHANGES)
                        .build();
        var factories =
                Map.of(
                        "cluster",
                        new LettuceConnectionFactory(
                                new RedisClusterConfiguration(
                                        nodes.stream().map(ReadyFile.Node::redis).toList()),
                                client),
                        "plain",
                        new LettuceConnectionFactory(
                                new RedisStandaloneConfiguration(plain.getHost(), plain.getPort()),
                                client));
        factories.values().forEach(LettuceConnectionFactory::start);
        return factories;
    }

    @AfterAll
    static void stop() {
        connections.values().forEach(LettuceConnectionFactory::destroy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "plain"})
    void templatesReadWhatTheyWrote(String kind) {
        StringRedisTemplate template = new StringRedisTemplate(connections.get(kind));
        template.opsForValue().set(kind + ":a", "1", Duration.ofMinutes(10));
        assertThat(template.opsForValue().increment(kind + ":a")).isEqualTo(2);
        template.opsForValue().multiSet(Map.of(kind + ":b", "2", kind + ":c", "3"));
        assertThat(template.opsForValue().multiGet(List.of(kind + ":b", kind + ":c")))
                .containsExactly("2", "3");
        template.opsForHash().putAll(kind + ":hash", Map.of("x", "1", "y", "2"));
        assertThat(template.opsForHash().entries(kind + ":hash")).hasSize(2);
        template.opsForList().rightPushAll(kind + ":list", "x", "y");
        assertThat(template.opsForList().leftPop(kind + ":list")).isEqualTo("x");
        template.rename(kind + ":hash", kind + ":renamed");
        assertThat(template.opsForHash().entries(kind + ":renamed")).hasSize(2);
        assertThat(template.keys(kind + ":*")).hasSize(5);
        assertThat(template.delete(Set.of(kind + ":a", kind + ":b", kind + ":none"))).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "plain"})
    void cachesAreClearedWithoutTheOthers(String kind) {
        for (var strategy : List.of(BatchStrategies.keys(), BatchStrategies.scan(100))) {
            RedisCacheManager manager =
                    RedisCacheManager.builder(
                                    RedisCacheWriter.nonLockingRedisCacheWriter(
                                            connections.get(kind), strategy))
                            .build();
            Cache cleared = manager.getCache(kind + "-books");
            Cache kept = manager.getCache(kind + "-users");
            for (int i = 0; i < 250; i++) {
                cleared.put(i, "book " + i);
            }
            kept.put("ada", "Ada");
            // values are written in the background
            await("the last value")
                    .atMost(LIMIT)
                    .until(() -> "book 249".equals(cleared.get(249, String.class)));
            cleared.clear();
            await("an empty cache")
                    .atMost(LIMIT)
                    .until(() -> cleared.get(0) == null && cleared.get(249) == null);
            await("the other cache")
                    .atMost(LIMIT)
                    .until(() -> "Ada".equals(kept.get("ada", String.class)));
        }
    }

    @Test
    void aCacheIsClearedWithASlotMapFromBeforeANodeCameBack() throws IOException {
        ReadyFile.Node first = dev.ready().nodes().getFirst();
        ReadyFile.Node returning = dev.ready().nodes().getLast();
        Clusters.kill(returning);
        await("the elections").atMost(LIMIT).until(() -> !isMaster(returning, first));
        // without options, Lettuce keeps its first slot map
        var factory =
                new LettuceConnectionFactory(new RedisClusterConfiguration(List.of(first.redis())));
        factory.start();
        try {
            Cache cache = RedisCacheManager.create(factory).getCache("outdated");
            IntStream.range(0, 100).forEach(i -> cache.put(i, "book"));
            await("all values").atMost(LIMIT).until(() -> cachedBooks(cache) == 100);
            Clusters.restart(returning);
            Clusters.awaitReady(returning);
            await("its groups").atMost(LIMIT).until(() -> isMaster(returning, first));

            cache.clear();

            await("an empty cache").atMost(LIMIT).until(() -> cachedBooks(cache) == 0);
        } finally {
            factory.destroy();
        }
    }

    private static long cachedBooks(Cache cache) {
        return IntStream.range(0, 100).filter(i -> cache.get(i) != null).count();
    }

    private static boolean isMaster(ReadyFile.Node node, ReadyFile.Node asked) {
        try (Jedis jedis = new Jedis(HostAndPort.from(asked.redis()))) {
            return jedis.clusterNodes()
                    .lines()
                    .anyMatch(line -> line.contains(node.redis() + "@") && line.contains("master"));
        }
    }

    private static RedisTemplate<String, Object> sessions(LettuceConnectionFactory factory) {
        RedisTemplate<String, Object> template = new RedisTemplate<>();
        template.setConnectionFactory(factory);
        template.setKeySerializer(RedisSerializer.string());
        template.setHashKeySerializer(RedisSerializer.string());
        template.afterPropertiesSet();
        return template;
    }

    /// Spring Security gives a session another id when its user logs in.
    private static <S extends Session> S loggedIn(SessionRepository<S> repository) {
        S created = repository.createSession();
        created.setAttribute("cart", "3 books");
        repository.save(created);
        S found = repository.findById(created.getId());
        String before = found.getId();
        found.changeSessionId();
        found.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ada");
        repository.save(found);
        assertThat(repository.findById(before)).isNull();
        assertThat(repository.findById(found.getId()).<String>getAttribute("cart"))
                .isEqualTo("3 books");
        return found;
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "plain"})
    void sessionsAreKeptUnderNewIds(String kind) {
        var repository = new RedisSessionRepository(sessions(connections.get(kind)));
        repository.setRedisKeyNamespace("simple-" + kind);
        Session session = loggedIn(repository);
        repository.deleteById(session.getId());
        assertThat(repository.findById(session.getId())).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "plain"})
    void sessionsAreFoundByUserAndTheirEndIsPublished(String kind) throws Exception {
        var repository = new RedisIndexedSessionRepository(sessions(connections.get(kind)));
        repository.setRedisKeyNamespace("indexed-" + kind);
        BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        repository.setApplicationEventPublisher(events::add);
        repository.afterPropertiesSet();
        var container = new RedisMessageListenerContainer();
        container.setConnectionFactory(connections.get(kind));
        try (var connection = connections.get(kind).getConnection()) {
            new ConfigureNotifyKeyspaceEventsAction().configure(connection);
        }
        container.addMessageListener(
                repository,
                List.of(
                        new PatternTopic(repository.getSessionExpiredChannel()),
                        new PatternTopic(repository.getSessionDeletedChannel())));
        container.afterPropertiesSet();
        container.start();
        try {
            var session = loggedIn(repository);
            assertThat(repository.findByPrincipalName("ada")).containsOnlyKeys(session.getId());
            session.setMaxInactiveInterval(Duration.ofSeconds(1));
            repository.save(session);
            await("the session has expired")
                    .atMost(LIMIT)
                    .until(() -> repository.findById(session.getId()) == null);
            // a node of a cluster publishes only the changes of the keys that it leads, and Spring
            // subscribes to one node
            if (kind.equals("plain")) {
                await("the event")
                        .atMost(LIMIT)
                        .until(() ->
                                events.stream().anyMatch(SessionExpiredEvent.class::isInstance));
            }
        } finally {
            container.destroy();
            repository.destroy();
        }
    }

    @Test
    void applicationsWorkWhileANodeIsKilledAndComesBack() throws IOException {
        Map<String, LettuceConnectionFactory> factories = connect(RedisClientCases.ANSWER_TIMEOUT);
        try (RepeatedWork work = new RepeatedWork()) {
            factories.forEach((kind, factory) -> {
                StringRedisTemplate template = new StringRedisTemplate(factory);
                work.add("template, " + kind, prefix -> lockAndQueue(template, prefix));
                RedisCacheManager manager =
                        RedisCacheManager.builder(RedisCacheWriter.lockingRedisCacheWriter(factory))
                                .build();
                work.add("cache, " + kind, prefix -> fillAndClear(manager.getCache(prefix)));
                var repository = new RedisSessionRepository(sessions(factory));
                repository.setRedisKeyNamespace("killed-" + kind);
                work.add("sessions, " + kind, _ -> loggedIn(repository));
            });
            work.continueWithout(dev.ready().nodes().getLast(), List.of());
        } finally {
            factories.values().forEach(LettuceConnectionFactory::destroy);
        }
    }

    /// Clients may send a command twice if they get no answer.
    private static void lockAndQueue(StringRedisTemplate template, String prefix) {
        String lock = prefix + "lock";
        template.opsForValue().setIfAbsent(lock, "mine", LIMIT);
        assertThat(template.opsForValue().setIfAbsent(lock, "other", LIMIT)).isFalse();
        template.delete(lock);
        assertThat(template.hasKey(lock)).isFalse();
        template.opsForList().rightPush(prefix + "jobs", "job");
        template.opsForList()
                .move(prefix + "jobs", Direction.LEFT, prefix + "done", Direction.LEFT);
        assertThat(template.opsForList().index(prefix + "done", 0)).isEqualTo("job");
    }

    private static void fillAndClear(Cache cache) {
        cache.put("ada", "Ada");
        await("the value")
                .atMost(RedisClientCases.ANSWER_TIMEOUT)
                .until(() -> "Ada".equals(cache.get("ada", String.class)));
        cache.clear();
        await("an empty cache")
                .atMost(RedisClientCases.ANSWER_TIMEOUT)
                .until(() -> cache.get("ada") == null);
    }
}
