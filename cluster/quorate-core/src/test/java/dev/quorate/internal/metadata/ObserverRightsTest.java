package dev.quorate.internal.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import dev.quorate.types.RequestId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The entries that the scenario `observer` does not propose.
class ObserverRightsTest {
    private static final Bytes KEY = Bytes.utf8("k".repeat(32));
    private static final Bytes NEXT_KEY = Bytes.utf8("n".repeat(32));
    private static final NodeInfo VOTER = NodeInfo.joining(new NodeId(1), "host1:1", "");
    private static final NodeInfo OBSERVER =
            NodeInfo.joining(new NodeId(2), "host2:1", "")
                    .withLabels(new TreeMap<>(Map.of(NodeInfo.VOTER, NodeInfo.NO)));
    private static final MetadataEntry FOUNDING =
            Founding.batch(new ClusterId(1, 2), List.of(VOTER), 1, 1);

    private final MetadataView view =
            MetadataState.EMPTY
                    .apply(1, 1, FOUNDING)
                    .state()
                    .apply(2, 2, new TopologyChange.Join(OBSERVER))
                    .state()
                    .view();

    @Test
    void anObserverReplacesNoKeyOfAnotherNodeAndKeepsItsRole() {
        List<MetadataEntry> entries =
                List.of(
                        new NodeKeyChange.Stage(VOTER.id(), KEY, NEXT_KEY),
                        new MetadataEntry.PinNodeIdentity(VOTER.id(), KEY),
                        new TopologyChange.Rejoin(OBSERVER.withLabels(new TreeMap<>())));

        assertThat(entries)
                .allMatch(this::givesAccess)
                .allMatch(entry -> givesAccess(new CatalogEntry.Once(new RequestId(1, 2), entry)));
    }

    @Test
    void anObserverRestartsRotatesItsKeyAndOperatesTheCluster() {
        List<MetadataEntry> entries =
                List.of(
                        new NodeKeyChange.Stage(OBSERVER.id(), KEY, NEXT_KEY),
                        new TopologyChange.Rejoin(OBSERVER.withIncarnation(2)),
                        new TopologyChange.ChangeLabels(VOTER.id(), new TreeMap<>()),
                        new TopologyChange.StartDecommission(OBSERVER.id()),
                        new JoinTokenTransition.MarkConsumed(KEY, NEXT_KEY, VOTER.id()),
                        FOUNDING);

        assertThat(entries).noneMatch(this::givesAccess);
    }

    private boolean givesAccess(MetadataEntry entry) {
        return ObserverRights.givesAccess(view, OBSERVER.id(), entry);
    }
}
