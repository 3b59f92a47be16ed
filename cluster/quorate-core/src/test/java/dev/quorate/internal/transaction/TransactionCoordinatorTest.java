package dev.quorate.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.transaction.CoordinatorEffect.Done;
import dev.quorate.internal.transaction.CoordinatorEffect.Run;
import dev.quorate.internal.transaction.TransactionAnswer.Verdict;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.internal.transaction.TransactionEntry.Stage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionCoordinatorTest {
    private static final NodeId SELF = new NodeId(1);
    private final RecordingPort port = new RecordingPort();
    private final List<Run> runs = new ArrayList<>();
    private final List<Done> done = new ArrayList<>();
    private final TransactionCoordinator coordinator =
            new TransactionCoordinator(
                    SELF,
                    port,
                    new Random(1),
                    effect -> {
                        if (effect instanceof Run run) {
                            runs.add(run);
                        } else if (effect instanceof Done ended) {
                            done.add(ended);
                        }
                    });
    private long lastJob;

    private void begin(int readMillis, int... slots) {
        coordinator.take(
                new CoordinatorInput.Begin(
                        ++lastJob,
                        1,
                        readMillis,
                        slots[0],
                        LockSet.of(SlotSet.of(slots)),
                        List.of(),
                        port.nanos + 5_000_000_000L,
                        /* awaitsResult= */ false));
        coordinator.flush();
    }

    private void beginOf(long caller, int slot) {
        coordinator.take(
                new CoordinatorInput.Begin(
                        ++lastJob,
                        1,
                        0,
                        slot,
                        LockSet.of(SlotSet.of(slot)),
                        List.of(),
                        port.nanos + 5_000_000_000L,
                        /* awaitsResult= */ false,
                        caller));
        coordinator.flush();
    }

    private void postponeOneOf(long caller, int slot) {
        beginOf(caller, slot);
        port.next().grant(10);
        coordinator.take(new CoordinatorInput.Postpone(runs.getLast().run()));
        assertThat(port.open()).containsExactly("Finish g1");
        port.next();
    }

    private GrantId lockTwo(int readMillis) {
        begin(readMillis, 0, 16);
        port.next().grant(10);
        return port.next().grant(20);
    }

    private void ran(int bytes) {
        Run run = runs.getLast();
        coordinator.take(
                new CoordinatorInput.Ran(
                        run.run(),
                        run.jobs().size(),
                        bytes == 0
                                ? List.of()
                                : List.of(new SlotBytes(16, Bytes.wrap(new byte[bytes]))),
                        List.of(),
                        0));
    }

    private void pass(long millis) {
        coordinator.flush();
        port.nanos += millis * 1_000_000;
        coordinator.tick();
    }

    private void askToYield(GrantId grant) {
        coordinator.received(SELF, new GrantMessage(GrantMessage.Kind.YIELD, grant));
    }

    /// Rule R31: otherwise a reply could come from a state that never existed, or a body could take
    /// effect twice.
    @Test
    void evenABodyWithoutWritesWaitsForItsCommit() {
        GrantId grant = lockTwo(0);
        ran(0);
        askToYield(grant);
        assertThat(port.open()).containsExactly("Commit g1");
        assertThat(GroupEntry.decode(port.proposals.element().entry().encode()).afterMicros())
                .isEqualTo(20);
        assertThat(done).isEmpty();
        port.next().answer(Verdict.COMMITTED);
        assertThat(done).containsExactly(new Done(List.of(1L), null));
        coordinator.received(SELF, new GrantMessage(GrantMessage.Kind.PROBE, grant));
        assertThat(port.open()).isEmpty();
        assertThat(port.messages)
                .as("a slow finish causes no abort")
                .containsExactly(new GrantMessage(GrantMessage.Kind.RUNNING, grant));
    }

    /// Checks rule G1.
    @Test
    void callersOfPostponedTransactionsTakeTurns() {
        postponeOneOf(7, 0);
        for (int slot = 100; slot < 1_100; slot++) {
            beginOf(7, slot);
        }
        assertThat(port.open()).isEmpty();
        postponeOneOf(8, 1);
        pass(100);
        coordinator.flush();
        assertThat(port.open()).hasSize(128);
        while (!port.open().isEmpty()) {
            port.next().grant(20);
        }
        assertThat(runs.getLast().jobs()).containsExactly(lastJob);
        pass(100);
        coordinator.flush();
        assertThat(port.open()).hasSize(256);
    }

    private void beginLarge(long caller, int firstSlot) {
        coordinator.take(
                new CoordinatorInput.Begin(
                        ++lastJob,
                        1,
                        0,
                        firstSlot,
                        LockSet.of(
                                SlotSet.of(
                                        IntStream.range(firstSlot, firstSlot + 1_000).toArray())),
                        List.of(),
                        port.nanos + 5_000_000_000L,
                        /* awaitsResult= */ false,
                        caller));
        coordinator.flush();
    }

    /// Checks rule G1.
    @Test
    void largeTransactionsGetAnEighthOfTheSlotsAndOtherCallersAReserve() {
        IntStream.range(0, 4).forEach(i -> beginLarge(7, i * 1_000));
        beginLarge(8, 9_000);
        beginLarge(9, 10_000);
        beginLarge(10, 11_000);
        assertThat(coordinator.queued()).isZero();
        assertThat(attempts()).isEqualTo(4);
        coordinator.take(new CoordinatorInput.Cancel(5));
        coordinator.take(new CoordinatorInput.Cancel(1));
        pass(1);
        coordinator.flush();
        assertThat(attempts()).as("the turn of caller 10").isEqualTo(5);
    }

    private long attempts() {
        return port.proposals.stream()
                .map(one -> ((TransactionEntry.Lock) one.entry()).attempt().id())
                .distinct()
                .count();
    }

    @Test
    void aPostponedTransactionEndsAtItsDeadline() {
        postponeOneOf(7, 0);
        pass(5_000);
        assertThat(done.getFirst().failure().toString()).contains("no CPU time");
    }

    @Test
    void aRunIsNotPostponedOnceItCommitsNorIfItMustKeepItsOrder() {
        beginOf(7, 16);
        port.next().grant(10);
        ran(1);
        coordinator.take(new CoordinatorInput.Postpone(runs.getLast().run()));
        beginOf(CoordinatorInput.Begin.IN_ORDER, 0);
        port.next().answer(Verdict.COMMITTED);
        port.next().grant(20);
        coordinator.take(new CoordinatorInput.Postpone(runs.getLast().run()));
        assertThat(port.open()).isEmpty();
        assertThat(done).containsExactly(new Done(List.of(1L), null));
    }

    @Test
    void onlyAnAbortAllowsAnotherAttempt() {
        lockTwo(0);
        ran(1);
        port.next().fail();
        pass(10);
        port.next().answer(Verdict.ABORTED);
        pass(10);
        assertThat(port.open()).containsExactly("Finish g1", "Finish g2", "Lock g1", "Lock g2");
        port.next();
        port.next();
        port.next().grant(30);
        GrantId grant = port.next().grant(40);
        ran(1);
        port.next().answer(Verdict.OVER);
        askToYield(grant);
        pass(10);
        assertThat(port.open()).isEmpty();
        assertThat(done.getFirst().failure()).isInstanceOf(Outcome.Unknown.class);
    }

    /// Checks rule R27.
    @Test
    void aYieldRunsTheBodyAgain() {
        GrantId grant = lockTwo(0);
        coordinator.take(
                new CoordinatorInput.Extend(runs.getLast().run(), 1, SlotSet.of(32), List.of()));
        askToYield(grant);
        assertThat(port.open()).containsExactly("Lock g3", "Finish g2", "Lock g2");
        port.next().grant(30);
        port.next();
        port.next().grant(40);
        assertThat(runs).hasSize(2);
        assertThat(runs.getLast().grants())
                .extracting(held -> held.id().index())
                .containsExactly(10L, 30L, 40L);
    }

    @Test
    void aTimeoutNamesUndeclaredKeysAsItsCause() {
        lockTwo(0);
        for (int slot = 100; slot < 130; slot++) {
            coordinator.take(
                    new CoordinatorInput.Extend(
                            runs.getLast().run(), 1, SlotSet.of(slot), List.of()));
            port.next().grant(slot);
        }
        pass(5_000);
        assertThat(String.valueOf(done.getFirst().failure()))
                .contains("TIMEOUT", "undeclared keys 30 times");
    }

    @Test
    void afterManyUndeclaredKeysAllGroupsWithALeaderAreLockedInOnePass() {
        port.leaderless.add(new GroupId(50));
        lockTwo(0);
        for (int i = 0; i <= PendingTransaction.NARROW_EXTENSIONS; i++) {
            coordinator.take(
                    new CoordinatorInput.Extend(
                            runs.getLast().run(), 1, SlotSet.of(100 + 16 * i), List.of()));
            assertThat(port.open()).hasSize(i < PendingTransaction.NARROW_EXTENSIONS ? 1 : 1_023);
            port.next().grant(100 + i);
        }

        assertThat(port.open()).contains("Lock g49").doesNotContain("Lock g50");
    }

    @Test
    void aReaderWhoseGrantHasEndedReadsAgainWithMoreTime() {
        lockTwo(250);
        ran(0);
        port.next().answer(Verdict.DONE);
        port.next().answer(Verdict.LOST);
        pass(10);
        assertThat(done).isEmpty();
        assertThat(((Lock) port.proposals.getLast().entry()).attempt().readMillis()).isEqualTo(500);
    }

    @Test
    void transactionsOnTheSameSlotsShareAttempts() {
        begin(0, 0, 16);
        lockTwo(0);
        begin(0, 16, 17);
        begin(0, 17);
        ran(1);
        port.next().answer(Verdict.COMMITTED);
        pass(1);
        port.next().grant(30);
        assertThat(runs).extracting(Run::jobs).containsExactly(List.of(1L, 2L), List.of(3L, 4L));
    }

    @Test
    void aSilentGroupHoldsBackOnlyThoseThatNeedIt() {
        begin(0, 0, 16);
        begin(0, 0);
        GrantId returned = port.next().grant(10);
        port.next().fail();
        pass(10);
        assertThat(port.open()).containsExactly("Finish g1", "Lock g2", "Lock g1");
        port.proposals.removeLast().grant(20);
        assertThat(runs).extracting(Run::jobs).containsExactly(List.of(2L));

        askToYield(returned);
        port.next().fail();
        assertThat(port.open()).as("one release at a time").containsExactly("Lock g2");
        coordinator.received(SELF, new GrantMessage(GrantMessage.Kind.PROBE, returned));
        assertThat(port.proposals.getLast().entry()).isEqualTo(new Finish(returned));
        pass(5_000);
        assertThat(String.valueOf(done.getFirst().failure())).contains("TIMEOUT", "g2 is silent");
    }

    @Test
    void largeWritesAreStagedInOrder() {
        lockTwo(0);
        ran(200);
        for (int number = 1; number <= 4; number++) {
            assertThat(((Stage) port.proposals.element().entry()).number()).isEqualTo(number);
            port.next().answer(Verdict.DONE);
        }
        assertThat(port.open()).containsExactly("Commit g1");
    }

    @Test
    void tooLargeWritesAreRefusedAndLeaveNoLock() {
        lockTwo(0);
        ran(1_001);
        assertThat(port.open()).containsExactly("Finish g1", "Finish g2");
        assertThat(String.valueOf(done.getFirst().failure())).contains("INVALID", "1001 bytes");
        assertThat(coordinator.running()).isZero();
    }

    @Test
    void aBatchThatIsTooLargeIsDivided() {
        begin(0, 0, 16);
        lockTwo(0);
        ran(1_001);
        port.proposals.clear();
        pass(10);
        port.next().grant(30);
        port.next().grant(40);
        assertThat(done).isEmpty();
        assertThat(runs.getLast().jobs()).containsExactly(1L);
    }

    /// Two transactions share a run; the first has a deadline of 5 seconds, the second of 9.
    private void shareARun() {
        for (long seconds : List.of(5L, 9L)) {
            coordinator.take(
                    new CoordinatorInput.Begin(
                            ++lastJob,
                            1,
                            0,
                            16,
                            LockSet.of(SlotSet.of(16)),
                            List.of(),
                            seconds * 1_000_000_000L,
                            /* awaitsResult= */ false));
        }
        coordinator.flush();
        port.next().grant(10);
    }

    @Test
    void eachTransactionWaitsForASharedCommitUntilItsOwnDeadline() {
        shareARun();
        ran(1);
        pass(7_000);
        assertThat(done)
                .singleElement()
                .extracting(Done::failure)
                .isInstanceOf(Outcome.Unknown.class);
        port.next().answer(Verdict.COMMITTED);
        assertThat(done.getLast()).isEqualTo(new Done(List.of(2L), null));
    }

    @Test
    void aTransactionBehindASlowBodyDoesNotRestartIt() {
        shareARun();
        coordinator.take(new CoordinatorInput.Slow(runs.getLast().run(), 1));
        coordinator.take(new CoordinatorInput.Cancel(2));
        pass(3_000);
        assertThat(done).singleElement().extracting(Done::jobs).isEqualTo(List.of(2L));
        assertThat(port.open()).isEmpty();
    }
}
