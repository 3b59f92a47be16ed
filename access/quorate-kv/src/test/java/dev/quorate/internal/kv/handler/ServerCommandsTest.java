package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.client.StoreConnectionContext;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Commands for the server or the connection.
class ServerCommandsTest {
    private static final String ID = "0000000000abcdef00000000";

    @RegisterExtension
    private final RunningServer running = new RunningServer(ListenerRole.CLUSTER);

    private final FakeCluster cluster = running.cluster();
    private final KvServer server = running.server();
    private final Client client = running.connect();

    @Test
    void helloSelectsTheProtocol() throws IOException {
        assertThat(client.call("HELLO")).startsWith("[server, redis, version, 7.2.0, proto, :2,");
        assertThat(client.call("HELLO 4")).isEqualTo("-NOPROTO unsupported protocol version");
        assertThat(client.call("HELLO x"))
                .isEqualTo("-ERR Protocol version is not an integer or out of range");
        assertThat(client.call("GET a")).isEqualTo("(nil)");
        assertThat(client.call("HELLO 3 SETNAME me"))
                .startsWith("%[server, redis,")
                .contains("proto, :3")
                .contains("mode, cluster");
        assertThat(client.call("GET a")).isEqualTo("(null)");
        assertThat(client.call("CLIENT GETNAME")).isEqualTo("me");
        assertThat(client.call("HELLO 3 AUTH u p")).startsWith("-WRONGPASS ");
        assertThat(client.call("HELLO 3 AUTH default p SETNAME me")).startsWith("%[server");
        assertThat(client.call("HELLO 2 foo")).isEqualTo("-ERR Syntax error in HELLO option 'foo'");
        assertThat(client.call("RESET")).isEqualTo("+RESET");
        assertThat(client.call("GET a")).isEqualTo("(nil)");
        assertThat(client.call("CLIENT GETNAME")).isEqualTo("(nil)");
    }

    @Test
    void replyUsesTheProtocolOfItsRequest() throws IOException {
        client.raw(
                Client.encode("GET", "a")
                        + Client.encode("HELLO", "3")
                        + Client.encode("GET", "a"));
        assertThat(client.read()).isEqualTo("(nil)");
        assertThat(client.read()).startsWith("%[");
        assertThat(client.read()).isEqualTo("(null)");
    }

    @Test
    void connectionCommandsAreAnswered() throws IOException {
        assertThat(client.call("PING")).isEqualTo("+PONG");
        assertThat(client.call("PING hi")).isEqualTo("hi");
        assertThat(client.call("PING a b")).startsWith("-ERR wrong number of arguments for 'ping'");
        assertThat(client.call("ECHO hi")).isEqualTo("hi");
        assertThat(client.call("SELECT 0")).isEqualTo("+OK");
        assertThat(client.call("SELECT 1")).isEqualTo("-ERR SELECT is not allowed in cluster mode");
        assertThat(client.call("ASKING")).isEqualTo("+OK");
        assertThat(client.call("DEBUG SLEEP 1")).startsWith("-ERR DEBUG");
        assertThat(client.call("AUTH x")).startsWith("-ERR AUTH <password> called");
        assertThat(client.call("AUTH default x")).isEqualTo("+OK");
        assertThat(client.call("AUTH other x")).startsWith("-WRONGPASS ");
        client.raw("  ping \r\n");
        assertThat(client.read()).isEqualTo("+PONG");
    }

    @Test
    void clientCommandsAreAnswered() throws IOException {
        assertThat(client.call("CLIENT SETINFO LIB-NAME jedis")).isEqualTo("+OK");
        assertThat(client.call("CLIENT SETINFO lib-ver 6")).isEqualTo("+OK");
        assertThat(client.call("CLIENT SETNAME n1")).isEqualTo("+OK");
        assertThat(client.call("CLIENT ID")).isEqualTo(":1");
        assertThat(client.call("CLIENT INFO"))
                .contains("id=1 addr=127.0.0.1:")
                .contains("name=n1")
                .contains("lib-name=jedis lib-ver=6");
        assertThat(client.call("CLIENT NO-EVICT ON")).isEqualTo("+OK");
        assertThat(client.call("CLIENT SETINFO foo x")).startsWith("-ERR Unrecognized option");
        assertThat(client.call("CLIENT FOO"))
                .isEqualTo("-ERR unknown subcommand 'FOO'. Try CLIENT HELP.");
        assertThat(client.call("CLIENT SETNAME"))
                .isEqualTo("-ERR wrong number of arguments for 'client|setname' command");
    }

    @Test
    void configGetSupportsPatterns() throws IOException {
        assertThat(client.call("CONFIG GET save")).isEqualTo("[save, ]");
        assertThat(client.call("CONFIG GET append*")).isEqualTo("[appendonly, yes]");
        assertThat(client.call("CONFIG GET m?xmemory data*"))
                .isEqualTo("[databases, 1, maxmemory, 0]");
        assertThat(client.call("CONFIG GET nothing")).isEqualTo("[]");
    }

    @Test
    void configSetChangesWhatCanChange() throws IOException {
        assertThat(client.call("CONFIG SET save x")).startsWith("-ERR CONFIG SET failed");
        assertThat(client.call("CONFIG SET appendonly yes")).isEqualTo("+OK");
        assertThat(client.call("CONFIG SET nothing 1")).startsWith("-ERR Unknown option");
        assertThat(client.call("CONFIG SET maxclients 100000")).startsWith("-ERR CONFIG SET");
        assertThat(client.call("CONFIG SET maxclients 1 timeout 7")).isEqualTo("+OK");
        assertThat(client.call("CONFIG GET maxclients timeout"))
                .isEqualTo("[maxclients, 1, timeout, 7]");
        try (Client second = new Client(server.address())) {
            assertThat(second.read()).isEqualTo("-ERR max number of clients reached");
        }
    }

    @Test
    void clientsAreListedAndKilled() throws IOException {
        try (Client second = new Client(server.address());
                Client third = new Client(server.address())) {
            second.call("CLIENT SETNAME second");
            third.call("CLIENT SETNAME third");
            assertThat(client.call("CLIENT LIST")).contains("name=second", "name=third", "id=1 ");
            String id = second.call("CLIENT ID").substring(1);
            assertThat(client.call("CLIENT LIST ID " + id + " 9"))
                    .contains("name=second")
                    .doesNotContain("name=third");
            assertThat(client.call("CLIENT LIST TYPE pubsub")).isEmpty();
            client.call("HELLO 3");
            client.call("SUBSCRIBE a");
            assertThat(client.call("CLIENT LIST TYPE pubsub"))
                    .contains("id=")
                    .doesNotContain("\n\n");
            client.call("UNSUBSCRIBE a");
            client.call("HELLO 2");

            assertThat(client.call("CLIENT KILL 1.2.3.4:5")).isEqualTo("-ERR No such client");
            assertThat(client.call("CLIENT KILL ID " + id)).isEqualTo(":1");
            assertThat(second.ended()).isTrue();
            assertThat(client.call("CLIENT KILL TYPE normal MAXAGE 1000")).isEqualTo(":0");
            assertThat(client.call("CLIENT KILL USER default SKIPME no")).isEqualTo(":2");
            assertThat(third.ended()).isTrue();
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void clientChoosesWhichRepliesItGets() throws IOException {
        client.raw(
                Client.encode("CLIENT", "REPLY", "SKIP")
                        + Client.encode("ECHO", "skipped")
                        + Client.encode("ECHO", "answered")
                        + Client.encode("CLIENT", "REPLY", "OFF")
                        + Client.encode("INCR", "n")
                        + Client.encode("FOO")
                        + Client.encode("CLIENT", "REPLY", "ON")
                        + Client.encode("INCR", "n"));
        assertThat(client.read()).isEqualTo("answered");
        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.read()).isEqualTo(":2");
        assertThat(client.call("CLIENT REPLY x")).isEqualTo("-ERR syntax error");
    }

    @Test
    void commandStatisticsAreCounted() throws IOException {
        client.call("SET a x");
        client.call("SET a x");
        client.call("INCR a");
        client.call("GET");
        assertThat(client.call("INFO")).doesNotContain("cmdstat_");
        assertThat(client.call("INFO commandstats"))
                .startsWith("# Commandstats\r\n")
                .contains("cmdstat_set:calls=2,usec=")
                .containsPattern("cmdstat_incr:calls=1,.*,failed_calls=1")
                .doesNotContain("cmdstat_get:");
        assertThat(client.call("CONFIG RESETSTAT")).isEqualTo("+OK");
        assertThat(client.call("INFO commandstats")).doesNotContain("cmdstat_set");
    }

    @Test
    void keysOfASlotAreCounted() throws IOException {
        String slot = client.call("CLUSTER KEYSLOT {t}").substring(1);
        for (int i = 0; i < 5; i++) {
            client.call("SET {t}" + i + " v");
        }
        assertThat(client.call("CLUSTER COUNTKEYSINSLOT " + slot)).isEqualTo(":5");
        assertThat(client.call("CLUSTER GETKEYSINSLOT " + slot + " 2")).isEqualTo("[{t}0, {t}1]");
        assertThat(client.call("CLUSTER COUNTKEYSINSLOT 16384")).isEqualTo("-ERR Invalid slot");
        assertThat(client.call("CLUSTER COUNTKEYSINSLOT"))
                .isEqualTo("-ERR wrong number of arguments for 'cluster|countkeysinslot' command");
    }

    @Test
    void infoContainsCounters() throws IOException {
        client.call("SET a 1");
        client.call("GET a");
        String info = client.call("INFO");
        assertThat(info)
                .contains("# Server\r\nredis_version:7.2.0\r\n")
                .contains("redis_mode:cluster")
                .contains("tcp_port:" + server.address().getPort())
                .contains("connected_clients:1")
                .contains("total_writes_processed:1")
                .contains("total_reads_processed:1")
                .contains("role:master\r\nconnected_slaves:2")
                .contains("cluster_enabled:1")
                .contains("db0:keys=1,");
        assertThat(client.call("INFO clients")).startsWith("# Clients").doesNotContain("# Server");
    }

    @Test
    void clusterCommandsDescribeTheTopology() throws IOException {
        // given groups led by this node, by another node, and by none
        cluster.leader(new GroupId(2), FakeCluster.OTHER);
        cluster.leader(new GroupId(4), null);
        int port = server.address().getPort();

        assertThat(client.call("CLUSTER MYID")).isEqualTo(ID + "0000000000000001").hasSize(40);
        assertThat(client.call("CLUSTER KEYSLOT foo")).isEqualTo(":12182");
        assertThat(client.call("CLUSTER SLOTS"))
                .startsWith(
                        "[[:0, :15, [127.0.0.1, :"
                                + port
                                + ", "
                                + ID
                                + "0000000000000001, []]], [:16, :31, [127.0.0.1, :7002, "
                                + ID
                                + "0000000000000002, []], [127.0.0.1, :7003,")
                .contains("[:32, :79, [127.0.0.1, :" + port);
        List<String> nodes = Arrays.asList(client.call("CLUSTER NODES").split("\n"));
        assertThat(nodes).hasSize(3);
        assertThat(nodes.get(0))
                .startsWith(
                        ID
                                + "0000000000000001 127.0.0.1:"
                                + port
                                + "@0 myself,master - 0 0 42 connected 0-15 32-79 96-143 ");
        assertThat(nodes.get(1))
                .startsWith(
                        ID + "0000000000000002 127.0.0.1:7002@0 master - 0 0 42 connected 16-31 ");
        assertThat(nodes.get(2))
                .isEqualTo(
                        ID
                                + "0000000000000003 127.0.0.1:7003@0 slave,fail? "
                                + ID
                                + "0000000000000002 0 0 42 disconnected");
        assertThat(client.call("CLUSTER SHARDS"))
                .startsWith("[[slots, [:0, :15, :32, :79,")
                .contains("role, master")
                .contains("role, replica")
                .contains("health, fail");
        assertThat(client.call("CLUSTER INFO")).contains("cluster_size:2\r\n");
        assertThat(client.call("CLUSTER RESET")).startsWith("-ERR the cluster arranges itself");
        assertThat(client.call("CLUSTER KEYSLOT"))
                .isEqualTo("-ERR wrong number of arguments for 'cluster|keyslot' command");
    }

    @Test
    void adjacentSlotRangesOfOneLeaderAreMerged() throws IOException {
        assertThat(client.call("CLUSTER SLOTS")).startsWith("[[:0, :16383, [");
        assertThat(client.call("CLUSTER INFO")).startsWith("cluster_state:ok\r\n");
        assertThat(client.call("CLUSTER NODES")).contains(" connected 0-16383\n");
    }

    @Test
    void commandsAreDescribed() throws IOException {
        int count = StoreTable.ALL.all().size();
        assertThat(client.call("COMMAND COUNT")).isEqualTo(":" + count);
        assertThat(client.call("COMMAND INFO get nothing"))
                .isEqualTo(
                        "[[get, :2, [+readonly, +fast], :1, :1, :1, [+@read, +@string, +@fast], [],"
                                + " [], []], (nil)]");
        assertThat(client.call("COMMAND INFO dbsize"))
                .contains("[request_policy:all_shards, response_policy:agg_sum]");
        assertThat(client.call("COMMAND")).startsWith("[[append, :3, ");
        assertThat(client.call("COMMAND DOCS get")).startsWith("[get, [summary, Returns the value");
        assertThat(client.call("COMMAND LIST")).contains("mset").contains("cluster");
        assertThat(client.call("COMMAND LIST FILTERBY PATTERN mset*")).isEqualTo("[mset, msetnx]");
        assertThat(client.call("COMMAND LIST FILTERBY ACLCAT write"))
                .contains("set")
                .doesNotContain("get,");
        assertThat(client.call("COMMAND LIST FILTERBY MODULE json")).isEqualTo("[]");
        assertThat(client.call("COMMAND LIST FILTERBY")).isEqualTo("-ERR syntax error");
        assertThat(client.call("COMMAND GETKEYS MSET a 1 b 2")).isEqualTo("[a, b]");
        assertThat(client.call("COMMAND GETKEYS ZUNIONSTORE to 2 a b WEIGHTS 1 2"))
                .isEqualTo("[to, a, b]");
        assertThat(client.call("COMMAND GETKEYS SORT a BY store LIMIT 0 1 STORE to"))
                .isEqualTo("[a, to]");
        assertThat(client.call("COMMAND GETKEYS PING"))
                .isEqualTo("-ERR The command has no key arguments");
    }

    @Test
    void everyCommandHasAHandler() {
        ListenerOptions options = ListenerOptions.at("127.0.0.1", 0);
        StoreClients clients = new StoreClients(cluster, options);
        CommandDispatcher dispatcher =
                new CommandDispatcher(cluster, options, clients, options.listeners().getFirst());
        for (CommandSpec spec : StoreTable.ALL.all()) {
            StoreConnectionContext session =
                    new StoreConnectionContext(clients, ListenerRole.CLUSTER, "", "", 0);
            List<Bytes> request = new ArrayList<>();
            request.add(Bytes.utf8(spec.name()));
            while (!spec.fits(request.size())) {
                request.add(Bytes.utf8("1"));
            }
            assertThat(dispatcher.plan(session, request)).as(spec.name()).isNotNull();
        }
    }
}
