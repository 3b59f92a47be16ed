package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplicationFactorTest {
    private MetadataState state = MetadataState.EMPTY;

    ReplicationFactorTest() {
        List<NodeInfo> founders =
                LongStream.rangeClosed(1, 3)
                        .mapToObj(id ->
                                NodeInfo.joining(new NodeId(id), "host" + id + ":1", "")
                                        .withWire(new VersionRange(1, ClusterVersion.LATEST)))
                        .toList();
        apply(Founding.batch(new ClusterId(1, 2), founders, 2, 1));
    }

    @Test
    void aLateChangeDoesNotLowerARaisedFactor() {
        MetadataEntry late = ReplicationFactor.change(state.view(), 2);

        apply(ReplicationFactor.change(state.view(), 3));
        apply(late);

        assertThat(Placement.replicationFactor(state.view())).isEqualTo(3);
    }

    @Test
    void theFactorIsNotRaisedOntoExcludedNodes() {
        apply(new MetadataEntry.SetClusterSetting(ClusterSettings.CONSTRAINTS + ".2", "node!=3"));

        assertThatThrownBy(() -> ReplicationFactor.change(state.view(), 3))
                .hasMessageContaining("only 2 satisfy the constraints of g2");
        apply(ReplicationFactor.change(state.view(), 2));
        assertThat(Placement.replicationFactor(state.view())).isEqualTo(2);
    }

    private void apply(MetadataEntry entry) {
        state = state.apply(state.index() + 1, state.index() + 1, entry).state();
    }
}
