package dev.quorate.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.NotYet;
import dev.quorate.api.StateMachine;
import dev.quorate.internal.machine.LockedSlots;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.transaction.Age;
import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.GrantId;
import dev.quorate.internal.transaction.GrantWrites;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.transaction.TransactionAnswer;
import dev.quorate.internal.transaction.TransactionAnswer.Verdict;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.transaction.TransactionEntry.Abort;
import dev.quorate.internal.transaction.TransactionEntry.Close;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.internal.transaction.TransactionEntry.Stage;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TransactionRulesTest {
    private static final VShardId HOME = new VShardId(0);
    private static final long LIMIT = 1_000;
    private static final Attempt FIRST = attempt(1, 0);
    private static final Attempt SECOND = attempt(2, 0);

    /// Has the same index as the first grant of this group.
    private static final GrantId REMOTE = new GrantId(new GroupId(2), 1, FIRST.id(), 2);

    private SlotLog state = new SlotLog();
    private SessionedMachine machine = new SessionedMachine(state);
    private long index;
    private long stamp;

    private static Attempt attempt(long id, int readMillis) {
        return new Attempt(id, new NodeId(1), new Age(0, id), HOME, LIMIT, readMillis);
    }

    private EntryResult entry(Entry.Kind kind, Bytes payload) {
        return machine.apply(List.of(new Entry(1, ++index, ++stamp, kind, payload))).getFirst();
    }

    private EntryResult write(String command) {
        return entry(Entry.Kind.COMMAND, Bytes.utf8(command));
    }

    private EntryResult move(ShardChange change) {
        return entry(Entry.Kind.SESSION_COMMAND, change.encode());
    }

    private EntryResult result(TransactionEntry step) {
        return entry(Entry.Kind.SESSION_COMMAND, step.encode());
    }

    private TransactionAnswer answer(TransactionEntry step) {
        return TransactionAnswer.decode(((EntryResult.Value) result(step)).result());
    }

    private Verdict verdict(TransactionEntry step) {
        return answer(step).verdict();
    }

    private GrantId lock(Attempt attempt, int... slots) {
        return new GrantId(
                new GroupId(1),
                answer(new Lock(attempt, 1, LockSet.of(SlotSet.of(slots)), List.of())).index(),
                attempt.id(),
                1);
    }

    private static Bytes writes(String command) {
        return new GrantWrites(List.of(Bytes.utf8(command)), List.of()).encode();
    }

    private static Commit commit(GrantId own) {
        return new Commit(
                FIRST,
                1,
                List.of(
                        new Finish(REMOTE, 1, writes("16:there")),
                        new Finish(own, 1, writes("0:here"))));
    }

    private MachineLocks locks() {
        return Objects.requireNonNull(machine.locks());
    }

    private void reopen() {
        machine = new SessionedMachine(state);
    }

    /// Rule R26: the holder's writes would overwrite any other change of a locked slot.
    @Test
    void onlyTheHolderChangesALockedSlotAlsoAfterARestart() {
        GrantId grant = lock(FIRST, 0);
        reopen();

        assertThat(lock(FIRST, 0)).isEqualTo(grant);
        assertThat(write("0,1:plain")).isEqualTo(new EntryResult.Locked(SlotSet.of(0, 1)));
        assertThat(result(new Lock(SECOND, 1, LockSet.of(SlotSet.of(0)), List.of())))
                .isInstanceOf(EntryResult.Locked.class);
        assertThat(new LockedSlots(state.remembered()).sinceMicros(0)).isEqualTo(1);
        write("1:beside");
        verdict(commit(grant));
        write("0:after");
        assertThat(state.writes).containsExactly("1:beside", "0:here@1", "0:after");
    }

    private GrantId lockKey(Attempt attempt, String key) {
        return new GrantId(new GroupId(1), answer(onKey(attempt, key)).index(), attempt.id(), 1);
    }

    private static Lock onKey(Attempt attempt, String key) {
        return new Lock(attempt, 1, LockSet.ofKeys(LockSet.keyOf(0, Bytes.utf8(key))), List.of());
    }

    /// Rule L2: otherwise one release would resume the timers of another holder.
    @Test
    void grantsOnKeysShareASlotUntilEachHasEnded() {
        GrantId first = lockKey(FIRST, "a");
        GrantId second = lockKey(SECOND, "b");
        reopen();

        assertThat(lockKey(SECOND, "b")).isEqualTo(second);
        assertThat(result(onKey(attempt(3, 0), "a"))).isInstanceOf(EntryResult.Locked.class);
        verdict(new Finish(second));
        assertThat(
                        List.of(
                                write("0:plain"),
                                move(new ShardChange.Freeze(HOME, 1, 1)),
                                result(new Lock(SECOND, 2, LockSet.of(SlotSet.of(0)), List.of()))))
                .allMatch(EntryResult.Locked.class::isInstance);
        assertThat(new LockedSlots(state.remembered()).slots()).isEqualTo(SlotSet.NONE);
        assertThat(state.named).as("slots in steps").isEqualTo(SlotSet.NONE);
        verdict(new Finish(first));
        write("0:after");

        assertThat(state.writes).containsExactly("0:after");
        assertThat(state.remembered()).isEmpty();
    }

    @Test
    void aReadOfAWholeSlotWaitsForAllGrantsOnItsKeys() {
        Bytes query = Bytes.utf8("0");
        for (Attempt later : List.of(FIRST, attempt(2, 250))) {
            long foundIndex = index;
            GrantId grant = lockKey(later, "a");

            assertThat(locks().holdsBack(query, foundIndex, Long.MAX_VALUE)).isTrue();
            assertThat(locks().crowdedSlotOf(query, foundIndex)).hasValue(0);
            assertThat(locks().crowdedSlotOf(query, index)).isEmpty();
            verdict(new Finish(grant));
            assertThat(locks().holdsBack(query, foundIndex, Long.MAX_VALUE)).isFalse();
        }
    }

    @Test
    void theSecondRoundOfAReadNoticesAWriteUnderAGrantOnKeys() {
        write("0:before");
        SlotQuery.Observe first = new SlotQuery.Observe(SlotSet.of(0), List.of());
        SlotQuery second =
                new SlotQuery.Confirm(
                        List.of(
                                SlotQuery.Observation.of(
                                        first, locks().answer(first, index, _ -> true))));
        assertThat(locks().answer(second, index, _ -> true).verdict()).isEqualTo(Verdict.DONE);

        verdict(new Finish(lockKey(FIRST, "a"), 1, writes("0:a")));

        assertThat(locks().answer(second, index, _ -> true).verdict()).isEqualTo(Verdict.LOST);
    }

    /// Rule R28: otherwise a late commit would follow a release.
    @Test
    void anAbortDecidesUntilTheCommitExpires() {
        GrantId grant = lock(FIRST, 0);
        assertThat(verdict(new Abort(FIRST))).isEqualTo(Verdict.OVER);
        reopen();
        assertThat(verdict(commit(grant))).isEqualTo(Verdict.ABORTED);
        stamp = LIMIT;
        assertThat(verdict(commit(grant))).isEqualTo(Verdict.OVER);
        assertThat(state.writes).isEmpty();
    }

    /// Rule R29: otherwise writes would be lost or repeated.
    @Test
    void anOpenCommitStaysUntilItIsClosedAndThenNothingRemains() {
        verdict(commit(lock(FIRST, 0)));
        stamp = 10 * LIMIT;
        reopen();
        assertThat(verdict(new Abort(FIRST))).isEqualTo(Verdict.COMMITTED);
        verdict(new Close(List.of(FIRST.id())));
        assertThat(verdict(new Abort(FIRST))).isEqualTo(Verdict.OVER);
        assertThat(state.remembered()).isEmpty();
    }

    @Test
    void aRepeatedFinishIgnoresTheGrantOfALateLock() {
        Finish finish = new Finish(lock(FIRST, 0), 1, writes("0:once"));
        verdict(finish);
        lock(FIRST, 0);
        assertThat(verdict(finish)).isEqualTo(Verdict.LOST);
        assertThat(state.writes).hasSize(1);
    }

    @Test
    void stagedWritesApplyWithTheCommitOrAreCleanedUp() {
        for (long time : List.of(1L, 0L)) {
            GrantId grant = lock(FIRST, 0);
            ByteBuffer whole = writes("0:large").asBuffer();
            Stage first =
                    new Stage(
                            grant,
                            1,
                            Bytes.utf8("0:ahead"),
                            Bytes.utf8("0:undo"),
                            Bytes.read(whole, 5));
            verdict(first);
            verdict(first);
            verdict(new Stage(grant, 2, Bytes.EMPTY, Bytes.EMPTY, Bytes.read(whole, 5)));
            reopen();
            verdict(new Finish(grant, time, Bytes.read(whole, whole.remaining())));
        }
        assertThat(state.writes)
                .containsExactly("0:ahead@2", "0:large@1", "0:ahead@7", "0:undo@10");
        assertThat(state.remembered()).isEmpty();
        assertThat(locks().table().keptBytes()).isZero();
    }

    /// Rule R32: otherwise two groups would decide one transaction.
    @Test
    void aHomeMovesOnlyWithoutLocksAndOpenCommitsAndTakesItsDecisionsAlong() {
        ShardChange freeze = new ShardChange.Freeze(HOME, 1, 1);
        Commit commit = commit(lock(FIRST, 0));
        assertThat(move(freeze)).isInstanceOf(EntryResult.Locked.class);
        verdict(commit);
        assertThat(move(freeze)).isInstanceOf(EntryResult.Locked.class);
        verdict(new Close(List.of(FIRST.id())));
        move(freeze);
        assertThat(result(new Lock(SECOND, 1, LockSet.of(SlotSet.of(0)), List.of())))
                .isInstanceOf(EntryResult.Moved.class);
        var decisions = machine.resultsOf(HOME);
        move(new ShardChange.HandOver(HOME, 1, 1));
        assertThat(result(new Abort(SECOND))).isInstanceOf(EntryResult.Moved.class);

        state = new SlotLog();
        reopen();
        move(new ShardChange.Receive(HOME, 1, 1));
        move(new ShardChange.Load(HOME, 1, 1, 1, Bytes.EMPTY, decisions));
        move(new ShardChange.Activate(HOME, 1, 0));
        assertThat(verdict(commit)).isEqualTo(Verdict.COMMITTED);
        assertThat(state.writes).isEmpty();
    }

    @Test
    void writesAndDecisionsEndTheMarkOfAMove() {
        for (TransactionEntry step :
                List.of(new Finish(lock(FIRST, 0), 1, writes("0:a")), new Abort(SECOND))) {
            move(new ShardChange.Mark(HOME, 1, 1));
            verdict(step);
            assertThat(machine.shards().hasMarks()).isFalse();
        }
    }

    @Test
    void aPauseAndWriteGrantsExcludeEachOther() {
        GrantId grant = lock(FIRST, 0);
        assertThat(move(new ShardChange.Pause(1, LIMIT)))
                .isEqualTo(new EntryResult.Value(ShardAnswer.LATER.encode()));
        verdict(new Finish(grant));
        move(new ShardChange.Pause(1, LIMIT));
        assertThat(result(new Lock(SECOND, 1, LockSet.of(SlotSet.of(0)), List.of())))
                .isEqualTo(EntryResult.Moved.PAUSED);
    }

    /// Rule R30: the transaction may already have committed in another group. Rule R33: otherwise a
    /// point-in-time restore could contain half of a transaction.
    @Test
    void readsWaitForWriteGrants() {
        lock(attempt(3, 250), 1);
        lock(FIRST, 0);

        assertThat(locks().holdsBack(Bytes.utf8("0"), 2, Long.MAX_VALUE)).isTrue();
        assertThat(locks().holdsBack(Bytes.utf8("0"), 1, Long.MAX_VALUE))
                .as("a later grant")
                .isFalse();
        assertThat(locks().holdsBack(Bytes.utf8("0,2"), 1, Long.MAX_VALUE))
                .as("several slots")
                .isTrue();
        assertThat(locks().holdsBack(Bytes.utf8("1"), 2, Long.MAX_VALUE))
                .as("a read grant")
                .isFalse();
        assertThat(locks().holdsBack(Bytes.utf8("0"), 2, 2)).as("at the grant's time").isTrue();
        assertThat(locks().holdsBack(Bytes.utf8("0"), 2, 1)).as("closed time").isFalse();
    }

    @Test
    void theSecondRoundOfAReadNoticesEveryChange() {
        write("0:a");
        assertThat(confirmAfter(() -> write("1:other"))).isEqualTo(Verdict.DONE);
        assertThat(confirmAfter(() -> write("0:a"))).isEqualTo(Verdict.LOST);
        assertThat(confirmAfter(() -> verdict(new Finish(lock(SECOND, 0), 1, writes("0:a")))))
                .isEqualTo(Verdict.LOST);
        assertThat(
                        confirmAfter(() -> {
                            reopen();
                            write("1:other");
                        }))
                .isEqualTo(Verdict.LOST);
        state.timerMicros = stamp;
        assertThat(confirmAfter(() -> {})).isEqualTo(Verdict.DONE);
        assertThat(confirmAfter(state.writes::clear)).isEqualTo(Verdict.LOST);
        assertThat(confirmAfter(() -> lock(FIRST, 0))).isEqualTo(Verdict.LOST);
        assertThatThrownBy(() -> confirmAfter(() -> {})).isInstanceOf(NotYet.class);
    }

    private Verdict confirmAfter(Runnable between) {
        SlotQuery.Observe first = new SlotQuery.Observe(SlotSet.of(0), List.of(Bytes.utf8("0")));
        SlotQuery second =
                new SlotQuery.Confirm(
                        List.of(
                                SlotQuery.Observation.of(
                                        first, locks().answer(first, index, _ -> true))));
        between.run();
        return locks().answer(
                        SlotQuery.read(new BytesReader(second.writeTo(new BytesWriter()).finish())),
                        index,
                        _ -> true)
                .verdict();
    }

    @Test
    void theResultOfARequestIdComesWithTheNextLockUntilItExpires() {
        Bytes name = new SessionKey(0, 7, 7, 0, LIMIT).encode();
        verdict(
                new Finish(
                        lock(FIRST, 0),
                        1,
                        new GrantWrites(
                                        List.of(),
                                        List.of(
                                                new StateMachine.Remembered(
                                                        name, Bytes.utf8("kept"))))
                                .encode()));
        reopen();
        Lock next =
                new Lock(
                        SECOND,
                        1,
                        LockSet.of(SlotSet.of(0)),
                        List.of(new GroupQuery.Slots(new SlotQuery.KeptResult(name)).encode()));
        assertThat(TransactionAnswer.decode(answer(next).values().getFirst()).values())
                .containsExactly(Bytes.utf8("kept"));
        stamp = LIMIT;
        assertThat(TransactionAnswer.decode(answer(next).values().getFirst()).verdict())
                .isEqualTo(Verdict.OVER);
    }
}
