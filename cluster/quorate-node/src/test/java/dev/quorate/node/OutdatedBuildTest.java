package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A build that is older than what its cluster was upgraded to.
class OutdatedBuildTest {
    private static final int NEWER = MembershipFile.SUPPORTED.max() + 1;

    @TempDir Path directory;

    @Test
    void itEndsWithASentenceAndDoesSoAtEachStart() {
        // given a cluster of one whose node seems to have run a newer build
        try (Quorate node = Quorate.startSingle(directory, group -> new Registers())) {
            NodeInfo upgraded =
                    NodeInfo.joining(new NodeId(1), "", "")
                            .withIncarnation(100)
                            .withWire(new VersionRange(1, NEWER));
            assertThat(
                            node.group(GroupId.METADATA)
                                    .submit(
                                            MetadataCodec.encode(
                                                    new TopologyChange.Rejoin(upgraded)),
                                            Duration.ofSeconds(10),
                                            Reach.FORWARD)
                                    .join())
                    .isInstanceOf(Outcome.Applied.class);

            // when the upgrade is finalized, then
            assertThat(node.ended().join())
                    .isInstanceOfSatisfying(
                            Lifecycle.Failed.class,
                            failed ->
                                    assertThat(failed.reason())
                                            .contains(
                                                    "this build is too old",
                                                    "upgraded to " + NEWER));
        }
        assertThatThrownBy(() -> Quorate.startSingle(directory, group -> new Registers()).close())
                .hasStackTraceContaining("this build is too old");
    }
}
