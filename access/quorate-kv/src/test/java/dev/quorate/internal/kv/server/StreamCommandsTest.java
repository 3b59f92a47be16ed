package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.listener.topology.ListenerRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Streams together with what the server does for all commands. Their answers are compared with
/// those of Redis by [RedisComparisonTest].
class StreamCommandsTest {
    @RegisterExtension
    private final RunningServer running = new RunningServer(ListenerRole.CLUSTER);

    private final FakeCluster cluster = running.cluster();
    private final Client client = running.connect();
    private final Client waiting = running.connect();

    /// Sends a command that waits, and returns when the group has received its queries.
    private void wait(String command, int queries) throws Exception {
        int before = cluster.submitted();
        waiting.send(command);
        while (cluster.submitted() < before + queries) {
            Thread.onSpinWait();
        }
    }

    @Test
    void readersWaitForNewEntries() throws Exception {
        client.call("XADD {t}a 1-1 a old");
        assertThat(waiting.call("XREAD BLOCK 0 STREAMS {t}a 0"))
                .isEqualTo("[[{t}a, [[1-1, [a, old]]]]]");

        // the last entry, the first attempt, and the query that waits
        wait("XREAD BLOCK 0 STREAMS {t}b {t}a $ $", 3);
        client.call("XADD {t}a 2-1 a new");

        assertThat(waiting.read()).isEqualTo("[[{t}a, [[2-1, [a, new]]]]]");
        assertThat(waiting.call("XREAD BLOCK 5 STREAMS {t}a $")).isEqualTo("(none)");
    }

    @Test
    void consumersWaitForNewEntries() throws Exception {
        client.call("XGROUP CREATE {t}a g $ MKSTREAM");
        wait("XREADGROUP GROUP g one BLOCK 0 STREAMS {t}a >", 2);
        client.call("XADD {t}a 1-1 a b");
        assertThat(waiting.read()).isEqualTo("[[{t}a, [[1-1, [a, b]]]]]");
        assertThat(client.call("XACK {t}a g 1-1")).isEqualTo(":1");

        wait("XREADGROUP GROUP g one BLOCK 0 STREAMS {t}a >", 2);
        client.call("XGROUP DESTROY {t}a g");
        assertThat(waiting.read()).startsWith("-NOGROUP ");
    }

    @Test
    void transactionsAndScriptsDoNotWait() throws Exception {
        client.call("MULTI");
        client.call("XADD {t}a 1-1 a b");
        client.call("XREAD BLOCK 0 STREAMS {t}a 1");
        client.call("XREAD BLOCK 0 STREAMS {t}a 2");
        assertThat(client.call("EXEC")).isEqualTo("[1-1, [[{t}a, [[1-1, [a, b]]]]], (none)]");
        String script = "return redis.call('XREAD', 'BLOCK', 0, 'STREAMS', KEYS[1], ARGV[1])";
        assertThat(client.callWith("EVAL", script, "1", "{t}a", "0"))
                .isEqualTo("[[{t}a, [[1-1, [a, b]]]]]");
        assertThat(client.callWith("EVAL_RO", script, "1", "{t}a", "2")).isEqualTo("(nil)");
    }

    @Test
    void watchedStreamsChangeWithTheirEntries() throws Exception {
        client.call("XADD {t}a 1-1 a b");
        client.call("WATCH {t}a");
        waiting.call("XADD {t}a 2-1 a b");
        client.call("MULTI");
        client.call("XLEN {t}a");
        assertThat(client.call("EXEC")).isEqualTo("(none)");
    }

    @Test
    void newerProtocolHasMaps() throws Exception {
        client.call("HELLO 3");
        client.call("XADD {t}a 1-1 a b");
        assertThat(client.call("XREAD STREAMS {t}a 0")).isEqualTo("%[{t}a, [[1-1, [a, b]]]]");
        assertThat(client.call("XINFO STREAM {t}a")).startsWith("%[length, :1, ");
    }

    @Test
    void keysOfAnyTypeHaveCommandsInCommon() throws Exception {
        client.call("XADD {t}a 1-1 a b");
        client.call("XGROUP CREATE {t}a g 0");
        client.call("XREADGROUP GROUP g one STREAMS {t}a >");
        assertThat(client.call("TYPE {t}a")).isEqualTo("+stream");
        assertThat(client.call("OBJECT ENCODING {t}a")).isEqualTo("stream");
        assertThat(client.call("SCAN 0 COUNT 1000 TYPE stream")).endsWith("[{t}a]]");
        assertThat(client.call("COPY {t}a {t}b")).isEqualTo(":1");
        client.call("RENAME {t}b {t}c");
        client.call("XACK {t}a g 1-1");
        assertThat(client.call("XPENDING {t}c g")).isEqualTo("[:1, 1-1, 1-1, [[one, 1]]]");
        assertThat(client.call("ACL CAT stream")).contains("xadd", "xreadgroup");
        assertThat(client.call("XREAD STREAMS a b 0 0")).startsWith("-CROSSSLOT ");
    }

    @Test
    void usersNeedTheRightToReadAStream() throws Exception {
        client.call("ACL SETUSER reader on >secret ~{t}a +@stream");
        assertThat(waiting.call("AUTH reader secret")).isEqualTo("+OK");
        assertThat(waiting.call("XREAD STREAMS {t}a 0")).isEqualTo("(none)");
        assertThat(waiting.call("XREAD STREAMS {t}a {t}b 0 0")).startsWith("-NOPERM ");
        assertThat(waiting.call("XGROUP CREATE {t}b g 0 MKSTREAM")).startsWith("-NOPERM ");
    }
}
