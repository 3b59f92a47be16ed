package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.KeyOwner;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whole nodes replace their keys, over real sockets and files.
@Tag("full")
class KeyRotationTest {
    private static final GroupId GROUP = new GroupId(1);
    @TempDir Path directory;

    private static Bytes pin(Trio trio, int seenBy, int node) {
        return trio.node(seenBy).metadata().view().topology().node(new NodeId(node)).spkiPin();
    }

    private static void start(Trio trio, int size) {
        trio.startAll();
        for (int i = 1; i <= size; i++) {
            Quorate node = trio.node(i);
            Trio.patiently().until(() -> node.version() == ClusterVersion.LATEST);
        }
    }

    @Test
    void allNodesRotateUnderLoadAndRestartWithTheirNewKeys() throws Exception {
        try (Trio trio = new Trio(directory, Map.of())) {
            start(trio, 3);
            try (TrioLoad load = new TrioLoad(trio, "v")) {
                for (int i = 1; i <= 3; i++) {
                    Bytes old = pin(trio, i, i);
                    Bytes next = trio.node(i).internal().security().rotateKey().spkiSha256();

                    assertThat(pin(trio, i, i)).isEqualTo(next).isNotEqualTo(old);
                    assertThat(trio.node(i).metadata().view().ownerOf(old))
                            .isEqualTo(new KeyOwner.Unknown());
                    load.awaitMore(20);
                }
                assertThat(
                                IntStream.rangeClosed(1, 3)
                                        .mapToObj(trio::node)
                                        .flatMap(node -> node.internal().links().stream()))
                        .as("connections are replaced before the old key ends")
                        .anyMatch(link -> link.losses() == 0);
                load.assertNothingIsLost();
            }
            IntStream.rangeClosed(1, 3).forEach(trio::stop);
            trio.startAll();
            trio.write(1, GROUP, "k=after");
            assertThat(trio.read(3, GROUP, "k")).isEqualTo("after");
        }
    }

    @Test
    void aNodeKeepsItsKeyWhileAnotherIsDown() throws Exception {
        try (Trio trio = new Trio(directory, Map.of())) {
            start(trio, 3);
            Bytes old = pin(trio, 1, 1);
            trio.stop(3);
            Trio.patiently().until(() -> trio.node(1).settings().confirm(Duration.ofSeconds(5)));

            assertThatThrownBy(trio.node(1).security()::rotateKey)
                    .hasMessageContaining("n3 did not store the new key");
            Trio.patiently()
                    .until(() -> trio.node(1).metadata().view().identities().staged().isEmpty());
            assertThat(pin(trio, 1, 1)).isEqualTo(old);
        }
    }

    /// Two nodes have no quorum without each other, so only their files can make them meet.
    @Test
    void twoNodesThatStopInTheMiddleOfTheSwitchCompleteIt() throws Exception {
        try (Trio trio = Trio.ofSize(2, directory, Map.of())) {
            start(trio, 2);
            Path home = trio.node(1).config().directory();
            Path key = home.resolve("tls/node.key");
            Path oldKey = Files.copy(key, directory.resolve("old"));
            ClusterSecurity security = trio.node(1).internal().security();
            String old = security.report().certificate().spkiSha256();
            var _ = CompletableFuture.runAsync(security::rotateKey, Thread::startVirtualThread);
            Trio.patiently().until(() -> !security.report().certificate().spkiSha256().equals(old));
            trio.stop(2);
            trio.stop(1);
            Bytes next = NodeIdentity.load(home).spkiSha256();
            Files.move(key, home.resolve("tls/node.key.next"));
            Files.move(oldKey, key);

            trio.startAll();

            Trio.patiently().until(() -> pin(trio, 2, 1).equals(next));
            Trio.patiently().until(() -> !Files.exists(home.resolve("staged-keys")));
            assertThat(trio.node(1).internal().security().rotateKey().spkiSha256())
                    .isNotEqualTo(next)
                    .isEqualTo(NodeIdentity.load(home).spkiSha256());
        }
    }
}
