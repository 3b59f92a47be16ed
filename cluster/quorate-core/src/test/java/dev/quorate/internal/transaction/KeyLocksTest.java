package dev.quorate.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Locks on keys at the coordinator and the gate, and their formats.
class KeyLocksTest {
    private static final long A = LockSet.keyOf(0, Bytes.utf8("a"));
    private static final long B = LockSet.keyOf(0, Bytes.utf8("b"));
    private static final long C = LockSet.keyOf(16, Bytes.utf8("c"));

    private final RecordingPort port = new RecordingPort();
    private final List<CoordinatorEffect> effects = new ArrayList<>();
    private final TransactionCoordinator coordinator =
            new TransactionCoordinator(new NodeId(1), port, new Random(1), effects::add);
    private long lastJob;

    private static Attempt attempt(long age) {
        return new Attempt(age, new NodeId(1), new Age(age, 0), new VShardId(0), 9, 0);
    }

    private void begin(LockSet locks) {
        coordinator.take(
                new CoordinatorInput.Begin(
                        ++lastJob,
                        1,
                        0,
                        locks.slots().first(),
                        locks,
                        List.of(),
                        5_000_000_000L,
                        /* awaitsResult= */ false));
    }

    private List<LockSet> requested() {
        coordinator.flush();
        return port.proposals.stream()
                .map(RecordingPort.Proposal::entry)
                .filter(Lock.class::isInstance)
                .map(entry -> ((Lock) entry).locks())
                .toList();
    }

    /// Rule L1: a missed conflict would lose updates.
    @Test
    void indexAndQueueAgreeWithAComparisonOfAllKeys() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            LockSet one = any(random);
            LockSet other = any(random);
            LockIndex<LockSet> index = new LockIndex<>(locks -> locks);
            WantedLocks wanted = new WantedLocks();
            index.add(one);
            index.add(other);
            index.remove(other);
            wanted.add(one);

            boolean conflicts = allKeys().anyMatch(key -> one.contains(key) && other.contains(key));

            assertThat(index.holders(other).isEmpty()).isEqualTo(!conflicts);
            assertThat(wanted.conflicts(other)).isEqualTo(conflicts);
            assertThat(one.covers(other))
                    .isEqualTo(
                            allKeys().allMatch(key -> one.contains(key) || !other.contains(key)));
            assertThat(one.union(other)).matches(both -> both.covers(one) && both.covers(other));
        }
    }

    /// Four keys in each of three slots; only whole slots have the fourth.
    private static LongStream allKeys() {
        return LongStream.range(0, 12).map(i -> LockSet.beforeKeysOf((int) (i / 4)) + 1 + i % 4);
    }

    private static LockSet any(Random random) {
        return random.nextInt(4) == 0
                ? LockSet.of(SlotSet.of(random.nextInt(3), random.nextInt(3)))
                : LockSet.ofKeys(
                        allKeys().filter(key -> key % 4 != 0 && random.nextInt(4) == 0).toArray());
    }

    @Test
    void transactionsOnOtherKeysStartAtOnceAndThoseOnTheSameWait() {
        begin(LockSet.ofKeys(A, C));
        assertThat(requested()).containsExactly(LockSet.ofKeys(A), LockSet.ofKeys(C));
        port.proposals.clear();

        begin(LockSet.ofKeys(B));
        assertThat(requested()).containsExactly(LockSet.ofKeys(B));
        port.proposals.clear();

        begin(LockSet.ofKeys(A, B));
        assertThat(requested()).isEmpty();
        assertThat(coordinator.queued()).isOne();
    }

    @Test
    void transactionsThatArriveTogetherInOneSlotShareTheirEntries() {
        begin(LockSet.ofKeys(A));
        begin(LockSet.ofKeys(B));

        assertThat(requested()).containsExactly(LockSet.ofKeys(A, B));
    }

    @Test
    void anAttemptWithTooManyKeysLocksTheirSlots() {
        begin(LockSet.ofKeys(LongStream.rangeClosed(1, 200).toArray()));

        assertThat(requested()).containsExactly(LockSet.of(SlotSet.of(0)));
    }

    /// Rule L3: otherwise a run would use a key without its lock.
    @Test
    void aRunThatNeedsAWholeSlotRestartsWithSlots() {
        begin(LockSet.ofKeys(A, C));
        coordinator.flush();
        port.next().grant(10);
        port.next().grant(20);

        coordinator.take(new CoordinatorInput.Extend(1, 1, SlotSet.of(0), List.of()));
        coordinator.flush();
        port.nanos += 1_000_000;
        coordinator.tick();

        assertThat(effects.getLast()).isEqualTo(new CoordinatorEffect.Discard(1));
        assertThat(requested())
                .containsExactly(LockSet.of(SlotSet.of(0)), LockSet.of(SlotSet.of(16)));
    }

    @Test
    void aCrowdedSlotIsLockedOnceAndReleased() {
        coordinator.drain(new GroupId(1), 0);
        coordinator.drain(new GroupId(1), 0);
        assertThat(requested()).containsExactly(LockSet.of(SlotSet.of(0)));

        GrantId grant = port.next().grant(10);

        assertThat(port.next().entry()).isEqualTo(new TransactionEntry.Finish(grant));
    }

    /// Rule L4: otherwise the write could starve, or deadlock with transactions.
    @Test
    void aRequestBehindAWriteWoundsTheHoldersOfOtherKeys() {
        LockTable table = new LockTable(List.of());
        Grant young = new Grant(1, 1, attempt(5), 1, LockSet.ofKeys(A));
        table.apply(new LockEvent.Granted(young));
        LockGate<String> gate = new LockGate<>(table);
        Lock old = new Lock(attempt(1), 1, LockSet.ofKeys(B), List.of());
        gate.enter("write", new LockGate.Need(SlotSet.of(0), new Age(2, 0), null, null), 0);
        gate.enter("old", new LockGate.Need(old.slots(), old.attempt().age(), old, null), 0);
        List<Object> seen = new ArrayList<>();

        gate.admit(
                new LockGate.Listener<>() {
                    @Override
                    public void append(String request) {
                        seen.add(request);
                    }

                    @Override
                    public void blocks(Grant grant, boolean shouldYield) {
                        if (shouldYield) {
                            seen.add(grant);
                        }
                    }

                    @Override
                    public long sinceNanos(Grant grant) {
                        return 0;
                    }
                },
                0);

        assertThat(seen).containsExactly(young);
    }

    @Test
    void formatsAreStable() {
        Lock lock = new Lock(attempt(1), 2, LockSet.ofKeys(C, A, A), List.of());
        Grant grant = new Grant(3, 4, lock.attempt(), 2, lock.locks());
        String keys = "000000020000ddced942001065b7c132";
        String attempt = "0000000000000001".repeat(3) + "0".repeat(24) + "000000000000000900000000";

        assertThat(hex(lock.encode()))
                .isEqualTo("05070000000000000000" + attempt + "00000002" + keys + "00000000");
        assertThat(hex(LockRows.nameOf(grant))).isEqualTo("05040000000000000003");
        assertThat(hex(LockRows.of(grant).result()))
                .isEqualTo(keys + "0000000000000004" + attempt + "00000002");
        assertThat(TransactionEntry.decode(lock.encode())).isEqualTo(lock);
        assertThat(LockRows.grantOf(LockRows.of(grant))).isEqualTo(grant);
        Bytes unordered =
                Bytes.wrap(
                        HexFormat.of()
                                .parseHex(
                                        hex(lock.encode())
                                                .replace(
                                                        keys,
                                                        "00000002"
                                                                + keys.substring(20)
                                                                + keys.substring(8, 20))));
        assertThatThrownBy(() -> TransactionEntry.decode(unordered))
                .hasMessageContaining("invalid lock on a key");
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }
}
