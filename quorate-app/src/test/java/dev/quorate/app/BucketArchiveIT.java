package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedBytes;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedFilter;
import dev.quorate.changes.FeedTransaction;
import dev.quorate.client.QuorateClient;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.SegmentReader;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.jobs.ArchivedMoments;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.rows.changes.RowDecoder;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A busy bank is archived to a real S3 server with encryption, through splits, a `kill -9` of all
/// nodes, and a time without the server. Every moment can be restored from the bucket and the key,
/// and a reader that is killed repeatedly rebuilds the state.
///
/// `-Dbucket.seconds=300 -Dbucket.moments=10` gives five minutes, of which one is without the
/// server.
@Tag("full")
@Tag("needs:QUORATE_TEST_WEED")
class BucketArchiveIT {
    private static final Duration PHASE =
            Duration.ofSeconds(Long.getLong("bucket.seconds", 40)).dividedBy(5);
    private static final int MOMENTS = Integer.getInteger("bucket.moments", 2);
    private static final String LOCATION = "s3://" + LocalS3.BUCKET + "/prod";

    @TempDir private Path directory;
    private String keyFile;
    private final List<String> ports = new ArrayList<>();
    private Process reader;
    private int readers;

    @Test
    void everyMomentIsRestoredFromTheBucketAndAKilledReaderRebuildsTheState() throws Exception {
        keyFile = Files.writeString(directory.resolve("keys"), "5".repeat(64) + "\r\n").toString();
        try (LocalS3 server = new LocalS3(directory.resolve("s3"))) {
            Instant end;
            List<Long> last;
            try (Fleet fleet =
                    new Fleet(
                            directory.resolve("three"), 2, Map.of("apply.flush-every", "200ms"))) {
                for (int node = 1; node <= Fleet.NODES; node++) {
                    ports.add(fleet.addPlainPort(node));
                }
                fleet.startAll();
                disturb(fleet, server);
                await("no lock remains")
                        .atMost(Clusters.READY)
                        .until(() ->
                                fleet.run(2, "transactions").out().contains("No slot is locked"));
                try (Jedis jedis = RedisBank.connect(ports.getFirst())) {
                    last = RedisBank.audit(jedis);
                    end = Instant.now().truncatedTo(ChronoUnit.MICROS);
                    await("the reader has the state")
                            .atMost(Clusters.READY)
                            .untilAsserted(() -> assertThat(rebuilt()).isEqualTo(stored(jedis)));
                }
                await("a backup is verified, and all is archived")
                        .atMost(Clusters.READY)
                        .untilAsserted(() ->
                                assertThat(fleet.run(3, "health").out())
                                        .contains("Last verified backup")
                                        .doesNotContain("archive-"));
                await("the end is archived")
                        .atMost(Clusters.READY)
                        .until(() -> spans().getLast().to().isAfter(end));
                requireRights();
                fleet.killAll();
                requireNoCredentials(directory.resolve("three"));
            } finally {
                Optional.ofNullable(reader).ifPresent(Process::destroyForcibly);
            }
            restore(end, last);
        }
    }

    private void disturb(Fleet fleet, LocalS3 server) throws IOException {
        try (RedisBank bank = new RedisBank()) {
            ports.forEach(port -> bank.start(RedisBank.Role.MULTI, port));
            bank.start(RedisBank.Role.SCRIPT, ports.get(1));
            bank.awaitMore(10);
            fleet.run(1, "backup", LOCATION, "--continuous", "--key-file", keyFile).expect(0);
            work(bank);
            fleet.run(2, "groups", "split", "g1").expect(0);
            work(bank);
            fleet.killAll();
            fleet.startAll();
            work(bank);
            server.kill();
            fleet.run(2, "groups", "split", "g2"); // refused while the first split goes on
            work(bank);
            server.start();
            work(bank);
            System.err.println("BucketArchiveIT: " + bank);
        }
    }

    /// Lets the bank work for a phase, and replaces the reader.
    private void work(RedisBank bank) throws IOException {
        Optional.ofNullable(reader).ifPresent(killed -> killed.destroyForcibly().onExit().join());
        reader =
                new ProcessBuilder(
                                JavaCommand.of(
                                        "changes",
                                        "--follow",
                                        "--server",
                                        String.join(",", ports),
                                        "--position-file",
                                        directory.resolve("position").toString()))
                        .redirectOutput(directory.resolve("changes-" + readers++).toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        long endNanos = System.nanoTime() + PHASE.toNanos();
        do {
            bank.awaitMore(5);
        } while (System.nanoTime() - endNanos < 0);
    }

    /// The keys after all whole lines that the readers have printed.
    private Map<String, String> rebuilt() throws IOException {
        ObjectMapper json = new ObjectMapper();
        Map<String, String> keys = new TreeMap<>();
        for (int i = 0; i < readers; i++) {
            String text = Files.readString(directory.resolve("changes-" + i));
            for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
                for (JsonNode change : json.readTree(line).get("changes")) {
                    keys.put(change.get("key").asString(), change.get("value").asString());
                }
            }
        }
        return keys;
    }

    private static Map<String, String> stored(Jedis jedis) {
        return jedis.keys("*").stream().collect(Collectors.toMap(key -> key, jedis::get));
    }

    private void requireRights() {
        try (Jedis jedis = RedisBank.connect(ports.getFirst());
                QuorateClient narrow =
                        QuorateClient.builder(ports.getFirst()).user("narrow", "x").build();
                QuorateClient entities =
                        QuorateClient.builder(ports.getFirst()).user("entities", "x").build()) {
            jedis.aclSetUser("narrow", "on", ">x", "+@quorate", "+@read", "%R~own:*");
            jedis.aclSetUser("entities", "on", ">x", "+@quorate", "~*");
            ChangeFeed feed = narrow.changes(FeedFilter.EVERYTHING);
            String now = feed.read(ChangeFeed.NOW, Duration.ZERO).position();
            byte[] binary = {(byte) 0xff, 0};
            jedis.mset("other".getBytes(UTF_8), binary, "own:1".getBytes(UTF_8), binary);

            await("the write arrives")
                    .atMost(Clusters.READY)
                    .untilAsserted(() ->
                            assertThat(feed.read(now, Duration.ofSeconds(5)).transactions())
                                    .flatExtracting(FeedTransaction::changes)
                                    .containsExactly(
                                            new FeedChange(
                                                    "",
                                                    0,
                                                    FeedBytes.of("own:1"),
                                                    "string",
                                                    FeedBytes.of(binary),
                                                    null,
                                                    List.of())));
            assertThat(
                            entities.changes(FeedFilter.EVERYTHING)
                                    .read(now, Duration.ZERO)
                                    .transactions())
                    .isEmpty();
            assertThatThrownBy(() -> entities.changes(FeedFilter.keys("")).read(now, Duration.ZERO))
                    .hasMessageContaining("+@read");
            assertThatThrownBy(() -> feed.read("1", Duration.ZERO))
                    .isInstanceOf(ChangesGoneException.class);
            assertThatThrownBy(() -> feed.read("soon", Duration.ZERO))
                    .hasMessageContaining("MALFORMED a position is");
        }
    }

    private static void requireNoCredentials(Path homes) throws IOException {
        try (Stream<Path> files = Files.walk(homes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                assertThat(content.contains(LocalS3.SECRET) || content.contains(LocalS3.KEY_ID))
                        .as("credentials in %s", file)
                        .isFalse();
            }
        }
    }

    private BackupCatalog catalog() throws IOException {
        return BackupCatalog.at(new TargetAddress(LOCATION, keyFile));
    }

    private List<ArchivedMoments.Span> spans() throws IOException {
        return ArchivedMoments.in(catalog());
    }

    private void restore(Instant end, List<Long> last) throws IOException {
        assertThat(catalog().required()).as("no hole has caused a backup").hasSize(1);
        assertThat(spans()).hasSize(1);
        requireTotalAtEveryMoment();
        Duration step = Duration.between(spans().getFirst().from(), end).dividedBy(MOMENTS);
        try (Fleet one =
                new Fleet(directory.resolve("one"), 1, 1, 2, Map.of("engine.kind", "memory"))) {
            String port = one.addPlainPort(1);
            one.startAll();
            assertThat(one.run(1, "restore", LOCATION).errors())
                    .contains("is encrypted: name its key with --key-file");
            one.run(1, "restore", "--verify", LOCATION, "--key-file", keyFile).expect(0);
            try (Jedis jedis = RedisBank.connect(port)) {
                for (int i = 0; i < MOMENTS; i++) {
                    one.run(
                                    1,
                                    "restore",
                                    LOCATION,
                                    "--key-file",
                                    keyFile,
                                    "--at",
                                    end.minus(step.multipliedBy(i)).toString())
                            .expect(0);
                    assertThat(RedisBank.audit(jedis).equals(last))
                            .as("moment %d is the end", i)
                            .isEqualTo(i == 0);
                    jedis.flushAll();
                }
            }
        }
    }

    /// Replays the rows that a restore would load.
    private void requireTotalAtEveryMoment() throws IOException {
        BackupCatalog.Entry base = catalog().required().getFirst();
        StoredBackup.Content content = base.backup().listed();
        RowDecoder decoder = new RowDecoder();
        Map<FeedBytes, Long> balances = new HashMap<>();
        Consumer<FeedChange> apply =
                change -> {
                    if (change.key().toString().contains("bank")) {
                        balances.put(change.key(), Long.parseLong(change.value().toString()));
                    }
                };
        VShardId.all()
                .forEach(vshard ->
                        decoder.keys(() -> base.backup().pieces(content, vshard))
                                .forEachRemaining(apply));
        SegmentReader in =
                new SegmentReader(catalog().segments(), base.position().orElseThrow(), false);
        int moments = 0;
        for (ArchiveSegment segment = in.next(); segment != null; segment = in.next()) {
            for (var rows :
                    segment.changes().stream()
                            .collect(
                                    Collectors.groupingBy(
                                            RowChange::micros, TreeMap::new, Collectors.toList()))
                            .entrySet()) {
                decoder.changes(rows.getValue()).forEach(apply);
                if (rows.getKey() >= base.stampMicros()) {
                    assertThat(balances.values().stream().mapToLong(Long::longValue).sum())
                            .as("the total at %d", rows.getKey())
                            .isZero();
                    moments++;
                }
            }
        }
        System.err.println("BucketArchiveIT: " + moments + " moments in " + spans());
        assertThat(moments).isGreaterThan(25);
    }
}
