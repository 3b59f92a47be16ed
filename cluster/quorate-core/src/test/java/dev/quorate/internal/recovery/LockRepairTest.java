package dev.quorate.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.transaction.Age;
import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.Grant;
import dev.quorate.internal.transaction.LockEvent;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.recovery.LockFinding;
import dev.quorate.recovery.LockFinding.Ending;
import dev.quorate.recovery.VShardFinding;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LockRepairTest {
    private static final GroupId HOME = new GroupId(1);
    private static final GroupId OTHER = new GroupId(2);
    private static final VShardId LOCKED = new VShardId(1);
    private static final Attempt ATTEMPT =
            new Attempt(7, new NodeId(1), new Age(1, 1), new VShardId(0), 900, 0);
    private static final Grant GRANT = new Grant(5, 100, ATTEMPT, 2, LockSet.of(SlotSet.of(16)));

    private final LockTable home = new LockTable(List.of());
    private final LockTable other = new LockTable(List.of(LockRows.of(GRANT)));
    private final List<TransactionEntry> appended = new ArrayList<>();

    private Finish commit(int stages) {
        Finish part = new Finish(GRANT.id(OTHER), 150, Bytes.utf8("writes"), stages);
        home.apply(new LockEvent.Opened(new TransactionEntry.Commit(ATTEMPT, 150, List.of(part))));
        return part;
    }

    private void expect(Set<GroupId> whole, Ending ending, long certainMicros) {
        LockRepair repair =
                new LockRepair(
                        Map.of(HOME, home, OTHER, other),
                        whole::contains,
                        _ -> whole.contains(HOME));
        assertThat(repair.run((_, entry) -> appended.add(entry)))
                .extracting(LockFinding::ending)
                .containsExactly(ending);
        assertThat(repair.certainMicros(OTHER, LOCKED)).isEqualTo(certainMicros);
        assertThat(repair.certainMicros(OTHER, new VShardId(2))).isEqualTo(VShardFinding.COMPLETE);
    }

    @Test
    void anOpenCommitIsFinishedAndClosed() {
        Finish part = commit(0);
        expect(Set.of(), Ending.COMPLETED, VShardFinding.COMPLETE);
        assertThat(appended)
                .containsExactlyInAnyOrder(part, new TransactionEntry.Close(List.of(7L)));
    }

    @Test
    void aGrantWithoutACommitIsReleased() {
        expect(Set.of(HOME, OTHER), Ending.RELEASED, VShardFinding.COMPLETE);
        assertThat(appended).containsExactly(new Finish(GRANT.id(OTHER)));
    }

    @Test
    void aWholeGroupMayLackWritesWhoseHomeIsLost() {
        expect(Set.of(OTHER), Ending.DECISION_LOST, 99);
    }

    @Test
    void aGroupMayHaveLostTheFinishOfAClosedCommit() {
        expect(Set.of(HOME), Ending.DECISION_LOST, 99);
    }

    @Test
    void lostStagesAreReported() {
        commit(1);
        expect(Set.of(HOME), Ending.UNCONFIRMED, 99);
    }

    @Test
    void aCommitWithoutItsGrantIsCompleteOnlyInAWholeGroup() {
        commit(0);
        other.apply(new LockEvent.Ended(GRANT));
        expect(Set.of(OTHER), Ending.COMPLETED, VShardFinding.COMPLETE);
        expect(Set.of(HOME), Ending.UNCONFIRMED, VShardFinding.COMPLETE);
    }
}
