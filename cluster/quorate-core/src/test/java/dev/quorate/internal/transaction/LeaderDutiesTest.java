package dev.quorate.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.transaction.TransactionAnswer.Verdict;
import dev.quorate.internal.transaction.TransactionEntry.Abort;
import dev.quorate.internal.transaction.TransactionEntry.Close;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.internal.transaction.TransactionEntry.Stage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The gate, the monitor of grants, and the delivery of commits.
class LeaderDutiesTest {
    private static final GroupId GROUP = new GroupId(2);
    private static final long SECOND = 1_000_000_000;
    private final RecordingPort port = new RecordingPort();
    private final LockTable table = new LockTable(List.of());

    private static Attempt attempt(long age, int readMillis) {
        return new Attempt(
                age, new NodeId(1), new Age(age, 0), new VShardId(0), Long.MAX_VALUE, readMillis);
    }

    private Grant grant(int readMillis) {
        Grant grant = new Grant(1, 1, attempt(5, readMillis), 1, LockSet.of(SlotSet.of(16)));
        table.apply(new LockEvent.Granted(grant));
        return grant;
    }

    /// Rule R27: a grant that ends by timeout could leave half of a transaction, or lose an update.
    @Test
    void aWriteGrantEndsOnlyWhenItsHomeSaysSo() {
        grant(0);
        GrantMonitor monitor = new GrantMonitor(GROUP, table, port, SECOND);
        List<Consumer<RecordingPort.Proposal>> replies =
                List.of(
                        RecordingPort.Proposal::fail,
                        home -> home.answer(Verdict.COMMITTED),
                        home -> home.answer(Verdict.OVER));
        for (Consumer<RecordingPort.Proposal> reply : replies) {
            port.nanos += 2 * SECOND;
            monitor.tick();
            assertThat(port.open()).containsExactly("Abort g1");
            reply.accept(port.next());
        }
        assertThat(port.open()).containsExactly("Finish g2");
    }

    @Test
    void aBusyCoordinatorGetsFewProbesAndNoAbort() {
        grant(0);
        GrantMonitor monitor = new GrantMonitor(GROUP, table, port, SECOND);
        port.hearsOthers = true;
        for (; port.nanos < 3 * SECOND; port.nanos += SECOND / 100) {
            monitor.tick();
        }
        assertThat(port.open()).isEmpty();
        assertThat(port.messages).hasSizeBetween(2, 8);
    }

    @Test
    void aReadGrantEndsWhenItsTimeIsOverAndARequestWaits() {
        Grant grant = grant(250);
        GrantMonitor monitor = new GrantMonitor(GROUP, table, port, SECOND);
        monitor.blocks(grant, false);
        port.nanos += SECOND / 2;
        monitor.tick();
        assertThat(port.open()).isEmpty();
        monitor.blocks(grant, false);
        monitor.tick();
        assertThat(port.open()).containsExactly("Finish g2");
    }

    @Test
    void aCommitIsClosedWhenEveryPartIsFinishedOrItsGroupRemoved() {
        table.apply(
                new LockEvent.Opened(
                        new Commit(
                                attempt(1, 0),
                                1,
                                Stream.of(3, 4, 9)
                                        .map(group ->
                                                new Finish(
                                                        new GrantId(
                                                                new GroupId(group), 1, 1, group)))
                                        .toList())));
        CommitDelivery delivery = new CommitDelivery(GROUP, table, port);
        port.next().answer(Verdict.DONE);
        port.next().fail();
        port.next().fail();
        delivery.tick(true);
        assertThat(port.open()).containsExactly("Finish g4");
        port.next().answer(Verdict.LOST);
        delivery.tick(true);
        assertThat(port.open()).containsExactly("Close g2");
    }

    @Test
    void commitsThatAreFarApartShareOneClose() {
        CommitDelivery delivery = new CommitDelivery(GROUP, table, port);
        for (int id = 1; id <= 3; id++) {
            Finish part = new Finish(new GrantId(new GroupId(3), id, id, 1));
            delivery.changed(new LockEvent.Opened(new Commit(attempt(id, 0), 1, List.of(part))));
            port.next().answer(Verdict.DONE);
            delivery.tick(false);
            assertThat(port.open()).isEmpty();
            port.nanos += 200_000_000;
        }
        delivery.tick(false);
        assertThat(port.next().entry()).isEqualTo(new TransactionEntry.Close(List.of(1L, 2L, 3L)));
    }

    @Test
    void waitersFollowTheReleasingEntryWritesFirstAndThenByAge() {
        Grant holder = grant(0);
        LockGate<String> gate = new LockGate<>(table);
        Map<String, Lock> locks =
                new TreeMap<>(
                        Map.of(
                                "a young one",
                                new Lock(attempt(9, 0), 1, LockSet.of(SlotSet.of(17)), List.of()),
                                "an old one",
                                new Lock(
                                        attempt(1, 0),
                                        1,
                                        LockSet.of(SlotSet.of(16, 17)),
                                        List.of())));
        List<String> seen = new ArrayList<>();
        LockGate.Listener<String> listener =
                new LockGate.Listener<>() {
                    @Override
                    public long sinceNanos(Grant grant) {
                        return 0;
                    }

                    @Override
                    public void append(String request) {
                        seen.add(request);
                        if (locks.containsKey(request)) {
                            gate.appended(4, locks.get(request));
                        }
                    }

                    @Override
                    public void blocks(Grant grant, boolean shouldYield) {
                        if (shouldYield) {
                            seen.add("yield");
                        }
                    }
                };
        locks.forEach((name, lock) ->
                gate.enter(
                        name,
                        new LockGate.Need(lock.slots(), lock.attempt().age(), lock, null),
                        0));
        gate.enter("a write", new LockGate.Need(SlotSet.of(16), new Age(2, 0), null, null), 0);

        gate.admit(listener, 0);
        gate.appended(2, new Finish(holder.id(GROUP)));
        gate.admit(listener, 0);

        assertThat(seen).containsExactly("yield", "a write", "an old one");
        assertThat(gate.waiting()).containsExactly("a young one");
    }

    @Test
    void damagedEntriesAreRefusedOrDecodedWhole() {
        GrantId id = grant(0).id(GROUP);
        Finish part = new Finish(id, 7, Bytes.utf8("writes"));
        Random random = new Random(1);
        int refused = 0;
        for (TransactionEntry entry :
                List.of(
                        new Lock(
                                attempt(1, 0),
                                1,
                                LockSet.of(SlotSet.of(1, 9)),
                                List.of(Bytes.utf8("q"))),
                        new Lock(attempt(1, 0), 1, LockSet.ofKeys(7, 9L << 32 | 1), List.of()),
                        new Stage(id, 1, Bytes.utf8("a"), Bytes.utf8("b"), Bytes.utf8("c")),
                        new Commit(attempt(1, 0), 7, List.of(part)),
                        part,
                        new Close(List.of(1L)),
                        new Abort(attempt(1, 0)))) {
            assertThat(TransactionEntry.decode(entry.encode())).isEqualTo(entry);
            for (int round = 0; round < 1_000; round++) {
                byte[] damaged = entry.encode().toByteArray();
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
                try {
                    assertThat(TransactionEntry.decode(Bytes.wrap(damaged)).encode().length())
                            .isEqualTo(damaged.length);
                } catch (IllegalArgumentException _) {
                    refused++;
                }
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void aSnapshotThatGivesWayWoundsOnlyTheLongHolder() {
        Grant old = grant(0);
        table.apply(
                new LockEvent.Granted(
                        new Grant(2, 2, attempt(6, 0), 1, LockSet.of(SlotSet.of(17)))));
        LockGate<String> gate = new LockGate<>(table);
        Lock snapshot = new Lock(attempt(1, 250), 1, LockSet.of(SlotSet.ALL), List.of());
        Lock young = new Lock(attempt(9, 0), 1, LockSet.of(SlotSet.of(18)), List.of());
        gate.enter(
                "snapshot",
                new LockGate.Need(snapshot.slots(), snapshot.attempt().age(), snapshot, null),
                SECOND);
        gate.enter(
                "young",
                new LockGate.Need(young.slots(), young.attempt().age(), young, null),
                SECOND);
        List<Object> seen = new ArrayList<>();

        gate.admit(
                new LockGate.Listener<>() {
                    @Override
                    public void append(String request) {
                        seen.add(request);
                    }

                    @Override
                    public void blocks(Grant grant, boolean shouldYield) {
                        seen.add(grant);
                    }

                    @Override
                    public long sinceNanos(Grant grant) {
                        return grant.equals(old) ? 0 : SECOND;
                    }
                },
                SECOND);

        assertThat(seen).containsExactly(old, "young");
    }
}
