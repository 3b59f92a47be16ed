package dev.quorate.internal.kv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.SlowLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `SLOWLOG`, and what the slow log keeps.
class SlowLogTest {
    @RegisterExtension
    private final RunningServer running =
            new RunningServer(
                    ListenerOptions.at("127.0.0.1", 0).withSlowLog(Duration.ofHours(1), 3));

    private final FakeCluster cluster = running.cluster();
    private final KvServer server = running.server();
    private final Client client = running.connect();

    @Test
    void slowCommandsAreListedLatestFirst() throws IOException {
        long before = Instant.now().getEpochSecond();
        client.call("CLIENT SETNAME shop");
        client.call("SET fast 1");
        assertThat(client.call("SLOWLOG LEN")).isEqualTo(":0");

        assertThat(client.call("CONFIG SET slowlog-log-slower-than 0")).isEqualTo("+OK");
        client.call("SET a 1");
        client.call("MGET {a}b {a}c");
        client.call("CONFIG SET slowlog-log-slower-than 3600000000");

        String entries = client.call("SLOWLOG GET");
        assertThat(entries)
                .matches(
                        "\\[\\[:2, :\\d+, :\\d+, \\[MGET, \\{a}b, \\{a}c], 127.0.0.1:\\d+, shop],"
                                + " \\[:1, :\\d+, :\\d+, \\[SET, a, 1], 127.0.0.1:\\d+, shop],"
                                + " \\[:0, .*\\[CONFIG, SET, slowlog-log-slower-than,"
                                + " \\(redacted\\)], .*");
        assertThat(client.call("SLOWLOG GET 1")).startsWith("[[:2, ").doesNotContain("[:1, ");
        assertThat(client.call("SLOWLOG GET -1")).isEqualTo(entries);
        assertThat(client.call("SLOWLOG GET 0")).isEqualTo("[]");

        SlowLog.Entry write = server.slowLog().entries().get(1);
        assertThat(write.group()).isNotNull();
        assertThat(write.at().getEpochSecond()).isBetween(before, Instant.now().getEpochSecond());
        assertThat(server.slowLog().entries().get(2).group()).isNull();
    }

    @Test
    void theLogIsClearedAndLimited() throws IOException {
        client.call("CONFIG SET slowlog-log-slower-than 0");
        for (int i = 0; i < 10; i++) {
            client.call("PING");
        }
        assertThat(client.call("SLOWLOG LEN")).isEqualTo(":3");
        client.call("CONFIG SET slowlog-max-len 1");
        assertThat(client.call("SLOWLOG LEN")).isEqualTo(":1");
        client.call("CONFIG SET slowlog-log-slower-than -1");
        assertThat(client.call("SLOWLOG RESET")).isEqualTo("+OK");
        client.call("PING");
        assertThat(client.call("SLOWLOG LEN")).isEqualTo(":0");
        assertThat(client.call("CONFIG GET slowlog-*"))
                .isEqualTo("[slowlog-log-slower-than, -1, slowlog-max-len, 1]");
    }

    @Test
    void wrongUseIsRefused() throws IOException {
        assertThat(client.call("SLOWLOG GET x"))
                .isEqualTo("-ERR value is not an integer or out of range");
        assertThat(client.call("SLOWLOG GET -2"))
                .isEqualTo("-ERR count should be greater than or equal to -1");
        assertThat(client.call("SLOWLOG LEN 1")).startsWith("-ERR wrong number of arguments for");
        assertThat(client.call("SLOWLOG DROP")).startsWith("-ERR unknown subcommand 'DROP'.");
        assertThat(client.call("SLOWLOG HELP")).contains("RESET");
        assertThat(client.call("CONFIG SET slowlog-log-slower-than soon"))
                .startsWith("-ERR CONFIG SET failed");
        assertThat(client.call("CONFIG SET slowlog-max-len 10001"))
                .startsWith("-ERR CONFIG SET failed");
        assertThat(client.call("CONFIG SET slowlog-max-len -1"))
                .startsWith("-ERR CONFIG SET failed");
    }

    @Test
    void passwordsAreNotKept() throws IOException {
        client.call("CONFIG SET slowlog-max-len 100");
        client.call("CONFIG SET slowlog-log-slower-than 0");
        client.call("ACL SETUSER app on >s3cret ~* +@all");
        client.call("AUTH app s3cret");
        client.call("AUTH s3cret");
        client.call("HELLO 3 AUTH app s3cret");
        client.call("hello 3 setname me auth app s3cret");
        client.call("CONFIG SET requirepass s3cret");
        client.call("ACL SETUSR app >s3cret");
        client.call("AUHT app s3cret");

        List<String> kept =
                server.slowLog().entries().stream()
                        .map(entry -> entry.arguments().toString())
                        .toList();
        assertThat(kept).hasSizeGreaterThanOrEqualTo(6);
        assertThat(client.call("SLOWLOG GET -1"))
                .contains("[AUTH, (redacted), (redacted)]")
                .doesNotContain("s3cret");
    }

    @Test
    void longArgumentsAreShortened() throws IOException {
        client.call("CONFIG SET slowlog-log-slower-than 0");
        client.call("SET a " + "x".repeat(1_000));
        client.call("DEL" + " {a}b".repeat(100));

        String entries = client.call("SLOWLOG GET 2");
        assertThat(entries)
                .contains("[SET, a, " + "x".repeat(128) + "... (872 more bytes)]")
                .contains("{a}b, ... (70 more arguments)]");
        assertThat(server.slowLog().entries().get(1).arguments()).hasSize(32);
    }

    @Test
    void commandsThatWaitForDataAreLeftOut() throws IOException {
        client.call("CONFIG SET slowlog-log-slower-than 0");
        client.call("SLOWLOG RESET");
        assertThat(client.call("BLPOP a 0.05")).isEqualTo("(none)");
        assertThat(client.call("SLOWLOG GET")).doesNotContain("BLPOP");
    }

    @Test
    void timeBeforeTheAnswerWasKnownCounts() throws Exception {
        client.call("CONFIG SET slowlog-log-slower-than 20000");
        cluster.hold();
        client.send("SET a 1");
        await().until(() -> cluster.submitted() == 1);
        await().pollDelay(Duration.ofMillis(30)).until(() -> true);
        cluster.releaseReversed();
        assertThat(client.read()).isEqualTo("+OK");

        assertThat(server.slowLog().entries())
                .singleElement()
                .satisfies(entry ->
                        assertThat(entry.took()).isGreaterThanOrEqualTo(Duration.ofMillis(20)));
    }
}
