package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.kv.server.StubCluster;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Shards;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SentinelCommandsTest {
    private static final String ASK = "SENTINEL get-master-addr-by-name mymaster";
    private static final List<NodeId> NODES = LongStream.of(1, 2, 3).mapToObj(NodeId::new).toList();

    @RegisterExtension
    private final RunningServer running = new RunningServer(ListenerRole.CLUSTER);

    private final Map<NodeId, String> ports =
            new ConcurrentHashMap<>(
                    Map.of(NODES.get(0), "one:1", NODES.get(1), "two:2", NODES.get(2), "[::1]:3"));
    private final Set<NodeId> down = ConcurrentHashMap.newKeySet();
    private volatile NodeId metadataLeader = FakeCluster.OTHER;
    private KvServer server;

    /// The first node, which leads all groups but group 0.
    private final class FirstNode extends StubCluster {
        @Override
        public ClusterView view() {
            ClusterView view = running.cluster().view();
            return new ClusterView(
                    view.cluster(),
                    view.self(),
                    view.epoch(),
                    NODES.stream()
                            .map(id ->
                                    new ClusterView.Node(
                                            id,
                                            "up",
                                            "",
                                            "",
                                            !down.contains(id),
                                            ClusterView.Reach.ALIVE))
                            .toList(),
                    view.groups().stream()
                            .map(group ->
                                    group.id().equals(GroupId.METADATA)
                                            ? new ClusterView.Group(
                                                    group.id(), NODES, metadataLeader, 1)
                                            : group)
                            .toList(),
                    view.groupOfVShard());
        }

        @Override
        public Map<NodeId, String> addresses(String purpose) {
            return purpose.equals("redis-plain") ? ports : Map.of();
        }

        @Override
        public Shards shards() {
            return running.cluster();
        }
    }

    private Client start(String name) throws IOException {
        server =
                KvServer.start(
                        new FirstNode(),
                        ListenerOptions.of(
                                        new ListenerOptions.Listener(
                                                ListenerRole.PLAIN, "127.0.0.1", 0))
                                .withSentinelName(name));
        return running.connect(server);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void theMasterIsAReachableLeaderWithAPlainPort() throws IOException {
        Client client = start("");
        assertThat(client.call(ASK)).isEqualTo("[two, 2]");
        assertThat(client.call("SENTINEL MASTERS"))
                .startsWith("[[name, mymaster, ip, two, port, 2,")
                .contains("flags, master,", "num-other-sentinels, 2");

        down.add(metadataLeader);
        assertThat(client.call(ASK)).isEqualTo("[one, 1]");
        assertThat(client.call("SENTINEL sentinels mymaster"))
                .containsSubsequence("two", "s_down,sentinel", "::1", "flags, sentinel]")
                .doesNotContain("one");

        metadataLeader = NODES.get(2);
        assertThat(client.call(ASK)).isEqualTo("[::1, 3]");
        ports.remove(metadataLeader);
        assertThat(client.call(ASK)).isEqualTo("[one, 1]");
    }

    @Test
    void aNodeThatIsCutOffNamesNoMaster() throws IOException {
        Client client = start("");
        down.addAll(NODES.subList(1, 3));

        assertThat(client.call(ASK)).isEqualTo("(none)");
        assertThat(client.call("SENTINEL master mymaster")).contains("s_down,master");
    }

    @Test
    void aSwitchReachesItsSubscribersButNotAnApplicationsPattern() throws IOException {
        Client client = start("");
        Client application = running.connect(server);
        application.call("PSUBSCRIBE *");
        client.call(ASK);
        client.call("SUBSCRIBE +switch-master");

        down.add(metadataLeader);

        assertThat(client.read()).isEqualTo("[message, +switch-master, mymaster two 2 one 1]");
        assertThat(application.call("PUNSUBSCRIBE")).startsWith("[punsubscribe");
    }

    @Test
    void withAChosenNameASwitchReachesPatterns() throws IOException {
        Client client = start("shop");
        assertThat(client.call(ASK)).isEqualTo("(none)");
        client.call("PSUBSCRIBE *");

        down.add(metadataLeader);

        assertThat(client.read()).isEqualTo("[pmessage, *, +switch-master, shop two 2 one 1]");
    }

    @Test
    void mistakesAreNamed() throws IOException {
        Client client = start("");

        assertThat(client.call("SENTINEL master shop"))
                .contains("No such master", "redis.sentinel-name");
        assertThat(client.call("SENTINEL master")).contains("wrong number of arguments");
        assertThat(client.call("SENTINEL failover mymaster")).startsWith("-ERR");
        assertThat(running.connect().call(ASK)).contains("redis.plain");
    }
}
