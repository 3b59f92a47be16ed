package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.ShardedStateMachine.Move;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The history of a group that has the keys of several (rule G11).
class KeyHistoryTest {
    private static final int BYTES = 1_000;
    private static final Bytes KEY = Bytes.utf8("{a}watched");
    private static final Bytes OTHER = Bytes.utf8("{a}other");

    private final KeyHistory history = new KeyHistory(0, BYTES);
    private long index;

    private void change(Bytes key, int count) {
        for (int i = 0; i < count; i++) {
            history.recent().add(new Change(++index, index, key, Bytes.EMPTY));
        }
    }

    private static ChangeReport after(KeyHistory of, long position, long ownerEpoch) {
        return of.next(KEY, new WatchRequest(1, position, ownerEpoch, false), 1_000).report();
    }

    @Test
    void itKeepsTheChangesOfAllThoseGroups() {
        history.share(16);
        change(KEY, 1);
        change(OTHER, 200);
        assertThat(after(history, 0, 1))
                .isEqualTo(
                        new ChangeReport.Changes(
                                List.of(new Change(1, 1, KEY, Bytes.EMPTY)), 1_000));
    }

    @Test
    void aSmallerShareHidesNoChange() {
        history.share(16);
        change(KEY, 1);
        change(OTHER, 400);
        history.share(1);
        change(OTHER, 100);
        assertThat(after(history, 0, 1)).isInstanceOf(ChangeReport.Compacted.class);
        assertThat(after(history, index - 20, 1)).isInstanceOf(ChangeReport.Changes.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 20, 40, 100, 400, 1_000})
    void aVShardMovesWithTheUsualSizeAndHidesNoChange(int later) {
        history.share(16);
        change(OTHER, 30);
        change(KEY, 1);
        change(OTHER, later);
        Move move = new Move(new GroupId(1), 1, new GroupId(2), 2, ClusterVersion.V7);
        Bytes part =
                history.export(KeySlot.vshardOf(KEY.toByteArray()), move).next(/* isLast= */ true);
        KeyHistory target = new KeyHistory(0, BYTES);
        target.receive(part, 1);

        assertThat(part.length()).isLessThan(3 * BYTES);
        if (after(target, 30, 2) instanceof ChangeReport.Changes found) {
            assertThat(found.changes()).extracting(Change::index).containsExactly(31L);
        }
        assertThat(after(target, Math.max(31, index - 30), 2))
                .isInstanceOf(ChangeReport.Changes.class);
    }
}
