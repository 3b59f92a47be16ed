package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The listener for clients that do not support Redis Cluster.
class PlainClientsTest {
    @RegisterExtension
    private final RunningServer running =
            new RunningServer(ListenerRole.CLUSTER, ListenerRole.PLAIN);

    private final FakeCluster cluster = running.cluster();
    private final KvServer server = running.server();
    private final Client client = running.connect(ListenerRole.PLAIN);

    @Test
    void commandsForOtherLeadersAreForwarded() throws IOException {
        for (int group = 1; group <= 4; group++) {
            cluster.leader(new GroupId(group), FakeCluster.OTHER);
        }
        assertThat(client.call("SET a 1")).isEqualTo("+OK");
        assertThat(cluster.lastReach()).isEqualTo(Reach.FORWARD);
        assertThat(client.call("GET a")).isEqualTo("1");
        assertThat(cluster.lastReach()).isEqualTo(Reach.FORWARD);
        assertThat(client.call("DBSIZE")).isEqualTo(":1");
        try (Client aware = new Client(server.address(ListenerRole.CLUSTER))) {
            assertThat(aware.call("GET a")).startsWith("-MOVED");
        }
    }

    @Test
    void forwardedReadIsRepeatedIfTheLeaderDoesNotAnswer() throws IOException {
        cluster.outcome(new Outcome.Unknown("no answer"));
        client.send("GET a");
        await().until(() -> cluster.submitted() > 1);
        cluster.outcome(null);
        assertThat(client.read()).isEqualTo("(nil)");
    }

    @Test
    void aSlowReadGetsMoreTimeWhileItsLeaderIsAlive() throws IOException {
        for (int group = 1; group <= 4; group++) {
            cluster.leader(new GroupId(group), FakeCluster.OTHER);
        }
        client.call("GET a");
        assertThat(cluster.lastReadDeadline()).isEqualTo(Duration.ofSeconds(5));

        cluster.outcome(
                new Outcome.Rejected(Outcome.Code.TIMEOUT, Outcome.Retry.NOW, null, "late"));
        client.send("GET a");
        await().until(() -> cluster.lastReadDeadline().equals(Duration.ofSeconds(65)));
        cluster.outcome(null);
        assertThat(client.read()).isEqualTo("(nil)");
    }

    @Test
    void infoRepeatsItsCountsIfNoGroupReplies() throws IOException {
        client.call("SET a 1");
        assertThat(client.call("INFO keyspace")).contains("db0:keys=1");
        cluster.hold();
        assertThat(client.call("INFO keyspace")).contains("db0:keys=1");
    }

    @Test
    void clientIsNeverRedirected() throws IOException {
        cluster.outcome(
                new Outcome.Rejected(Code.NOT_LEADER, Retry.LATER, FakeCluster.OTHER, "why"));
        client.send("SET a 1");
        await().until(() -> cluster.submitted() > 1);
        cluster.outcome(null);
        assertThat(client.read()).isEqualTo("+OK");
    }

    @Test
    void serverPresentsItselfAsStandalone() throws IOException {
        assertThat(client.call("HELLO")).contains("mode, standalone", "role, master");
        assertThat(client.call("INFO"))
                .contains("redis_mode:standalone", "cluster_enabled:0", "role:master");
        assertThat(client.call("CONFIG GET cluster-enabled")).isEqualTo("[cluster-enabled, no]");
        assertThat(client.call("SELECT 16")).isEqualTo("-ERR DB index is out of range");
        for (String command : new String[] {"CLUSTER SLOTS", "READONLY", "READWRITE", "ASKING"}) {
            assertThat(client.call(command))
                    .isEqualTo("-ERR This instance has cluster support disabled");
        }
    }

    @Test
    void keysMayBeInSeveralSlots() throws IOException {
        assertThat(client.call("MSET a 1 b 2 c 3 a 4")).isEqualTo("+OK");
        assertThat(client.call("MGET c x a b a")).isEqualTo("[3, (nil), 4, 2, 4]");
        assertThat(client.call("EXISTS a b b x")).isEqualTo(":3");
        assertThat(client.call("TOUCH a b x")).isEqualTo(":2");
        assertThat(client.call("DEL a x c")).isEqualTo(":2");
        assertThat(client.call("UNLINK a b")).isEqualTo(":1");
        assertThat(client.call("MSET a 1 b"))
                .isEqualTo("-ERR wrong number of arguments for 'mset' command");
        assertThat(client.call("MSETNX a 1 b 2")).isEqualTo(":1");
        client.call("RPUSH l x");
        assertThat(
                        client.call("RENAME l m")
                                + client.call("COPY m n")
                                + client.call("RENAMENX m n")
                                + client.call("LPOP n"))
                .isEqualTo("+OK:1:0x");
    }

    @Test
    void commandsOnSeveralSlotsKeepTheOrderOfThePipeline() throws IOException {
        StringBuilder pipeline = new StringBuilder();
        for (int i = 0; i < 100; i++) {
            pipeline.append(Client.encode("SET", "a", "" + i))
                    .append(Client.encode("MSET", "b", "" + i, "c", "" + i))
                    .append(Client.encode("MGET", "a", "b", "c"))
                    .append(Client.encode("DEL", "a", "b"));
        }
        client.raw(pipeline.toString());
        for (int i = 0; i < 100; i++) {
            assertThat(client.read()).isEqualTo("+OK");
            assertThat(client.read()).isEqualTo("+OK");
            assertThat(client.read()).isEqualTo("[%d, %d, %d]".formatted(i, i, i));
            assertThat(client.read()).isEqualTo(":2");
        }
    }

    @Test
    void valuesTogetherAboveTheLimitAreRefused() throws IOException {
        StringBuilder keys = new StringBuilder("MGET");
        for (int i = 0; i < 20; i++) {
            assertThat(client.call("SET k" + i + " " + "x".repeat(1_000_000))).isEqualTo("+OK");
            keys.append((" k" + i).repeat(2));
        }
        assertThat(client.call(keys.toString())).startsWith("-ERR reply exceeds");
        assertThat(client.call("MGET k1 k2")).hasSize(2_000_004);
        await().until(() -> server.counters().heldBytes() == 0);
    }
}
