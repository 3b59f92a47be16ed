package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.junit.jupiter.api.Test;

/// A read of group 0 completes when the node's view contains everything committed before.
class MetadataReadTest {
    private static final long FIRST = 77;
    private static final long SECOND = 78;

    private final ClusterHarness cluster = new ClusterHarness(3, 1);

    @Test
    void aReadOfGroupZeroCompletesWhenTheViewIsCurrent() {
        // given a follower that lacks an entry
        cluster.runUntilLed();
        NodeId follower = cluster.nodeWithRole(GroupId.METADATA, RoleName.FOLLOWER);
        NodeId leader = cluster.nodeWithRole(GroupId.METADATA, RoleName.LEADER);
        cluster.cut(follower);
        CaCertificate authority = CaCertificate.of(Bytes.utf8("a root"));
        assertThat(cluster.propose(leader, new CaTrustChange.Establish(authority)))
                .isInstanceOf(Outcome.Applied.class);

        // when it reads while it is cut off, there is no result
        cluster.deliver(follower, read(FIRST, Bytes.EMPTY, 100));
        cluster.runUntil("an answer", () -> cluster.outcome(FIRST).isPresent());
        assertThat(cluster.outcome(FIRST)).get().isInstanceOf(Outcome.Rejected.class);

        // and when it reads again after its links are restored, the entry is in its view
        cluster.reconnect(follower);
        cluster.deliver(follower, read(SECOND, Bytes.EMPTY, 60_000));
        cluster.runUntil("an answer", () -> cluster.outcome(SECOND).isPresent());
        assertThat(cluster.outcome(SECOND)).get().isInstanceOf(Outcome.Applied.class);
        assertThat(cluster.core(follower).view().trust().issuer()).isEqualTo(authority);
    }

    @Test
    void groupZeroAnswersNoOtherQuery() {
        cluster.runUntilLed();
        cluster.deliver(cluster.nodes().getFirst(), read(FIRST, Bytes.utf8("who leads?"), 100));
        cluster.runMillis(1);

        Outcome.Rejected refused = (Outcome.Rejected) cluster.outcome(FIRST).orElseThrow();
        assertThat(refused.code()).isEqualTo(Code.INVALID);
    }

    private NodeInput read(long request, Bytes query, long millis) {
        long deadlineNanos = cluster.now().nanos() + millis * 1_000_000;
        return new NodeInput.Read(
                request,
                GroupId.METADATA,
                query,
                ReadLevel.LINEARIZABLE,
                deadlineNanos,
                Reach.HERE);
    }
}
