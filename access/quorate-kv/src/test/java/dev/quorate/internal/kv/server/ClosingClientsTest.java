package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a client has sent before it closed its connection, or one side of it, is executed.
class ClosingClientsTest {
    @RegisterExtension private final RunningServer running = new RunningServer(ListenerRole.PLAIN);
    private final Client client = running.connect();
    private final Client other = running.connect();

    /// Lets the server see the end of the input before any reply of the cluster.
    private void sendAndEnd(String commands) throws IOException {
        running.cluster().hold();
        client.raw(commands.replace(";", "\r\n"));
        client.endOutput();
        await().until(() -> running.cluster().submitted() > 0);
        running.cluster().releaseReversed();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "WATCH a",
                "DBSIZE",
                "KEYS *",
                "SCAN 0",
                "INFO",
                "FLUSHALL",
                "SCRIPT LOAD return"
            })
    void commandsBehindOneThatRunsAloneAreAnswered(String first) throws IOException {
        sendAndEnd(first + ";MSET a 1 b 2;MGET a b;");

        assertThat(client.read()).doesNotStartWith("-");
        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.read()).isEqualTo("[1, 2]");
        assertThat(client.ended()).isTrue();
    }

    @Test
    void aBlockingCommandEndsTheConnectionOnlyIfItMustWait() throws IOException {
        sendAndEnd("RPUSH l x;BLPOP l 0;BLPOP l 0;SET a 1;");

        assertThat(client.read()).isEqualTo(":1");
        assertThat(client.read()).isEqualTo("[l, x]");
        assertThat(client.ended()).isTrue();
        other.call("RPUSH l y");
        assertThat(other.call("EXISTS l")).isEqualTo(":1");
        assertThat(other.call("EXISTS a")).isEqualTo(":0");
    }

    /// The first reply causes a reset, which races with the end of the input.
    @Test
    void commandsAreExecutedAlthoughTheirRepliesCannotBeSent() throws IOException {
        for (int round = 0; round < 200; round++) {
            String key = "a" + round;
            try (Client closing = running.connect()) {
                closing.raw("DBSIZE\r\nINCR %s\r\n".formatted(key).repeat(5));
            }
            await().alias("round " + round)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> other.call("GET " + key).equals("5"));
        }
        client.close();
        await().until(() -> other.call("INFO clients").contains("connected_clients:1"));
    }
}
