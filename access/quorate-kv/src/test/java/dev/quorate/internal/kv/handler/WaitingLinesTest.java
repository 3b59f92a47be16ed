package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WaitingLinesTest {
    private static final int WORKERS = 40;

    @RegisterExtension final RunningServer server = new RunningServer(ListenerRole.PLAIN);

    private void awaitBlocked(Client other, int clients) {
        await().pollInterval(Duration.ofMillis(2))
                .until(() ->
                        other.call("INFO clients").contains("blocked_clients:" + clients + "\r"));
    }

    @Test
    void aPushWakesOneClient() throws IOException {
        Client producer = server.connect();
        int before = server.cluster().submitted();
        List<Client> workers = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            workers.add(server.connect());
            workers.getLast().send("BLPOP jobs 0");
        }
        // each has tried once, and one of them watches
        await().until(() -> server.cluster().submitted() - before > WORKERS);
        awaitBlocked(producer, WORKERS);

        for (int left = WORKERS - 1; left >= WORKERS / 2; left--) {
            producer.call("RPUSH jobs single");
            awaitBlocked(producer, left);
        }
        assertThat(server.cluster().submitted() - before).isLessThan(WORKERS + 8 * WORKERS / 2);

        producer.call("RPUSH jobs" + " many".repeat(WORKERS / 2));
        for (Client worker : workers) {
            assertThat(worker.read()).startsWith("[jobs, ");
        }
    }

    @Test
    void clientsBehindTheFirstEndAtTheirTimeAndGetItsTurn() throws IOException {
        Client other = server.connect();
        Client first = server.connect();
        Client last = server.connect();
        first.send("BLPOP jobs 0");
        awaitBlocked(other, 1);
        assertThat(server.connect().call("BRPOP jobs 0.05")).isEqualTo("(none)");
        last.send("BRPOP jobs 0");
        awaitBlocked(other, 2);

        first.close();
        awaitBlocked(other, 1);
        other.call("RPUSH jobs 1");

        assertThat(last.read()).isEqualTo("[jobs, 1]");
    }

    @Test
    void anotherClientEndsAWait() throws IOException {
        Client other = server.connect();
        Client waiting = server.connect();
        String id = waiting.call("CLIENT ID").substring(1);
        assertThat(other.call("CLIENT UNBLOCK " + id)).isEqualTo(":0");
        for (String[] way : new String[][] {{"TIMEOUT", "(none)"}, {"ERROR", "-UNBLOCKED"}}) {
            waiting.send("BLPOP jobs 0");
            awaitBlocked(other, 1);
            assertThat(other.call("CLIENT UNBLOCK " + id + " " + way[0])).isEqualTo(":1");
            assertThat(waiting.read()).startsWith(way[1]);
        }
        other.call("RPUSH jobs 1");
        assertThat(other.call("LLEN jobs")).isEqualTo(":1");
    }
}
