package dev.quorate.internal.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.gather.CutValidation.NextStep;
import dev.quorate.internal.gather.CutValidation.OpenedView;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Rule Q14: otherwise the views would have no point in time in common.
class CutValidationTest {
    private final CutValidation validation = new CutValidation();

    private static List<OpenedView> settled(long... indexes) {
        return IntStream.range(0, indexes.length)
                .mapToObj(i -> new OpenedView(new GroupId(i + 1), indexes[i], true))
                .toList();
    }

    private NextStep attempt(List<OpenedView> views, Long... lastChanges) {
        assertThat(validation.opened(views)).isEqualTo(NextStep.CONFIRM);
        return validation.confirmed(List.of(lastChanges));
    }

    @Test
    void oneViewNeedsNoSecondRoundUnlessItHasAWriteGrant() {
        List<OpenedView> unsettled = List.of(new OpenedView(new GroupId(1), 5, false));

        assertThat(attempt(unsettled, 6L)).isEqualTo(NextStep.REOPEN);
        assertThat(attempt(unsettled, 5L)).isEqualTo(NextStep.READ);
        assertThat(validation.opened(settled(7))).isEqualTo(NextStep.READ);
    }

    @Test
    void unchangedViewsAreACut() {
        assertThat(attempt(settled(5, 9), 5L, 2L)).isEqualTo(NextStep.READ);
    }

    @Test
    void oneGroupMayChangeIfTheOthersAreUnchangedSinceTheEarlierAttempt() {
        assertThat(attempt(settled(5, 9), 6L, 2L)).isEqualTo(NextStep.REOPEN);
        assertThat(attempt(settled(7, 10), 8L, 10L)).isEqualTo(NextStep.REOPEN);
        assertThat(attempt(settled(9, 11), 12L, 10L)).isEqualTo(NextStep.READ);
    }

    @Test
    void twoGroupsThatKeepChangingNeedLocks() {
        for (long index = 1; index <= 3; index++) {
            assertThat(attempt(settled(index, index), index + 1, index + 1))
                    .isEqualTo(NextStep.REOPEN);
        }
        assertThat(attempt(settled(4, 4), 5L, 5L)).isEqualTo(NextStep.LOCK);
    }

    @Test
    void changesInManyGroupsLeadToLocksAtOnce() {
        assertThat(attempt(settled(1, 1, 1, 1), 2L, 2L, 2L, 2L)).isEqualTo(NextStep.LOCK);
    }
}
