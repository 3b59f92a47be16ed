package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachine;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.boundary.CallDetached;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.effect.Evaluation;
import dev.quorate.internal.effect.EvaluationBatch;
import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.entities.EntityMachine;
import dev.quorate.internal.entities.HostedEntities;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.internal.session.EntryResult;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.session.SessionedMachine;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.message.Write;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A leader that computes effects, and a follower that stores them without having any handler.
class EffectsTest {
    record Add(long amount) implements Write<Long> {}

    record Store(String text) implements Write<Boolean> {}

    record Fill(int mebibytes) implements Write<Long> {}

    record Empty() implements Write<Boolean> {}

    record Recurse() implements Write<Long> {}

    record Allocate() implements Write<Long> {}

    record Hang() implements Write<Long> {}

    record Note(long count, String text) {}

    record Retyped(List<Long> count) {}

    private static final Sorted<Integer, String> ROWS =
            Sorted.of("rows", Integer.class, String.class);
    private static final GroupId GROUP = new GroupId(1);

    private boolean isCorrected;
    private final Entity<Note> notes =
            Entity.of("note", new Note(0, ""))
                    .with(ROWS)
                    .onWrite(
                            Add.class,
                            (note, add) ->
                                    note.set(
                                                    new Note(
                                                            note.get().count() + add.amount(),
                                                            note.get().text()))
                                            .count())
                    .onWrite(
                            Store.class,
                            (note, store) -> {
                                note.set(new Note(0, store.text()));
                                return true;
                            })
                    .onWrite(
                            Fill.class,
                            (note, fill) -> {
                                IntStream.range(0, fill.mebibytes())
                                        .forEach(i -> note.put(ROWS, i, "x".repeat(1_000_000)));
                                return note.size(ROWS);
                            })
                    .onWrite(
                            Empty.class,
                            (note, _) -> {
                                note.delete();
                                return true;
                            })
                    .onWrite(Recurse.class, (_, _) -> isCorrected ? 1 : depth(1))
                    .onWrite(Allocate.class, (_, _) -> (long) new long[Integer.MAX_VALUE].length);

    private EntityMachine leader = open(notes);
    private final EntityMachine follower = open(Entity.of("other", 0L));
    private final List<StateMachine.Command> log = new ArrayList<>();
    private long term = 1;
    private long micros = 1_000_000;
    private String growthRefusal;

    private static EntityMachine open(Entity<?> type) {
        return Entities.of(type).inMemory().open(GROUP);
    }

    private static long depth(long reached) {
        return reached == 0 ? 0 : depth(reached + 1) + 1;
    }

    @BeforeEach
    void mark() {
        apply(EffectCommands.MARKER, 0);
    }

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    private Bytes apply(Bytes command, long leastMicros) {
        micros = Math.max(micros + 1, leastMicros);
        log.add(new StateMachine.Command(log.size() + 1, micros, command));
        Bytes result = leader.apply(List.of(log.getLast())).getFirst();
        assertThat(follower.apply(List.of(log.getLast()))).containsExactly(result);
        return result;
    }

    private Bytes apply(Evaluation evaluation) {
        Evaluation.Effect effect = (Evaluation.Effect) evaluation;
        effect.parts().forEach(part -> apply(part, 0));
        return apply(effect.command(), effect.revision().micros());
    }

    private Bytes encode(Write<?> message, EntityRequest.Once once) {
        return EntityRequest.Call.of(notes.type(), "k", message, once).encode();
    }

    private Evaluation evaluate(Bytes request, Revision... discarded) {
        var input = new EvaluationBatch.Input(1, Bytes.EMPTY, request, Long.MAX_VALUE);
        leader.evaluator()
                .submit(
                        new EvaluationBatch(
                                term,
                                micros,
                                List.of(discarded),
                                List.of(input),
                                false,
                                growthRefusal,
                                _ -> false));
        leader.evaluator().beginSlice();
        return leader.evaluator().run(0, _ -> false).getFirst();
    }

    private Evaluation evaluate(Write<?> message) {
        return evaluate(encode(message, null));
    }

    private static String reply(Bytes result) {
        return switch (EntityResult.decode(result)) {
            case EntityResult.Value(Bytes json) -> json.toUtf8();
            case EntityResult.Failed(EntityException error) -> error.getMessage();
            case EntityResult other -> other.toString();
        };
    }

    private String ask(Write<?> message) {
        return reply(apply(evaluate(message)));
    }

    /// Rule E1: otherwise each replica would run its own handler.
    @Test
    void aMessageBehindTheMarkerIsStale() {
        assertThat(apply(encode(new Add(1), null), 0)).isEqualTo(EffectCommands.STALE);
        assertThat(ask(new Add(0))).isEqualTo("0");
    }

    /// Rules E2 and E6: otherwise a write that was rejected would be part of the value.
    @Test
    void anEffectNeedsTheOneBeforeIt() {
        var lost = (Evaluation.Effect) evaluate(new Add(1));
        assertThat(apply(evaluate(new Add(10)))).isEqualTo(EffectCommands.STALE);

        Evaluation first = evaluate(encode(new Add(10), null), lost.revision());
        Evaluation second = evaluate(new Add(100));
        assertThat(reply(apply(first))).isEqualTo("10");
        assertThat(reply(apply(second))).isEqualTo("110");
        assertThat(apply(first)).isEqualTo(EffectCommands.STALE);
    }

    /// Rule E4: otherwise a reply would rest on a write that never commits.
    @Test
    void aFailureIsCheckedLikeAChange() {
        var _ = evaluate(new Add(1));
        assertThat(apply(evaluate(new Allocate()))).isEqualTo(EffectCommands.STALE);
    }

    /// Rule E6.
    @Test
    void theOverlayEndsWithItsTerm() {
        var _ = evaluate(new Add(1));
        term++;
        assertThat(ask(new Add(10))).isEqualTo("10");
    }

    /// Rule E8: otherwise revisions, and the stamps of collections, could repeat.
    @Test
    void timeAdvancesWhileTheClockStands() {
        long first = ((Evaluation.Effect) evaluate(new Add(1))).revision().micros();
        long second = ((Evaluation.Effect) evaluate(new Add(1))).revision().micros();
        assertThat(first).isStrictlyBetween(micros, second);
    }

    /// Rule E11.
    @Test
    void aLargeEffectCountsOnlyWithAllItsParts() {
        var large = (Evaluation.Effect) evaluate(new Fill(15));
        assertThat(large.parts()).hasSize(7).allMatch(part -> part.length() < 4 << 20);
        large.parts().stream().limit(6).forEach(part -> apply(part, 0));
        assertThat(apply(large.command(), large.revision().micros()))
                .isEqualTo(EffectCommands.STALE);
        assertThat(follower.sizes()).isEmpty();

        term++;
        assertThat(ask(new Fill(15))).isEqualTo("15");
        assertThat(follower.sizes().get("note").bytes()).isGreaterThan(15_000_000);
    }

    @Test
    void aSmallChangeOfALargeValueHasASmallEntry() {
        ask(new Store("x".repeat(100_000)));
        assertThat(ask(new Add(1_000))).isEqualTo("1000");
        assertThat(log.getLast().command().length()).isLessThan(300);
        assertThat(ask(new Add(-1))).isEqualTo("999");
        assertThat(follower.sizes()).isEqualTo(leader.sizes());
    }

    /// Rule E12: otherwise a full cluster could not be emptied.
    @Test
    void theDiskReserveAdmitsOnlyWritesThatDoNotGrow() {
        ask(new Store("abc"));
        growthRefusal = "the disk is full";
        assertThat(evaluate(new Store("abcd")))
                .isInstanceOf(Evaluation.Rejected.class)
                .asString()
                .contains("the disk is full");
        assertThat(ask(new Store("xyz"))).isEqualTo("true");
        assertThat(ask(new Empty())).isEqualTo("true");
        assertThat(follower.sizes()).isEmpty();
    }

    /// Rule E13: otherwise one message would stop all replicas.
    @Test
    void anErrorOfTheJvmFailsOneCallAndIsNotKept() {
        assertThat(ask(new Allocate())).contains("OutOfMemoryError");
        Bytes once = encode(new Recurse(), new EntityRequest.Once("id", 1_000_000));
        assertThat(reply(apply(evaluate(once)))).contains("StackOverflowError");
        isCorrected = true;
        assertThat(reply(apply(evaluate(once)))).isEqualTo("1");
    }

    /// Rule E13: otherwise a handler that hangs would hold up its slot for ever.
    @Test
    void aDetachedHandlerFailsAtItsTimeLimit() {
        HostedEntities host =
                Entities.of(
                                notes.onWrite(
                                        Hang.class,
                                        (note, _) -> {
                                            // what the watchdog does, and the thread that takes
                                            // over the lane
                                            assertThat(
                                                            IntStream.range(0, 3)
                                                                    .anyMatch(_ ->
                                                                            leader.evaluator()
                                                                                    .detachCall()))
                                                    .isTrue();
                                            leader.evaluator().resume(0);
                                            return note.set(new Note(99, "")).count();
                                        }))
                        .inMemory();
        host.simulate(RowEffect.PART_BYTES, _ -> {}, () -> 0); // it never ends
        leader.close();
        leader = host.open(GROUP);
        assertThat(leader.apply(log)).hasSize(1);
        Bytes hang =
                EntityRequest.Call.of(host.types().get("note"), "k", new Hang(), null).encode();
        assertThatThrownBy(() -> evaluate(hang)).isInstanceOf(CallDetached.class);

        assertThat(leader.evaluator().run(59_000_000_000L, _ -> false)).isEmpty();
        assertThat(reply(apply(leader.evaluator().run(60_000_000_000L, _ -> false).getFirst())))
                .contains("has not returned in time");
        assertThat(host.report().hung()).singleElement().asString().contains("Hang", "key k");
        assertThat(ask(new Add(1))).isEqualTo("1");
    }

    /// Otherwise an old leader would overwrite what a newer one has stored in a rollout.
    @Test
    void aStoredFractionIsNotTruncated() {
        for (String amount : List.of("3.0", "2.75")) {
            run(
                    Entity.of("note", BigDecimal.ZERO)
                            .onWrite(
                                    Store.class,
                                    (note, store) ->
                                            note.set(new BigDecimal(store.text())).signum() > 0));
            ask(new Store(amount));
            run(
                    Entity.of("note", 0L)
                            .onWrite(
                                    Add.class, (note, add) -> note.set(note.get() + add.amount())));
            assertThat(ask(new Add(1))).contains(amount.equals("3.0") ? "4" : "fraction");
        }
    }

    @Test
    void aStoredNumberIsNotRounded() {
        for (String amount : List.of("0.50", "1E+300", "0.123456789012")) {
            run(
                    Entity.of("note", BigDecimal.ZERO)
                            .onWrite(
                                    Store.class,
                                    (note, store) ->
                                            note.set(new BigDecimal(store.text())).signum() > 0));
            ask(new Store(amount));
            run(
                    Entity.of("note", 0f)
                            .onWrite(Add.class, (note, _) -> note.set(note.get() * 8).longValue()));
            assertThat(ask(new Add(1))).contains(amount.equals("0.50") ? "4" : "does not fit");
        }
    }

    private void run(Entity<?> program) {
        leader.close();
        leader = open(program);
        assertThat(leader.apply(log)).hasSameSizeAs(log);
    }

    /// Rule E10, and the remedy that the failure names.
    @Test
    void aValueThatDoesNotDecodeFailsItsCallsUntilItIsDeleted() {
        ask(new Add(7));
        run(
                Entity.of("note", new Retyped(List.of()))
                        .onWrite(
                                Add.class,
                                (note, add) -> note.get().count().size() + add.amount()));

        assertThat(ask(new Add(1))).contains("cannot decode", "--delete");
        assertThat(reply(apply(evaluate(new EntityRequest.Delete("note", "k").encode()))))
                .isEqualTo("true");
        assertThat(ask(new Add(1))).isEqualTo("1");
    }

    private Bytes effectOf(RowEffect.Slot... slots) {
        Revision revision = new Revision(slots[0].number(), micros + 1);
        return new RowEffect(revision, List.of(slots), Bytes.utf8("done"), List.of())
                .encode(1, RowEffect.PART_BYTES)
                .command();
    }

    private boolean isApplied(RowEffect.Slot... slots) {
        return !EffectCommands.isStale(apply(effectOf(slots), 0));
    }

    @Test
    void anEffectChangesTheRevisionsOfAllSlotsThatItWritesAndOfNoOther() {
        assertThat(
                        isApplied(
                                new RowEffect.Slot(1, 0, false),
                                new RowEffect.Slot(20, 0, true),
                                new RowEffect.Slot(40, 0, true)))
                .isTrue();
        long revision = micros;

        assertThat(isApplied(new RowEffect.Slot(1, 0, true), new RowEffect.Slot(40, 0, false)))
                .isFalse();
        assertThat(
                        isApplied(
                                new RowEffect.Slot(1, 0, true),
                                new RowEffect.Slot(20, revision, false),
                                new RowEffect.Slot(40, revision, false)))
                .isTrue();
    }

    /// Apply checks the locks and moves of these.
    @Test
    void anEffectConcernsAlsoTheSlotsThatItOnlyReads() {
        Bytes effect = effectOf(new RowEffect.Slot(1, 0, true), new RowEffect.Slot(40, 0, false));

        assertThat(leader.slotsOf(effect)).isEqualTo(SlotSet.of(1, 40));
        assertThat(leader.vshardsOf(effect)).containsExactly(new VShardId(0), new VShardId(2));
    }

    @Test
    void aSessionsEffectIsRefusedIfAnotherVShardThanThatOfItsKeyIsFrozen() {
        SessionKey key = new SessionKey(0, 1, 2, 3, 2 * micros);
        Bytes effect = effectOf(new RowEffect.Slot(1, 0, true), new RowEffect.Slot(40, 0, true));
        Bytes freeze = new ShardChange.Freeze(new VShardId(2), 1, 2).encode();

        List<EntryResult> results =
                new SessionedMachine(leader)
                        .apply(
                                List.of(
                                        new Entry(
                                                1,
                                                2,
                                                micros + 1,
                                                Entry.Kind.SESSION_COMMAND,
                                                freeze),
                                        new Entry(
                                                1,
                                                3,
                                                micros + 2,
                                                Entry.Kind.SESSION_COMMAND,
                                                new SessionCommand(key, effect).encode())));

        assertThat(results.getLast()).isInstanceOf(EntryResult.Moved.class);
    }
}
