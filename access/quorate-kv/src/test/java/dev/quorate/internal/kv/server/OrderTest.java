package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Pipelines on the plain port.
class OrderTest {
    private static final int COMMANDS = 200;

    @RegisterExtension final RunningServer server = new RunningServer(ListenerRole.PLAIN);

    private static void pipeline(Client client, IntFunction<String> command) throws IOException {
        client.raw(
                IntStream.range(0, COMMANDS)
                        .mapToObj(i -> Client.encode(command.apply(i).split(" ", -1)))
                        .collect(Collectors.joining()));
    }

    @Test
    void commandsOfManySlotsShareFewTransactions() throws IOException {
        Client client = server.connect();
        pipeline(client, i -> i % 2 == 0 ? "SET k" + i + " " + i : "GET k" + (i - 1));
        for (int i = 0; i < COMMANDS; i++) {
            assertThat(client.read()).isEqualTo(i % 2 == 0 ? "+OK" : Integer.toString(i - 1));
        }
        assertThat(server.cluster().takeRuns()).hasSizeBetween(1, COMMANDS / 10);
    }

    @Test
    void writesOfOneSlotNeedNoLocks() throws IOException {
        Client client = server.connect();
        pipeline(client, _ -> "INCR n");
        for (int i = 1; i <= COMMANDS; i++) {
            assertThat(client.read()).isEqualTo(":" + i);
        }
        assertThat(server.cluster().takeRuns()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUBLISH cN N", "EVAL redis.call('publish','c',ARGV[1]) 1 kN N"})
    void messagesOfAConnectionArriveInOrder(String form) throws IOException {
        Client subscriber = server.connect();
        subscriber.call("PSUBSCRIBE c*");
        pipeline(server.connect(), i -> form.replace("N", Integer.toString(i)));
        for (int i = 0; i < COMMANDS; i++) {
            assertThat(subscriber.read()).endsWith(" " + i + "]");
        }
    }

    @Test
    void aBurstDisconnectsNoSubscriber() throws IOException {
        Client quiet = server.connect();
        quiet.call("SUBSCRIBE quiet");
        List<Client> publishers = List.of(server.connect(), server.connect(), server.connect());
        for (Client publisher : publishers) {
            publisher.raw(Client.encode("PUBLISH", "loud", "x".repeat(300_000)).repeat(5));
        }
        for (int i = 0; i < 15; i++) {
            assertThat(publishers.get(i % 3).read()).isEqualTo(":0");
        }

        Client last = publishers.getFirst();
        last.call("MULTI");
        last.call("PUBLISH quiet end");
        assertThat(last.call("EXEC")).isEqualTo("[:1]");
        assertThat(quiet.read()).isEqualTo("[message, quiet, end]");
    }
}
