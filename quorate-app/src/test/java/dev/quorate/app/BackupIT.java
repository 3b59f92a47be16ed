package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.types.Limits;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisBroadcastException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/// A backup under load contains one moment of all groups, and is restored into a smaller cluster;
/// so is any moment after it, from the archived changes.
@Tag("full")
@Tag("always")
class BackupIT {
    private static final int WRITERS = 6;
    private static final int GROUPS = 4;
    private static final int LARGE_BYTES = Limits.VALUE_BYTES_MAX;

    @TempDir private Path directory;

    /// Numbers of the writes that were acknowledged, by writer.
    private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(WRITERS);

    private final AtomicInteger scripts = new AtomicInteger();

    private final AtomicBoolean stopped = new AtomicBoolean();

    /// When each write was sent and acknowledged.
    private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();

    private record Sent(String key, Instant from, Instant to) {}

    @Test
    void dependentWritesAreRestoredUpToOneMoment() throws Exception {
        Path backups = directory.resolve("backup");
        Path backup;
        Instant moment;
        int[] before = new int[WRITERS];
        try (Fleet fleet = new Fleet(directory.resolve("three"), 3, 2, GROUPS, Map.of())) {
            fleet.startAll();
            String home = fleet.home(2).toString();
            try (RedisClusterClient jedis = fleet.jedis();
                    ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
                jedis.set("old", "value");
                jedis.setrange("{s}large", LARGE_BYTES - 1, "x");
                jedis.set("short", "value", SetParams.setParams().ex(3600));
                jedis.hset("hash", Map.of("field", "1", "other", "2"));
                for (int writer = 0; writer < WRITERS; writer++) {
                    int own = writer;
                    writers.execute(() -> write(jedis, own));
                }
                writers.execute(() -> runScripts(jedis));
                try {
                    await("all clients write")
                            .atMost(Clusters.READY)
                            .until(() ->
                                    IntStream.range(0, WRITERS)
                                            .allMatch(w -> acknowledged.get(w) >= 100));
                    Arrays.setAll(before, acknowledged::get);
                    run(0, "backup", backups.toString(), "--continuous", "--dir", home);
                    run(0, "backup", backups.toString(), "--dir", home);
                    backup = latest(backups);
                    jedis.setrange("{s}large", 0, "archived");
                    changeLeader(fleet);
                    moment = awaitWrites(100);
                    awaitWrites(100);
                } finally {
                    stopped.set(true);
                }
                deleteAllKeys(fleet);
                Instant flushed = Instant.now();
                await("the changes are archived")
                        .atMost(Clusters.READY)
                        .until(() -> !restorable(backups).isBefore(flushed));
                assertThat(latest(backups)).as("no changes were missed").isEqualTo(backup);
                run(0, "backup", backups.toString(), "--stop", "--dir", home);
            }
        }
        restored(backup, before);
        restored(backups, moment);
    }

    /// Changes the leader of a group of which the archiving node has a replica.
    private static void changeLeader(Fleet fleet) throws Exception {
        for (int group = 1; group <= GROUPS; group++) {
            List<Long> voters = fleet.group(2, group).voters();
            long leader = fleet.group(2, group).leader();
            if (voters.contains(2L)) {
                int next = (int) (leader == 2 ? voters.get(voters.getFirst() == 2 ? 1 : 0) : 2L);
                fleet.lead(next, group);
                return;
            }
        }
        throw new AssertionError("node 2 has no replica");
    }

    /// @return a moment after so many more writes
    private Instant awaitWrites(int count) {
        int before = sent.size();
        await("more writes").atMost(Clusters.READY).until(() -> sent.size() >= before + count);
        return Instant.now().truncatedTo(ChronoUnit.MICROS);
    }

    /// The last moment that the archive reaches.
    private static Instant restorable(Path backups) {
        Matcher until =
                Pattern.compile("any moment from \\S+ to (\\S+)\\.\n")
                        .matcher(run(0, "restore", "--verify", backups.toString()));
        return until.results()
                .map(found -> Instant.parse(found.group(1)))
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    /// Exactly the writes up to the moment are there.
    private void restored(Path backups, Instant moment) throws Exception {
        try (Fleet fleet = new Fleet(directory.resolve("moment"), 1, 1, 3, Map.of())) {
            fleet.startAll();
            String home = fleet.home(1).toString();
            String at = moment.toString();
            assertThat(run(0, "restore", backups.toString(), "--at", at, "--dir", home))
                    .contains("The state of " + at + " is restored");
            int present = 0;
            try (RedisClusterClient jedis = fleet.jedis()) {
                assertThat(jedis.ttl("short")).isBetween(1L, 3600L);
                assertThat(jedis.hgetAll("hash")).hasSize(2);
                assertThat(jedis.strlen("{s}large")).isEqualTo(LARGE_BYTES);
                assertThat(jedis.getrange("{s}large", 0, 7)).isEqualTo("archived");
                for (Sent one : sent) {
                    boolean exists = jedis.exists(one.key());
                    present += exists ? 1 : 0;
                    if (!one.to().isAfter(moment)) {
                        assertThat(exists).as(one + " before " + moment).isTrue();
                    } else if (one.from().isAfter(moment)) {
                        assertThat(exists).as(one + " after " + moment).isFalse();
                    }
                }
                List<String> all = jedis.lrange("{s}list", 0, -1);
                assertThat(all).isNotEmpty().doesNotHaveDuplicates().hasSizeLessThan(scripts.get());
                assertThat(all.getLast())
                        .as("scripts are whole")
                        .isEqualTo(jedis.get("{s}last"))
                        .isEqualTo(Integer.toString(all.size() - 1));
            }
            assertThat(present).isBetween(1, sent.size() - 1);
        }
    }

    /// Appends to a list and sets a string, in one script.
    private void runScripts(RedisClusterClient jedis) {
        String script =
                "redis.call('set', KEYS[2], redis.call('rpush', KEYS[1], ARGV[1]) - 1) return 1";
        for (int i = 0; !stopped.get(); i++) {
            String number = Integer.toString(i);
            boolean isDone = false;
            while (!isDone) {
                try {
                    // a script without an answer may have run
                    isDone = jedis.llen("{s}list") > i;
                    if (!isDone) {
                        jedis.eval(script, List.of("{s}list", "{s}last"), List.of(number));
                    }
                } catch (JedisException again) {
                    Thread.onSpinWait();
                }
            }
            scripts.set(i + 1);
        }
    }

    /// Each write depends on the one before, and on the latest of the next writer.
    private void write(RedisClusterClient jedis, int writer) {
        int next = (writer + 1) % WRITERS;
        for (int i = 0; !stopped.get(); i++) {
            String seen = Integer.toString(acknowledged.get(next));
            String key = "w" + writer + ":" + i;
            Instant from = Instant.now();
            while (!set(jedis, key, seen)) {
                Thread.onSpinWait();
            }
            sent.add(new Sent(key, from, Instant.now()));
            acknowledged.set(writer, i + 1);
        }
    }

    private static boolean set(RedisClusterClient jedis, String key, String value) {
        try {
            jedis.set(key, value);
            return true;
        } catch (JedisException e) {
            return false;
        }
    }

    private void restored(Path backup, int[] before) throws Exception {
        try (Fleet fleet = new Fleet(directory.resolve("one"), 1, 1, 5, Map.of())) {
            fleet.startAll();
            String home = fleet.home(1).toString();
            Path damaged = directory.resolve("damaged");
            copy(backup, damaged);
            Files.writeString(damaged.resolve("SHA256SUMS"), "");
            assertThat(run(CommandFailure.FAILED, "restore", damaged.toString(), "--dir", home))
                    .contains(damaged.resolve("SHA256SUMS") + " is missing or damaged");

            assertThat(run(0, "restore", "--verify", backup.getParent().toString()))
                    .hasLineCount(3)
                    .contains(backup + " is complete")
                    .contains("With --at: any moment from ");
            assertThat(run(CommandFailure.FAILED, "restore", backup.toString(), "--dir", home))
                    .contains("`--at backup` for only the backup");
            assertThat(run(0, "restore", backup.toString(), "--at", "backup", "--dir", home))
                    .contains("that you have revoked since");
            try (RedisClusterClient jedis = fleet.jedis()) {
                assertThat(jedis.get("old")).isEqualTo("value");
                assertThat(jedis.ttl("short")).isBetween(1L, 3600L);
                assertThat(jedis.hgetAll("hash")).hasSize(2);
                isOneMoment(jedis, before);
                jedis.set("old", "changed");
                assertThat(jedis.get("old")).isEqualTo("changed");
            }
            assertThat(
                            run(
                                    CommandFailure.FAILED,
                                    "restore",
                                    backup.getParent().toString(),
                                    "--dir",
                                    home))
                    .contains("only be restored into a cluster without data");
        }
    }

    /// Each writer's keys are there up to some number, with all on which they depend.
    private void isOneMoment(RedisClusterClient jedis, int[] before) {
        int[] present = new int[WRITERS];
        for (int writer = 0; writer < WRITERS; writer++) {
            String prefix = "w" + writer + ":";
            int last = count(i -> jedis.exists(prefix + i));
            assertThat(last).isBetween(before[writer], acknowledged.get(writer));
            assertThat(IntStream.range(last, last + 50)).noneMatch(i -> jedis.exists(prefix + i));
            present[writer] = last;
        }
        for (int writer = 0; writer < WRITERS; writer++) {
            String seen = jedis.get("w" + writer + ":" + (present[writer] - 1));
            assertThat(Integer.parseInt(seen))
                    .as("seen by writer " + writer)
                    .isLessThanOrEqualTo(present[(writer + 1) % WRITERS]);
        }
    }

    private static int count(IntPredicate isPresent) {
        int count = 0;
        while (isPresent.test(count)) {
            count++;
        }
        return count;
    }

    private static Path latest(Path backups) throws Exception {
        try (var files = Files.list(backups)) {
            return files.filter(file -> Files.exists(file.resolve("backup.properties")))
                    .sorted()
                    .toList()
                    .getLast();
        }
    }

    private static void copy(Path from, Path to) throws Exception {
        Files.createDirectories(to);
        try (var files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    /// Runs a command, and returns all that it has printed.
    private static String run(int exitCode, String... arguments) {
        StringWriter out = new StringWriter();
        CommandLine line = Main.commandLine(arguments);
        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(out));
        assertThat(line.execute(arguments)).as(out::toString).isEqualTo(exitCode);
        return out.toString();
    }

    /// The client waits longer than the nodes do, so that every error is one of their replies.
    private static void deleteAllKeys(Fleet fleet) {
        try (RedisClusterClient jedis = fleet.jedis(Clusters.READY)) {
            await("all keys are deleted").atMost(Clusters.READY).until(() -> flush(jedis));
        }
    }

    /// @return false if the outcome is unknown, because a group has changed its leader meanwhile
    private static boolean flush(RedisClusterClient jedis) {
        try {
            return jedis.flushAll().equals("OK");
        } catch (JedisBroadcastException failure) {
            assertThat(failure.getReplies().values())
                    .filteredOn(Exception.class::isInstance)
                    .map(error -> ((Exception) error).getMessage())
                    .allSatisfy(message -> assertThat(message).startsWith("UNKNOWN"));
            return false;
        }
    }
}
