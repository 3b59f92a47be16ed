package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.coordination.SharedSettings;
import dev.quorate.node.coordination.VShards;
import dev.quorate.service.Services;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Conditional calls decide on the current state, also on a node whose view is behind.
class ConditionalCallsTest {
    @TempDir Path directory;
    private Quorate node;

    @BeforeEach
    void start() {
        node = Quorate.startSingle(directory, Services.of());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /// Keeps the view of its creation until it has asked group 0.
    private final class LaggingGroupZero implements GroupZero {
        private final GroupZero real = node.internal().groupZero();
        private final AtomicReference<Runnable> beforeProposal = new AtomicReference<>(() -> {});
        private volatile MetadataView stale = real.view();
        private volatile Outcome failure;

        @Override
        public MetadataView view() {
            MetadataView old = stale;
            return old == null ? real.view() : old;
        }

        @Override
        public MetadataView confirmed(Duration limit) {
            stale = null;
            return real.confirmed(limit);
        }

        @Override
        public Outcome propose(MetadataEntry entry) {
            beforeProposal.getAndSet(() -> {}).run();
            stale = null;
            return failure == null ? real.propose(entry) : failure;
        }

        @Override
        public MetadataView await(long index, Duration limit) {
            return real.await(index, limit);
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public long nowMicros() {
            return real.nowMicros();
        }

        @Override
        public boolean leads() {
            return false;
        }

        @Override
        public boolean linked(NodeId other) {
            return true;
        }
    }

    private NodeBoot self() {
        return new NodeBoot(node.view().self(), 1);
    }

    @Test
    void replaceComparesWithTheCurrentValue() {
        node.settings().set("x", "old");
        SharedSettings one = new SharedSettings(new LaggingGroupZero(), self(), null);
        SharedSettings other = new SharedSettings(new LaggingGroupZero(), self(), null);
        node.settings().set("x", "new");

        assertThat(one.replace("x", "old", "lost")).isFalse();
        assertThat(other.replace("x", "new", "newer")).isTrue();
        assertThat(node.settings().get("x")).isEqualTo("newer");
    }

    @Test
    void replaceNoticesASetAtTheSameMoment() {
        LaggingGroupZero zero = new LaggingGroupZero();
        zero.beforeProposal.set(() -> node.settings().set("x", "first"));

        assertThat(new SharedSettings(zero, self(), null).replace("x", "", "second")).isFalse();
        assertThat(node.settings().get("x")).isEqualTo("first");
    }

    @Test
    void labelsOfTheSameMomentAreBothKept() {
        NodeId id = node.view().self();
        LaggingGroupZero zero = new LaggingGroupZero();
        zero.beforeProposal.set(() -> node.membership().label(id, Map.of("disk", "fast")));

        new Membership(zero, node::view).label(id, Map.of("zone", "a"));

        assertThat(node.membership().labels(id)).containsKeys("disk", "zone");
    }

    @Test
    void aQuorumThatIsLostAfterTheChecksGetsItsRemedy() {
        LaggingGroupZero zero = new LaggingGroupZero();
        zero.failure = new Outcome.Unknown("g0 has no quorum: n1 cannot reach n2, n3");
        Membership membership = new Membership(zero, node::view);

        assertThatThrownBy(() -> membership.stay(node.view().self()))
                .hasMessageContainingAll("cannot reach n2, n3", "`quorate recover`");
    }

    @Test
    void aMoveBackIsNotTakenForDone() throws InterruptedException {
        VShardId vshard = new VShardId(0);
        GroupId home = node.vshards().groupOf(vshard);
        VShards lagging = new VShards(new LaggingGroupZero(), self());
        node.vshards().move(vshard, new GroupId(home.value() % 4 + 1));
        assertThat(node.vshards().await(vshard, Duration.ofMinutes(1))).isTrue();
        assertThat(node.vshards().groupOf(vshard)).isNotEqualTo(home);

        lagging.move(vshard, home);

        assertThat(node.vshards().await(vshard, Duration.ofMinutes(1))).isTrue();
        assertThat(node.vshards().groupOf(vshard)).isEqualTo(home);
    }
}
