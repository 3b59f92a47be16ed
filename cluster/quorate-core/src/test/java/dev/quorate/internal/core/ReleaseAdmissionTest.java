package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Reach;
import dev.quorate.internal.transaction.Age;
import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.GrantId;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.transaction.TransactionEntry.Abort;
import dev.quorate.internal.transaction.TransactionEntry.Close;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Rule R34: no limit on load refuses the steps that end a lock.
///
/// Rule R34: otherwise waiting requests would block the release that they wait for.
class ReleaseAdmissionTest {
    private static final GroupId GROUP = new GroupId(1);
    private static final Attempt ATTEMPT =
            new Attempt(1, new NodeId(1), new Age(0, 0), new VShardId(0), 1, 0);

    private static Request request(TransactionEntry entry) {
        return new Request(
                1,
                null,
                1,
                Request.Content.of(
                        new NodeInput.SessionWrite(1, GROUP, entry.encode(), 1, Reach.FORWARD)));
    }

    @Test
    void aFullNodeRefusesOnlyNewLocks() {
        NodeConfig.NodeLimits one = new NodeConfig.NodeLimits(1, 1, 0, 1, 1, 0, 1);
        Lock lock = new Lock(ATTEMPT, 1, LockSet.of(SlotSet.of(0)), List.of());
        RequestTable table = new RequestTable();
        table.add(request(lock));
        Admission disk = new Admission();
        disk.room(NodeInput.Room.LITTLE);

        for (TransactionEntry entry :
                List.of(
                        lock,
                        new Commit(ATTEMPT, 1, List.of()),
                        new Finish(new GrantId(GROUP, 1, 1, 1)),
                        new Abort(ATTEMPT),
                        new Close(List.of()))) {
            assertThat(
                            List.of(
                                    table.hasRoomFor(request(entry), one),
                                    disk.shortage(request(entry), 1, 0) == null))
                    .as("%s", entry)
                    .containsOnly(!entry.equals(lock));
        }
    }
}
