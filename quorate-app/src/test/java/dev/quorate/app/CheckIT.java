package dev.quorate.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.ChecksDocument;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.internal.rows.engine.RocksEngine;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/// A row that was changed on one stopped replica is found, reported and repaired.
@Tag("full")
class CheckIT {
    private static final int GROUPS = 2;
    private static final String KEY = Clusters.keyOf(1, GROUPS, "changed");
    private static final int VSHARD = KeySlot.vshardOf(KEY.getBytes(ISO_8859_1)).value();
    private static final String MISMATCH = "data of vShard " + VSHARD + " (n1 n2 | n3)";
    private static final String OLD = "the value of two";
    private static final String NEW = "the value of one";

    @TempDir private Path directory;

    @Test
    void theMinorityRebuildsTheOthersWhileClientsWrite() throws Exception {
        try (Fleet fleet = new Fleet(directory, GROUPS, Map.of())) {
            fleet.startAll();
            try (RedisClusterClient jedis = Clusters.jedis(fleet.ready())) {
                jedis.set(KEY, OLD);
                assertThat(fleet.run(1, "check").expect(0)).contains("The replicas are equal.");
                assertThat(fleet.run(1, "check", "--repair", "--from", "3").errors())
                        .contains("No replicas are known to differ");

                fleet.stop(3);
                changeRow(fleet.home(3));
                assertThat(fleet.run(1, "check").expect(4))
                        .contains("n3 was not compared: it does not reply");
                fleet.start(3);
                assertThat(fleet.run(2, "check").expect(3))
                        .contains("Group 1: replicas differ in the " + MISMATCH)
                        .doesNotContain("Group 2");
                assertThat(
                                IntStream.rangeClosed(1, 3)
                                        .mapToObj(i -> fleet.home(i).resolve("node.log")))
                        .anySatisfy(log -> assertThat(log).content().contains(MISMATCH));

                fleet.killAll();
                fleet.startAll();
                assertThatTheMismatchIsVisible(fleet);

                fleet.lead(1, 1);
                try (Load load = new Load(jedis, "check:", 2)) {
                    load.awaitMore(100);
                    repair(fleet);
                    load.awaitMore(100);
                    fleet.kill(3);
                    fleet.lead(1, 1);
                    fleet.lead(1, 2);
                    load.assertNothingIsLost();
                }
                assertThat(jedis.get(KEY)).isEqualTo(NEW);
                assertThat(fleet.run(2, "health").out()).doesNotContain("differ");
            }
        }
    }

    private static void changeRow(Path home) {
        try (RocksEngine engine = RocksEngine.open(new NodeDirectory(home).data())) {
            WriteSet change = new WriteSet();
            engine.scan(
                    Bytes.wrap(new byte[1]),
                    Bytes.wrap(new byte[] {-1}),
                    (row, value) -> {
                        String text = new String(value.toByteArray(), ISO_8859_1);
                        if (text.endsWith(OLD)) {
                            change.put(
                                    row, Bytes.wrap(text.replace(OLD, NEW).getBytes(ISO_8859_1)));
                        }
                        return true;
                    });
            engine.flush(engine.write(change));
        }
    }

    private static void assertThatTheMismatchIsVisible(Fleet fleet) throws IOException {
        await().atMost(Clusters.READY)
                .untilAsserted(() ->
                        assertThat(fleet.run(1, "health").expect(3))
                                .containsOnlyOnce("replicas of g1 differ: " + MISMATCH));
        try (AdminClient client = new AdminClient()) {
            assertThat(
                            client.text(
                                    new AdminEndpoint(
                                            fleet.ready().nodes().getFirst().admin(), null),
                                    AdminApi.METRICS))
                    .contains(
                            "quorate_replica_mismatch{group=\"1\",vshard=\"%d\",aspect=\"data\",replicas=\"n1 n2 | n3\"} 1"
                                    .formatted(VSHARD))
                    .contains("quorate_replicas_troubled 0");
        }
    }

    private static void repair(Fleet fleet) throws IOException {
        Remedy printed = Remedy.of(fleet.home(2), Problem.Kind.REPLICAS_DIFFER, "");
        String json =
                new Remedy(fleet.home(2), printed.text().replace("NODE`", "NODE --json`"))
                        .run("--repair", "NODE", "n3");
        List<ChecksDocument.CheckedGroup> groups =
                ReportJson.read(json, ChecksDocument.class).groups();
        assertThat(groups).hasSize(1);
        assertThat(groups.getFirst().compared()).containsExactly(1L, 2L, 3L);
        String file = Objects.requireNonNull(groups.getFirst().repair()).file();
        assertThat(fleet.home(3).resolve(file)).doesNotExist();
        for (int i = 1; i <= 2; i++) {
            // as in the manual
            try (KvStateMachines machines = KvStateMachines.memory();
                    StateMachine copy = machines.open(new GroupId(1));
                    InputStream in = Files.newInputStream(fleet.home(i).resolve(file))) {
                copy.restore(0, new ByteArrayInputStream(in.readAllBytes())::read);
                Bytes reply =
                        copy.query(
                                QueryCodec.encode(new KvQuery.Get(Bytes.utf8(KEY))),
                                new StateMachine.QueryContext(0, 0, 0, Long.MAX_VALUE));
                assertThat(reply.toUtf8()).endsWith(OLD);
            }
        }
    }
}
