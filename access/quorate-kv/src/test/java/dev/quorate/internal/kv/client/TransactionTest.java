package dev.quorate.internal.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionTest {
    @RegisterExtension private final RunningServer running = new RunningServer(ListenerRole.PLAIN);

    private final Client client = running.connect();

    @ParameterizedTest
    @ValueSource(strings = {"UNWATCH", "RESET"})
    void watchedKeysAreLimitedAndFreed(String end) throws IOException {
        String watch = "WATCH {t}" + "k".repeat(60_000);
        for (int i = 0; i < 69; i++) {
            assertThat(client.call(watch + i)).isEqualTo("+OK");
        }
        assertThat(client.call(watch + 0)).as("a repetition needs no memory").isEqualTo("+OK");
        assertThat(client.call(watch)).startsWith("-ERR the list of watched keys exceeds");

        client.call(end);

        assertThat(client.call(watch)).isEqualTo("+OK");
    }

    private String increment() throws IOException {
        client.call("MULTI");
        client.call("INCR a");
        return client.call("EXEC");
    }

    private void failWatch() throws IOException {
        running.cluster()
                .outcome(
                        new Outcome.Rejected(
                                Outcome.Code.QUERY_FAILED, Outcome.Retry.NEVER, null, "broken"));
        assertThat(client.call("WATCH a")).startsWith("-ERR");
        running.cluster().outcome(null);
    }

    private void assertThatOnlyTheNextTransactionIsAborted() throws IOException {
        assertThat(increment()).isEqualTo("(none)");
        assertThat(increment()).isEqualTo("[:1]");
    }

    @Test
    void aFailedWatchAbortsTheNextTransactionAlsoAfterAnotherWatch() throws IOException {
        failWatch();
        assertThat(client.call("WATCH a")).isEqualTo("+OK");
        assertThatOnlyTheNextTransactionIsAborted();
    }

    @Test
    void aForbiddenWatchAbortsTheNextTransaction() throws IOException {
        client.call("ACL SETUSER app on nopass ~a +@all");
        client.call("AUTH app any");
        assertThat(client.call("WATCH a b")).startsWith("-NOPERM");
        assertThatOnlyTheNextTransactionIsAborted();
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 100000", "70000, 1", "1100000, 1", "1, 34000000"})
    void aWatchBeyondALimitAbortsTheNextTransaction(int keys, int length) throws IOException {
        assertThat(client.call("watch" + (" " + "k".repeat(length)).repeat(keys)))
                .startsWith("-ERR");
        assertThatOnlyTheNextTransactionIsAborted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UNWATCH", "RESET", "MULTI;DISCARD"})
    void aFailedWatchCanBeWithdrawn(String commands) throws IOException {
        failWatch();
        for (String command : commands.split(";", -1)) {
            client.call(command);
        }
        assertThat(increment()).isEqualTo("[:1]");
    }
}
