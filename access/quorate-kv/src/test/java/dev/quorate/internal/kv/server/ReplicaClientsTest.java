package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Each address has one role: nodes that lead slots are masters, and their addresses for reads are
/// replicas.
class ReplicaClientsTest {
    private static final String ID = "0000000000abcdef00000000";
    private static final String MASTER_1 = ID + "0000000000000001";
    private static final String MASTER_2 = ID + "0000000000000002";
    private static final String REPLICA_1 = ID + "8000000000000001";
    private static final String REPLICA_2 = ID + "8000000000000002";
    private static final int SLOT_OF_A = KeySlot.of("a".getBytes(StandardCharsets.US_ASCII));

    @RegisterExtension
    private final RunningServer running =
            new RunningServer(ListenerRole.CLUSTER, ListenerRole.REPLICA);

    private final FakeCluster cluster = running.cluster();
    private final Client master = running.connect(ListenerRole.CLUSTER);
    private final Client replica = running.connect(ListenerRole.REPLICA);

    @BeforeEach
    void divideGroups() {
        // nodes 1 and 2 lead two groups each
        cluster.leader(new GroupId(2), FakeCluster.OTHER);
        cluster.leader(new GroupId(4), FakeCluster.OTHER);
        cluster.replicas(
                Map.of(FakeCluster.SELF, "127.0.0.1:7011", FakeCluster.OTHER, "127.0.0.1:7012"));
    }

    /// The view does not change after the start if all groups are idle.
    @Test
    void aServerThatStartsLaterKnowsTheReplicas() throws Exception {
        try (KvServer later = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client client = new Client(later.address())) {
            assertThat(client.call("CLUSTER NODES")).contains(REPLICA_1, REPLICA_2);
        }
    }

    @Test
    void allFormsOfTheTopologyAgree() throws IOException {
        String slots = master.call("CLUSTER SLOTS");
        assertThat(slots).contains("[127.0.0.1, :7002, " + MASTER_2 + ", []], [127.0.0.1, :7011, ");
        assertThat(slots).contains(MASTER_1 + ", []], [127.0.0.1, :7012, " + REPLICA_2);
        assertThat(master.call("CLUSTER NODES"))
                .contains(MASTER_1 + " ")
                .contains(REPLICA_1 + " 127.0.0.1:7011@0 slave " + MASTER_2)
                .contains(MASTER_2 + " 127.0.0.1:7002@0 master - ")
                .contains(REPLICA_2 + " 127.0.0.1:7012@0 slave " + MASTER_1);
        assertThat(master.call("CLUSTER REPLICAS " + MASTER_1)).startsWith("[" + REPLICA_2);
        assertThat(master.call("CLUSTER REPLICAS " + REPLICA_1))
                .isEqualTo("-ERR The specified node is not a master");
        assertThat(master.call("CLUSTER REPLICAS x")).isEqualTo("-ERR Unknown node x");
        assertThat(master.call("CLUSTER SHARDS").split("role, master", -1)).hasSize(3);
        assertThat(master.call("INFO replication")).contains("role:master", "connected_slaves:1");
    }

    @Test
    void replicaListenerPresentsItselfAsReplica() throws IOException {
        assertThat(replica.call("HELLO")).contains("role, replica", "mode, cluster");
        assertThat(replica.call("CLUSTER MYID")).isEqualTo(REPLICA_1);
        assertThat(replica.call("CLUSTER MYSHARDID")).isEqualTo(MASTER_2);
        assertThat(replica.call("CLUSTER NODES"))
                .contains(REPLICA_1 + " 127.0.0.1:7011@0 myself,slave " + MASTER_2);
        assertThat(replica.call("INFO replication"))
                .contains("role:slave", "master_host:127.0.0.1", "master_port:7002");
        assertThat(replica.call("FLUSHALL")).startsWith("-READONLY ");
    }

    @Test
    void replicaAnswersReadsAndRedirectsWrites() throws IOException {
        master.call("SET a 1");
        cluster.leader(FakeCluster.groupOf(SLOT_OF_A), FakeCluster.SELF);
        master.call("SET a 1");

        assertThat(replica.call("GET a")).isEqualTo("-MOVED " + SLOT_OF_A + " 127.0.0.1:7001");
        assertThat(replica.call("READONLY")).isEqualTo("+OK");
        assertThat(replica.call("GET a")).isEqualTo("1");
        assertThat(cluster.lastReach()).isEqualTo(Reach.NEAREST);
        assertThat(cluster.lastLevel()).isEqualTo(new ReadLevel.Bounded(10_000_000));
        assertThat(replica.call("SET a 2")).isEqualTo("-MOVED " + SLOT_OF_A + " 127.0.0.1:7001");
    }
}
