package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.placement.Placement;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Memory that replicas leave behind on the nodes that they left.
class ReplicaMemoryTest {
    private static final GroupId G1 = new GroupId(1);
    private static final int MOVES = 40;

    @Test
    void movedReplicasLeaveNoMemory() {
        // given one group on three of four nodes, with placement paused
        ClusterHarness cluster = new ClusterHarness(4, 1);
        cluster.runUntilLed();
        NodeId first = cluster.nodes().getFirst();
        propose(
                cluster,
                new MetadataEntry.SetClusterSetting(ClusterSettings.PLACEMENT, Placement.PAUSED));

        // when its replicas move many times
        for (int move = 0; move < MOVES; move++) {
            assertThat(cluster.write(first, G1, "x".repeat(1_000), Reach.FORWARD))
                    .isInstanceOf(Outcome.Applied.class);
            MetadataView view = cluster.core(first).view();
            GroupInfo group = view.routing().group(G1);
            List<Member> members = new ArrayList<>(group.members());
            members.removeFirst();
            NodeId free =
                    cluster.nodes().stream()
                            .filter(node -> group.memberOn(node) == null)
                            .findFirst()
                            .orElseThrow();
            members.add(new Member(free, new ReplicaId(view.nextReplicaId())));
            propose(cluster, new MetadataEntry.SetPlacement(G1, members, group.listeners()));
            cluster.runUntil(
                    "the replica is there",
                    () -> cluster.core(first).view().routing().group(G1).isSettled());
        }

        // then every node has only the replicas that it hosts
        cluster.runMillis(1_000);
        for (NodeId node : cluster.nodes()) {
            assertThat(cluster.core(node).replicasInMemory())
                    .isEqualTo(cluster.core(node).groups().size())
                    .isLessThanOrEqualTo(2);
        }
    }

    private static void propose(ClusterHarness cluster, MetadataEntry entry) {
        assertThat(cluster.propose(cluster.nodes().getFirst(), entry))
                .isInstanceOf(Outcome.Applied.class);
    }
}
