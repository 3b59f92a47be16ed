package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException.Kind;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntitySize;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.entities.EntityMachine;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.RocksEngine;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.rows.machine.RowMachine;
import dev.quorate.internal.rows.machine.RowStorage;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.message.Message;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.RejectedException;
import dev.quorate.service.Since;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The machine of one group: other programs on its rows, idempotency keys, and the cost of calls.
class EntityMachineTest {
    record Old(long count) {}

    record Marked(long count, @Since(2) long stars) {}

    record Unmarked(long count, long stars) {}

    record Touch(long number) implements Write<Long> {}

    record Fill(long from, int count) implements Write<Long> {}

    record Page(long after) implements Read<List<Long>> {}

    private static final Sorted<Long, Long> ROWS = Sorted.of("rows", Long.class, Long.class);
    private static final Entity<Long> LIST =
            Entity.of("t", 0L)
                    .with(ROWS)
                    .onWrite(
                            Fill.class,
                            (list, fill) -> {
                                LongStream.range(fill.from(), fill.from() + fill.count())
                                        .forEach(i -> list.put(ROWS, i, i));
                                return list.size(ROWS);
                            })
                    .onWrite(
                            Touch.class,
                            (list, touch) -> {
                                list.put(
                                        ROWS,
                                        touch.number(),
                                        list.get(ROWS, touch.number()).orElse(0L) + 1);
                                return list.set(list.get() + 1);
                            })
                    .onRead(
                            Page.class,
                            (list, page) ->
                                    list.range(ROWS).after(page.after()).limit(100).values());
    private static final Entity<Boolean> ALARM =
            Entity.of("t", false)
                    .onTimer(one -> one.set(true))
                    .onWrite(
                            Touch.class,
                            (one, _) -> {
                                one.wakeAt(one.time());
                                return 0L;
                            });

    @TempDir private Path directory;
    private Engine real;
    private RowStorage storage;
    private EntityMachine machine;
    private Entity<?> type;
    private long index;
    private long micros;
    private long rowsRead;
    private long bytesSent;
    private final AtomicLong largestWrite = new AtomicLong();

    @BeforeEach
    void openEngine() {
        real = RocksEngine.open(directory);
        storage =
                RowStorage.of(
                        proxy(
                                Engine.class,
                                (_, method, arguments) -> {
                                    rowsRead += method.getName().equals("get") ? 1 : 0;
                                    if (method.getName().equals("scan")
                                            && arguments[2] instanceof Engine.Visitor visitor) {
                                        arguments[2] =
                                                (Engine.Visitor)
                                                        (row, value) ->
                                                                ++rowsRead > 0
                                                                        && visitor.row(row, value);
                                    }
                                    if (method.getName().equals("write")) {
                                        largestWrite.accumulateAndGet(
                                                ((WriteSet) arguments[0]).rows().size(), Math::max);
                                    }
                                    return method.getName().equals("close")
                                            ? null
                                            : method.invoke(real, arguments);
                                }));
    }

    private static <T> T proxy(Class<T> kind, InvocationHandler calls) {
        return kind.cast(
                Proxy.newProxyInstance(kind.getClassLoader(), new Class<?>[] {kind}, calls));
    }

    @AfterEach
    void close() {
        machine.close();
        real.close();
    }

    private void run(Entity<?> program) {
        if (machine != null) {
            machine.flush();
            machine.close();
        }
        type = program;
        machine = storage.open(new GroupId(1), Entities.of(program).inMemory()::machine);
    }

    private Bytes apply(Bytes command) {
        return machine.apply(List.of(new Command(++index, ++micros, command))).getFirst();
    }

    private EntityResult write(String key, Write<?> message, EntityRequest.Once once) {
        return EntityResult.decode(
                apply(EntityRequest.Call.of(type.type(), key, message, once).encode()));
    }

    private Bytes query(Bytes query) {
        return machine.query(
                query, new StateMachine.QueryContext(index, micros, micros, Long.MAX_VALUE));
    }

    private static <S> Entity<S> storing(S value) {
        return Entity.of("t", value)
                .onWrite(
                        Touch.class,
                        (one, _) -> {
                            one.set(value);
                            return 0L;
                        });
    }

    /// Rule K4: otherwise an older program would drop fields.
    @Test
    void anOldProgramCannotReplaceTheFieldsOfANewerOne() {
        run(storing(new Marked(1, 1)));
        write("a", new Touch(0), null);
        run(storing(new Old(1)));
        assertThatThrownBy(() -> transact("a")).isInstanceOf(UnknownCommand.class);
        assertThatThrownBy(() -> write("a", new Touch(0), null))
                .isInstanceOf(UnknownCommand.class)
                .hasMessageContaining("needs version 2 of entity t");
    }

    @Test
    void aValueThatDoesNotDecodeStopsTheReplicaEvenIfTheHandlerCatchesThat() {
        run(storing(new Unmarked(1, 1)));
        write("a", new Touch(0), null);
        run(
                Entity.of("t", new Old(0))
                        .onWrite(
                                Touch.class,
                                (one, _) -> catchThrowable(one::get) == null ? 0L : 1L));
        assertThatThrownBy(() -> write("a", new Touch(0), null))
                .isInstanceOf(UnknownCommand.class)
                .hasMessageContaining("stars");
    }

    record Get() implements Read<Old> {}

    record Put(Old value) implements Write<Long> {}

    /// Rule V3: the transaction could go on to delete the original.
    @Test
    void aTransactionCannotMoveAnObjectWithoutItsUnknownField() {
        run(storing(new Unmarked(1, 1)));
        write("a", new Touch(0), null);
        run(
                Entity.of("t", new Old(0))
                        .onRead(Get.class, (one, _) -> one.get())
                        .onWrite(Put.class, (one, put) -> one.set(put.value()).count()));
        EntityHost.Copy copy = Entities.of(type).inMemory().copy(access(), UserCode.UNREPORTED);
        BiFunction<String, Message<?>, EntityResult> ask =
                (key, message) ->
                        copy.execute(
                                EntityRequest.Call.of(type.type(), key, message, null), _ -> {});

        assertThat(ask.apply("b", new Put(new Old(5)))).isInstanceOf(EntityResult.Value.class);
        assertThat(ask.apply("a", new Get())).isInstanceOf(EntityResult.Value.class);
        assertThat(ask.apply("a", new Put(new Old(2)))).isInstanceOf(EntityResult.Value.class);
        assertThatThrownBy(() -> ask.apply("b", new Put(new Old(1))))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("stored field \"stars\"");
    }

    /// Rule K8: otherwise the replica would skip what others apply.
    @Test
    void aReplicaWithoutTheHandlerOfAMessageOrTimerStops() {
        run(
                Entity.of("t", 0L)
                        .onTimer(_ -> {})
                        .onWrite(
                                Touch.class,
                                (one, _) -> {
                                    one.wakeAt(one.time());
                                    return 0L;
                                }));
        write("a", new Touch(0), null);
        run(Entity.of("t", 0L));
        Bytes unknown = EntityRequest.Call.of(LIST.type(), "b", new Touch(0), null).encode();
        assertThat(Entities.of(type).inMemory().versionOf(unknown))
                .isEqualTo(StateMachineFactory.UNKNOWN_VERSION);
        assertThatThrownBy(() -> apply(unknown))
                .isInstanceOf(UnknownCommand.class)
                .hasMessageContaining("Touch");
        assertThatThrownBy(() -> apply(Bytes.EMPTY))
                .isInstanceOf(UnknownCommand.class)
                .hasMessageContaining("timer");
    }

    /// A failure as its result would undo a write that the former handler has applied.
    @Test
    void aLoggedCallThatSendsStopsTheReplicaEvenIfTheHandlerCatchesThat() {
        for (Consumer<EntityHandle<Boolean>> sending :
                List.<Consumer<EntityHandle<Boolean>>>of(
                        one -> one.send("t", "b", new Touch(0)), one -> one.start(new Old(0)))) {
            run(ALARM);
            write("a", new Touch(0), null);
            run(
                    Entity.of("t", false)
                            .onTimer(sending)
                            .onWrite(
                                    Touch.class,
                                    (one, _) ->
                                            catchThrowable(() -> sending.accept(one)) == null
                                                    ? 0L
                                                    : 1L));

            assertThatThrownBy(() -> write("c", new Touch(0), null))
                    .isInstanceOf(UnknownCommand.class)
                    .hasMessageContaining("cluster version 6");
            assertThatThrownBy(() -> apply(Bytes.EMPTY)).isInstanceOf(UnknownCommand.class);
        }
    }

    @Test
    void noTimerFiresDuringThePauseOfABackup() {
        startTimer();
        keep(new ShardRow(new VShardId(0), ShardRow.State.PAUSED, 1, 1, 0, 1_000, 0));
        assertThat(hasFiredAfterATick()).isFalse();
        run(ALARM);
        assertThat(machine.tickAtMicros()).isEqualTo(1_000);
        micros = 998;
        assertThat(hasFiredAfterATick()).isFalse();
        assertThat(hasFiredAfterATick()).isTrue();
    }

    @Test
    void noTimerFiresWhileAMoveAssumesThatItsVShardIsUnchanged() {
        startTimer();
        VShardId vshard = KeySlot.vshardOf(Bytes.utf8("a").toByteArray());
        Bytes mark = keep(new ShardRow(vshard, ShardRow.State.UNCHANGED, 1, index, 0, 0, 0));
        assertThat(hasFiredAfterATick()).isFalse();
        run(ALARM);
        assertThat(hasFiredAfterATick()).isFalse();
        assertThat(hasFiredAfterATick(mark)).isTrue();
    }

    private void startTimer() {
        run(ALARM);
        write("a", new Touch(0), null);
    }

    private Bytes keep(ShardRow row) {
        machine.apply(List.of(new Command(++index, ++micros, Bytes.EMPTY, row.name(), List.of())));
        return row.name();
    }

    private boolean hasFiredAfterATick(Bytes... forgotten) {
        machine.apply(
                List.of(new Command(++index, ++micros, Bytes.EMPTY, null, List.of(forgotten))));
        return machine.inspect("t", "a", micros).get().equals(true);
    }

    @Test
    void anIdempotencyKeyKeepsItsResultAndItsMessageUntilItExpires() {
        run(LIST);
        EntityRequest.Once once = new EntityRequest.Once("id", 1_000);
        EntityResult first = write("a", new Touch(1), once);
        run(LIST);
        assertThat(write("a", new Touch(1), once)).isEqualTo(first);
        assertThat(((EntityResult.Failed) write("a", new Touch(2), once)).cause().kind())
                .isEqualTo(Kind.KEY_REUSED);
        assertThat(machine.sizes()).containsOnlyKeys("t", "t#once");
        micros = machine.tickAtMicros();
        apply(Bytes.EMPTY);
        assertThat(machine.sizes()).containsExactly(Map.entry("t", new EntitySize(1, 11)));
        assertThat(write("a", new Touch(1), once)).isNotEqualTo(first);
    }

    /// A replica that catches up gets long batches, in all its groups at once.
    @Test
    void aBatchOfSmallMessagesDoesNotKeepAllItsRowsOnTheHeap() {
        machine =
                Entities.of(LIST)
                        .inMemory()
                        .machine(
                                new RowMachine.Setup(
                                        EngineReference.first(storage.engine(), () -> {}, 1 << 20),
                                        new GroupId(1),
                                        null));
        machine.apply(
                LongStream.rangeClosed(1, 100)
                        .mapToObj(i ->
                                new Command(
                                        i,
                                        i,
                                        EntityRequest.Call.of(
                                                        LIST.type(),
                                                        "k" + i,
                                                        new Fill(0, 1_000),
                                                        null)
                                                .encode()))
                        .toList());
        machine.flush();
        assertThat(largestWrite).hasValueBetween(1_000, 40_000);
    }

    @Test
    @Tag("full")
    void rangesAndTransactionsCostTheSameAmongAMillionRows() {
        run(LIST);
        write("small", new Fill(0, 1_000), null);
        for (long from = 0; from < 1_000_000; from += 10_000) {
            write("large", new Fill(from, 10_000), null);
        }
        assertThat(machine.inspect("t", "large", micros).size(ROWS)).isEqualTo(1_000_000);
        for (String key : List.of("small", "large")) {
            run(LIST);
            rowsRead = 0;
            query(EntityRequest.Call.of(LIST.type(), key, new Page(500), null).encode());
            assertThat(rowsRead).isEqualTo(101);
        }
        transact("large");
        assertThat(bytesSent).isBetween(100L, 512L);
    }

    private SlotAccess access() {
        return proxy(
                SlotAccess.class,
                (_, method, arguments) -> {
                    if (method.getName().equals("holdsKeys")) {
                        return false;
                    }
                    if (method.getReturnType() == long.class) {
                        return ++micros;
                    }
                    Bytes reply = query((Bytes) arguments[1]);
                    bytesSent += (long) ((Bytes) arguments[1]).length() + reply.length();
                    return reply;
                });
    }

    /// Runs a write as a coordinator does, and counts its queries, their replies, and its commit.
    private List<SlotBytes> transact(String key) {
        EntityHost.Copy copy = Entities.of(type).inMemory().copy(access(), UserCode.UNREPORTED);
        assertThat(
                        copy.execute(
                                EntityRequest.Call.of(type.type(), key, new Touch(700), null),
                                _ -> {}))
                .isInstanceOf(EntityResult.Value.class);
        List<SlotBytes> writes = copy.writes();
        writes.forEach(write -> bytesSent += write.content().length());
        return writes;
    }
}
