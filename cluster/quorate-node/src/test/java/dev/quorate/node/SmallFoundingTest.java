package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.placement.ReplicationFactor;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Founders.Founder;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clusters whose replication factor differs from the number of their founders.
@Tag("full")
class SmallFoundingTest {
    @TempDir Path root;

    @Test
    void groupsGrowWhenNodesJoin() throws IOException {
        Founder one = new Founder(root.resolve("n1"), Trio.freeAddress(), "", "", Map.of());
        Founders.prepare(
                new Founders.Plan(
                        List.of(one),
                        /* groups= */ 1,
                        /* replicationFactor= */ 3,
                        root.resolve("ca")));

        try (Quorate founder = start(one.directory())) {
            assertThat(replicas(founder)).isEqualTo(1);
            try (Quorate _ = join(founder, root.resolve("n2"));
                    Quorate _ = join(founder, root.resolve("n3"))) {
                Trio.patiently().until(() -> replicas(founder) == 3);
            }
        }
    }

    @Test
    void aLowFactorForThreeFoundersCountsAsChosen() throws IOException {
        List<Founder> three = new ArrayList<>();
        for (String name : List.of("n1", "n2", "n3")) {
            three.add(new Founder(root.resolve(name), Trio.freeAddress(), "", "", Map.of()));
        }
        Founders.prepare(
                new Founders.Plan(
                        three, /* groups= */ 1, /* replicationFactor= */ 1, root.resolve("ca")));

        try (Quorate first = launch(root.resolve("n1"));
                Quorate _ = launch(root.resolve("n2"));
                Quorate _ = start(root.resolve("n3"))) {
            MetadataView view = first.metadata().view();
            assertThat(view.topology().nodes()).hasSize(3);
            assertThat(ReplicationFactor.isOutgrown(view)).isFalse();
        }
    }

    private static int replicas(Quorate node) {
        return Objects.requireNonNull(node.view().group(new GroupId(1))).replicas().size();
    }

    private static Quorate join(Quorate founder, Path home) throws IOException {
        Joiner.join(
                new Joiner.Plan(
                        home,
                        Objects.requireNonNull(founder.security())
                                .createToken(Duration.ofMinutes(10)),
                        Trio.freeAddress(),
                        "",
                        "",
                        Map.of(),
                        Map.of()));
        return start(home);
    }

    private static Quorate launch(Path home) throws IOException {
        return Quorate.start(
                QuorateConfig.load(home, Map.of(), Map.of()),
                group -> new DurableRegisters(home.resolve("data/" + group)));
    }

    private static Quorate start(Path home) throws IOException {
        Quorate node = launch(home);
        assertThat(node.awaitReady(Duration.ofMinutes(2))).isTrue();
        return node;
    }
}
