package dev.quorate.internal.metadata;

import static dev.quorate.internal.metadata.Samples.n;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// When a version of a service becomes active.
class ServiceVersionsTest {
    private MetadataState state = Samples.founded(3, 2, 3);
    private long micros = 1_000;

    @BeforeEach
    void upgrade() {
        for (int node = 1; node <= 3; node++) {
            restart(node, 1);
        }
        MetadataEntry bump = Upgrade.finalization(state.view());
        if (bump != null) {
            apply(bump);
        }
    }

    private void apply(MetadataEntry entry) {
        state = Samples.appliedAt(state, ++micros, entry);
    }

    private void restart(int node, long boot) {
        apply(
                new TopologyChange.Rejoin(
                        state.view()
                                .topology()
                                .node(n(node))
                                .withIncarnation(boot)
                                .withWire(new VersionRange(1, ClusterVersion.LATEST))));
    }

    private ServiceVersions versions() {
        return new ServiceVersions(state.view());
    }

    private void announce(int node, long boot, int version) {
        apply(versions().announcement(new NodeBoot(n(node), boot), "s", version));
    }

    @Test
    void everyNodeMustHaveAnnouncedItSinceItsLastStart() {
        announce(1, 1, 3);
        announce(2, 1, 2);
        assertThat(versions().activation("s", 2)).isNull();

        announce(3, 1, 2);
        restart(2, 2);
        assertThat(versions().lacking("s", 2)).containsExactly(n(2));

        announce(2, 2, 2);
        assertThat(versions().activation("s", 3)).isNull();
        apply(versions().activation("s", 2));
        restart(3, 2);
        assertThat(versions().active("s")).isEqualTo(2);
        assertThat(versions().active("other")).isEqualTo(1);
    }

    private void start(int node, long boot, String... services) {
        apply(
                new HostedServices(state.view())
                        .announcement(
                                new NodeBoot(n(node), boot), new TreeSet<>(List.of(services))));
        restart(node, boot);
    }

    @Test
    void aNewServiceWaitsForTheNodesThatAreKnownToLackIt() {
        start(1, 2, "old", "new");
        start(2, 2, "old");
        start(3, 2);
        assertThat(versions().lacking("new", 1)).containsExactly(n(2), n(3));
        assertThat(versions().activation("new", 1)).isNull();

        restart(3, 3); // with a release that announces nothing
        start(2, 3, "old", "new");
        assertThat(versions().isUsed("new", 1)).isFalse();
        apply(versions().activation("new", 1));
        assertThat(versions().isUsed("new", 1)).isTrue();
    }

    @Test
    void aServiceThatAllNodesHaveDroppedIsNewAgain() {
        for (int node = 1; node <= 3; node++) {
            start(node, 2, "s");
        }
        apply(versions().activation("s", 1));
        for (int node = 1; node <= 3; node++) {
            assertThat(versions().isUsed("s", 1)).isTrue();
            start(node, 3, "other");
        }
        assertThat(versions().isUsed("s", 1)).isFalse();
    }

    @Test
    void nodesWithAnOlderBuildAreNamed() {
        assertThat(Upgrade.olderNodes(state.view())).isEmpty();
        apply(
                new TopologyChange.Rejoin(
                        state.view()
                                .topology()
                                .node(n(2))
                                .withIncarnation(2)
                                .withWire(new VersionRange(1, ClusterVersion.LATEST + 1))));
        assertThat(Upgrade.olderNodes(state.view())).containsExactly(n(1), n(3));
    }
}
