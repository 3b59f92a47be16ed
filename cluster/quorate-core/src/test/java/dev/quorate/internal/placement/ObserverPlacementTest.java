package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Placement beside observers.
class ObserverPlacementTest {
    @Test
    void stoppedObserversDoNotPreventTheReplacementOfALostVoter() {
        List<NodeInfo> founders = LongStream.rangeClosed(1, 4).mapToObj(id -> node(id)).toList();
        MetadataState state =
                MetadataState.EMPTY
                        .apply(1, 1, Founding.batch(new ClusterId(1, 2), founders, 1, 3))
                        .state();
        for (long id = 5; id <= 8; id++) {
            NodeInfo observer =
                    node(id).withState(NodeState.LEARNER)
                            .withLabels(new TreeMap<>(Map.of(NodeInfo.VOTER, NodeInfo.NO)));
            state = state.apply(state.index() + 1, id, new TopologyChange.Join(observer)).state();
        }
        List<NodeId> lost = LongStream.of(1, 5, 6, 7, 8).mapToObj(NodeId::new).toList();

        assertThat(Placement.next(state.view(), SilentNodes.lost(lost), PlacementOptions.DEFAULT))
                .anyMatch(step -> step.reason() == PlacementStep.Reason.LOST);
    }

    private static NodeInfo node(long id) {
        return NodeInfo.joining(new NodeId(id), "host" + id + ":1", "");
    }
}
