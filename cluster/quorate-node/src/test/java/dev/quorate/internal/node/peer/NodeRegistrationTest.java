package dev.quorate.internal.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.node.identity.ReplayedGroupZero;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeRegistrationTest {
    private static final NodeId SELF = new NodeId(1);

    @TempDir Path directory;

    @Test
    void aStartedNodeKeepsTheLabelsThatWereChangedWhileItWasDown() {
        // given a node that replays the log up to an entry before its labels were changed
        ReplayedGroupZero zero = new ReplayedGroupZero();
        List<NodeInfo> nodes = List.of(NodeInfo.joining(SELF, "127.0.0.1:1", ""));
        zero.applied(Founding.batch(new ClusterId(1, 2), nodes, 1, 1));
        QuorateConfig config = QuorateConfig.load(directory, Map.of(), Map.of());
        NodeRegistration registration = new NodeRegistration(SELF, 2, config, zero);
        registration.start(() -> true);
        try {
            zero.awaitQuestions();
            assertThat(zero.proposed()).isEmpty();

            // when it has applied the rest
            Map<String, String> labels = Map.of("zone", "b");
            zero.applied(new TopologyChange.ChangeLabels(SELF, new TreeMap<>(labels)));
            zero.confirm();

            // then it registers with the new labels
            Awaitility.await().until(() -> !zero.proposed().isEmpty());
            assertThat(zero.proposed().getFirst())
                    .isInstanceOfSatisfying(
                            TopologyChange.Rejoin.class,
                            rejoin -> assertThat(rejoin.info().labels()).isEqualTo(labels));
        } finally {
            registration.close();
        }
    }
}
