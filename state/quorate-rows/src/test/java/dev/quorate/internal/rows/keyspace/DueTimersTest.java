package dev.quorate.internal.rows.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DueTimersTest {
    private static final long NOW = 1_000_000;

    private final Keyspace keys =
            new Keyspace(new MemoryEngine(), new Rows(new GroupId(1), 0), new KeyChanges());
    private final DueTimers timers = keys.entities().dueTimers();

    private void set(String type, String key, long micros) {
        EntityName name = EntityName.of(type, key);
        keys.entities()
                .replace(name, keys.entities().head(name), EntityHead.ABSENT.withTimer(micros));
    }

    /// The keys of the next timers of this round.
    private List<String> take(int count) {
        List<String> taken = new ArrayList<>();
        while (taken.size() < count && (timers.collect(NOW) || !timers.isRoundOver())) {
            if (!timers.collect(NOW)) {
                Optional.ofNullable(timers.next(NOW)).ifPresent(due -> taken.add(due.name().key()));
            }
        }
        return taken;
    }

    @Test
    void aLaterTimerOfAnotherSlotDoesNotWaitForABacklog() {
        IntStream.range(1, 5_000).forEach(i -> set("order", "{campaign}" + i, i));
        set("order", "other", 9_000);

        assertThat(take(3)).containsExactly("{campaign}1", "other", "{campaign}2");
    }

    @Test
    void anotherTypeInTheSameSlotGetsTheNextSlice() {
        IntStream.range(1, 5_000).forEach(i -> set("mail", "{shop}" + i, i));
        set("order", "{shop}order", 9_000);
        set("order", "{shop}not due", NOW + 1);

        assertThat(take(2)).containsExactly("{shop}1", "{shop}2");
        timers.endTurn();
        assertThat(take(2)).containsExactly("{shop}order", "{shop}3");
    }

    @Test
    void aTimerThatArrivesLateIsNotOvertaken() {
        set("order", "{a}2", 2);
        set("order", "{a}4", 4);
        assertThat(take(1)).containsExactly("{a}2");

        set("order", "{a}1", 1);

        assertThat(take(9)).containsExactly("{a}1", "{a}2", "{a}4");
    }

    @Test
    void aTimerIsGivenInEachRoundUntilItIsGone() {
        set("order", "a", 5);
        set("order", "b", NOW + 7);
        assertThat(take(9)).containsExactly("a");
        timers.beginRound();
        assertThat(take(9)).containsExactly("a");
        assertThat(timers.firstMicros()).isEqualTo(5);

        set("order", "a", Cell.NEVER);
        timers.beginRound();

        assertThat(take(9)).isEmpty();
        assertThat(timers.firstMicros()).isEqualTo(NOW + 7);
    }
}
