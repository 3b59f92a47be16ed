package dev.quorate.internal.rows.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine;
import dev.quorate.api.TransactionStep;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.state.TestMachine;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.transfer.RowWrites;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.transaction.Age;
import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.Grant;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Expiry under locks (rule R26), and the versions of watched keys.
class LockedKeysTest {
    private static final Bytes KEY = Bytes.utf8("a");
    private static final SlotSet SLOT = SlotSet.ofKey(KEY.toByteArray());
    private static final long EXPIRY = 2_000_000;

    private final TestMachine group = new TestMachine();

    private void set(Bytes key) {
        group.write(
                new KvWrite.Set(
                        key,
                        key,
                        KvWrite.Condition.ALWAYS,
                        KvWrite.Answer.OK,
                        new Expiry.At(EXPIRY)));
    }

    private void lock(SlotSet slots, long micros) {
        Grant grant =
                new Grant(
                        1,
                        micros,
                        new Attempt(1, new NodeId(1), new Age(0, 0), new VShardId(0), 0, 0),
                        1,
                        LockSet.of(slots));
        group.at(micros);
        apply(
                new TransactionStep(
                        List.of(), micros, List.of(LockRows.of(grant)), slots, SlotSet.NONE));
    }

    private void apply(TransactionStep step) {
        group.machine.apply(List.of(group.next(group.machine.transacting(step))));
    }

    private byte[] snapshot() {
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        try (StateMachine.Checkpoint state = group.machine.checkpoint()) {
            state.writeTo(saved::write);
        }
        return saved.toByteArray();
    }

    private void restore() {
        group.machine.restore(
                group.next(Bytes.EMPTY).index(), new ByteArrayInputStream(snapshot())::read);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLockedKeyExpiresOnlyAfterItsRelease(boolean isRestored) {
        set(KEY);
        set(Bytes.utf8("b"));
        lock(SLOT, EXPIRY - 10);
        if (isRestored) {
            restore();
        }
        group.at(EXPIRY + 10).tick();
        assertThat(group.read(new KvQuery.Size())).isEqualTo(new Reply.Int(1));
        assertThat(group.read(new KvQuery.Get(KEY))).isEqualTo(new Reply.Bulk(KEY));
        assertThat(group.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
        assertThat(group.machine.needsTick(2 * EXPIRY)).isFalse();
        apply(new TransactionStep(List.of(), EXPIRY, List.of(), SlotSet.NONE, SLOT));
        assertThat(group.read(new KvQuery.Get(KEY))).isEqualTo(Reply.NIL);
        assertThat(group.machine.tickAtMicros()).isEqualTo(EXPIRY);
        group.tick();
        assertThat(group.read(new KvQuery.Size())).isEqualTo(new Reply.Int(0));
    }

    private Grant lockKey(long index, Bytes key, long micros) {
        Grant grant =
                new Grant(
                        index,
                        micros,
                        new Attempt(index, new NodeId(1), new Age(0, 0), new VShardId(0), 0, 0),
                        1,
                        LockSet.ofKeys(LockSet.keyOf(SLOT.first(), key)));
        group.at(micros);
        apply(
                new TransactionStep(
                        List.of(),
                        micros,
                        List.of(LockRows.of(grant)),
                        SlotSet.NONE,
                        SlotSet.NONE));
        return grant;
    }

    private void release(Grant grant) {
        StateMachine.Command next =
                group.next(
                        group.machine.transacting(
                                new TransactionStep(
                                        List.of(), EXPIRY, List.of(), SlotSet.NONE, SlotSet.NONE)));
        group.machine.apply(
                List.of(
                        new StateMachine.Command(
                                next.index(),
                                next.stampMicros(),
                                next.command(),
                                null,
                                List.of(LockRows.nameOf(grant)))));
    }

    /// Rule L5: otherwise a point-in-time restore could contain half of a transaction.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachKeyOfASlotExpiresAfterItsOwnRelease(boolean isRestored) {
        Bytes second = Bytes.utf8("{a}second");
        List.of(KEY, second, Bytes.utf8("{a}free")).forEach(this::set);
        Grant first = lockKey(1, KEY, EXPIRY - 20);
        Grant last = lockKey(2, second, EXPIRY - 10);
        if (isRestored) {
            restore();
        }

        group.at(EXPIRY + 10).tick();
        assertThat(group.read(new KvQuery.Size())).isEqualTo(new Reply.Int(2));
        release(first);
        group.tick();
        assertThat(group.read(new KvQuery.Size())).isEqualTo(new Reply.Int(1));
        assertThat(group.read(new KvQuery.Get(second))).isEqualTo(new Reply.Bulk(second));
        assertThat(group.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
        release(last);
        group.tick();

        assertThat(group.read(new KvQuery.Size())).isEqualTo(new Reply.Int(0));
    }

    @Test
    void aQueryWaitsOnlyForTheKeysThatItNames() {
        assertThat(group.machine.locksOfQuery(QueryCodec.encode(new KvQuery.Get(KEY))))
                .isEqualTo(LockSet.ofKeys(LockSet.keyOf(SLOT.first(), KEY)));
        assertThat(group.machine.locksOfQuery(QueryCodec.encode(new KvQuery.Size())))
                .isEqualTo(LockSet.of(SlotSet.ALL));
    }

    @Test
    void manyExpiredKeysUnderASnapshotTakeOneTick() {
        IntStream.range(0, 3_500).forEach(i -> set(Bytes.utf8("k" + i)));
        lock(SlotSet.ALL, EXPIRY + 1);
        group.tick();
        assertThat(group.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
        assertThat(group.read(new KvQuery.Size())).isEqualTo(new Reply.Int(2_500));
    }

    private KvWrite.Transaction watch(Bytes key) {
        Reply version =
                ((Reply.Sequence) group.write(new KvWrite.KeepVersions(List.of(key))))
                        .items()
                        .getFirst();
        return new KvWrite.Transaction(
                List.of(new KvWrite.Watched(List.of(key), ((Reply.Bulk) version).value())),
                List.of());
    }

    private boolean runs(KvWrite.Transaction exec) {
        return group.write(exec).equals(Reply.list());
    }

    @Test
    void aWatchSurvivesARestoreAndOtherWatchesButNoChange() {
        set(KEY);
        KvWrite.Transaction exec = watch(KEY);
        restore();
        watch(KEY);
        set(Bytes.utf8("{a}other"));
        assertThat(runs(exec)).isTrue();
        set(KEY);
        assertThat(runs(exec)).isFalse();
        exec = watch(KEY);
        group.at(EXPIRY);
        assertThat(runs(exec)).isFalse();
    }

    @Test
    void aWatchNoticesAKeyThatATransactionHasCreatedAndDeleted() {
        KvWrite.Transaction exec = watch(KEY);
        List<Bytes> commands = new ArrayList<>();
        RowWrites rows = new RowWrites(SLOT.first(), commands::add);
        rows.row(new Rows(GroupId.METADATA, 0).data(KEY), null);
        rows.flush();
        apply(new TransactionStep(commands, 0, List.of(), SlotSet.NONE, SLOT));
        assertThat(runs(exec)).isFalse();
    }

    @Test
    void aWatchEndsWhenItsVShardLeaves() {
        KvWrite.Transaction exec = watch(KEY);
        StateMachine.Command next = group.next(Bytes.EMPTY);
        Bytes away =
                new ShardRow(SLOT.vshards().getFirst(), ShardRow.State.AWAY, 1, 0, 0, 0, 0).name();
        group.machine.apply(
                List.of(
                        new StateMachine.Command(
                                next.index(), next.stampMicros(), Bytes.EMPTY, away, List.of())));
        assertThat(runs(exec)).isFalse();
    }

    @Test
    void oldVersionsAreDroppedAndCountAsChanged() {
        KvWrite.Transaction first = watch(KEY);
        int bytes = 0;
        for (int i = 0; i < 3_000; i++) {
            group.at(EXPIRY + i * 100_000L);
            watch(Bytes.utf8("k" + i));
            bytes = i == 1_500 ? snapshot().length : bytes;
        }
        assertThat(snapshot()).hasSize(bytes);
        watch(KEY);
        assertThat(runs(first)).isFalse();
    }
}
