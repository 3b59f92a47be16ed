package dev.quorate.internal.sim.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Valid and invalid histories of one list.
class ListHistoryTest {
    private final ListHistory history = new ListHistory();

    private ListHistory proposed(long... values) {
        for (long value : values) {
            history.propose(value);
        }
        return history;
    }

    private void appended(long value, int length, long call, long end) {
        history.add(new ListOperation(value, length, call, end));
    }

    private void read(int length, long call, long end) {
        history.add(ListOperation.read(length, call, end));
    }

    @Test
    void aSequentialHistoryIsValid() {
        proposed(1, 2);
        appended(1, 0, 10, 20);
        read(1, 30, 40);
        appended(2, 1, 35, 50);
        assertThat(history.recordRead(new long[] {1})).isNull();
        assertThat(history.recordRead(new long[] {1, 2})).isNull();
        assertThat(history.findError(List.of())).isNull();
    }

    @Test
    void overlappingOperationsMayTakeEffectInAnyOrder() {
        proposed(1, 2);
        appended(2, 0, 10, 30);
        appended(1, 1, 5, 25);
        read(2, 12, 28);
        assertThat(history.recordRead(new long[] {2, 1})).isNull();
        assertThat(history.findError(List.of())).isNull();
    }

    @Test
    void anAcknowledgedAppendMustNotBeLost() {
        proposed(1, 2);
        appended(1, 0, 10, 20);
        appended(2, 0, 30, 40);
        assertThat(history.recordRead(new long[] {2})).isNull();
        assertThat(history.findError(List.of())).contains("1 was acknowledged at position 0");
    }

    @Test
    void nothingIsAppendedTwice() {
        proposed(1);
        appended(1, 0, 10, 20);
        assertThat(history.recordRead(new long[] {1, 1})).isNull();
        assertThat(history.findError(List.of())).contains("1 was appended twice");
    }

    @Test
    void twoAppendsMustNotBeAcknowledgedAtTheSamePosition() {
        // without a read that shows the list
        proposed(1, 2);
        appended(1, 0, 10, 20);
        appended(2, 0, 10, 20);
        assertThat(history.findError(List.of())).contains("at position 0 (also 1)");
    }

    @Test
    void aReadMustContainEarlierAcknowledgedAppends() {
        proposed(1, 2);
        appended(1, 0, 10, 20);
        appended(2, 1, 20, 30);
        read(1, 40, 50);
        assertThat(history.recordRead(new long[] {1, 2})).isNull();
        assertThat(history.findError(List.of())).contains("took effect before it");
    }

    @Test
    void aReadMustNotContainLaterAppends() {
        proposed(1);
        read(1, 10, 20);
        appended(1, 0, 30, 40);
        assertThat(history.recordRead(new long[] {1})).isNull();
        assertThat(history.findError(List.of())).contains("took effect before it");
    }

    @Test
    void aLaterReadMustNotBeShorter() {
        proposed(1);
        appended(1, 0, 5, 60);
        read(1, 10, 20);
        read(0, 30, 40);
        assertThat(history.recordRead(new long[] {1})).isNull();
        assertThat(history.findError(List.of())).contains("took effect before it");
    }

    @Test
    void appendsThatDoNotOverlapTakeEffectInOrder() {
        proposed(1, 2);
        appended(1, 1, 10, 20);
        appended(2, 0, 30, 40);
        assertThat(history.recordRead(new long[] {2, 1})).isNull();
        assertThat(history.findError(List.of())).contains("took effect before it");
    }

    @Test
    void anUnansweredAppendMayTakeEffectLaterOrNever() {
        proposed(1, 2, 3);
        history.add(ListOperation.unanswered(1, 10));
        history.add(ListOperation.unanswered(2, 10));
        read(0, 20, 30);
        read(1, 40, 50);
        assertThat(history.recordRead(new long[] {2})).isNull();
        assertThat(history.findError(List.of(ListOperation.unanswered(3, 60)))).isNull();
    }

    @Test
    void anAppendMustNotBeVisibleBeforeItsCall() {
        proposed(1);
        read(1, 10, 20);
        assertThat(history.recordRead(new long[] {1})).isNull();
        assertThat(history.findError(List.of(ListOperation.unanswered(1, 30))))
                .contains("took effect before it");
    }

    @Test
    void oneReadIsAPrefixOfTheOther() {
        proposed(1, 2);
        assertThat(history.recordRead(new long[] {1})).isNull();
        assertThat(history.recordRead(new long[] {2, 1}))
                .contains("neither is a prefix of the other");
    }

    @Test
    void aReadMustNotReturnUnknownNumbers() {
        proposed(1);
        assertThat(history.recordRead(new long[] {1, 9}))
                .contains("returned 9, which no client appended");
    }
}
