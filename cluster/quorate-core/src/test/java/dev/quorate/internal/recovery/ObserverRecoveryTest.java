package dev.quorate.internal.recovery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.Restored;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A recovery in which an observer has survived.
class ObserverRecoveryTest {
    @Test
    void anObserverDoesNotBecomeTheVoterOfGroupZero() {
        List<NodeInfo> founders = List.of(NodeInfo.joining(new NodeId(1), "host1:1", ""));
        NodeInfo observer =
                NodeInfo.joining(new NodeId(2), "host2:1", "")
                        .withLabels(new TreeMap<>(Map.of(NodeInfo.VOTER, NodeInfo.NO)));
        MetadataState state =
                MetadataState.EMPTY
                        .apply(1, 1, Founding.batch(new ClusterId(1, 2), founders, 1, 1))
                        .state()
                        .apply(2, 2, new TopologyChange.Join(observer))
                        .state();
        ReplicaRecord learner =
                new ReplicaRecord(
                        GroupId.METADATA, new ReplicaId(3), Founding.metadataMembers(founders, 1));
        SurvivingReplica survivor =
                new SurvivingReplica(
                        observer.id(), new StoredReplica(learner, Restored.NOTHING), 0);

        assertThatThrownBy(() -> RecoveryPlan.of(state, List.of(observer.id()), List.of(survivor)))
                .isInstanceOf(RecoveryRefused.class)
                .hasMessageContaining("n2 is an observer");
    }
}
