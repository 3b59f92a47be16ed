package dev.quorate.internal.kv.pubsub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PubSubTest {
    /// Nearly the most by which the clocks of two nodes may differ.
    private static final Duration SKEW = Duration.ofMillis(480);

    @RegisterExtension
    private final RunningServer running = new RunningServer(ListenerRole.CLUSTER);

    private final FakeCluster cluster = running.cluster();
    private final KvServer server = running.server();
    private final Client subscriber = running.connect();
    private final Client publisher =
            running.connect(running.start(ListenerOptions.at("127.0.0.1", 0)));

    @Test
    void messagesReachSubscribersOfAllNodesInOrder() throws Exception {
        publisher.call("PUBLISH a early");
        assertThat(subscriber.call("SUBSCRIBE a b")).isEqualTo("[subscribe, a, :1]");
        assertThat(subscriber.read()).isEqualTo("[subscribe, b, :2]");

        for (int i = 0; i < 100; i++) {
            publisher.call("PUBLISH a " + i);
        }
        publisher.call("PUBLISH c other");
        publisher.call("PUBLISH b last");

        List<String> received = new ArrayList<>();
        for (int i = 0; i <= 100; i++) {
            received.add(subscriber.read());
        }
        // channels are in different groups, so that only the order within each is certain
        assertThat(received.remove("[message, b, last]")).isTrue();
        assertThat(received)
                .isEqualTo(
                        IntStream.range(0, 100).mapToObj(i -> "[message, a, " + i + "]").toList());
        assertThat(subscriber.call("UNSUBSCRIBE a")).isEqualTo("[unsubscribe, a, :1]");
        assertThat(subscriber.call("UNSUBSCRIBE")).isEqualTo("[unsubscribe, b, :0]");
        assertThat(subscriber.call("UNSUBSCRIBE")).isEqualTo("[unsubscribe, (nil), :0]");
        assertThat(subscriber.call("GET a")).isEqualTo("(nil)");
    }

    @Test
    void aSubscriberWithoutALeaderGetsNoEarlierMessage() throws Exception {
        subscribeWithoutALeader();

        // the log's time is in the past, as on a replica that catches up
        publisher.call("PUBLISH a earlier");
        cluster.tickAfter(Duration.ofDays(36_500));
        publisher.call("PUBLISH a later");

        assertThat(subscriber.read()).isEqualTo("[message, a, later]");
    }

    @Test
    void aSubscriberWithoutALeaderToleratesTheAllowedSkewInBothDirections() throws Exception {
        cluster.setClock(SKEW.negated());
        subscribeWithoutALeader();

        publisher.call("PUBLISH a earlier");
        cluster.tickUntil(SKEW);
        publisher.call("PUBLISH a later");

        assertThat(subscriber.read()).isEqualTo("[message, a, later]");
    }

    @Test
    void aSubscriberWithoutALeaderGetsMessagesAfterItsClockIsCorrected() throws Exception {
        cluster.setClock(Duration.ofHours(1));
        subscribeWithoutALeader();
        cluster.setClock(Duration.ZERO);

        publisher.call("PUBLISH a later");

        assertThat(subscriber.read()).isEqualTo("[message, a, later]");
    }

    @Test
    void aSubscriberWithoutALeaderOrAReplicaGetsTheFirstLaterMessage() throws Exception {
        publisher.call("PUBLISH a earlier");
        cluster.setClock(Duration.ZERO);
        cluster.failsLocalReads = true;
        cluster.failsLinearizableReads = true;
        subscriber.call("SUBSCRIBE a");

        // as by a leader that this node does not reach yet
        cluster.tickUntil(Duration.ZERO);
        publisher.call("PUBLISH a later");
        cluster.failsLinearizableReads = false;
        publisher.call("PUBLISH a last");

        assertThat(subscriber.read()).isEqualTo("[message, a, later]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSubscriberThatBeganWithoutAReplicaIsDisconnectedAtAGap(boolean hasReceived)
            throws Exception {
        cluster.setClock(Duration.ZERO);
        cluster.failsAllReads = true;
        subscriber.call("SUBSCRIBE a");
        cluster.tickUntil(Duration.ZERO);
        if (hasReceived) {
            cluster.failsAllReads = false;
            publisher.call("PUBLISH a first");
            assertThat(subscriber.read()).isEqualTo("[message, a, first]");
            cluster.failsAllReads = true;
            // answers a query that was waiting
            publisher.call("PUBLISH a second");
        }

        publisher.call("PUBLISH a dropped");
        cluster.reopen();
        cluster.failsAllReads = false;
        publisher.call("PUBLISH a last");

        assertThatThrownBy(() -> readUntil("[message, a, last]")).isInstanceOf(EOFException.class);
    }

    private void readUntil(String wanted) throws IOException {
        String message;
        do {
            message = subscriber.read();
        } while (!message.equals(wanted));
    }

    private void subscribeWithoutALeader() throws Exception {
        cluster.failsLinearizableReads = true;
        subscriber.call("SUBSCRIBE a");
        cluster.failsLinearizableReads = false;
    }

    @Test
    void patternsAndShardChannels() throws Exception {
        assertThat(subscriber.call("PSUBSCRIBE n*")).isEqualTo("[psubscribe, n*, :1]");
        assertThat(subscriber.call("SSUBSCRIBE news")).isEqualTo("[ssubscribe, news, :1]");

        publisher.call("PUBLISH news 1");
        assertThat(subscriber.read()).isEqualTo("[pmessage, n*, news, 1]");
        publisher.call("SPUBLISH news 2");
        assertThat(subscriber.read()).isEqualTo("[smessage, news, 2]");
    }

    @Test
    void clientsOfTheOldProtocolCanOnlySubscribe() throws Exception {
        subscriber.call("SUBSCRIBE a");
        assertThat(subscriber.call("GET a")).startsWith("-ERR Can't execute 'get': only");
        assertThat(subscriber.call("PING")).isEqualTo("[pong, ]");
        assertThat(subscriber.call("RESET")).isEqualTo("+RESET");
        assertThat(subscriber.call("GET a")).isEqualTo("(nil)");

        subscriber.call("HELLO 3");
        assertThat(subscriber.call("SUBSCRIBE a")).isEqualTo(">[subscribe, a, :1]");
        assertThat(subscriber.call("GET a")).isEqualTo("(null)");
        publisher.call("PUBLISH a 1");
        assertThat(subscriber.read()).isEqualTo(">[message, a, 1]");
    }

    @Test
    void publishersLearnHowManyReceiveAMessage() throws Exception {
        subscriber.call("SUBSCRIBE a");
        try (Client sameNode = new Client(server.address())) {
            assertThat(sameNode.call("PUBLISH a 1")).isEqualTo(":1");
            assertThat(sameNode.call("PUBLISH b 1")).isEqualTo(":0");
            assertThat(sameNode.call("PUBSUB CHANNELS")).isEqualTo("[a]");
            assertThat(sameNode.call("PUBSUB CHANNELS x*")).isEqualTo("[]");
            assertThat(sameNode.call("PUBSUB NUMSUB a b")).isEqualTo("[a, :1, b, :0]");
            assertThat(sameNode.call("PUBSUB NUMPAT")).isEqualTo(":0");
        }
    }

    @Test
    void subscribersAreNeverIdle() throws Exception {
        ListenerOptions options =
                ListenerOptions.at("127.0.0.1", 0)
                        .withTimes(Duration.ofMillis(100), Duration.ofSeconds(20));
        try (KvServer strict = KvServer.start(cluster, options);
                Client waiting = new Client(strict.address());
                Client idle = new Client(strict.address())) {
            waiting.call("SUBSCRIBE a");
            assertThat(idle.call("PING")).isEqualTo("+PONG");
            assertThat(idle.ended()).isTrue();
            publisher.call("PUBLISH a 1");
            assertThat(waiting.read()).isEqualTo("[message, a, 1]");
        }
    }

    @Test
    void scriptsPublish() throws Exception {
        subscriber.call("SUBSCRIBE done");
        publisher.callWith(
                "EVAL", "return redis.call('publish', 'done', KEYS[1])", "1", "{other slot}");
        assertThat(subscriber.read()).isEqualTo("[message, done, {other slot}]");
    }

    @Test
    void transactionsPublish() throws Exception {
        subscriber.call("SUBSCRIBE done");
        publisher.call("MULTI");
        assertThat(publisher.call("PUBLISH done 1")).isEqualTo("+QUEUED");
        assertThat(publisher.call("SET keyOfAnotherSlot 1")).isEqualTo("+QUEUED");
        assertThat(publisher.call("EXEC")).isEqualTo("[:0, +OK]");
        assertThat(subscriber.read()).isEqualTo("[message, done, 1]");

        publisher.call("WATCH keyOfAnotherSlot");
        publisher.call("MULTI");
        publisher.call("PUBLISH done 2");
        assertThat(publisher.call("EXEC")).isEqualTo("[:0]");
        assertThat(subscriber.read()).isEqualTo("[message, done, 2]");
    }

    @Test
    void clientsThatSubscribeWhileMessagesAreLostAreDisconnected() {
        PubSub pubSub = new PubSub(cluster);
        Subscriber client = new Subscriber(false);
        cluster.hold();
        CompletableFuture<Void> subscribed =
                pubSub.subscribe(client, Topic.CHANNEL, List.of(Bytes.utf8("a")));
        pubSub.lost();
        cluster.releaseReversed();

        subscribed.join();
        assertThat(client.failure()).contains("too slow");
        assertThat(pubSub.names(Topic.CHANNEL)).isEmpty();
    }

    @Test
    void aSubscriberThatReadsGetsABurstOfLargeMessages() throws Exception {
        String large = "x".repeat(1_000_000);
        subscriber.call("SUBSCRIBE a");
        // more than the limit for a client that does not read, at once
        publisher.callWith(
                "EVAL", "for i = 1, 15 do redis.call('publish', 'a', ARGV[1]) end", "0", large);
        for (int i = 0; i < 15; i++) {
            assertThat(subscriber.read()).hasSize("[message, a, ]".length() + large.length());
        }
        assertThat(subscriber.call("PING")).isEqualTo("[pong, ]");
    }

    @Test
    void largeMessagesWaitForEarlierOnesAndWritersForAGroupThatANodeIsBehind() {
        Backpressure pressure = new Backpressure(cluster.scheduler());
        assertThat(pressure.admit(9 << 20)).isDone();
        CompletableFuture<Void> second = pressure.admit(1 << 20);
        assertThat(pressure.admit(100)).isDone();
        assertThat(second).isNotDone();
        pressure.delivered(9 << 20);
        assertThat(second).isDone();

        long before = cluster.scheduler().nanos();
        pressure.pause(new GroupId(1));
        long pauseNanos = pressure.pauseNanos(() -> Stream.of(new GroupId(1)));
        assertThat(pauseNanos + cluster.scheduler().nanos() - before)
                .isGreaterThanOrEqualTo(20_000_000);
        assertThat(pressure.pauseNanos(() -> Stream.of(new GroupId(2)))).isZero();
    }

    @Test
    void lostEventsConcernOnlySubscriptionsThatMayMatchThem() {
        assertThat(
                        Stream.of("*", "__keyevent@0__:*", "_?key*", "news*", "__k", "__x*")
                                .filter(name ->
                                        KeyspaceEvents.mayReach(Topic.PATTERN, Bytes.utf8(name))))
                .containsExactly("*", "__keyevent@0__:*", "_?key*");
        assertThat(KeyspaceEvents.mayReach(Topic.CHANNEL, Bytes.utf8("*"))).isFalse();
    }

    /// Each message is compared with every pattern.
    @Test
    void longChannelsAndPatternsAreRefused() throws Exception {
        String name = "a".repeat(1_025);
        for (String command :
                new String[] {
                    "PSUBSCRIBE %s",
                    "SUBSCRIBE %s",
                    "SSUBSCRIBE %s",
                    "PUBLISH %s 1",
                    "SPUBLISH %s 1",
                    "PUBSUB CHANNELS %s"
                }) {
            assertThat(publisher.call(command.formatted(name)))
                    .isEqualTo("-ERR channel or pattern exceeds 1024 bytes");
        }
        assertThat(
                        publisher.callWith(
                                "EVAL", "return redis.call('publish', ARGV[1], 1)", "0", name))
                .contains("ERR channel or pattern exceeds 1024 bytes");
    }

    @Test
    void changesOfKeysAreMessages() throws Exception {
        assertThat(subscriber.call("CONFIG SET notify-keyspace-events KEA")).isEqualTo("+OK");
        assertThat(subscriber.call("CONFIG GET notify-keyspace-events"))
                .isEqualTo("[notify-keyspace-events, AKE]");
        subscriber.call("PSUBSCRIBE __key*");
        String[][] cases = {
            {"SET a 1 EX 100", "a", "set", "expire"},
            {"INCR a", "a", "incrby"},
            {"DEL a", "a", "del"},
            {"RPUSH a 1", "a", "rpush"},
            {"LPOP a", "a", "lpop", "del"},
            {"ZADD a 1 x", "a", "zadd"},
            {"PERSIST a", "a"},
            {"ZADD a 2 y", "a", "zadd"},
            {"ZMPOP 1 a MAX", "a", "zpopmax"},
            {"DEL a", "a", "del"},
            {"RPUSH a 1 2", "a", "rpush"},
            {"LMPOP 1 a RIGHT", "a", "rpop"},
            {"DEL a", "a", "del"},
            {"XADD a 1-1 a b", "a", "xadd"},
            {"XADD a MAXLEN 1 2-1 a b", "a", "xadd", "xtrim"},
            {"XGROUP CREATE a g 0", "a", "xgroup-create"},
            {"XREADGROUP GROUP g one STREAMS a >", "a", "xgroup-createconsumer"},
            {"XREADGROUP GROUP g one STREAMS a >", "a"},
            {"XDEL a 2-1", "a", "xdel"},
            {"EXPIRE a 1", "a", "expire"},
        };
        for (String[] one : cases) {
            publisher.call(one[0]);
            for (int i = 2; i < one.length; i++) {
                assertThat(subscriber.read())
                        .as(one[0])
                        .isEqualTo("[pmessage, __key*, __keyspace@0__:a, " + one[i] + "]");
                assertThat(subscriber.read())
                        .as(one[0])
                        .isEqualTo("[pmessage, __key*, __keyevent@0__:" + one[i] + ", a]");
            }
        }
        cluster.tickAfter(Duration.ofSeconds(2));
        publisher.call("GET a");
        assertThat(subscriber.read()).isEqualTo("[pmessage, __key*, __keyspace@0__:a, expired]");
    }
}
