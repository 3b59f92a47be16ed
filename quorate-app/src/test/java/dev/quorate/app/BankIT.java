package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.backups.jobs.ArchivedMoments;
import dev.quorate.metadata.Founding;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// A bank on five node processes keeps its total in every read, backup and restored moment, while
/// nodes are killed and vShards move.
@Tag("full")
class BankIT {
    private static final int NODES = 5;
    private static final int MOMENTS = Integer.getInteger("bank.moments", 2);

    @TempDir private Path directory;

    @Test
    void theTotalHoldsUnderKillsMovesAndSplits() throws Exception {
        String backups = directory.resolve("backups").toString();
        try (Fleet fleet = new Fleet(directory.resolve("five"), NODES, 3, 4, Map.of())) {
            List<String> ports = new ArrayList<>();
            for (int node = 1; node <= NODES; node++) {
                ports.add(fleet.addPlainPort(node));
            }
            fleet.startAll();
            try (RedisBank bank = new RedisBank()) {
                ports.forEach(port -> bank.start(RedisBank.Role.MULTI, port));
                bank.start(RedisBank.Role.SCRIPT, ports.get(1));
                bank.start(RedisBank.Role.SCRIPT, ports.get(4));
                bank.start(RedisBank.Role.AUDIT, ports.get(2));
                bank.awaitMore(10);
                disturb(fleet, bank, backups);
                System.err.println("BankIT: " + bank);
            }
            await("no lock remains")
                    .atMost(Clusters.READY)
                    .untilAsserted(() ->
                            assertThat(fleet.run(2, "transactions").expect(0))
                                    .contains("No slot is locked"));
            try (Jedis jedis = RedisBank.connect(ports.getFirst())) {
                RedisBank.audit(jedis);
            }
            fleet.killAll();
        }
        restoreAll(Path.of(backups));
    }

    private static void disturb(Fleet fleet, RedisBank bank, String backups) throws IOException {
        fleet.run(1, "backup", backups, "--continuous").expect(0);
        await("the command shows a holder")
                .atMost(Clusters.READY)
                .until(() -> fleet.run(3, "transactions").out().contains("COORDINATOR"));
        for (int i = 0; i < 2; i++) {
            int vshard = KeySlot.vshardOf(Bytes.utf8(i + "bank").toByteArray()).value();
            int target = (int) Founding.groupOf(new VShardId(vshard), 4).value() % 4 + 1;
            fleet.run(2, "groups", "move", "" + vshard, "--to", "" + target, "--wait").expect(0);
        }
        fleet.kill(5);
        bank.awaitMore(10);
        fleet.launch(5);
        fleet.run(2, "groups", "split", "1").expect(0);
        fleet.awaitReady(5);
        fleet.kill(4);
        bank.awaitMore(10);
        // after a gap the archive needs a new backup, and may be taking one itself
        Instant end = Instant.now();
        await("the archive has a moment after the last kill")
                .atMost(Clusters.READY)
                .until(() -> {
                    fleet.run(1, "backup", backups);
                    bank.awaitMore(30);
                    return ArchivedMoments.in(Path.of(backups)).getLast().to().isAfter(end);
                });
        fleet.run(1, "backup", backups, "--stop").expect(0);
    }

    private void restoreAll(Path backups) throws IOException {
        List<String[]> restores = new ArrayList<>();
        try (Stream<Path> all = Files.list(backups)) {
            all.filter(one -> Files.exists(one.resolve("backup.properties")))
                    .forEach(one ->
                            restores.add(
                                    new String[] {"restore", one.toString(), "--at", "backup"}));
        }
        for (ArchivedMoments.Span span : ArchivedMoments.in(backups)) {
            Duration step = Duration.between(span.from(), span.to()).dividedBy(MOMENTS);
            for (int i = 0; i < MOMENTS; i++) {
                String at = span.to().minus(step.multipliedBy(i)).toString();
                restores.add(new String[] {"restore", backups.toString(), "--at", at});
            }
        }
        Set<List<Long>> states = new HashSet<>();
        try (Fleet one =
                new Fleet(directory.resolve("one"), 1, 1, 2, Map.of("engine.kind", "memory"))) {
            String port = one.addPlainPort(1);
            one.startAll();
            try (Jedis jedis = RedisBank.connect(port)) {
                for (String[] restore : restores) {
                    one.run(1, restore).expect(0);
                    states.add(RedisBank.audit(jedis));
                    jedis.flushAll();
                }
            }
        }
        System.err.println(
                "BankIT: %d restores, %d states".formatted(restores.size(), states.size()));
        assertThat(states).hasSizeGreaterThan(MOMENTS);
    }
}
