package dev.quorate.released.v2184bf9;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Founders;
import dev.quorate.node.Founders.Founder;
import dev.quorate.node.Founders.Plan;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.Quorate;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program that founds a cluster of three nodes and addresses one of its groups directly.
class LedgerOnThreeNodesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final GroupId GROUP = new GroupId(1);

    @TempDir Path directory;
    private final List<Quorate> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(Quorate::close);
    }

    @Test
    void aGroupOfThreeNodesIsWrittenReadAndHandedOver() throws Exception {
        // given
        List<Founder> founders = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            Path home = directory.resolve("n" + i);
            Map<String, String> settings =
                    Map.of("journal.segment", "8MiB", "raft.heartbeat", "50ms");
            founders.add(new Founder(home, "127.0.0.1:" + freePort(), "", "", settings));
        }
        ClusterId cluster =
                Founders.prepare(new Plan(founders, 2, 3, directory.resolve("authority")));
        for (Founder founder : founders) {
            QuorateConfig config = QuorateConfig.load(founder.directory());
            nodes.add(
                    Quorate.start(
                            config,
                            group -> new Ledger(founder.directory().resolve("data/" + group))));
        }
        for (Quorate node : nodes) {
            assertThat(node.awaitReady(LIMIT)).isTrue();
            assertThat(node.lifecycle()).isInstanceOf(Lifecycle.Ready.class);
        }

        // when
        ReplicatedGroup group = nodes.getFirst().group(GROUP);
        Outcome written =
                group.submit(Bytes.utf8("bob 5"), Duration.ofSeconds(20), Reach.FORWARD).get();
        ClusterView view = nodes.getFirst().view();
        NodeId leader = view.group(GROUP).leader();
        Outcome moved =
                nodes.get((int) leader.value() - 1)
                        .group(GROUP)
                        .transfer(null, Duration.ofSeconds(20))
                        .get();

        // then
        assertThat(written).isInstanceOf(Outcome.Applied.class);
        assertThat(moved).isInstanceOf(Outcome.Applied.class);
        assertThat(view.cluster()).isEqualTo(cluster);
        for (Quorate node : nodes) {
            Outcome read =
                    node.group(GROUP)
                            .ask(
                                    Bytes.utf8("bob"),
                                    ReadLevel.LINEARIZABLE,
                                    Duration.ofSeconds(20),
                                    Reach.HERE)
                            .get();
            String balance =
                    switch (read) {
                        case Outcome.Applied(_, _, _, _, Bytes result) -> result.toUtf8();
                        case Outcome.Rejected refused -> refused.code() + refused.sentence();
                        case Outcome.Unknown(String sentence) -> sentence;
                    };
            assertThat(balance).isEqualTo("5");
        }
    }

    @Test
    void aWrongSettingIsRefused() throws Exception {
        Files.writeString(directory.resolve(QuorateConfig.FILE), "[raft]\nheartbeat = \"soon\"\n");
        assertThatThrownBy(() -> QuorateConfig.load(directory)).isInstanceOf(ConfigRefused.class);
    }

    private static int freePort() throws Exception {
        try (DatagramSocket socket = new DatagramSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
