package dev.quorate.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.coordination.CallResult.Done;
import dev.quorate.internal.coordination.CallResult.InDoubt;
import dev.quorate.internal.coordination.CallResult.Missed;
import dev.quorate.internal.coordination.CallResult.Refused;
import dev.quorate.internal.coordination.CoordinatedNodes.Link;
import dev.quorate.internal.coordination.CoordinatedNodes.Started;
import dev.quorate.internal.coordination.CoordinationCall.Close;
import dev.quorate.internal.coordination.CoordinationCall.Lock;
import dev.quorate.internal.coordination.CoordinationCall.Scope;
import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NodeLockSessionTest {
    private static final Lock LOCK = new Lock("l", Duration.ofMinutes(1));
    private final CoordinatedNodes nodes = new CoordinatedNodes(ClusterVersion.V7);

    @Test
    void aLockIsRenewedAndLeavesNothing() {
        Started lock = nodes.one.done(LOCK);
        assertThat(nodes.two.start(LOCK, 60).await()).isInstanceOf(Missed.class);
        assertThat(lock.isHeld()).isTrue();
        lock.release();
        nodes.run(20);
        assertThat(nodes.view().registry()).isEqualTo(RegistryTable.EMPTY);
        assertThat(nodes.one.coordinator().waitNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aWaiterGetsTheLockAtItsReleaseAndNotAtItsOwnLimit() {
        Started lock = nodes.one.done(LOCK);
        Started next = nodes.two.start(LOCK, 60);
        nodes.run(2);
        assertThat(next.result).isNull();
        lock.release();
        nodes.run(1);
        assertThat(next.result).isInstanceOf(Done.class);
    }

    @Test
    void aHolderFromBeforeARestoreGivesWayToAHigherToken() {
        Started lock = nodes.one.done(LOCK);
        Started next = nodes.two.start(LOCK, 60);
        nodes.run(1);
        IssuedNumbers.raising(nodes.view(), 0, 4_000).forEach(nodes::apply);
        nodes.run(1);
        assertThat(lock.isLost).isTrue();
        assertThat(next.value()).isGreaterThan(4_000);
        nodes.run(30);
        assertThat(next.isHeld()).isTrue();
    }

    @Test
    void aFreeLockNeedsNoLimit() {
        assertThat(nodes.one.start(LOCK, 0).await()).isInstanceOf(Done.class);
    }

    @Test
    void theLossIsReportedWellBeforeTheSuccessorBegins() {
        Started lock = nodes.one.done(LOCK);
        nodes.one.isolate();
        Started next = nodes.two.start(LOCK, 60);
        nodes.run(10);
        assertThat(lock.isLost).isTrue();
        nodes.run(4);
        assertThat(next.result).isNull();
        assertThat(next.value()).isGreaterThan(lock.value());
    }

    @Test
    void aRenewalWithAnOldTimestampCountsFromThatTimestamp() {
        nodes.run(8);
        nodes.stampLagMicros = 8_000_000;
        Started lock = nodes.one.done(LOCK);
        nodes.stampLagMicros = 0;
        nodes.one.isolate();
        nodes.two.done(LOCK);
        assertThat(lock.isLost).isTrue();
    }

    @Test
    void aSuspendedMachineHasLostItsLock() {
        Started lock = nodes.one.done(LOCK);
        nodes.one.isolate();
        nodes.one.isPaused = true;
        nodes.run(20);
        nodes.one.suspendedMillis = 20_000;
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void aWallClockThatWasSetBackDoesNotHideALaterSuspend() {
        Started lock = nodes.one.done(LOCK);
        nodes.one.isolate();
        nodes.one.setBackMicros = 3_600_000_000L;
        assertThat(lock.isHeld()).isTrue();
        nodes.one.isPaused = true;
        nodes.run(20);
        nodes.one.suspendedMillis = 20_000;
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void aLockEndsWithItsValue() {
        Started lock = nodes.one.done(LOCK);
        nodes.apply(
                new RegistryChange.Remove(
                        nodes.view().registry().values().getFirst().key(), RegistryChange.ANY));
        nodes.step();
        assertThat(lock.isLost).isTrue();
    }

    @Test
    void aValueThatALateCopyCreatesIsRemoved() {
        nodes.one.done(new Lock("other", Duration.ZERO));
        nodes.one.link = Link.DELAYING;
        Started call = nodes.one.start(LOCK, 9);
        nodes.run(0.1);
        nodes.one.link = Link.UP;
        call.interrupt();
        nodes.run(1);
        nodes.one.deliver();
        assertThat(nodes.two.start(LOCK, 3).await()).isInstanceOf(Done.class);
    }

    @Test
    void closingEndsHoldingsAndCalls() {
        Started lock = nodes.one.done(LOCK);
        Started waiting = nodes.one.start(LOCK, 60);
        nodes.run(1);
        nodes.one.done(new Close(Scope.SESSION));
        assertThat(lock.isLost).isTrue();
        assertThat(waiting.result).isInstanceOf(InDoubt.class);
        assertThat(nodes.one.start(LOCK, 9).result).isInstanceOf(Refused.class);
        assertThat(nodes.view().registry()).isEqualTo(RegistryTable.EMPTY);
    }

    @Test
    void onlyALockIsAChangeOfLocks() {
        MetadataView first = nodes.view();
        var _ = nodes.one.done(LOCK);
        MetadataView locked = nodes.view();
        assertThat(locked.differsOnlyInLocksFrom(first)).isTrue();
        assertThat(locked.differsOnlyInLocksFrom(locked)).isFalse();

        nodes.apply(new MetadataEntry.CatalogDdl(Bytes.utf8("a table")));
        MetadataView withTable = nodes.view();
        assertThat(withTable.differsOnlyInLocksFrom(first)).isFalse();

        var _ = nodes.one.done(new CoordinationCall.Enlist(QueuedClaim.ELECTION, "e", Bytes.EMPTY));
        assertThat(nodes.view().differsOnlyInLocksFrom(withTable)).isFalse();
    }

    @Test
    void theIndexesOfEndsAgreeWithAScan() {
        Random random = new Random(1);
        ClientTable table = ClientTable.EMPTY;
        for (int step = 0; step < 2_000; step++) {
            long id = 1L + random.nextInt(20);
            ClaimSession session = table.session(id);
            TimedHold hold = table.hold("name" + id % 3, "holder" + id);
            table =
                    switch (random.nextInt(4)) {
                        case 0 -> session == null ? table : table.without(session);
                        case 1 -> hold == null ? table : table.without(hold);
                        case 2 ->
                                table.with(
                                        new ClaimSession(
                                                id, "u", id, 5_000_000, random.nextInt(10), step));
                        default ->
                                table.with(
                                        new TimedHold(
                                                "name" + id % 3,
                                                "holder" + id,
                                                "u",
                                                id,
                                                random.nextInt(10),
                                                0));
                    };
            long micros = random.nextInt(10);
            assertThat(table.sessionsExpiredAt(micros))
                    .isEqualTo(
                            table.sessions().stream()
                                    .filter(one -> one.expiresAtMicros() <= micros)
                                    .toList());
            assertThat(table.holdsEndedAt(micros))
                    .isEqualTo(table.holds().stream().filter(one -> !one.isHeld(micros)).toList());
        }
    }
}
