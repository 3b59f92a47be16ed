package dev.quorate.internal.metadata.rules;

import static dev.quorate.internal.metadata.Samples.addLearner;
import static dev.quorate.internal.metadata.Samples.applied;
import static dev.quorate.internal.metadata.Samples.checkpoint;
import static dev.quorate.internal.metadata.Samples.codeAt;
import static dev.quorate.internal.metadata.Samples.founded;
import static dev.quorate.internal.metadata.Samples.g;
import static dev.quorate.internal.metadata.Samples.learner;
import static dev.quorate.internal.metadata.Samples.n;
import static dev.quorate.internal.metadata.Samples.v;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.MetadataOutcome.Code;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.RoutingChange.ReassignVShard;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMove.Cancel;
import dev.quorate.metadata.VShardMove.Cancelled;
import dev.quorate.metadata.VShardMove.Prepare;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.VShardId;
import org.junit.jupiter.api.Test;

/// Moves of vShards in group 0. VShard 0 belongs to group 1, and its move to group 2 has epoch 2.
class VShardMoveRulesTest {
    private final MetadataState state = founded(3, 2, 3);
    private final MetadataState moving = applied(state, new Prepare(v(0), g(1), g(2), 500_000));

    @Test
    void theFirstEntryOfAMoveDefinesItsEpoch() {
        assertThat(moving.view().vshardMoves().row(v(0)))
                .isEqualTo(new VShardMoves.Row(v(0), g(1), g(2), 2, 500_000, false));
        assertThat(moving.view().routing().groupOf(v(0))).isEqualTo(g(1));
        assertThat(MetadataState.decode(moving.encode())).isEqualTo(moving);
    }

    @Test
    void theReportedTransferEndsTheMove() {
        MetadataState done = applied(moving, new ReassignVShard(v(0), g(2), n(1), 2));
        assertThat(done.view().routing().groupOf(v(0))).isEqualTo(g(2));
        assertThat(done.view().routing().epochOf(v(0))).isEqualTo(2);
        assertThat(done.view().vshardMoves().rows()).isEmpty();
        assertThat(codeAt(done, 1, new ReassignVShard(v(0), g(2), n(1), 2))).isNull();
    }

    @Test
    void anotherOwnerCannotBeReportedDuringAMove() {
        MetadataState later = moving.skip(9, 1);
        assertThat(codeAt(later, 1, new ReassignVShard(v(0), g(2), n(1), 0)))
                .isEqualTo(Code.CONFLICT);
        assertThat(codeAt(later, 1, new ReassignVShard(v(0), g(1), n(1), 2)))
                .isEqualTo(Code.CONFLICT);
        assertThat(codeAt(later, 1, new ReassignVShard(v(1), g(1), n(1), 0))).isNull();
    }

    @Test
    void aCancelledMoveIsRemovedWhenBothGroupsHaveConfirmedIt() {
        assertThat(codeAt(moving, 1, new Cancelled(v(0), 2))).isEqualTo(Code.CONFLICT);
        MetadataState cancelling = applied(moving, new Cancel(v(0), 2));
        assertThat(codeAt(cancelling, 1, new Prepare(v(0), g(1), g(2), 1)))
                .isEqualTo(Code.CONFLICT);
        MetadataState cancelled = applied(cancelling, new Cancelled(v(0), 2));
        assertThat(cancelled.view().vshardMoves().rows()).isEmpty();
        assertThat(codeAt(cancelled, 1, new Prepare(v(0), g(1), g(2), 1))).isNull();
    }

    @Test
    void aCompletedTransferPrevailsOverACancellation() {
        MetadataState cancelling = applied(moving, new Cancel(v(0), 2));
        MetadataState done = applied(cancelling, new ReassignVShard(v(0), g(2), n(1), 2));
        assertThat(done.view().routing().groupOf(v(0))).isEqualTo(g(2));
        assertThat(codeAt(done, 1, new Cancelled(v(0), 2))).isEqualTo(Code.UNKNOWN_MIGRATION);
    }

    @Test
    void aMergedGroupIsRemovedWhenItHasNoShards() {
        MetadataState merging = applied(moving, new GroupMerge.Begin(g(1), g(2)));
        assertThat(codeAt(merging, 1, new Prepare(v(1), g(2), g(1), 1))).isEqualTo(Code.CONFLICT);
        assertThat(codeAt(merging, 1, new GroupMerge.Begin(g(2), g(1)))).isEqualTo(Code.CONFLICT);
        assertThat(codeAt(merging, 1, new GroupMerge.Complete(g(1)))).isEqualTo(Code.CONFLICT);
        assertThat(MetadataState.decode(merging.encode())).isEqualTo(merging);

        MetadataState emptied = applied(merging, new ReassignVShard(v(0), g(2), n(1), 2));
        for (VShardId vshard : emptied.view().routing().vshardsOf(g(1))) {
            emptied = applied(emptied, new ReassignVShard(vshard, g(2), n(1), 0));
        }
        MetadataState removed = applied(emptied, new GroupMerge.Complete(g(1)));

        RoutingTable routing = removed.view().routing();
        assertThat(routing.group(g(1))).isNull();
        assertThat(routing.isRemoved(g(1))).isTrue();
        assertThat(routing.groups()).extracting(GroupInfo::id).containsExactly(g(0), g(2));
        assertThat(routing.nextGroup()).isEqualTo(g(3));
        assertThat(removed.view().vshardMoves()).isEqualTo(VShardMoves.EMPTY);
        assertThat(MetadataState.decode(removed.encode())).isEqualTo(removed);
        assertThat(codeAt(removed, 1, new Prepare(v(0), g(2), g(1), 1)))
                .isEqualTo(Code.UNKNOWN_GROUP);
    }

    @Test
    void cancellingAMoveAbandonsTheMerge() {
        MetadataState merging = applied(moving, new GroupMerge.Begin(g(1), g(2)));
        MetadataState cancelling = applied(merging, new Cancel(v(0), 2));
        assertThat(cancelling.view().vshardMoves().merges()).isEmpty();
    }

    @Test
    void invalidMovesAreRejected() {
        assertThat(codeAt(state, 1, new Prepare(v(0), g(2), g(1), 1))).isEqualTo(Code.STALE);
        assertThat(codeAt(state, 1, new Prepare(v(0), g(1), g(1), 1))).isEqualTo(Code.INVALID);
        assertThat(codeAt(state, 1, new Prepare(v(0), g(1), g(0), 1))).isEqualTo(Code.INVALID);
        assertThat(codeAt(state, 1, new Prepare(v(0), g(1), g(3), 1)))
                .isEqualTo(Code.UNKNOWN_GROUP);
        assertThat(codeAt(moving, 1, new Prepare(v(0), g(1), g(2), 1))).isEqualTo(Code.CONFLICT);
        assertThat(codeAt(moving, 1, new Cancel(v(0), 3))).isEqualTo(Code.UNKNOWN_MIGRATION);
        assertThat(codeAt(state, 1, new Cancel(v(0), 2))).isEqualTo(Code.UNKNOWN_MIGRATION);
    }

    @Test
    void aVShardCannotMoveDuringAMigrationOfItsReplicas() {
        MetadataState four = applied(moving, new TopologyChange.Join(learner(4)));
        assertThat(codeAt(four, 1, checkpoint(1, 0, addLearner(0)))).isEqualTo(Code.CONFLICT);
        MetadataState replica = applied(four, checkpoint(1, 0, addLearner(2)));
        assertThat(codeAt(replica, 1, new Prepare(v(2), g(1), g(2), 1))).isEqualTo(Code.CONFLICT);
    }

    @Test
    void anAbandonedMoveBlocksOnlyMovesToItsTargetUntilThatHasDiscarded() {
        assertThat(codeAt(moving, 1, new VShardMove.Abandoned(v(0), 2))).isEqualTo(Code.CONFLICT);
        MetadataState abandoned =
                applied(applied(moving, new Cancel(v(0), 2)), new VShardMove.Abandoned(v(0), 2));
        assertThat(abandoned.view().vshardMoves().rows()).isEmpty();
        assertThat(MetadataState.decode(abandoned.encode())).isEqualTo(abandoned);
        assertThat(codeAt(abandoned, 1, new Prepare(v(0), g(1), g(2), 1))).isEqualTo(Code.CONFLICT);
        assertThat(applied(abandoned, new Cancelled(v(0), 2)).view().vshardMoves())
                .isEqualTo(VShardMoves.EMPTY);
    }
}
