package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.RedisClusterClient;

/// The disk of one node is full. The node must keep running, the cluster must continue, and the
/// node must recover when there is space again (rule R8). If no small file system can be mounted,
/// or with `-Dfulldisk.quota`, the test uses the quota of the journal instead.
@Tag("full")
@Tag("needs:root")
class FullDiskIT {
    private static final int GROUPS = 3;
    private static final int VALUE_BYTES = 64 << 10;
    private static final long QUOTA_MIB = 4096;
    private static final long FREE_MIB = 2;
    private static final int WRITERS = 6;
    private static final int WRITES = 200;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String LITTLE_SPACE =
            "Node 1 has 0\\.\\d GB of free|node 1 is full: \\d{1,3} MB are free";

    @TempDir private Path directory;

    /// The directory whose file system is full.
    enum Full {
        /// Saves the state rarely, so that no log entries can be deleted.
        JOURNAL("journal", "1h", "4GiB"),
        STATE("data", "1s", "4GiB"),
        /// The whole directory of the node.
        NODE("", "1s", "64MiB");

        private final String place;
        private final String flushEvery;
        private final String budget;

        Full(String place, String flushEvery, String budget) {
            this.place = place;
            this.flushEvery = flushEvery;
            this.budget = budget;
        }
    }

    private static List<Full> cases() throws IOException {
        return mounts() ? List.of(Full.values()) : List.of(Full.JOURNAL);
    }

    private static boolean mounts() throws IOException {
        return !Boolean.getBoolean("fulldisk.quota") && SmallFileSystem.isPossible();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void nodeRecoversFromAFullDiskWithoutARestart(Full full) throws Exception {
        boolean mounts = mounts();
        print(full + (mounts ? " on a small file system" : " within a quota"));
        Path place = directory.resolve("n1").resolve(full.place);
        try (@Nullable SmallFileSystem small = mounts ? SmallFileSystem.mount(place, 256) : null;
                Fleet fleet =
                        new Fleet(
                                directory,
                                GROUPS,
                                Map.of(
                                        // the disk must really run out of space
                                        "disk.reserve",
                                        "1",
                                        "journal.segment",
                                        "8MiB",
                                        "journal.budget",
                                        full.budget,
                                        "journal.quota",
                                        QUOTA_MIB + "MiB",
                                        "apply.flush-every",
                                        full.flushEvery));
                RedisClusterClient jedis = cluster(fleet)) {
            Path ballast = place.resolve("ballast");
            if (small == null) {
                fillQuota(ballast);
            } else {
                fill(ballast);
            }
            try (Writers writers = new Writers(jedis, "full", WRITERS, VALUE_BYTES)) {
                // when the disk of node 1 becomes full
                if (full == Full.STATE) {
                    // The state is compressed and needs little space. A follower without any space
                    // takes no entries, so it must have some to flush before the space ends.
                    writers.awaitMore(WRITERS);
                    fillRest(ballast);
                }
                await("node 1 reports that its disk is full")
                        .atMost(LIMIT)
                        .ignoreExceptions()
                        .until(() -> String.valueOf(fleet.report(1).cause()).contains("is full"));
                int before = writers.acknowledged();

                // then it keeps running, and the groups with other leaders accept writes
                assertThat(fleet.isAlive(1)).as(fleet.lastOutput(1)).isTrue();
                writers.awaitMore(WRITES);
                print(
                        "disk full after %d writes; %d more were acknowledged meanwhile"
                                .formatted(before, writers.acknowledged() - before));

                // and `health` has the free space of the full file system
                if (small != null) {
                    await().atMost(Duration.ofMinutes(1))
                            .untilAsserted(() ->
                                    assertThat(fleet.run(2, "health").out())
                                            .containsPattern(LITTLE_SPACE));
                }

                // and when there is space again, the node is ready and all groups accept writes
                Files.delete(ballast);
                long start = System.nanoTime();
                fleet.awaitReady(1);
                for (int group = 1; group <= GROUPS; group++) {
                    String key = Clusters.keyOf(group, GROUPS, "probe:");
                    await("group " + group + " accepts writes")
                            .atMost(LIMIT)
                            .ignoreExceptions()
                            .until(() -> "OK".equals(jedis.set(key, "probe")));
                }
                print(
                        "ready, and all groups writable, %d ms after space was freed"
                                .formatted((System.nanoTime() - start) / 1_000_000));
                writers.stop();
                assertThat(fleet.isAlive(1)).as(fleet.lastOutput(1)).isTrue();
                assertThat(writers.lost()).isEmpty();

                // and the data of node 1 is complete
                fleet.kill(1);
                fleet.start(1);
                fleet.kill(2);
                assertThat(writers.lost()).isEmpty();
            }
        }
    }

    private static RedisClusterClient cluster(Fleet fleet) throws IOException {
        fleet.startAll();
        return fleet.jedis();
    }

    /// Uses the quota except for a few MiB. The quota counts file sizes, so a sparse file is
    /// enough.
    private static void fillQuota(Path file) throws IOException {
        long used = 0;
        try (Stream<Path> files = Files.list(file.getParent())) {
            for (Path other : files.toList()) {
                used += other.toFile().length(); // 0 if the node has deleted it meanwhile
            }
        }
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(((QUOTA_MIB - FREE_MIB) << 20) - used);
        }
    }

    /// Fills a file system except for some MiB.
    private static void fill(Path file) throws IOException {
        long free = Files.getFileStore(file.getParent()).getUsableSpace() - (FREE_MIB << 20);
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer block = ByteBuffer.allocate(1 << 20);
            for (long written = 0; written < free; ) {
                int next = (int) Math.min(block.capacity(), free - written);
                written += channel.write(block.clear().limit(next));
            }
        }
    }

    /// Takes all remaining space, while the node writes, too.
    private static void fillRest(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.APPEND)) {
            ByteBuffer block = ByteBuffer.allocate(1 << 20);
            assertThatIOException()
                    .isThrownBy(() -> {
                        while (true) {
                            channel.write(block.clear());
                        }
                    });
        }
    }

    private static void print(String line) {
        System.err.println("FullDiskIT: " + line);
    }
}
