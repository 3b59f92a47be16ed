package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server without spare memory reserves room for the replies that it expects.
class ReplyRoomTest {
    private static final String VALUE = "v".repeat(10_000);

    @RegisterExtension private final RunningServer running = new RunningServer(ListenerRole.PLAIN);
    private final FakeCluster cluster = running.cluster();

    private KvServer start() throws IOException {
        return running.start(
                ListenerOptions.of(new ListenerOptions.Listener(ListenerRole.PLAIN, "127.0.0.1", 0))
                        .withClientBytesMax(1 << 20)
                        .withStall(Duration.ofMinutes(1)));
    }

    @Test
    void readsOfASmallHashReserveLittle() throws IOException {
        KvServer server = start();
        cluster.hold();
        running.connect(server).raw(Client.encode("HGETALL", "h").repeat(10));

        await().until(() -> server.counters().commands() == 10);
        assertThat(server.counters().heldBytes()).isLessThan(50_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LINDEX q 0",
                "LPOP q",
                "LMOVE q other LEFT LEFT",
                "EVAL return(redis.call('lpop','q')) 1 q"
            })
    void aLargerReplyRunsAgainWithRoomForIt(String command) throws IOException {
        Client client = running.connect(start());
        client.call("RPUSH q " + VALUE + " " + VALUE + " last");
        int before = cluster.submitted();

        assertThat(client.call(command)).isEqualTo(VALUE);
        assertThat(cluster.submitted() - before).isEqualTo(2);
        assertThat(client.call(command)).isEqualTo(VALUE);
        assertThat(cluster.submitted() - before).as("the size is expected now").isEqualTo(3);
    }

    @Test
    void onePipelineLeavesMostOfTheMemoryToOthers() throws IOException {
        KvServer server = start();
        Client greedy = running.connect(server);
        greedy.call("SET a " + VALUE.repeat(4));
        greedy.call("GET a");
        cluster.hold();

        greedy.raw(Client.encode("GET", "a").repeat(200));

        await().until(() -> server.counters().heldBytes() >= 1 << 18);
        assertThat(running.connect(server).call("PING")).isEqualTo("+PONG");
        assertThat(server.counters().heldBytes()).isLessThan(1 << 19);
    }

    @Test
    void aTransactionStopsFetchingFarAboveItsRoom() throws IOException {
        running.connect()
                .call(
                        "SADD a"
                                + IntStream.range(0, 300)
                                        .mapToObj(i -> " " + i + VALUE)
                                        .collect(Collectors.joining()));

        assertThat(running.connect(start()).call("SUNION a b").length()).isGreaterThan(3_000_000);
        assertThat(cluster.takeRuns().getFirst().readBytes).isLessThan(1_000_000);
    }
}
