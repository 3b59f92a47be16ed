package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.listener.client.ListenerOptions;
import java.io.IOException;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/// Commands that wait for elements.
class WaitingCommandTest {
    /// Waits until another client's command was received.
    private static void awaitCommand(Client observer, String name) throws IOException {
        while (!observer.call("CLIENT LIST").contains("cmd=" + name)) {
            Thread.onSpinWait();
        }
    }

    @Test
    void waitingClientsGetWhatOthersAdd() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client waiting = new Client(server.address());
                Client other = new Client(server.address())) {
            String[][] cases = {
                {"BLPOP {t}a {t}b 0", "RPUSH {t}b 1 2", "[{t}b, 1]"},
                {"BRPOP {t}c 0", "RPUSH {t}c 1 2", "[{t}c, 2]"},
                {"BLMOVE {t}d {t}e LEFT RIGHT 0", "RPUSH {t}d 1", "1"},
                {"BRPOPLPUSH {t}f {t}e 0", "RPUSH {t}f 1", "1"},
                {"BZPOPMIN {t}g 0", "ZADD {t}g 2 b 1 a", "[{t}g, a, 1]"},
                {"BZPOPMAX {t}h 0", "ZADD {t}h 2 b 1 a", "[{t}h, b, 2]"},
                {"BLMPOP 0 2 {t}i {t}j LEFT COUNT 5", "RPUSH {t}j 1 2", "[{t}j, [1, 2]]"},
                {"BZMPOP 0 1 {t}k MIN", "ZADD {t}k 2 b 1 a", "[{t}k, [[a, 1]]]"},
            };
            for (String[] one : cases) {
                waiting.send(one[0]);
                awaitCommand(other, one[0].split(" ", 2)[0].toLowerCase(Locale.ROOT));
                other.call(one[1]);
                assertThat(waiting.read()).as(one[0]).isEqualTo(one[2]);
            }
            assertThat(other.call("LRANGE {t}e 0 -1")).isEqualTo("[1, 1]");
        }
    }

    @Test
    void valuesOfOtherTypesAreNoReasonToStopWaiting() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client waiting = new Client(server.address());
                Client other = new Client(server.address())) {
            waiting.send("BLPOP a 0");
            // the first attempt, and the query that waits
            while (cluster.submitted() < 2) {
                Thread.onSpinWait();
            }
            other.call("SET a 1");
            other.call("DEL a");
            other.call("RPUSH a 2");
            assertThat(waiting.read()).isEqualTo("[a, 2]");
        }
    }

    @Test
    void keysOfOtherTypesDoNotHideTheirNeighbours() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client waiting = new Client(server.address());
                Client other = new Client(server.address())) {
            String[][] cases = {
                {"BRPOP {t}a {t}b 0", "RPUSH {t}b 1 2", "[{t}b, 2]"},
                {"BLMPOP 0 2 {t}a {t}b LEFT COUNT 2", "RPUSH {t}b 1 2", "[{t}b, [1, 2]]"},
                {"BZPOPMAX {t}a {t}b 0", "ZADD {t}b 1 x", "[{t}b, x, 1]"},
            };
            for (String[] one : cases) {
                int before = cluster.submitted();
                waiting.send(one[0]);
                while (cluster.submitted() < before + 2) {
                    Thread.onSpinWait();
                }
                other.call("SET {t}a 1");
                other.call(one[1]);
                assertThat(waiting.read()).as(one[0]).isEqualTo(one[2]);
                other.call("DEL {t}a {t}b");
            }
        }
    }

    @Test
    void waitingEnds() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client client = new Client(server.address())) {
            assertThat(client.call("BLPOP a 0.01")).isEqualTo("(none)");
            assertThat(client.call("BLMOVE {t}a {t}b LEFT LEFT 0.01")).isEqualTo("(none)");
            assertThat(client.call("BLPOP a -1")).isEqualTo("-ERR timeout is negative");
            assertThat(client.call("BLPOP a x"))
                    .isEqualTo("-ERR timeout is not a float or out of range");
            client.call("SET a 1");
            assertThat(client.call("BLPOP a 0")).startsWith("-WRONGTYPE");
            client.call("MULTI");
            client.call("BLPOP b 0");
            assertThat(client.call("EXEC")).isEqualTo("[(none)]");
        }
    }

    @Test
    void clientsThatHaveGoneTakeNothing() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client other = new Client(server.address())) {
            try (Client waiting = new Client(server.address())) {
                waiting.send("BLPOP a 0");
                awaitCommand(other, "blpop");
            }
            while (other.call("CLIENT LIST").split("\n", -1).length > 2) {
                Thread.onSpinWait();
            }
            other.call("RPUSH a 1");
            assertThat(other.call("BLPOP a 0")).isEqualTo("[a, 1]");
        }
    }
}
