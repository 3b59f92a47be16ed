package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.raft.RaftMessage.ReadIndexRequest;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Reads that wait until an index is applied on the node.
class GroupReadsTest {
    private static final GroupId G1 = new GroupId(1);
    private static final long READ = 1_000_000;

    private final ClusterHarness cluster = new ClusterHarness(3, 1);

    @Test
    void aFollowersReadIsAnsweredAfterASnapshotWithItsIndex() {
        // given a read on a follower that waits for index 100
        cluster.runUntilLed();
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        long term = cluster.term(leader, G1);
        cluster.cut(follower);
        long key = ask(follower);
        receive(follower, leader, new RaftMessage.ReadIndexReply(term, key, 100));
        cluster.runMillis(5);
        assertThat(cluster.outcome(READ)).isEmpty();

        // when a snapshot brings the follower there, and nothing is applied afterwards
        cluster.offerSnapshot(follower, leader, G1, term, 100);
        cluster.runMillis(20);

        // then
        assertThat(cluster.outcome(READ))
                .get()
                .isInstanceOfSatisfying(
                        Outcome.Applied.class,
                        answer -> assertThat(answer.at().index()).isEqualTo(100));
    }

    /// Sends a follower a read that it must answer itself.
    ///
    /// @return the key of its request to the leader
    private long ask(NodeId follower) {
        List<NodeEffect> effects = new ArrayList<>();
        NodeCore core = cluster.core(follower);
        long deadline = cluster.now().nanos() + 10_000_000_000L;
        NodeInput read =
                new NodeInput.Read(
                        READ, G1, Bytes.EMPTY, ReadLevel.LINEARIZABLE, deadline, Reach.HERE);
        core.step(cluster.now(), read, effects::add);
        core.flush(cluster.now(), effects::add);
        for (NodeEffect effect : effects) {
            if (effect instanceof NodeEffect.Send(NodeId _, PeerMessage.Raft raft)
                    && raft.message() instanceof ReadIndexRequest request) {
                return request.key();
            }
        }
        throw new AssertionError("no request to the leader: " + effects);
    }

    private void receive(NodeId at, NodeId from, RaftMessage message) {
        cluster.receive(
                at,
                from,
                new PeerMessage.Raft(
                        G1,
                        cluster.node(from).records.get(G1).self(),
                        cluster.node(at).records.get(G1).self(),
                        message));
    }
}
