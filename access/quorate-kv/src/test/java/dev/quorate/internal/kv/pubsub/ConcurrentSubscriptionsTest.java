package dev.quorate.internal.kv.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A client subscribes while its node is still starting to follow the groups.
class ConcurrentSubscriptionsTest {
    private static final String EVENTS = "__keyevent@0__:set";

    @RegisterExtension
    private final RunningServer running = new RunningServer(ListenerRole.CLUSTER);

    private final FakeCluster cluster = running.cluster();
    private final Client writer = running.connect();
    private final PubSub pubSub = new PubSub(cluster);

    /// Until this is completed, the node gets no messages or events.
    private final CompletableFuture<Void> changes = cluster.delayReplies(Watch.Replica.ANY.level());

    private final class Receiver {
        private final Subscriber client = new Subscriber(/* hasAllKeys= */ true);
        private final BlockingQueue<Reply> contents = new LinkedBlockingQueue<>();

        Receiver() {
            client.onMessage(() -> {
                List<Reply> message = client.poll();
                if (message != null && message.getLast() instanceof Reply.Bulk content) {
                    contents.add(content);
                }
            });
        }

        CompletableFuture<Void> subscribe(Topic topic, String name) {
            return pubSub.subscribe(client, topic, List.of(Bytes.utf8(name)));
        }

        @Nullable Reply next() throws InterruptedException {
            return contents.poll(1, TimeUnit.MINUTES);
        }
    }

    @AfterEach
    void stopFollowing() {
        pubSub.lost();
    }

    @ParameterizedTest
    @CsvSource({
        "true,  CHANNEL,       a,                  PUBLISH a %s",
        "false, CHANNEL,       a,                  PUBLISH a %s",
        "true,  PATTERN,       a*,                 PUBLISH a %s",
        "true,  SHARD_CHANNEL, a,                  SPUBLISH a %s",
        "true,  CHANNEL,       __keyevent@0__:set, SET %s 1",
        "false, CHANNEL,       __keyevent@0__:set, SET %s 1",
    })
    void theSecondSubscriberGetsNothingThatWasWrittenBeforeItsCall(
            boolean hasLeader, Topic topic, String name, String write) throws Exception {
        enableEvents().join();
        cluster.failsLinearizableReads = !hasLeader;
        // so that the first subscriber leaves out nothing by its time
        cluster.setClock(Duration.ofHours(-1));
        CompletableFuture<Void> positions =
                cluster.delayReplies(hasLeader ? ReadLevel.LINEARIZABLE : ReadLevel.LOCAL);
        Receiver first = new Receiver();
        Receiver second = new Receiver();

        CompletableFuture<Void> firstConfirmed = first.subscribe(topic, name);
        executeReads();
        writer.call(write.formatted("{k}earlier"));
        CompletableFuture<Void> secondConfirmed = second.subscribe(topic, name);
        positions.complete(null);
        CompletableFuture.allOf(firstConfirmed, secondConfirmed).join();
        writer.call(write.formatted("{k}later"));
        changes.complete(null);

        assertThat(first.next()).isEqualTo(bulk("{k}earlier"));
        assertThat(second.next()).isEqualTo(bulk("{k}later"));
    }

    @Test
    void withoutAPositionTheSecondSubscriberLeavesOutMessagesByTheirTime() throws Exception {
        cluster.failsLinearizableReads = true;
        cluster.setClock(Duration.ofHours(-1));
        CompletableFuture<Void> positions = cluster.delayReplies(ReadLevel.LOCAL);
        Receiver first = new Receiver();
        Receiver second = new Receiver();

        // the earlier message is after the first subscriber's time, and before the second one's
        CompletableFuture<Void> firstConfirmed =
                first.subscribe(Topic.CHANNEL, "a")
                        .thenRun(() -> cluster.setClock(Duration.ofHours(1)));
        executeReads();
        writer.call("PUBLISH a earlier");
        CompletableFuture<Void> secondConfirmed = second.subscribe(Topic.CHANNEL, "a");
        cluster.failsLocalReads = true;
        positions.complete(null);
        CompletableFuture.allOf(firstConfirmed, secondConfirmed).join();
        cluster.failsLocalReads = false;
        cluster.tickAfter(Duration.ofHours(2));
        writer.call("PUBLISH a later");
        changes.complete(null);

        assertThat(first.next()).isEqualTo(bulk("earlier"));
        assertThat(second.next()).isEqualTo(bulk("later"));
    }

    @Test
    void aSubscriberGetsNoEarlierEventsWhileEventsAreBeingEnabled() throws Exception {
        Receiver first = new Receiver();
        Receiver second = new Receiver();
        first.subscribe(Topic.CHANNEL, EVENTS).join();

        CompletableFuture<Void> positions = cluster.delayReplies(ReadLevel.LINEARIZABLE);
        CompletableFuture<Void> enabled = enableEvents();
        executeReads();
        writer.call("SET {k}earlier 1");
        CompletableFuture<Void> confirmed = second.subscribe(Topic.CHANNEL, EVENTS);
        positions.complete(null);
        CompletableFuture.allOf(enabled, confirmed).join();
        writer.call("SET {k}later 1");
        changes.complete(null);

        assertThat(first.next()).isEqualTo(bulk("{k}earlier"));
        assertThat(second.next()).isEqualTo(bulk("{k}later"));
    }

    @Test
    void anOlderSubscriptionOfTheSameClientLosesNothing() throws Exception {
        Receiver receiver = new Receiver();
        receiver.subscribe(Topic.CHANNEL, "a").join();
        writer.call("PUBLISH a first");

        CompletableFuture<Void> positions = cluster.delayReplies(ReadLevel.LINEARIZABLE);
        CompletableFuture<Void> enabled = enableEvents();
        CompletableFuture<Void> confirmed = receiver.subscribe(Topic.CHANNEL, EVENTS);
        positions.complete(null);
        CompletableFuture.allOf(enabled, confirmed).join();
        writer.call("PUBLISH a second");
        changes.complete(null);

        assertThat(receiver.next()).isEqualTo(bulk("first"));
    }

    private CompletableFuture<Void> enableEvents() throws RefusedException {
        return pubSub.changeEvents(KeyspaceEvents.parse("EA"));
    }

    /// Waits for the local read of each group's position, and for the linearizable one after it.
    private void executeReads() {
        cluster.tickAfter(Duration.ZERO);
        cluster.tickAfter(Duration.ZERO);
    }

    private static Reply bulk(String text) {
        return new Reply.Bulk(Bytes.utf8(text));
    }
}
