package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/// Clients that transfer money between accounts through plain Redis ports. All accounts begin at
/// zero, so the total of every consistent state is zero.
final class RedisBank implements AutoCloseable {
    /// Two in each slot.
    private static final String[] ACCOUNTS =
            IntStream.range(0, 24).mapToObj(i -> "{" + i / 2 + "bank}" + i).toArray(String[]::new);

    /// Reads and writes an account that it does not declare.
    private static final String SCRIPT =
            """
            redis.call('decrby', KEYS[1], ARGV[2])
            return redis.call('set', ARGV[1], (redis.call('get', ARGV[1]) or 0) + ARGV[2])
            """;

    private static final int TIMEOUT_MILLIS = 20_000;

    /// What a client does.
    enum Role {
        MULTI,
        SCRIPT,
        AUDIT
    }

    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<Role, AtomicInteger> successes = new ConcurrentHashMap<>();
    private final List<Future<?>> running = new ArrayList<>();
    private volatile boolean isStopped;

    /// Starts a client, which connects again after a failure.
    void start(Role role, String address) {
        AtomicInteger count = successes.computeIfAbsent(role, _ -> new AtomicInteger());
        Random random = new Random(running.size());
        running.add(
                clients.submit(() ->
                        await().forever()
                                .pollInSameThread()
                                .until(() -> {
                                    try (Jedis jedis = connect(address)) {
                                        while (!isStopped) {
                                            count.addAndGet(act(role, jedis, random) ? 1 : 0);
                                        }
                                        return true;
                                    } catch (JedisException _) {
                                        return isStopped;
                                    }
                                })));
    }

    static Jedis connect(String address) {
        HostAndPort at = HostAndPort.from(address);
        return new Jedis(at.getHost(), at.getPort(), TIMEOUT_MILLIS);
    }

    private static boolean act(Role role, Jedis jedis, Random random) {
        int first = random.nextInt(ACCOUNTS.length);
        String from = ACCOUNTS[first];
        String to = ACCOUNTS[random.nextInt(4) == 0 ? first ^ 1 : random.nextInt(ACCOUNTS.length)];
        int amount = 1 + random.nextInt(1_000);
        return switch (role) {
            case MULTI -> {
                try (var transfer = jedis.multi()) {
                    transfer.decrBy(from, amount);
                    transfer.incrBy(to, amount);
                    yield transfer.exec().stream().allMatch(Long.class::isInstance);
                }
            }
            case SCRIPT -> "OK".equals(jedis.eval(SCRIPT, 1, from, to, Integer.toString(amount)));
            case AUDIT -> !audit(jedis).isEmpty();
        };
    }

    /// Reads all accounts with one `MGET`, and checks their total.
    static List<Long> audit(Jedis jedis) {
        List<Long> balances =
                jedis.mget(ACCOUNTS).stream()
                        .map(value -> value == null ? 0 : Long.parseLong(value))
                        .toList();
        assertThat(balances.stream().mapToLong(Long::longValue).sum())
                .as("total of %s", balances)
                .isZero();
        return balances;
    }

    /// Waits for more successes in each role.
    void awaitMore(int count) {
        Map<Role, Integer> before = new EnumMap<>(Role.class);
        successes.forEach((role, done) -> before.put(role, done.get()));
        before.forEach((role, done) ->
                await("more of " + role)
                        .atMost(Clusters.READY)
                        .failFast(this::requireNoFailure)
                        .until(() -> successes.get(role).get() >= done + count));
    }

    private void requireNoFailure() {
        for (Future<?> client : running) {
            if (client.state() == Future.State.FAILED) {
                throw new AssertionError("a client has failed", client.exceptionNow());
            }
        }
    }

    @Override
    public String toString() {
        return successes.toString();
    }

    @Override
    public void close() {
        isStopped = true;
        clients.close();
        requireNoFailure();
    }
}
