package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.history.LinearizabilityChecker;
import dev.quorate.internal.sim.history.LinearizabilityChecker.Verdict;
import dev.quorate.internal.sim.history.Operation;
import dev.quorate.internal.sim.history.Operation.Kind;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/// Clients that read, write and compare-and-set the same few keys until they are stopped, and
/// record all replies. The recorded history must be linearizable. One of the keys is a hash, which
/// is written by scripts.
final class HotKeys implements AutoCloseable {
    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final int CLIENTS = 4;
    private static final int KEYS = 3;
    // then other keys, because the time of the check grows with the length of a history
    private static final int OPERATIONS_PER_SET = 900;
    private static final long STEPS_MAX = 5_000_000;
    // leaves processor time for the nodes, in particular while they start
    private static final long PAUSE_NANOS = 5_000_000;
    private static final long UNANSWERED_NANOS = 50_000_000;
    private static final long NEVER = Long.MAX_VALUE;

    /// The key that is a hash.
    private static final int HASH = 0;

    private static final String FIELD = "field";

    /// Writes the field, or deletes it for `0`, and answers the value before. With a second
    /// argument, it writes only if there is none.
    private static final String WRITE_FIELD =
            """
            local before = redis.call('HGET', KEYS[1], 'field')
            if ARGV[1] == '0' then
                redis.call('HDEL', KEYS[1], 'field')
            elseif not before or not ARGV[2] then
                redis.call('HSET', KEYS[1], 'field', ARGV[1])
            end
            return before
            """;

    private final RedisClusterClient jedis;
    private final Map<String, Queue<Operation>> histories = new ConcurrentSkipListMap<>();
    private final AtomicLong started = new AtomicLong();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicBoolean working = new AtomicBoolean(true);
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();

    /// @param jedis sends each command once, because a repeated command may take effect twice
    HotKeys(RedisClusterClient jedis) {
        this.jedis = jedis;
        for (int i = 0; i < CLIENTS; i++) {
            Random random = new Random(i);
            clients.execute(() -> work(random));
        }
    }

    private void work(Random random) {
        while (working.get()) {
            long value = started.incrementAndGet();
            String key = "hot:" + value / OPERATIONS_PER_SET + ":" + random.nextInt(KEYS);
            Kind kind = KINDS.get(random.nextInt(KINDS.size()));
            // argument 0 deletes the key
            long argument = kind == Kind.WRITE && random.nextInt(3) == 0 ? 0 : value;
            Operation operation = operate(key, kind, argument);
            histories.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>()).add(operation);
            LockSupport.parkNanos(operation.isAnswered() ? PAUSE_NANOS : UNANSWERED_NANOS);
        }
    }

    private Operation operate(String key, Kind kind, long argument) {
        long call = System.nanoTime();
        try {
            long before = number(send(key, kind, argument));
            answered.incrementAndGet();
            return new Operation(kind, argument, 0, before, call, System.nanoTime());
        } catch (JedisException unknown) {
            return new Operation(kind, argument, 0, 0, call, NEVER);
        }
    }

    /// Sends a command whose reply is the previous value.
    private @Nullable String send(String key, Kind kind, long argument) {
        String text = Long.toString(argument);
        if (isHash(key)) {
            return switch (kind) {
                case READ -> jedis.hget(key, FIELD);
                case WRITE -> (String) jedis.eval(WRITE_FIELD, List.of(key), List.of(text));
                case COMPARE_AND_SET ->
                        (String) jedis.eval(WRITE_FIELD, List.of(key), List.of(text, "nx"));
            };
        }
        return switch (kind) {
            case READ -> jedis.get(key);
            case WRITE -> argument == 0 ? jedis.getDel(key) : jedis.setGet(key, text);
            case COMPARE_AND_SET -> jedis.setGet(key, text, SetParams.setParams().nx());
        };
    }

    private static boolean isHash(String key) {
        return key.endsWith(":" + HASH);
    }

    private static boolean hasWrite(Queue<Operation> history) {
        return history.stream().anyMatch(one -> one.kind() == Kind.WRITE && one.isAnswered());
    }

    private static long number(@Nullable String value) {
        return value == null ? 0 : Long.parseLong(value);
    }

    /// Stops the clients, and checks their histories.
    void assertLinearizable() {
        close();
        LinearizabilityChecker checker = new LinearizabilityChecker(STEPS_MAX);
        for (Map.Entry<String, Queue<Operation>> history : histories.entrySet()) {
            List<Operation> operations = List.copyOf(history.getValue());
            Verdict verdict = checker.check(operations);
            assertThat(verdict)
                    .as(() -> "the history of " + history.getKey() + ": " + operations)
                    .isEqualTo(Verdict.LINEARIZABLE);
        }
        System.err.printf(
                "HotKeys: %d operations answered, %d not, on %d keys%n",
                answered.get(), started.get() - answered.get(), histories.size());
        assertThat(answered).hasPositiveValue();
        assertThat(histories.entrySet())
                .as("scripts that wrote the hash")
                .anyMatch(history -> isHash(history.getKey()) && hasWrite(history.getValue()));
    }

    @Override
    public void close() {
        working.set(false);
        clients.close();
    }
}
