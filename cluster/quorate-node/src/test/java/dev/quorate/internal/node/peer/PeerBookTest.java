package dev.quorate.internal.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.identity.ReplayedGroupZero;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which peers a node knows while it replays group 0 after a start.
class PeerBookTest {
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId NEWEST = new NodeId(2);

    @TempDir Path home;

    @Test
    void aHalfReplayedViewMakesNoPeerAStranger() throws IOException {
        // given a catalog with a node that joined last
        NodeDirectory directory = new NodeDirectory(home);
        MembershipFile catalog =
                new MembershipFile(
                        CLUSTER,
                        SELF,
                        1,
                        List.of(
                                new KnownPeer(SELF, pin(SELF), "127.0.0.1:1"),
                                new KnownPeer(NEWEST, pin(NEWEST), "127.0.0.1:2")),
                        Bytes.EMPTY);
        catalog.save(directory.catalog());
        ReplayedGroupZero groupZero = new ReplayedGroupZero();
        groupZero.applied(
                new MetadataEntry.SetClusterSetting(
                        ClusterSettings.CLUSTER_ID, CLUSTER.toString()));
        groupZero.applied(new TopologyChange.Join(node(SELF)));
        PeerBook peers = new PeerBook(catalog, directory, groupZero);

        // when the view does not reach as far as that
        peers.start(new DisabledLinks());
        peers.update(groupZero.view());
        groupZero.awaitQuestions();

        // then the node is known all the same, here and at the next start
        assertThat(peers.pinOf(NEWEST)).isEqualTo(pin(NEWEST));
        assertThat(MembershipFile.load(directory.catalog()).peers()).hasSize(2);

        // and once all is applied, the view alone counts
        groupZero.confirm();
        await().until(() -> peers.pinOf(NEWEST) == null);
        peers.close();
    }

    @Test
    void onlyChangesOfNodesAndTheirKeysUpdateTheLinks() {
        ReplayedGroupZero groupZero = new ReplayedGroupZero();
        groupZero.applied(
                new MetadataEntry.SetClusterSetting(
                        ClusterSettings.CLUSTER_ID, CLUSTER.toString()));
        assertThat(concernsPeers(groupZero, new TopologyChange.Join(node(SELF)))).isTrue();
        assertThat(concernsPeers(groupZero, new TopologyChange.Join(node(NEWEST)))).isTrue();
        assertThat(concernsPeers(groupZero, new MetadataEntry.SetClusterSetting("note", "x")))
                .isFalse();
    }

    private static boolean concernsPeers(ReplayedGroupZero groupZero, MetadataEntry entry) {
        MetadataView before = groupZero.view();
        groupZero.applied(entry);
        return PeerBook.concernsPeers(before, groupZero.view());
    }

    private static Bytes pin(NodeId node) {
        byte[] hash = new byte[32];
        hash[0] = (byte) node.value();
        return Bytes.wrap(hash);
    }

    private static NodeInfo node(NodeId id) {
        return new NodeInfo(
                id,
                NodeState.JOINING,
                pin(id),
                "127.0.0.1:" + id.value(),
                "",
                new TreeMap<>(),
                new TreeMap<>(),
                new VersionRange(1, 1),
                0,
                UnknownFields.NONE);
    }
}
