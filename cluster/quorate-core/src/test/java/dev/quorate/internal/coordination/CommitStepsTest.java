package dev.quorate.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.coordination.CallResult.Done;
import dev.quorate.internal.coordination.CallResult.InDoubt;
import dev.quorate.internal.coordination.CallResult.Refused;
import dev.quorate.internal.coordination.CoordinatedNodes.Link;
import dev.quorate.internal.coordination.CoordinatedNodes.Started;
import dev.quorate.internal.coordination.CoordinationCall.Commit;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.Bytes;
import org.junit.jupiter.api.Test;

class CommitStepsTest {
    private static final MetadataEntry DDL = new MetadataEntry.CatalogDdl(Bytes.utf8("drop t"));
    private final CoordinatedNodes nodes = new CoordinatedNodes(ClusterVersion.V7);

    @Test
    void anAppliedChangeIsNeverReportedAsRefused() {
        nodes.one.link = Link.DEAF;
        Started call = nodes.one.start(new Commit(DDL), 5);
        nodes.run(1);
        nodes.one.isolate();
        nodes.run(4);
        assertThat(call.result).isInstanceOf(InDoubt.class);
        assertThat(nodes.view().catalogEntriesApplied()).isEqualTo(1);
    }

    @Test
    void withoutALeaderAChangeIsRefusedAtItsDeadline() {
        nodes.one.isolate();
        Started call = nodes.one.start(new Commit(DDL), 3);
        nodes.run(2.9);
        assertThat(call.result).isNull();
        nodes.run(0.1);
        assertThat(call.result).isInstanceOf(Refused.class);
    }

    @Test
    void anOpenAttemptLeavesTheOutcomeUnknown() {
        nodes.one.link = Link.SLOW;
        Started late = nodes.one.start(new Commit(DDL), 1);
        Started interrupted = nodes.one.start(new Commit(DDL), 9);
        nodes.run(1);
        interrupted.interrupt();
        assertThat(late.result).isInstanceOf(InDoubt.class);
        assertThat(interrupted.result).isInstanceOf(InDoubt.class);
    }

    @Test
    void theReplyToAnEarlierAttemptCounts() {
        nodes.one.link = Link.SLOW;
        Started call = nodes.one.start(new Commit(DDL), 9);
        nodes.run(0.5);
        nodes.one.link = Link.LEADERLESS;
        nodes.run(5);
        nodes.one.deliver();
        assertThat(call.await()).isInstanceOf(Done.class);
    }

    @Test
    void aLateCopyDoesNotUndoALaterChange() {
        nodes.one.link = Link.DELAYING;
        Started first =
                nodes.one.start(new Commit(new MetadataEntry.SetClusterSetting("k", "old")), 9);
        nodes.run(0.1);
        nodes.one.link = Link.UP;
        first.await();
        nodes.one.done(new Commit(new MetadataEntry.SetClusterSetting("k", "new")));
        nodes.one.deliver();
        assertThat(nodes.view().settings()).containsEntry("k", "new");
    }

    @Test
    void aCallWaitsUntilItsNodeHasTheDecision() {
        nodes.one.frozen = nodes.view();
        Started applied = nodes.one.start(new Commit(DDL), 9);
        Started refused = nodes.one.start(new Commit(new MetadataEntry.SurrogateAlloc(5, 6)), 9);
        nodes.run(1);
        assertThat(applied.result).isNull();
        assertThat(refused.result).isNull();
        nodes.one.frozen = null;
        nodes.step();
        assertThat(applied.result).isInstanceOf(Done.class);
        assertThat(refused.result).isInstanceOf(Refused.class);
    }

    @Test
    void aQueueThatMovesGetsNoCopies() {
        nodes.one.link = Link.SLOW;
        for (int i = 0; i < 10; i++) {
            nodes.one.start(new Commit(DDL), 20);
        }
        for (int i = 0; i < 10; i++) {
            nodes.run(0.5);
            nodes.one.deliverFirst();
        }
        assertThat(nodes.one.kept).isEmpty();
    }
}
