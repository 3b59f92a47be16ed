package dev.quorate.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.SlotSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class PostponedTransactionsTest {
    private final PostponedTransactions postponed = new PostponedTransactions();

    private static PendingTransaction wideOf(long caller) {
        var begin =
                new CoordinatorInput.Begin(
                        caller,
                        1,
                        0,
                        0,
                        LockSet.of(SlotSet.of(0)),
                        List.of(),
                        Long.MAX_VALUE,
                        /* awaitsResult= */ false,
                        caller);
        PendingTransaction job = new PendingTransaction(begin, new Age(caller, caller), 0);
        for (int slot = 1; !job.isWide(); slot++) {
            job.extend(SlotSet.of(slot));
        }
        return job;
    }

    /// Checks rule G1.
    @Test
    void oneTransactionThatLocksAllGroupsStartsAtATime() {
        PendingTransaction first = wideOf(1);
        PendingTransaction second = wideOf(2);
        assertThat(postponed.admit(first)).isTrue();
        assertThat(postponed.admit(second)).isFalse();
        postponed.release(first);
        assertThat(postponed.admit(second)).isTrue();
    }
}
