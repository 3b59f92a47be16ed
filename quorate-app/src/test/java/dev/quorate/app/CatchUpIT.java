package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import redis.clients.jedis.RedisClusterClient;

/// A node that was stopped for a long time catches up from snapshots, because the others have
/// deleted the log entries that it needs. The snapshots are larger than its heap, and clients
/// continue to write. Another test kills the receiver and the sender during the transfer.
///
/// More data: `-Dcatchup.mib=5120`.
@Isolated("changes a system property, and the disk is its subject")
@Tag("full")
class CatchUpIT {
    private static final int MIB = Integer.getInteger("catchup.mib", 256);
    private static final int KILLED_MIB = 32;
    private static final int GROUPS = 2;
    private static final int VALUE_BYTES = 128 << 10;
    private static final String RANDOM_TEXT = randomText();
    private static final int STOPPED = 3;

    /// Number of writes before the first measurement, and during it.
    private static final int WARM_UP = 3_000;

    private static final int CLIENTS = 6;
    private static final String HEAP = "128m";
    private static final long GROWTH_BYTES_MAX = 64L << 20;
    private static final Duration LIMIT = Duration.ofMinutes(10 + MIB / 256);
    private static final Pattern FETCHING =
            Pattern.compile(
                    "Fetching snapshot \\S+ of g1 from n(?<from>\\d+), starting at byte"
                            + " (?<byte>\\d+) of .*");

    @TempDir private Path directory;

    @Test
    void transferContinuesAfterReceiverAndSenderWereKilled() throws Exception {
        try (Fleet fleet = new Fleet(directory, 1, settings("4MiB"))) {
            fleet.startAll();
            try (RedisClusterClient jedis = fleet.jedis()) {
                long lastIndex = fleet.group(1, 1).lastIndex();
                fleet.kill(STOPPED);
                fill(jedis, KILLED_MIB);
                awaitCompaction(fleet, 1, lastIndex);

                // when the receiver is killed during the transfer
                fleet.launch(STOPPED);
                awaitPartOfSnapshot(fleet, 2 << 20);
                int logLength = log(fleet).length();
                fleet.kill(STOPPED);
                fleet.launch(STOPPED);

                // then the transfer continues where it was interrupted
                Matcher resumed = awaitFetching(fleet, logLength);
                assertThat(Long.parseLong(resumed.group("byte"))).isPositive();
                print("receiver killed; " + resumed.group());

                // and when the sender is killed, the node still catches up
                int sender = Integer.parseInt(resumed.group("from"));
                logLength = log(fleet).length();
                fleet.kill(sender);
                fleet.launch(sender);
                awaitCaughtUp(fleet, 1);
                print("sender n" + sender + " killed; " + awaitFetching(fleet, logLength).group());
                await("the received files are deleted")
                        .atMost(LIMIT)
                        .until(() -> receivedFiles(fleet).isEmpty());
                fleet.lead(STOPPED, 1);
                fleet.kill(1);
                assertFilled(jedis, KILLED_MIB);
            }
        }
    }

    @Test
    void nodeCatchesUpFromSnapshotsWithASmallHeap() throws Exception {
        try (Fleet fleet = new Fleet(directory, GROUPS, settings("64MiB"))) {
            fleet.startAll();
            try (RedisClusterClient jedis = fleet.jedis()) {
                long lastIndex = fleet.group(1, GROUPS).lastIndex();
                fleet.kill(STOPPED);
                long start = System.nanoTime();
                fill(jedis, MIB);
                print("%d MiB written in %d ms".formatted(MIB, millisSince(start)));
                awaitCompaction(fleet, GROUPS, lastIndex);
                try (Writers writers = new Writers(jedis, "meanwhile", 2, 128)) {
                    writers.awaitMore(WARM_UP);
                    writers.p99Micros();
                    writers.awaitMore(WARM_UP);
                    long idle = writers.p99Micros();

                    // when the node starts with a small heap
                    start = System.nanoTime();
                    startWithSmallHeap(fleet);
                    RemoteHeap heap = heapOf(fleet);
                    long atStart = heap.liveBytes();
                    long highest = highestUntilReady(fleet, heap);
                    long busy = writers.p99Micros();
                    writers.stop();
                    print(
                            ("caught up %d ms after the start; live heap %d MiB at first, %d MiB at"
                                 + " most; p99 of writes %d µs before, %d µs meanwhile (%.1f ×)")
                                    .formatted(
                                            millisSince(start),
                                            atStart >> 20,
                                            highest >> 20,
                                            idle,
                                            busy,
                                            (double) busy / idle));

                    // then it has all data from snapshots, without holding them in the heap
                    assertThat(log(fleet)).contains("from a snapshot of");
                    assertThat(highest - atStart).isLessThan(GROWTH_BYTES_MAX);
                    start = System.nanoTime();
                    for (int group = 1; group <= GROUPS; group++) {
                        fleet.lead(STOPPED, group);
                    }
                    fleet.kill(1);
                    assertFilled(jedis, MIB);
                    assertThat(writers.lost()).isEmpty();
                    print("read back in %d ms".formatted(millisSince(start)));
                }
            }
        }
    }

    private static Map<String, String> settings(String bulkRate) {
        return Map.of(
                "journal.segment", "8MiB",
                "raft.keep-entries", "100",
                "apply.flush-every", "2s",
                "links.bulk-rate", bulkRate);
    }

    private static void startWithSmallHeap(Fleet fleet) throws IOException {
        String heap = System.getProperty("quorate.node.heap");
        System.setProperty("quorate.node.heap", HEAP);
        try {
            fleet.launch(STOPPED);
        } finally {
            if (heap == null) {
                System.clearProperty("quorate.node.heap");
            } else {
                System.setProperty("quorate.node.heap", heap);
            }
        }
    }

    private static void fill(RedisClusterClient jedis, int mib) throws Exception {
        forEachKey(mib, key -> "OK".equals(jedis.set(key, valueOf(key))));
    }

    private static void assertFilled(RedisClusterClient jedis, int mib) throws Exception {
        forEachKey(mib, key -> valueOf(key).equals(jedis.get(key)));
    }

    /// Repeats an action for each key until it returns true, with several clients.
    private static void forEachKey(int mib, Predicate<String> action) throws Exception {
        AtomicInteger next = new AtomicInteger();
        List<Future<?>> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int client = 0; client < CLIENTS; client++) {
                clients.add(
                        threads.submit(() -> {
                            for (int i = next.getAndIncrement();
                                    i < mib * ((1 << 20) / VALUE_BYTES);
                                    i = next.getAndIncrement()) {
                                String key = "fill:" + i;
                                await(key)
                                        .atMost(LIMIT)
                                        .pollInSameThread()
                                        .pollDelay(Duration.ZERO)
                                        .pollInterval(Duration.ofMillis(50))
                                        .ignoreExceptions()
                                        .until(() -> action.test(key));
                            }
                        }));
            }
        }
        for (Future<?> client : clients) {
            client.get();
        }
    }

    /// Random text that starts at another offset for each key. It does not compress well, so that
    /// the snapshot is large.
    private static String valueOf(String key) {
        int from = Math.floorMod(key.hashCode() * 31, VALUE_BYTES);
        return key + RANDOM_TEXT.substring(from) + RANDOM_TEXT.substring(0, from);
    }

    private static String randomText() {
        StringBuilder text = new StringBuilder(VALUE_BYTES);
        Random random = new Random(VALUE_BYTES);
        while (text.length() < VALUE_BYTES) {
            text.append(Long.toUnsignedString(random.nextLong(), 36));
        }
        return text.toString();
    }

    /// Waits until the other nodes have deleted log entries that the stopped node needs.
    ///
    /// @param lastIndex last entry that the stopped node may have
    private static void awaitCompaction(Fleet fleet, int group, long lastIndex) {
        await("a snapshot is needed")
                .atMost(LIMIT)
                .until(() ->
                        fleet.group(1, group).firstIndex() > lastIndex + 1
                                && fleet.group(2, group).firstIndex() > lastIndex + 1);
    }

    private static void awaitPartOfSnapshot(Fleet fleet, long bytes) {
        await("a part of the snapshot was received")
                .atMost(LIMIT)
                .until(() -> receivedBytes(fleet) >= bytes);
    }

    private static long receivedBytes(Fleet fleet) throws IOException {
        long bytes = 0;
        for (Path file : receivedFiles(fleet)) {
            bytes += file.toFile().length(); // 0 if it was installed meanwhile
        }
        return bytes;
    }

    /// Files of received snapshots, complete or not, that are not installed yet.
    private static List<Path> receivedFiles(Fleet fleet) throws IOException {
        Path snapshots = fleet.home(STOPPED).resolve("snapshots");
        if (!Files.exists(snapshots)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(snapshots)) {
            return files.filter(file -> file.toString().matches(".*\\.(staging|received)"))
                    .toList();
        }
    }

    /// Waits for the message that a transfer has started, after an offset of the log.
    private static Matcher awaitFetching(Fleet fleet, int logLength) {
        return await("a transfer has started")
                .atMost(LIMIT)
                .until(
                        () -> {
                            Matcher match = FETCHING.matcher(log(fleet));
                            return match.find(logLength) ? match : null;
                        },
                        Objects::nonNull);
    }

    /// The maximum size of the live heap until the node has caught up.
    private static long highestUntilReady(Fleet fleet, RemoteHeap heap) {
        AtomicLong highest = new AtomicLong();
        await("caught up")
                .atMost(LIMIT)
                // each measurement runs a full collection
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> {
                    highest.accumulateAndGet(heap.liveBytes(), Math::max);
                    assertThat(fleet.isAlive(STOPPED)).as(fleet.lastOutput(STOPPED)).isTrue();
                    return isCaughtUp(fleet, GROUPS);
                });
        fleet.awaitReady(STOPPED);
        return highest.get();
    }

    private static void awaitCaughtUp(Fleet fleet, int groups) {
        await("caught up").atMost(LIMIT).until(() -> isCaughtUp(fleet, groups));
        fleet.awaitReady(STOPPED);
    }

    private static boolean isCaughtUp(Fleet fleet, int groups) throws IOException {
        String log = log(fleet);
        for (int group = 1; group <= groups; group++) {
            if (!log.contains("g" + group + " was restored to ")) {
                return false;
            }
        }
        return true;
    }

    private static long millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    private static String log(Fleet fleet) throws IOException {
        Path log = fleet.home(STOPPED).resolve("node.log");
        return Files.exists(log) ? Files.readString(log) : "";
    }

    private static RemoteHeap heapOf(Fleet fleet) {
        return await("the heap can be measured")
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> RemoteHeap.of(fleet.pid(STOPPED)), Objects::nonNull);
    }

    private static void print(String line) {
        System.err.println("CatchUpIT: " + line);
    }
}
