package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Routing, order, limits and errors of the Redis listener.
///
/// Rule R21: clients retry after `MOVED`, `TRYAGAIN` and `CLUSTERDOWN`, so the command must have
/// had no effect.
class CommandDispatcherTest {
    private static final int SLOT_OF_A = KeySlot.of("a".getBytes(StandardCharsets.US_ASCII));

    @RegisterExtension
    private final RunningServer running = new RunningServer(ListenerRole.CLUSTER);

    private final FakeCluster cluster = running.cluster();
    private final KvServer server = running.server();
    private final Client client = running.connect();

    @Test
    void slotOfAnotherLeaderIsAnsweredWithMoved() throws IOException {
        cluster.leader(FakeCluster.groupOf(SLOT_OF_A), FakeCluster.OTHER);

        assertThat(client.call("SET a 1")).isEqualTo("-MOVED " + SLOT_OF_A + " 127.0.0.1:7002");
        assertThat(client.call("GET a")).isEqualTo("-MOVED " + SLOT_OF_A + " 127.0.0.1:7002");
        assertThat(cluster.submitted()).isZero();
        assertThat(server.counters().moved()).isEqualTo(2);

        // after READONLY, a replica answers
        assertThat(client.call("READONLY")).isEqualTo("+OK");
        assertThat(client.call("GET a")).isEqualTo("(nil)");
        assertThat(cluster.lastReach()).isEqualTo(Reach.NEAREST);
        assertThat(cluster.lastLevel()).isEqualTo(new ReadLevel.Bounded(10_000_000));
        assertThat(client.call("SET a 1")).startsWith("-MOVED ");
        assertThat(client.call("READWRITE")).isEqualTo("+OK");
        assertThat(client.call("GET a")).startsWith("-MOVED ");
    }

    @Test
    void aLeaderThatAnnouncesThisNodesAddressGetsCommandsByForwarding() throws IOException {
        cluster.leader(FakeCluster.groupOf(SLOT_OF_A), FakeCluster.OTHER);
        cluster.otherClient(cluster.view().node(cluster.view().self()).client());

        assertThat(client.call("SET a 1")).isEqualTo("+OK");
        assertThat(cluster.lastReach()).isEqualTo(Reach.FORWARD);
        assertThat(client.call("GET a")).isEqualTo("1");
    }

    @Test
    void readsTrustTheLeaseOfTheLeaderOnlyIfThatIsSet() throws IOException {
        assertThat(client.call("GET a")).isEqualTo("(nil)");
        assertThat(cluster.lastLevel()).isEqualTo(ReadLevel.LINEARIZABLE);

        KvServer trusting =
                running.start(ListenerOptions.at("127.0.0.1", 0).withReads(ReadLevel.LEASE));
        assertThat(running.connect(trusting).call("GET a")).isEqualTo("(nil)");
        assertThat(cluster.lastLevel()).isEqualTo(ReadLevel.LEASE);
    }

    @Test
    @Tag("full")
    void readsOfADisconnectedClientAreCancelledButNotItsWrites() throws IOException {
        // given requests that do not time out while the server drains the connection
        ListenerOptions options = ListenerOptions.at("127.0.0.1", 0);
        Client leaving =
                running.connect(
                        running.start(options.withTimes(options.idle(), Duration.ofHours(1))));
        cluster.hold();
        leaving.send("GET a");
        leaving.send("SET b 1");
        leaving.send("GET c");
        await().until(() -> cluster.submitted() == 3);

        // when
        leaving.close();

        // then
        await().atMost(Duration.ofMinutes(1)).until(() -> cluster.cancelled() == 2);
        cluster.releaseReversed();
        assertThat(client.call("GET b")).isEqualTo("1");
        assertThat(cluster.cancelled()).isEqualTo(2);
    }

    @Test
    void clientsAreRedirectedToTheAnnouncedAddress() throws IOException {
        // given a node that announces another address, and one with a wildcard address
        cluster.otherClient("0.0.0.0:7002");
        cluster.leader(FakeCluster.groupOf(SLOT_OF_A), FakeCluster.OTHER);
        ListenerOptions options =
                ListenerOptions.at("127.0.0.1", 0).withAnnounced("redis1.test:17001");
        try (KvServer announcing = KvServer.start(cluster, options);
                Client caller = new Client(announcing.address())) {
            for (String form : new String[] {"SLOTS", "SHARDS", "NODES"}) {
                assertThat(caller.call("CLUSTER " + form))
                        .contains("redis1.test")
                        .contains("17001")
                        .doesNotContain("0.0.0.0");
            }
            // then requests for the node with the wildcard address are forwarded
            assertThat(caller.call("SET a 1")).isEqualTo("+OK");
            assertThat(cluster.lastReach()).isEqualTo(Reach.FORWARD);
        }
    }

    @Test
    void requestIsForwardedToALeaderWithoutClientAddress() throws IOException {
        cluster.otherClient("");
        cluster.leader(FakeCluster.groupOf(SLOT_OF_A), FakeCluster.OTHER);

        assertThat(client.call("SET a 1")).isEqualTo("+OK");
        assertThat(cluster.lastReach()).isEqualTo(Reach.FORWARD);
    }

    @Test
    void slotsOfAGroupWithoutALeaderKeepTheirOwner() throws IOException {
        // given slots with another leader
        cluster.leader(FakeCluster.groupOf(SLOT_OF_A), FakeCluster.OTHER);
        String first = "[:" + SLOT_OF_A / 16 * 16 + ",";
        String before = client.call("CLUSTER SLOTS");
        String nodes = client.call("CLUSTER NODES");
        assertThat(before).contains(first);

        // when the leader fails
        cluster.leader(FakeCluster.groupOf(SLOT_OF_A), null);

        // then clients still see the last leader as their owner
        assertThat(client.call("CLUSTER SLOTS")).isEqualTo(before);
        assertThat(client.call("CLUSTER NODES")).isEqualTo(nodes);
    }

    @Test
    void requestsAreSubmittedWithoutAKnownLeader() throws IOException {
        cluster.leader(FakeCluster.groupOf(SLOT_OF_A), null);

        assertThat(client.call("SET a 1")).isEqualTo("+OK");
        assertThat(cluster.lastReach()).isEqualTo(Reach.REDIRECT);
        assertThat(client.call("CLUSTER INFO"))
                .contains("cluster_state:fail")
                .contains("cluster_slots_assigned:16384")
                .contains("cluster_slots_ok:12288");
    }

    @Test
    void outcomesAreTranslatedToRedisErrors() throws IOException {
        Object[][] cases = {
            {rejected(Code.NOT_LEADER, true), "-MOVED " + SLOT_OF_A + " 127.0.0.1:7002", null},
            {rejected(Code.NOT_LEADER, false), "-CLUSTERDOWN Hash slot not served", null},
            {rejected(Code.NO_LEADER, false), "-CLUSTERDOWN Hash slot not served", null},
            {rejected(Code.TIMEOUT, false), "-TRYAGAIN why", null},
            {new Outcome.Rejected(Code.TIMEOUT, Retry.NOW, null, "why"), "-TRYAGAIN why", null},
            {rejected(Code.STOPPING, false), "-CLUSTERDOWN Hash slot not served", null},
            {rejected(Code.NO_SUCH_GROUP, false), "-CLUSTERDOWN Hash slot not served", null},
            {rejected(Code.OVERLOADED, false), "-TRYAGAIN why", null},
            {rejected(Code.INVALID, false), "-ERR why", null},
            {
                new Outcome.Unknown("cut off"),
                "-UNKNOWN the outcome of this command is not known: cut off",
                "-TRYAGAIN the read was not answered: cut off"
            },
        };
        try (KvServer immediate = KvServer.start(cluster, at().withRetryTime(Duration.ZERO));
                Client caller = new Client(immediate.address())) {
            for (Object[] test : cases) {
                cluster.outcome((Outcome) test[0]);
                assertThat(caller.call("INCR a")).isEqualTo(test[1]);
                assertThat(caller.call("GET a")).isEqualTo(test[2] == null ? test[1] : test[2]);
            }
            assertThat(immediate.counters().unknown()).isEqualTo(1);

            cluster.leader(FakeCluster.groupOf(SLOT_OF_A), null);
            cluster.outcome(new Outcome.Rejected(Code.TIMEOUT, Retry.NOW, null, "why"));
            assertThat(caller.call("GET a")).isEqualTo("-CLUSTERDOWN Hash slot not served");
        }
    }

    @Test
    void commandsAreRetriedWhileALeaderIsElected() throws IOException {
        for (Code code : List.of(Code.NO_LEADER, Code.OVERLOADED, Code.TIMEOUT)) {
            // given a group that refuses requests
            cluster.outcome(rejected(code, false));
            int before = cluster.submitted();
            client.raw(
                    Client.encode("SET", "a", "1")
                            + Client.encode("SET", "a", "2")
                            + Client.encode("GET", "a"));
            await().until(() -> cluster.submitted() > before + 4);

            // when it accepts them again
            cluster.outcome(null);

            // then the commands take effect in their order
            assertThat(client.read()).isEqualTo("+OK");
            assertThat(client.read()).isEqualTo("+OK");
            assertThat(client.read()).isEqualTo("2");
        }
    }

    @Test
    void waitingClientIsRedirectedToTheNewLeader() throws IOException {
        cluster.outcome(rejected(Code.NO_LEADER, false));
        client.send("SET a 1");
        await().until(() -> cluster.submitted() > 2);
        cluster.leader(FakeCluster.groupOf(SLOT_OF_A), FakeCluster.OTHER);
        assertThat(client.read()).isEqualTo("-MOVED " + SLOT_OF_A + " 127.0.0.1:7002");
    }

    @Test
    void retriesForALeaderEndAfterTheLimit() throws IOException {
        cluster.outcome(rejected(Code.NO_LEADER, false));
        assertThat(client.call("SET a 1")).isEqualTo("-CLUSTERDOWN Hash slot not served");
        assertThat(cluster.submitted()).isGreaterThan(2);
    }

    private static ListenerOptions at() {
        return ListenerOptions.at("127.0.0.1", 0);
    }

    private static Outcome rejected(Code code, boolean toOther) {
        return new Outcome.Rejected(code, Retry.LATER, toOther ? FakeCluster.OTHER : null, "why");
    }

    @Test
    void repliesAreInTheOrderOfTheRequests() throws IOException {
        // given delayed requests for different slots
        cluster.hold();
        for (String key : new String[] {"a", "b", "c", "d"}) {
            client.send("SET " + key + " " + key);
        }
        client.send("PING");
        await().until(() -> cluster.submitted() == 4);

        // when they are executed in reverse order
        cluster.releaseReversed();

        // then
        for (int i = 0; i < 4; i++) {
            assertThat(client.read()).isEqualTo("+OK");
        }
        assertThat(client.read()).isEqualTo("+PONG");
    }

    @Test
    void pipelinedReadReturnsTheWriteBeforeIt() throws IOException {
        // given a write, a read and a write of the same key
        cluster.hold();
        client.send("SET a 1");
        client.send("GET a");
        client.send("SET a 2");
        client.send("SET b 1");
        // then only the first one and the write to another slot are submitted
        await().until(() -> cluster.submitted() == 2);

        // when
        cluster.releaseReversed();

        // then
        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.read()).isEqualTo("1");
        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.call("GET a")).isEqualTo("2");
    }

    @Test
    void dbsizeIncludesEarlierWritesOfThePipeline() throws IOException {
        StringBuilder pipeline = new StringBuilder();
        for (int i = 0; i < 50; i++) {
            pipeline.append(Client.encode("SET", "k" + i, "v"));
        }
        client.raw(pipeline + Client.encode("DBSIZE") + Client.encode("SET", "late", "v"));
        for (int i = 0; i < 50; i++) {
            assertThat(client.read()).isEqualTo("+OK");
        }
        assertThat(client.read()).isEqualTo(":50");
        assertThat(client.read()).isEqualTo("+OK");
    }

    @Test
    void pipelineAboveTheLimitWaitsInTheSocket() throws IOException {
        // given a limit of 4 outstanding requests
        try (KvServer narrow =
                        KvServer.start(
                                cluster, ListenerOptions.at("127.0.0.1", 0).withInFlightMax(4));
                Client fast = new Client(narrow.address())) {
            cluster.hold();
            StringBuilder pipeline = new StringBuilder();
            for (int i = 0; i < 500; i++) {
                pipeline.append(Client.encode("INCR", "n"));
            }
            fast.raw(pipeline.toString());
            await().until(() -> cluster.submitted() == 1);
            assertThat(narrow.counters().commands()).isEqualTo(4);

            // when
            cluster.releaseReversed();

            // then
            Set<String> replies = new HashSet<>();
            for (int i = 1; i <= 500; i++) {
                replies.add(fast.read());
            }
            assertThat(replies).hasSize(500).contains(":1", ":500");
        }
    }

    @Test
    void noRequestsAreReadFromAClientThatDoesNotReadReplies() throws IOException {
        // given one event loop, and a large value
        try (KvServer narrow =
                        KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0).withThreads(1));
                Client slow = new Client(narrow.address());
                Client other = new Client(narrow.address())) {
            slow.call("SET a " + "x".repeat(500_000));
            slow.call("GET a");

            // when one client sends many requests without reading, while another one is served
            int requests = 200;
            slow.raw(Client.encode("GET", "a").repeat(requests));
            for (int i = 0; i < 50; i++) {
                assertThat(other.call("SET b 1")).isEqualTo("+OK");
            }

            // then most requests are still in the socket, and all are answered later
            assertThat(narrow.counters().reads()).isLessThan(requests);
            for (int i = 0; i < requests; i++) {
                assertThat(slow.read()).hasSize(500_000);
            }
        }
    }

    @Test
    void replyAboveTheLimitIsRefused() throws IOException {
        client.call("SET a " + "x".repeat(1_000_000));
        assertThat(client.call("MGET" + " a".repeat(34)))
                .isEqualTo("-ERR reply exceeds 33554432 bytes");
        assertThat(client.call("PING")).isEqualTo("+PONG");
    }

    @Test
    void connectionsAboveTheLimitAreRefused() throws IOException {
        try (KvServer small =
                KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0).withConnectionsMax(1))) {
            try (Client first = new Client(small.address())) {
                assertThat(first.call("PING")).isEqualTo("+PONG");
                try (Client second = new Client(small.address())) {
                    assertThat(second.read()).isEqualTo("-ERR max number of clients reached");
                    assertThat(second.ended()).isTrue();
                }
                assertThat(first.call("PING")).isEqualTo("+PONG");
            }
            await().until(() -> small.counters().connections() == 0);
            try (Client third = new Client(small.address())) {
                assertThat(third.call("PING")).isEqualTo("+PONG");
            }
            assertThat(small.counters().connectionsRefused()).isEqualTo(1);
        }
    }

    @Test
    void idleConnectionIsClosed() throws IOException {
        try (KvServer server =
                        KvServer.start(
                                cluster,
                                ListenerOptions.at("127.0.0.1", 0)
                                        .withTimes(Duration.ofMillis(50), Duration.ofSeconds(5)));
                Client silent = new Client(server.address())) {
            assertThat(silent.ended()).isTrue();
        }
    }

    @Test
    void protocolErrorIsAnsweredInOrderAndEndsTheConnection() throws IOException {
        client.raw(Client.encode("SET", "a", "1") + "*1\r\n:5\r\n" + Client.encode("PING"));
        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.read()).isEqualTo("-ERR Protocol error: expected '$', got ':'");
        assertThat(client.ended()).isTrue();
    }

    @Test
    void argumentAboveTheLimitIsRefusedAtOnce() throws IOException {
        client.raw("*2\r\n$3\r\nGET\r\n$536870913\r\n");
        assertThat(client.read()).isEqualTo("-ERR Protocol error: invalid bulk length");
        assertThat(client.ended()).isTrue();
    }

    @Test
    void randomBytesDoNotAffectOtherClients() throws IOException {
        for (long seed = 1; seed <= 200; seed++) {
            Random random = new Random(seed);
            byte[] bytes =
                    (Client.encode("SET", "a", "1") + Client.encode("GET", "a") + "PING\r\n")
                            .getBytes(StandardCharsets.ISO_8859_1);
            for (int i = random.nextInt(8); i >= 0; i--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            try (Client other = new Client(server.address())) {
                other.raw(new String(bytes, StandardCharsets.ISO_8859_1));
            }
            assertThat(client.call("PING")).as("seed %s", seed).isEqualTo("+PONG");
        }
    }

    @Test
    void httpRequestIsNotExecuted() throws IOException {
        client.raw("POST / HTTP/1.1\r\nHost: x\r\n\r\nSET a 1\r\n");
        assertThat(client.read()).isEqualTo("-ERR this is not an HTTP server");
        assertThat(client.ended()).isTrue();
        assertThat(cluster.submitted()).isZero();
    }

    @Test
    void addressInUseIsReported() {
        int port = server.address().getPort();
        assertThatThrownBy(() -> KvServer.start(cluster, ListenerOptions.at("127.0.0.1", port)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("127.0.0.1:" + port);
    }

    @Test
    void closeDisconnectsClients() throws IOException {
        client.call("PING");
        server.close();
        assertThat(client.ended()).isTrue();
    }

    @Test
    void commandsAfterQuitAreIgnored() throws IOException {
        client.raw(Client.encode("INCR", "n") + Client.encode("QUIT") + Client.encode("INCR", "n"));
        assertThat(client.read()).isEqualTo(":1");
        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.ended()).isTrue();
        assertThat(cluster.submitted()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"INCR n, :50", "RPUSH l x, :50", "PUBLISH c m, :0"})
    void pipelinedWritesToOneSlotShareEntries(String command, String last) throws IOException {
        cluster.hold();
        client.raw(Client.encode(command.split(" ", -1)).repeat(50));
        await().until(() -> cluster.submitted() == 1);
        cluster.releaseReversed();
        for (int i = 1; i < 50; i++) {
            assertThat(client.read()).startsWith(":");
        }
        assertThat(client.read()).isEqualTo(last);
        assertThat(cluster.submitted()).isLessThan(10);
    }

    @Test
    void aScriptThatRepliesLikeARefusalRunsOnce() throws IOException {
        client.raw(
                Client.encode(
                        "EVAL",
                        "redis.call('incr', KEYS[1]) return redis.error_reply('TRYAGAIN later')",
                        "1",
                        "n"));
        assertThat(client.read()).isEqualTo("-TRYAGAIN later");
        assertThat(client.call("INCR n")).isEqualTo(":2");
    }
}
