package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisMovedDataException;

/// A client that pipelines commands for its [SoakCounter]s over one connection, and never retries
/// them.
final class SoakClient implements AutoCloseable {
    private static final int WRITES = 4;
    private static final int TIMEOUT_MILLIS = 20_000;

    /// Writes of unknown outcome widen the allowed values, so the keys change after so many
    /// pipelines.
    private static final int PIPELINES_PER_KEY = 100;

    private static final Set<String> REFUSALS =
            Set.of("MOVED", "TRYAGAIN", "CLUSTERDOWN", "LOADING", "OOM", "HANDED_OVER");

    private final String prefix;
    private final List<String> addresses;
    private final IntPredicate isOld;
    private final Random random;
    private final List<SoakCounter> all = new ArrayList<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final Map<String, Integer> errors = new TreeMap<>();
    private volatile List<SoakCounter> current = List.of();
    private @Nullable Connection connection;
    private int node;
    private int pipelines;
    private boolean mayPermute;

    /// @param prefix of its keys, with a hash tag
    /// @param addresses of all nodes: their plain ports or their cluster ports
    /// @param isOld whether a node runs 24ff7e1, which may permute consecutive writes of its own
    ///   clients
    SoakClient(String prefix, List<String> addresses, IntPredicate isOld, long seed) {
        this.prefix = prefix;
        this.addresses = addresses;
        this.isOld = isOld;
        random = new Random(seed);
    }

    /// Sends one pipeline and checks the replies.
    ///
    /// @param partner a client with the same hash tag, whose writes must be visible to this one
    void step(SoakClient partner) {
        if (pipelines++ % PIPELINES_PER_KEY == 0) {
            current =
                    Stream.of(SoakCounter.Type.values())
                            .map(type -> new SoakCounter(type, prefix + type + pipelines))
                            .toList();
            all.addAll(current);
            switchTo(random.nextInt(addresses.size()));
        }
        Connection open = connect();
        if (open == null) {
            return;
        }
        List<SoakCounter> foreign = partner.current;
        List<Long> floors = foreign.stream().map(SoakCounter::seen).toList();
        List<List<String>> commands =
                new ArrayList<>(foreign.stream().map(SoakCounter::read).toList());
        for (SoakCounter counter : current) {
            commands.addAll(counter.writes(WRITES));
            commands.add(counter.read());
        }
        Iterator<Long> replies = exchange(open, commands).iterator();
        for (int i = 0; i < foreign.size(); i++) {
            long value = replies.next();
            if (value >= 0) {
                assertThat(value)
                        .as("another client's read of %s", foreign.get(i).key)
                        .isGreaterThanOrEqualTo(floors.get(i));
            }
        }
        for (SoakCounter counter : current) {
            List<Long> written = IntStream.range(0, WRITES).mapToObj(_ -> replies.next()).toList();
            counter.written(written, mayPermute);
            counter.wasRead(replies.next());
            acknowledged.addAndGet(written.stream().filter(reply -> reply >= 0).count());
        }
    }

    private @Nullable Connection connect() {
        if (connection == null) {
            mayPermute = isOld.test(node + 1);
            try {
                connection =
                        new Connection(
                                HostAndPort.from(addresses.get(node)),
                                DefaultJedisClientConfig.builder()
                                        .timeoutMillis(TIMEOUT_MILLIS)
                                        .build());
            } catch (JedisConnectionException | JedisDataException _) {
                switchTo(random.nextInt(addresses.size()));
            }
        }
        return connection;
    }

    private List<Long> exchange(Connection open, List<List<String>> commands) {
        List<Long> replies = new ArrayList<>();
        int next = node;
        try {
            commands.forEach(words ->
                    open.sendCommand(() -> words.getFirst().getBytes(UTF_8), arguments(words)));
            while (replies.size() < commands.size()) {
                try {
                    replies.add(number(open.getOne()));
                } catch (JedisDataException error) {
                    replies.add(outcome(String.valueOf(error.getMessage())));
                    if (error instanceof JedisMovedDataException moved) {
                        next = addresses.indexOf(moved.getTargetNode().toString());
                    }
                }
            }
        } catch (JedisConnectionException _) {
            errors.merge("disconnected", 1, Integer::sum);
            replies.addAll(
                    Collections.nCopies(commands.size() - replies.size(), SoakCounter.UNKNOWN));
            next = (node + 1) % addresses.size();
        }
        if (next != node) {
            switchTo(next);
        }
        return replies;
    }

    private long outcome(String error) {
        String code = error.split(" ", 2)[0];
        errors.merge(code, 1, Integer::sum);
        if (REFUSALS.contains(code)) {
            return SoakCounter.REFUSED;
        }
        assertThat(error).startsWith("UNKNOWN");
        return SoakCounter.UNKNOWN;
    }

    private static String[] arguments(List<String> words) {
        return words.stream().skip(1).toArray(String[]::new);
    }

    private static long number(@Nullable Object reply) {
        return switch (reply) {
            case null -> 0;
            case byte[] text -> Long.parseLong(new String(text, UTF_8));
            default -> ((Number) reply).longValue();
        };
    }

    /// Checks the final values of all keys, after the last [#step].
    void verify(Jedis plain) {
        for (SoakCounter counter : all) {
            List<String> read = counter.read();
            counter.wasRead(
                    number(
                            plain.sendCommand(
                                    () -> read.getFirst().getBytes(UTF_8), arguments(read))));
            if (counter.type == SoakCounter.Type.LIST) {
                counter.hasElements(plain.lrange(counter.key, 0, -1));
            }
        }
    }

    long acknowledged() {
        return acknowledged.get();
    }

    String describe() {
        return "%s %d writes acknowledged, errors %s".formatted(prefix, acknowledged(), errors);
    }

    private void switchTo(int next) {
        close();
        node = next;
    }

    @Override
    public void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (JedisConnectionException _) {
            // its node was killed
        }
        connection = null;
    }
}
