package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Collects the names of the keys that change in Redis. It reads on its own thread from the end of
/// the snapshot on, so that Redis does not have to buffer changes during a long load.
final class SourceChanges implements AutoCloseable {
    private static final Duration ACKNOWLEDGE_INTERVAL = Duration.ofMillis(200);

    private final ReplicationLink link;
    private final RetryingClient redis;
    private final CommandKeys commandKeys;

    /// Used by the reading thread only.
    private int database;

    private Changes changes = new Changes();
    private long offset;
    private long lastWriteOffset;
    private @Nullable RuntimeException failure;
    private volatile long copiedOffset;
    private volatile boolean isClosed;

    /// What has changed up to a replication offset.
    static final class Changes {
        final Map<Integer, Set<Bytes>> keys = new TreeMap<>();

        /// Databases that were emptied or swapped.
        final Set<Integer> databases = new TreeSet<>();

        boolean hasFunctions;
        long offset;

        boolean isEmpty() {
            return keys.isEmpty() && databases.isEmpty() && !hasFunctions;
        }
    }

    /// @param link has just delivered its snapshot
    SourceChanges(ReplicationLink link, RedisEndpoint source) {
        this.link = link;
        this.redis = new RetryingClient(source);
        this.commandKeys = new CommandKeys(redis);
        this.offset = link.offset();
    }

    /// @param firstDatabase the one that commands belong to until the first `SELECT`
    void start(int firstDatabase) {
        database = firstDatabase;
        Thread.ofPlatform().daemon().name("quorate-import-changes").start(this::read);
        Thread.ofPlatform().daemon().name("quorate-import-acks").start(this::acknowledge);
    }

    private void acknowledge() {
        while (!isClosed) {
            link.acknowledge(copiedOffset);
            LockSupport.parkNanos(ACKNOWLEDGE_INTERVAL.toNanos());
        }
    }

    private void read() {
        try (redis) {
            while (!isClosed) {
                record(link.next());
            }
        } catch (RuntimeException e) {
            synchronized (this) {
                failure = e;
            }
        }
    }

    private void record(List<Bytes> command) {
        String name = lower(command.getFirst());
        List<Bytes> keys = new ArrayList<>();
        Set<Integer> whole = new TreeSet<>();
        int otherDatabase = database;
        switch (name) {
            case "ping",
                    "multi",
                    "exec",
                    "replconf",
                    "publish",
                    "spublish",
                    "script",
                    "function" -> {}
            case "select" -> database = integer(command.get(1));
            case "flushdb" -> whole.add(database);
            case "flushall" -> IntStream.range(0, KeyFit.DATABASES).forEach(whole::add);
            case "swapdb" ->
                    whole.addAll(List.of(integer(command.get(1)), integer(command.get(2))));
            case "eval", "evalsha" ->
                    throw new CommandFailure(
                            redis.endpoint()
                                    + " replicates scripts, not their effects, so their keys are"
                                    + " unknown: run CONFIG SET lua-replicate-commands yes there.");
            default -> {
                keys.addAll(commandKeys.of(name, command));
                otherDatabase = destination(name, command);
            }
        }
        synchronized (this) {
            offset = link.offset();
            if (!keys.isEmpty()) {
                changes.keys.computeIfAbsent(database, _ -> new HashSet<>()).addAll(keys);
                changes.keys
                        .computeIfAbsent(otherDatabase, _ -> new HashSet<>())
                        .add(keys.getLast());
            }
            changes.databases.addAll(whole);
            changes.hasFunctions |= name.equals("function");
            // an expiry is replicated as a deletion
            if (!whole.isEmpty()
                    || (!keys.isEmpty() && !name.equals("del") && !name.equals("unlink"))) {
                lastWriteOffset = offset;
            }
        }
    }

    /// The database that the last key of a command is written to.
    private int destination(String name, List<Bytes> command) {
        int destination = name.equals("move") ? integer(command.get(2)) : database;
        for (int i = 3; name.equals("copy") && i + 1 < command.size(); i++) {
            if (lower(command.get(i)).equals("db")) {
                destination = integer(command.get(i + 1));
            }
        }
        return destination;
    }

    private static String lower(Bytes word) {
        return word.toUtf8().toLowerCase(Locale.ROOT);
    }

    private static int integer(Bytes word) {
        return Integer.parseInt(word.toUtf8());
    }

    /// Throws the failure that has ended the feed, if there is one.
    synchronized void requireRunning() {
        if (failure != null) {
            throw failure;
        }
    }

    /// The changes since the last call.
    synchronized Changes take() {
        requireRunning();
        Changes taken = changes;
        taken.offset = offset;
        changes = new Changes();
        return taken;
    }

    /// The offset after the last change that cannot be an expiry.
    synchronized long lastWriteOffset() {
        return lastWriteOffset;
    }

    /// All changes up to this offset are in the cluster.
    void copied(long reachedOffset) {
        copiedOffset = reachedOffset;
    }

    @Override
    public void close() {
        isClosed = true;
        link.close();
    }
}
