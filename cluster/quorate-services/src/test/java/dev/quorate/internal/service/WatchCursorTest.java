package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.NotYet;
import dev.quorate.api.Outcome;
import dev.quorate.api.ShardedStateMachine.Move;
import dev.quorate.internal.service.WatchCursor.Step;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Change;
import dev.quorate.service.Counters;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A watch gets every change of its key once and in order, wherever the key moves, or ends.
class WatchCursorTest {
    private static final Service<Long, Long, Long> SERVICE = Counters.named("s");
    private static final String KEY = "k";
    private static final long HISTORY = WatchCursor.epochOffset(1);
    private static final long LATER_HISTORY = WatchCursor.epochOffset(2);

    private final TestGroup one = new TestGroup(1, SERVICE);
    private final TestGroup two = new TestGroup(2, SERVICE);

    private static final class Client {
        private final WatchCursor cursor;
        private final List<Long> counts = new ArrayList<>();
        private boolean hasEnded;

        Client(long epoch, long index) {
            cursor = new WatchCursor(epoch, index);
        }

        /// Sends one request.
        ///
        /// @return whether another one would be answered at once
        boolean poll(TestGroup owner, long epoch) {
            if (hasEnded || !(cursor.next(epoch, true) instanceof Step.Ask ask)) {
                return false;
            }
            try {
                Step step = cursor.replied(ask, reply(owner, ask), epoch);
                if (step instanceof Step.Deliver found) {
                    found.changes()
                            .forEach(change ->
                                    counts.add(ServiceChange.of(SERVICE, change).answer()));
                }
                hasEnded = step instanceof Step.Gone;
                return true;
            } catch (NotYet _) {
                return false;
            }
        }

        Client drain(TestGroup owner, long epoch) {
            for (int i = 0; poll(owner, epoch); i++) {
                assertThat(i).isLessThan(100);
            }
            return this;
        }
    }

    private static Outcome reply(TestGroup owner, Step.Ask ask) {
        return new Outcome.Applied(
                owner.id,
                new LogPosition(1, owner.index),
                owner.index,
                Outcome.Served.BOUNDED,
                owner.query(
                        new WatchQuery("s", KEY, ask.request(), /* wantsEveryWake= */ true)
                                .encode()));
    }

    /// Displaces all kept changes by those of other keys in the same vShard.
    private static void flood(TestGroup group) {
        for (int i = 0; i < 3; i++) {
            group.add("{k}" + "x".repeat(100_000), 1);
        }
    }

    @Test
    void everyChangeArrivesOnceInOrderOverMovesAndRestarts() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            boolean floods = seed % 10 == 0;
            List<TestGroup> groups =
                    LongStream.of(1, 2, 3).mapToObj(id -> new TestGroup(id, SERVICE)).toList();
            Client client = new Client(1, 0);
            int owner = 0;
            long epoch = 1;
            while (epoch < ShardArrival.EPOCHS_MAX) {
                TestGroup group = groups.get(owner);
                switch (random.nextInt(8)) {
                    case 0 -> {
                        owner = (owner + 1 + random.nextInt(2)) % 3;
                        group.move(
                                KEY,
                                groups.get(owner),
                                epoch++,
                                ClusterVersion.V4,
                                () -> group.add(KEY, 1));
                    }
                    case 1 -> group.load(group.saved());
                    case 2 -> client.poll(group, epoch);
                    case 3 -> {
                        if (floods) {
                            flood(group);
                        }
                    }
                    case 4 -> groups.get(random.nextInt(3)).add("other", 1);
                    default -> group.add(KEY, 1);
                }
            }
            client.drain(groups.get(owner), epoch);

            long last =
                    floods && client.hasEnded ? client.counts.size() : groups.get(owner).count(KEY);
            assertThat(client.counts)
                    .as("seed " + seed)
                    .isEqualTo(LongStream.rangeClosed(1, last).boxed().toList());
        }
    }

    @Test
    void writesToOtherKeysEndNoWatchEvenOverARestartAndAMove() {
        one.add(KEY, 1);
        Client client = new Client(1, one.index);
        flood(one);
        one.load(one.saved());
        one.move(KEY, two, 1);
        flood(two);
        two.add(KEY, 1);

        assertThat(client.drain(two, 2).counts).containsExactly(2L);
    }

    @Test
    void changesOfAWatchedKeyOutliveThoseOfOthers() {
        Client client = new Client(1, 0).drain(one, 1);
        one.add(KEY, 1);
        IntStream.range(0, 20_000).forEach(i -> one.add("{k}" + i, 1));

        assertThat(client.drain(one, 1).counts).containsExactly(1L);
    }

    @Test
    void aWatchEndsIfAChangeOfItsKeyIsGone() {
        one.add(KEY, 1);
        flood(one);
        assertThat(new Client(1, 0).drain(one, 1).hasEnded).isTrue();

        one.move(KEY, two, 1);
        assertThat(new Client(1, 0).drain(two, 2).hasEnded).isTrue();

        // so old that only its vShard is known
        two.add(KEY, 1);
        IntStream.range(0, 20_000).forEach(i -> two.add("other", 1));
        assertThat(new Client(2, 0).drain(two, 2).hasEnded).isTrue();
    }

    @Test
    void aWatchEndsIfItsKeyHasMovedWithoutItsChanges() {
        one.add(KEY, 1);
        one.move(KEY, two, 1, ClusterVersion.V3, () -> {});
        assertThat(new Client(1, 0).drain(two, 2).hasEnded).isTrue();

        two.move(KEY, one, 2, ClusterVersion.V3, () -> two.add(KEY, 1));
        assertThat(new Client(1, 1).drain(one, 1).hasEnded).as("with outdated routing").isTrue();
    }

    @Test
    void aPositionThatWasReadWithOutdatedRoutingRepeatsNothing() {
        one.move(KEY, two, 1);
        two.add(KEY, 1);
        two.move(KEY, one, 2);
        one.add(KEY, 1);
        long read = one.index;
        one.add(KEY, 1);

        assertThat(new Client(1, read).drain(one, 3).counts).containsExactly(3L);
        one.move(KEY, two, 3);
        assertThat(new Client(1, read).drain(two, 4).counts).containsExactly(3L);
    }

    @Test
    void aReplyIsIgnoredIfTheRoutingHasChangedMeanwhile() {
        WatchCursor cursor = new WatchCursor(1, 0);
        Step.Ask ask = (Step.Ask) cursor.next(1, true);
        two.add(KEY, 1);

        assertThat(cursor.replied(ask, reply(two, ask), 2)).isInstanceOf(Step.Pause.class);
    }

    @Test
    void watchesThatFailTogetherPauseForDifferentTimes() {
        assertThat(Stream.of(1, 2, 3).map(entropy -> new WatchCursor(2, 5, entropy).next(1, true)))
                .hasOnlyElementsOfType(Step.Pause.class)
                .doesNotHaveDuplicates();
    }

    @Test
    void aPositionAheadOfTheRoutingWaitsForALimitedTime() {
        WatchCursor cursor = new WatchCursor(2, 5);

        assertThat(
                        Stream.generate(() -> cursor.next(1, true))
                                .limit(100)
                                .map(step -> step.getClass().getSimpleName())
                                .distinct())
                .containsExactly("Pause", "Moved");
    }

    @Test
    void aPositionOfAnotherHistoryEndsTheWatch() {
        WatchCursor cursor = new WatchCursor(HISTORY + 1, 5);

        assertThat(cursor.next(LATER_HISTORY + 1, true)).isEqualTo(new Step.Moved());
        assertThat(cursor.isOfOtherHistory()).isTrue();
    }

    @Test
    void aPositionFromBeforeAnUpgradeContinuesInThePresentHistory() {
        WatchCursor cursor = new WatchCursor(1, 0);

        Step.Ask ask = (Step.Ask) cursor.next(HISTORY + 1, true);

        assertThat(ask.request()).isEqualTo(new WatchRequest(1, 0, 1, /* waits= */ false));
        assertThat(cursor.replied(ask, reply(one, ask), HISTORY + 1))
                .isInstanceOfSatisfying(
                        Step.Deliver.class,
                        step -> assertThat(step.epoch()).isEqualTo(HISTORY + 1));
    }

    @Test
    void aPositionWaitsForANodeThatHasNotSeenTheEndOfTheUpgrade() {
        WatchCursor cursor = new WatchCursor(HISTORY + 1, 5);

        assertThat(cursor.next(1, true)).isInstanceOf(Step.Pause.class);
        assertThat(cursor.next(HISTORY + 1, true)).isInstanceOf(Step.Ask.class);
    }

    @Test
    void aReplyIsIgnoredIfARestoreHasBegunMeanwhile() {
        WatchCursor cursor = new WatchCursor(HISTORY + 1, 0);
        Step.Ask ask = (Step.Ask) cursor.next(HISTORY + 1, true);

        assertThat(cursor.replied(ask, reply(one, ask), LATER_HISTORY + 1))
                .isEqualTo(new Step.Pause(0));
    }

    @Test
    void aReplicaThatHasLostAPartOfTheArrivedChangesSkipsNone() {
        Bytes key = Bytes.utf8(KEY);
        KeyHistory source = new KeyHistory(0, 1_000);
        KeyHistory.Export export =
                source.export(
                        ServiceShards.of(KEY), new Move(one.id, 1, two.id, 2, ClusterVersion.V4));
        source.recent().add(new Change(1, 1, key, key));
        export.next(true);
        Change second = new Change(2, 2, key, key);
        source.recent().add(second);
        Bytes part = export.next(true);
        KeyHistory restarted = new KeyHistory(7, 1_000);

        restarted.receive(part, 8);
        restarted.receive(part, 8); // retried after a full disk

        assertThat(restarted.next(key, new WatchRequest(1, 0, 2, false), 9).report())
                .isInstanceOf(ChangeReport.Compacted.class);
        assertThat(restarted.next(key, new WatchRequest(1, 1, 2, false), 9).report())
                .isEqualTo(new ChangeReport.Changes(List.of(second), 2));
    }
}
