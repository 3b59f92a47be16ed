package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients that do not read their replies, or send incomplete requests, use limited memory and do
/// not block other clients.
class SlowClientsTest {
    private static final int VALUE_BYTES = 700_000;
    private static final long CLIENT_BYTES_MAX = 24L << 20;
    private static final int CLIENTS = 30;

    private final FakeCluster cluster = new FakeCluster();
    private final List<Client> clients = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (Client client : clients) {
            client.close();
        }
        cluster.close();
    }

    private Client connect(KvServer server) throws IOException {
        Client client = new Client(server.address());
        clients.add(client);
        return client;
    }

    private KvServer start(Duration timeout) throws IOException {
        return KvServer.start(
                cluster,
                ListenerOptions.at("127.0.0.1", 0)
                        .withClientBytesMax(CLIENT_BYTES_MAX)
                        .withStall(timeout));
    }

    @Test
    void unreadRepliesAreLimitedAndOthersAreServed() throws IOException {
        try (KvServer server = start(Duration.ofMillis(200))) {
            Client caller = connect(server);
            assertThat(caller.call("SET a " + "x".repeat(VALUE_BYTES))).isEqualTo("+OK");

            // when many clients request large values and read no replies
            String pipeline = Client.encode("GET", "a").repeat(500);
            for (int i = 0; i < CLIENTS; i++) {
                connect(server).raw(pipeline);
            }

            // then memory stays within the limit while another client is served
            for (int i = 0; i < 50; i++) {
                assertThat(caller.call("GET a")).hasSize(VALUE_BYTES);
                assertThat(server.counters().heldBytes()).isLessThanOrEqualTo(CLIENT_BYTES_MAX);
            }
            // and clients that never read are disconnected
            await().until(() -> server.counters().connections() < CLIENTS);
        }
    }

    @Test
    void slowClientsReceiveAllReplies() throws IOException {
        try (KvServer server = start(Duration.ofSeconds(30))) {
            Client first = connect(server);
            assertThat(first.call("SET a " + "x".repeat(VALUE_BYTES))).isEqualTo("+OK");
            List<Client> readers = new ArrayList<>();
            int requests = 40;
            for (int i = 0; i < 8; i++) {
                Client reader = connect(server);
                reader.raw(Client.encode("GET", "a").repeat(requests));
                readers.add(reader);
            }
            for (int round = 0; round < requests; round++) {
                for (Client reader : readers) {
                    assertThat(reader.read()).hasSize(VALUE_BYTES);
                }
            }
            await().until(() -> server.counters().heldBytes() == 0);
        }
    }

    @Test
    void incompleteRequestsAreLimitedAndOthersAreServed() throws IOException {
        try (KvServer server = start(Duration.ofMillis(200))) {
            Client caller = connect(server);
            String half = Client.encode("SET", "a", "x".repeat(VALUE_BYTES)).substring(0, 600_000);
            for (int i = 0; i < CLIENTS; i++) {
                connect(server).raw(half);
            }
            assertThat(caller.call("SET b " + "y".repeat(VALUE_BYTES))).isEqualTo("+OK");
            assertThat(caller.call("GET b")).hasSize(VALUE_BYTES);
            assertThat(server.counters().heldBytes()).isLessThanOrEqualTo(CLIENT_BYTES_MAX);
        }
    }

    @Test
    @Tag("full")
    void memoryOfDisconnectedClientsIsReleased() throws IOException {
        try (KvServer server = start(Duration.ofHours(1))) {
            Client caller = connect(server);
            assertThat(caller.call("SET a " + "x".repeat(VALUE_BYTES))).isEqualTo("+OK");
            for (int i = 0; i < CLIENTS; i++) {
                try (Client disconnected = new Client(server.address())) {
                    disconnected.raw(Client.encode("GET", "a").repeat(100));
                    assertThat(disconnected.read()).hasSize(VALUE_BYTES);
                }
            }
            // the commands that they have sent still run, and read 3 GB
            await().atMost(Duration.ofMinutes(3)).until(() -> server.counters().heldBytes() == 0);
        }
    }

    @Test
    void anAbandonedTransactionEndsWhenAnotherOneWaitsForItsMemory() throws IOException {
        try (KvServer server = start(Duration.ofMillis(200))) {
            Client idle = connect(server);
            Client caller = connect(server);
            queue(idle, 22);
            queue(caller, 19);

            assertThat(caller.call("EXEC")).startsWith("[+OK, +OK");
            await().until(() -> server.counters().connections() == 1);
            await().until(() -> server.counters().heldBytes() == 0);
        }
    }

    private static void queue(Client client, int values) throws IOException {
        client.call("MULTI");
        for (int i = 0; i < values; i++) {
            assertThat(client.call("SET a " + "x".repeat(VALUE_BYTES))).isEqualTo("+QUEUED");
        }
    }
}
