package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests.MoveRange;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.DecisionsDocument;
import dev.quorate.internal.admin.http.DecisionsDocument.Decided;
import dev.quorate.internal.admin.http.GroupsDocument;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/// A vShard with much data moves to another group and back while clients write to it. Set
/// `move.mib` for another size. How long writes were paused is in the log, and not checked: it
/// depends on the machine.
@Tag("full")
class MoveIT {
    private static final int MIB = Integer.getInteger("move.mib", 64);
    private static final String PREFIX = "{move}";
    private static final int VSHARD =
            KeySlot.vshardOf(PREFIX.getBytes(StandardCharsets.UTF_8)).value();

    private static final int FILLERS = 8;
    private static final int LAST = 63;
    private static final int WRITERS = Integer.getInteger("move.writers", 60);

    @TempDir private Path directory;

    @Test
    void aLargeVShardMovesWhileClientsWriteToIt() throws Exception {
        try (DevProcess dev = Clusters.start(directory.resolve("cluster"), "--groups", "2");
                RedisClusterClient jedis = Clusters.jedis(dev.ready());
                AdminClient client = new AdminClient()) {
            fill(jedis);
            try (Load load = new Load(jedis, PREFIX, 4)) {
                load.awaitMore(100);
                AdminEndpoint first = endpoint(dev.ready().nodes().getFirst());
                long home = 1L + VSHARD % 2;
                for (long target : List.of(3 - home, home)) {
                    long beganNanos = System.nanoTime();
                    Decided report = move(client, first, target);
                    long seconds = (System.nanoTime() - beganNanos) / 1_000_000_000;
                    System.err.println(
                            "MoveIT: %d MiB to g%d in %d s, writes paused for %.1f ms; %s"
                                    .formatted(
                                            MIB,
                                            target,
                                            seconds,
                                            report.pauseMicros() / 1_000.0,
                                            load.describe()));
                    assertThat(report.pauseMicros()).isPositive();
                    load.awaitMore(100);
                }
                assertThat(load.failed()).isEmpty();
                load.assertNothingIsLost();
            }
            String value = jedis.get(PREFIX + "fill:" + (16 * MIB - 1));
            assertThat(value).hasSize(1 << 16);
        }
    }

    @Test
    void manySmallVShardsLeaveAGroupOnABusyMachine() throws Exception {
        try (DevProcess dev = Clusters.start(directory.resolve("busy"), "--groups", "2");
                RedisClusterClient jedis = Clusters.jedis(dev.ready());
                AdminClient client = new AdminClient()) {
            try (Load load = new Load(jedis, "busy", WRITERS, Duration.ZERO)) {
                load.awaitMore(5_000);
                AdminEndpoint first = endpoint(dev.ready().nodes().getFirst());
                for (long target : List.of(1L, 2L)) {
                    client.call(first, AdminApi.GROUP_TAKE.at(target), new MoveRange(0, LAST));
                    await("all vShards in g" + target)
                            .atMost(Duration.ofMinutes(10))
                            .until(() -> client.call(first, AdminApi.GROUPS).moves().isEmpty());
                    DecisionsDocument decisions = client.call(first, AdminApi.DECISIONS);
                    Decided report = decisions.decisions().getLast();
                    System.err.println(
                            "MoveIT: %d small vShards to g%d, writes paused for %.1f ms; %s"
                                    .formatted(
                                            report.arrived(),
                                            target,
                                            report.pauseMicros() / 1_000.0,
                                            load.describe()));
                }
                load.assertNothingIsLost();
            }
        }
    }

    private static void fill(RedisClusterClient jedis) throws Exception {
        String value = "x".repeat(1 << 16);
        AtomicInteger next = new AtomicInteger();
        List<Future<?>> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int client = 0; client < FILLERS; client++) {
                clients.add(
                        threads.submit(() -> {
                            for (int i = next.getAndIncrement();
                                    i < 16 * MIB;
                                    i = next.getAndIncrement()) {
                                jedis.set(PREFIX + "fill:" + i, value);
                            }
                        }));
            }
        }
        for (Future<?> client : clients) {
            client.get();
        }
    }

    /// Moves the vShard and returns the cluster's report.
    private static Decided move(AdminClient client, AdminEndpoint node, long target)
            throws IOException {
        client.call(node, AdminApi.GROUP_TAKE.at(target), new MoveRange(VSHARD, VSHARD));
        await("the vShard in g" + target)
                .atMost(Duration.ofMinutes(30))
                .until(() -> {
                    GroupsDocument groups = client.call(node, AdminApi.GROUPS);
                    return groups.moves().isEmpty() && last(client, node).arrived() == 1;
                });
        return last(client, node);
    }

    private static Decided last(AdminClient client, AdminEndpoint node) throws IOException {
        return client.call(node, AdminApi.DECISIONS).decisions().stream()
                .filter(one -> one.vshards().contains(VSHARD))
                .reduce((_, later) -> later)
                .orElseThrow();
    }

    private static AdminEndpoint endpoint(ReadyFile.Node node) throws IOException {
        return new AdminEndpoint(node.admin(), AdminToken.read(Path.of(node.dir())));
    }
}
