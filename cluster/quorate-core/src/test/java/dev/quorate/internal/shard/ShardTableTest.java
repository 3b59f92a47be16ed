package dev.quorate.internal.shard;

import static dev.quorate.internal.shard.ShardAnswer.DONE;
import static dev.quorate.internal.shard.ShardAnswer.LATER;
import static dev.quorate.internal.shard.ShardAnswer.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.shard.ShardTable.Decision;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The decisions of two groups on the steps of a move, repeated and late ones included.
class ShardTableTest {
    private static final VShardId V = new VShardId(7);
    private static final Bytes DATA_LEFT = Bytes.wrap(new byte[] {1});

    private final Side source = new Side();
    private final Side target = new Side();

    /// One group: applies changes, and keeps what its state machine would keep.
    private static final class Side {
        private final List<Remembered> kept = new ArrayList<>();
        private ShardTable table = new ShardTable(List.of());
        private long stampMicros = 100;
        private long index = 10;

        ShardAnswer apply(ShardChange change) {
            return apply(change, Bytes.EMPTY);
        }

        ShardAnswer apply(ShardChange change, Bytes result) {
            ShardChange decoded = ShardChange.decode(change.encode());
            Decision decision = table.decide(decoded, ++index, ++stampMicros);
            keep(decision, result);
            return decision.answer();
        }

        void keep(Decision decision, Bytes result) {
            if (decision.next() == null && decision.obsolete() == null) {
                return;
            }
            table.applied(decision, result);
            kept.removeIf(row -> decision.forget().contains(row.name()));
            Bytes name = decision.remember();
            if (name != null) {
                kept.removeIf(row -> row.name().equals(name));
                kept.add(new Remembered(name, result));
            }
            // a restarted group knows the same
            table = new ShardTable(kept);
        }

        /// A client writes to the vShard.
        void write() {
            List<Bytes> forget = table.changed(List.of(V));
            kept.removeIf(row -> forget.contains(row.name()));
            table = new ShardTable(kept);
        }

        boolean owns() {
            return table.notWritable(List.of(V)) == null;
        }
    }

    @Test
    void aPauseEndsByItselfAndSaysWhetherItLasted() {
        source.stampMicros = 100;
        assertThat(source.apply(new ShardChange.Pause(1, 200))).isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Pause(1, 200))).as("repeated").isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Pause(2, 300))).as("another").isEqualTo(LATER);
        assertThat(source.table.isPaused(199)).isTrue();
        assertThat(source.table.isPaused(200)).isFalse();
        assertThat(source.apply(new ShardChange.Freeze(V, 50, 2))).isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.HandOver(V, 50, 2))).isEqualTo(LATER);
        assertThat(source.apply(new ShardChange.Pause(2, 0))).as("not its end").isEqualTo(REFUSED);

        assertThat(source.apply(new ShardChange.Pause(1, 0))).isEqualTo(DONE);
        assertThat(source.table.isPaused(150)).isFalse();
        assertThat(source.apply(new ShardChange.HandOver(V, 50, 2))).isEqualTo(DONE);

        assertThat(source.apply(new ShardChange.Pause(3, 200))).isEqualTo(DONE);
        source.stampMicros = 200;
        assertThat(source.apply(new ShardChange.Pause(3, 0))).as("too late").isEqualTo(REFUSED);
    }

    @Test
    void aVShardIsRestoredOnceInEachOfItsOwners() {
        assertThat(source.apply(new ShardChange.Restore(V, 50))).isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Restore(V, 50))).as("repeated").isEqualTo(DONE);
        assertThat(source.table.notWritable(List.of(V))).isEqualTo(V);
        assertThat(source.apply(new ShardChange.Restore(V, 60))).as("again").isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Activate(V, 60, 0))).isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Restore(V, 60))).as("is loaded").isEqualTo(REFUSED);
        assertThat(source.owns()).isTrue();

        assertThat(source.apply(new ShardChange.Restore(V, 70))).as("later").isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Activate(V, 70, 0))).isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Freeze(V, 80, 1))).isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Restore(V, 90))).as("moving").isEqualTo(REFUSED);
    }

    /// Rule R16: if two logs decided a move, a vShard could get two owners.
    @Test
    void ownershipPassesFromOneGroupToTheOther() {
        assertThat(target.apply(new ShardChange.Receive(V, 50, 1))).isEqualTo(DONE);
        assertThat(target.owns()).isFalse();
        assertThat(target.apply(load(1))).isEqualTo(DONE);
        assertThat(target.apply(load(1))).as("repeated").isEqualTo(DONE);
        assertThat(target.apply(load(3))).as("one is missing").isEqualTo(REFUSED);

        assertThat(source.apply(new ShardChange.Freeze(V, 50, 2))).isEqualTo(DONE);
        assertThat(source.owns()).isFalse();
        assertThat(source.table.isReadable(List.of(V), _ -> true)).isTrue();
        assertThat(source.apply(new ShardChange.HandOver(V, 50, 2), DATA_LEFT)).isEqualTo(DONE);
        assertThat(source.table.isReadable(List.of(V), _ -> true)).isFalse();
        assertThat(source.table.unclean()).isNotNull();

        assertThat(target.apply(new ShardChange.Activate(V, 50, 1_000))).isEqualTo(LATER);
        assertThat(target.apply(new ShardChange.Activate(V, 50, 100))).isEqualTo(DONE);
        assertThat(target.owns()).isTrue();
    }

    @Test
    void aReplicaThatHasNotAppliedAnArrivalDoesNotReadTheVShard() {
        Side lagging = new Side();
        assertThat(lagging.table.isReadable(List.of(V), _ -> false)).isFalse();
        assertThat(lagging.table.isReadable(List.of(V), _ -> true)).isTrue();
    }

    @Test
    void aVShardIsHandedOverWithoutAFreezeIfNothingWasWrittenSinceItsMark() {
        assertThat(source.apply(new ShardChange.Unfreeze(V, 50, 2))).isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Mark(V, 50, 2))).isEqualTo(DONE);
        long marked = source.index;
        assertThat(source.owns()).isTrue();
        source.write();
        assertThat(source.apply(unchanged(2, marked))).as("written").isEqualTo(REFUSED);
        assertThat(source.owns()).isTrue();

        assertThat(source.apply(new ShardChange.Mark(V, 50, 2))).isEqualTo(DONE);
        assertThat(source.apply(unchanged(2, marked))).as("of the first mark").isEqualTo(REFUSED);
        assertThat(source.apply(unchanged(2, marked + 2))).isEqualTo(DONE);

        assertThat(source.table.isReadable(List.of(V), _ -> true)).isFalse();
        assertThat(source.apply(unchanged(2, marked + 2))).as("repeated").isEqualTo(DONE);
        assertThat(source.apply(new ShardChange.Mark(V, 50, 2))).as("too late").isEqualTo(REFUSED);
    }

    @Test
    void theNextLeaderEndsTheMarkOfTheFirst() {
        source.apply(new ShardChange.Unfreeze(V, 50, 2));
        source.apply(new ShardChange.Mark(V, 50, 2));
        long marked = source.index;

        source.apply(new ShardChange.Unfreeze(V, 50, 10));

        assertThat(source.apply(unchanged(2, marked))).isEqualTo(REFUSED);
        assertThat(source.apply(new ShardChange.Mark(V, 50, 2))).isEqualTo(REFUSED);
        assertThat(source.owns()).isTrue();
    }

    private static ShardChange unchanged(long attempt, long markIndex) {
        return new ShardChange.HandOverUnchanged(V, 50, attempt, markIndex);
    }

    @Test
    void stepsOfAnEarlierLeaderHaveNoEffect() {
        assertThat(source.apply(new ShardChange.Freeze(V, 50, 2))).isEqualTo(DONE);
        // the next leader begins
        assertThat(source.apply(new ShardChange.Unfreeze(V, 50, 10))).isEqualTo(DONE);
        assertThat(source.owns()).isTrue();

        assertThat(source.apply(new ShardChange.HandOver(V, 50, 2))).isEqualTo(REFUSED);
        assertThat(source.apply(new ShardChange.Freeze(V, 50, 3))).isEqualTo(REFUSED);
        assertThat(source.apply(new ShardChange.Freeze(V, 49, 99))).isEqualTo(REFUSED);
        assertThat(source.owns()).isTrue();
        assertThat(source.apply(new ShardChange.Freeze(V, 50, 11))).isEqualTo(DONE);
    }

    @Test
    void aNewAttemptWaitsUntilTheOldDataIsRemoved() {
        target.apply(new ShardChange.Receive(V, 50, 1));
        target.apply(load(1));

        assertThat(target.apply(new ShardChange.Receive(V, 50, 5), DATA_LEFT)).isEqualTo(LATER);
        assertThat(target.apply(new ShardChange.Receive(V, 50, 5))).isEqualTo(LATER);
        ShardRow unclean = target.table.unclean();
        assertThat(unclean).isNotNull();
        target.keep(target.table.remove(unclean), Bytes.EMPTY);
        assertThat(target.table.unclean()).isNull();

        assertThat(target.apply(new ShardChange.Receive(V, 50, 5))).isEqualTo(DONE);
        assertThat(target.apply(load(1))).as("of the first attempt").isEqualTo(REFUSED);
    }

    @Test
    void aCancelledMoveCannotBeginAgain() {
        target.apply(new ShardChange.Receive(V, 50, 1));
        assertThat(target.apply(new ShardChange.Discard(V, 50))).isEqualTo(DONE);
        assertThat(target.apply(new ShardChange.Receive(V, 50, 1))).isEqualTo(REFUSED);
        assertThat(target.apply(new ShardChange.Activate(V, 50, 1))).isEqualTo(DONE);
        assertThat(target.owns()).isFalse();

        // but another move can
        assertThat(target.apply(new ShardChange.Receive(V, 60, 1))).isEqualTo(DONE);
        assertThat(target.apply(new ShardChange.Discard(V, 50))).isEqualTo(DONE);
        assertThat(target.apply(new ShardChange.Activate(V, 60, 1))).isEqualTo(DONE);
        assertThat(target.owns()).isTrue();
    }

    private static ShardChange load(long number) {
        return new ShardChange.Load(V, 50, 1, number, Bytes.utf8("piece"), List.of());
    }
}
