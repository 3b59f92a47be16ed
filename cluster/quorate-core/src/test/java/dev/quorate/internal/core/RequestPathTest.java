package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Reach;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// One write and one read that arrive at a follower, traced through whole nodes as in
/// `docs/ARCHITECTURE.md`. Golden files are in `src/test/resources/traces`. `-Dtraces.rewrite=true`
/// rewrites them; review the diff.
class RequestPathTest {
    private static final GroupId G1 = new GroupId(1);

    private final ClusterHarness cluster = new ClusterHarness(3, 4);

    @Test
    void aWriteFollowsTheDocumentedPath() throws IOException {
        // given
        cluster.runUntilLed();
        cluster.runMillis(500);
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        cluster.write(follower, G1, "the group does not sleep", Reach.FORWARD);
        cluster.runMillis(500);
        cluster.startTrace();

        // when
        cluster.write(follower, G1, "a", Reach.FORWARD);

        // then
        compare("write.txt", cluster.trace());
    }

    @Test
    void aReadFollowsTheDocumentedPath() throws IOException {
        // given
        cluster.runUntilLed();
        cluster.runMillis(500);
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        cluster.write(follower, G1, "the group does not sleep", Reach.FORWARD);
        cluster.runMillis(500);
        cluster.startTrace();

        // when
        cluster.read(follower, G1);

        // then
        compare("read.txt", cluster.trace());
    }

    private static void compare(String name, List<String> trace) throws IOException {
        Path golden = Path.of("src/test/resources/traces", name);
        if (Boolean.getBoolean("traces.rewrite")) {
            Files.createDirectories(golden.getParent());
            Files.write(golden, trace);
        }
        assertThat(trace).isEqualTo(Files.readAllLines(golden));
    }
}
