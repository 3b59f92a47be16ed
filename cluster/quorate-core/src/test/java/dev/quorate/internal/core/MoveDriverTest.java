package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The driver of a move, on the real tables of both groups. Each step takes 10 ms.
///
/// Checks rule R16.
class MoveDriverTest {
    private static final VShardId V = new VShardId(7);
    private static final GroupId FROM = new GroupId(1);
    private static final GroupId TO = new GroupId(2);
    private static final long EPOCH = 10;
    private static final long STEP_NANOS = 10_000_000;
    private static final Outcome.Rejected DOWN =
            new Outcome.Rejected(Outcome.Code.NO_LEADER, Outcome.Retry.LATER, null, "down");

    private final ShardTable source = new ShardTable(List.of());
    private final ShardTable target = new ShardTable(List.of());
    private long steps;
    private long attempts;
    private ShardMove move = leader(false);

    // pieces that are left to copy, and those that clients add during each step
    private int backlog = 3;
    private int inflow;

    private Outcome.Rejected targetRefusal;
    private long frozenSteps;
    private long frozenStepsMax;

    private ShardMove leader(boolean seesCancellation) {
        return new ShardMove(
                new VShardMoves.Row(V, FROM, TO, EPOCH, 500_000, seesCancellation),
                () -> ++attempts,
                new NodeId(1));
    }

    private ShardAnswer apply(ShardTable group, ShardChange change) {
        ShardTable.Decision decision =
                group.decide(ShardChange.decode(change.encode()), steps, steps + 1);
        group.applied(decision, Bytes.EMPTY);
        return decision.answer();
    }

    private boolean isWritable() {
        return source.notWritable(List.of(V)) == null;
    }

    private void step() {
        assertThat(++steps).as("steps of %s", move).isLessThan(100_000);
        frozenSteps = isWritable() ? 0 : frozenSteps + 1;
        frozenStepsMax = Math.max(frozenStepsMax, frozenSteps);
        if (isWritable() && inflow > 0) {
            backlog += inflow;
            source.changed();
        }
        switch (move.next()) {
            case ShardMove.Action.Copy(long number) -> {
                boolean takes = number != NodeEffect.CopyShard.ONLY_ROW && backlog > 0;
                backlog -= takes ? 1 : 0;
                var copied =
                        new NodeInput.ShardCopied(
                                FROM,
                                V,
                                move.attempt(),
                                NodeInput.ShardCopied.Status.COPIED,
                                source.row(V),
                                Bytes.utf8(takes ? "piece" : ""),
                                List.of(),
                                backlog == 0);
                move.copied(inflow > 0 ? copied.behind() : copied);
            }
            case ShardMove.Action.Send send when send.group().equals(TO) && targetRefusal != null ->
                    move.rejected(targetRefusal, steps * STEP_NANOS);
            case ShardMove.Action.Send send ->
                    move.answered(
                            apply(send.group().equals(TO) ? target : source, send.change()),
                            steps,
                            steps + 1,
                            steps * STEP_NANOS);
            case ShardMove.Action.Report _ -> {}
        }
    }

    private ShardChange runTo(Class<?> kind) {
        while (!(move.next() instanceof ShardMove.Action.Send send
                && kind.isInstance(send.change().step()))) {
            step();
        }
        return send.change();
    }

    private MetadataEntry report() {
        while (!(move.next() instanceof ShardMove.Action.Report report)) {
            step();
        }
        return report.entry();
    }

    @Test
    void aVShardThatChangesFasterThanItIsCopiedMovesInShortPauses() {
        backlog = 300;
        inflow = 3;
        assertThat(report()).isInstanceOf(RoutingChange.ReassignVShard.class);
        assertThat(backlog).isZero();
        assertThat(frozenStepsMax).isLessThan(56);
    }

    @Test
    void aMoveThatCanNeverCatchUpIsCancelledWithItsCause() {
        inflow = 100;
        assertThat(report().toString()).contains("Cancel[", "could not be paused");
        assertThat(isWritable()).isTrue();
    }

    @Test
    void writesContinueWhenTheTargetFailsDuringAFreeze() {
        inflow = 1;
        runTo(ShardChange.Freeze.class);
        step();
        targetRefusal = DOWN;
        while (!isWritable()) {
            step();
        }
        assertThat(frozenStepsMax).isBetween(50L, 55L);
        assertThat(move.isStalled()).isTrue();
        targetRefusal = null;
        assertThat(report()).isInstanceOf(RoutingChange.ReassignVShard.class);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                ShardChange.Unfreeze.class,
                ShardChange.Receive.class,
                ShardChange.Load.class,
                ShardChange.Mark.class
            })
    void aCancellationNeedsNoReplyOfTheTarget(Class<?> stage) {
        runTo(stage);
        targetRefusal = DOWN;
        move.cancel();
        assertThat(report()).isEqualTo(new VShardMove.Abandoned(V, EPOCH));
        assertThat(isWritable()).isTrue();

        targetRefusal = null;
        move = ShardMove.discarding(move.move(), new NodeId(2));
        assertThat(report()).isEqualTo(new VShardMove.Cancelled(V, EPOCH));
        assertThat(target.row(V).state()).isEqualTo(ShardRow.State.AWAY);
    }

    @Test
    void aPieceThatIsNeverAcceptedCancelsTheMove() {
        runTo(ShardChange.Load.class);
        targetRefusal =
                new Outcome.Rejected(Outcome.Code.INVALID, Outcome.Retry.NEVER, null, "too large");
        assertThat(report().toString()).contains("Cancel[", "too large");
    }

    @Test
    void aLeaderWithAnOldViewDoesNotResumeACancelledMove() {
        move = leader(true);
        runTo(ShardChange.Discard.class);
        move = leader(false);
        assertThat(report()).isEqualTo(new VShardMove.Cancel(V, EPOCH));
        assertThat(target.row(V)).isNull();
    }

    @Test
    void aCopyThatLacksAPieceIsNotActivatedAlsoByTheNextLeader() {
        backlog = 1;
        runTo(ShardChange.Load.class);
        move.answered(ShardAnswer.DONE, 0, 0, 0);
        runTo(ShardChange.Activate.class);
        move = leader(false);
        assertThat(apply(target, runTo(ShardChange.Activate.class))).isEqualTo(ShardAnswer.REFUSED);
    }
}
