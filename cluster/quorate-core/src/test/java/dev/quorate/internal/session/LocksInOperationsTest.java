package dev.quorate.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.internal.transaction.Age;
import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.Grant;
import dev.quorate.internal.transaction.GrantWrites;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.internal.transaction.TransactionAnswer;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Locks during a restore, and after a recovery.
class LocksInOperationsTest {
    private static final VShardId HOME = new VShardId(0);
    private static final VShardId LOCKED = new VShardId(1);
    private static final Attempt ATTEMPT =
            new Attempt(7, new NodeId(1), new Age(1, 1), HOME, 900, 0);
    private static final Grant GRANT = new Grant(5, 100, ATTEMPT, 2, LockSet.of(SlotSet.of(16)));

    private final LockTable locks = new LockTable(List.of(LockRows.of(GRANT)));
    private final ShardTable shards = new ShardTable(List.of());
    private final TransactionRules rules =
            new TransactionRules(
                    locks,
                    new SessionTable(List.of()),
                    shards,
                    new Entry(1, 9, 200, Entry.Kind.SESSION_COMMAND, Bytes.EMPTY),
                    new ArrayList<>(),
                    new ArrayList<>());

    private void change(ShardChange change) {
        shards.applied(shards.decide(change, 1, 1), Bytes.EMPTY);
    }

    @Test
    void aHomeThatARestoreHasClosedStillAborts() {
        change(new ShardChange.Restore(HOME, 3));

        assertThat(rules.apply(new TransactionEntry.Abort(ATTEMPT)))
                .isEqualTo(
                        new EntryResult.Value(
                                TransactionAnswer.of(TransactionAnswer.Verdict.OVER).encode()));
    }

    @Test
    void aRestoreDoesNotWaitForLocksOfAVShardThatItHasOpenedAgain() {
        ShardChange restore = new ShardChange.Restore(LOCKED, 3);
        assertThat(TransactionRules.holdsBack(locks, shards, restore)).isNotNull();

        change(restore);
        change(new ShardChange.Activate(LOCKED, 3, 0));

        assertThat(TransactionRules.holdsBack(locks, shards, restore)).isNull();
    }

    @Test
    void writesWhoseStagesWereLostAreNotApplied() {
        Bytes writes = new GrantWrites(List.of(Bytes.utf8("link")), List.of()).encode();
        Bytes finish =
                new TransactionEntry.Finish(GRANT.id(new GroupId(1)), 150, writes, 1).encode();

        rules.apply(TransactionEntry.decode(finish));

        assertThat(rules.step().writes()).isEmpty();
        assertThat(locks.isEmpty()).isTrue();
    }
}
