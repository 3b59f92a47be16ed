package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachine;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.node.call.HandlerContext;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Messages and tasks on one machine.
///
/// Rule M1: otherwise a refused write would still charge a card. Rule M5: otherwise a refusal would
/// be lost, or block its queue. Rule M6: otherwise a bug would drop messages. Rule M9: otherwise a
/// target that is down would fill the disk. Rule M10: otherwise a typing error would block a queue
/// for good. Rule M11: otherwise a late result would revive a deleted entity.
class OutboxTest {
    private static final Sorted<Long, String> LOG = Sorted.of("log", Long.class, String.class);

    /// Runs the next script of the test.
    record Run() implements Write<Boolean> {}

    record Note(String text) implements Write<Boolean> {}

    record Unknown() implements Write<Boolean> {}

    record Job(String text) {}

    private Consumer<EntityHandle<Long>> script = _ -> {};
    private boolean isBroken = true;

    private final Entity<Long> type =
            Entity.of("box", 0L)
                    .with(LOG)
                    .onWrite(
                            Run.class,
                            (box, _) -> {
                                script.accept(box);
                                return true;
                            })
                    .onWrite(Note.class, this::note)
                    .onRefused(Job.class, (box, job, _) -> note(box, new Note("no " + job.text())))
                    .onTimer(box -> script.accept(box));
    private final EntityTester<Long> boxes = EntityTester.of(type);

    private boolean note(EntityHandle<Long> box, Note note) {
        box.put(LOG, box.set(box.get() + 1), note.text());
        switch (note.text()) {
            case "refuse" -> throw new Refusal("not wanted");
            case "answer" -> box.send("box", "ada", new Note("answered"));
            case "throw" -> {
                if (isBroken) {
                    throw new IllegalStateException("a bug");
                }
            }
            default -> {}
        }
        return true;
    }

    private void run(String key, Consumer<EntityHandle<Long>> next) {
        script = next;
        boxes.ask(key, new Run());
    }

    private void send(String from, String to, String... texts) {
        run(from, box -> Stream.of(texts).forEach(text -> box.send("box", to, new Note(text))));
    }

    private List<String> logOf(String key) {
        return boxes.inspect(key, box -> box.range(LOG).values());
    }

    @Test
    void aFailedHandlerSendsNothing() {
        assertThatThrownBy(() ->
                        run(
                                "ada",
                                box -> {
                                    box.send("box", "bob", new Note("a"));
                                    box.start(new Job("b"));
                                    throw new Refusal("no");
                                }))
                .isInstanceOf(Refusal.class);
        assertThat(boxes.sent()).isEmpty();
        assertThat(boxes.started()).isEmpty();
    }

    @Test
    void anExceptionBlocksOnlyItsPairUntilTheProgramIsFixed() {
        send("ada", "bob", "first", "throw", "last");
        send("ada", "eve", "other");
        assertThatThrownBy(boxes::deliver).hasMessageContaining("a bug");
        assertThat(logOf("bob")).containsExactly("first");
        assertThat(logOf("eve")).containsExactly("other");

        isBroken = false;
        boxes.deliver();
        assertThat(boxes.sent()).as("it waits for its backoff").hasSize(2);
        boxes.advance(Duration.ofSeconds(1));
        boxes.deliver();
        assertThat(logOf("bob")).containsExactly("first", "throw", "last");
    }

    /// Bob has a note, and Ada has sent him another one.
    private TestedLog logWithAMessage() {
        TestedLog log = new TestedLog(Entities.of(type).inMemory(), 1);
        script = box -> box.send("box", "bob", new Note("second"));
        log.evaluate(EntityRequest.Call.of(type.type(), "bob", new Note("first"), null));
        log.evaluate(EntityRequest.Call.of(type.type(), "ada", new Run(), null));
        return log;
    }

    @Test
    void oneTransactionAppliesAndRemovesAMessage() {
        TestedLog log = logWithAMessage();

        assertThat(log.outbox.deliverOne()).isTrue();

        assertThat(log.outbox.messages()).isEmpty();
        assertThat(log.machine.inspect("box", "bob", log.micros()).get()).isEqualTo(2L);
    }

    @Test
    void nothingIsDueInAVShardThatIsStillArriving() {
        TestedLog log = logWithAMessage();
        assertThat(log.machine.tickAtMicros()).isLessThanOrEqualTo(log.micros());
        VShardId vshard = KeySlot.vshardOf(Bytes.utf8("ada").toByteArray());
        Bytes row = new ShardRow(vshard, ShardRow.State.RECEIVING, 1, 1, 0, 0, 0).name();

        log.machine.apply(
                List.of(
                        new StateMachine.Command(
                                4, log.nextMicros(), Bytes.EMPTY, row, List.of())));

        assertThat(log.machine.tickAtMicros()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aMessageThatFindsNoRoomChangesNothing() {
        TestedLog log = logWithAMessage();
        log.host.runIn(
                new HandlerContext() {
                    @Override
                    public String growthRefusal(VShardId vshard) {
                        return "the disk is full";
                    }
                });

        assertThat(log.outbox.deliverOne()).isTrue();

        assertThat(log.outbox.failing().getFirst().error()).isEqualTo("the disk is full");
        assertThat(log.machine.inspect("box", "bob", log.micros()).get(LOG, 2L)).isEmpty();
    }

    @Test
    void aRefusalWithoutAHandlerIsKeptAside() {
        send("ada", "bob", "refuse", "next");
        assertThatThrownBy(boxes::deliver).hasMessageContainingAll("no onRefused", "not wanted");
        assertThat(logOf("bob")).containsExactly("next");
        assertThat(boxes.sent()).isEmpty();
    }

    @Test
    void aResultIsAppliedOnceAlsoIfItsHandlerThrowsAtFirst() {
        run("ada", box -> box.start(new Job("a")));
        EntityTester.Started task = boxes.started().getFirst();
        assertThat(UUID.fromString(task.id()).version()).isEqualTo(4);
        assertThatThrownBy(() -> boxes.finish(task, new Note("throw")))
                .hasMessageContaining("a bug");
        assertThat(boxes.started()).isEmpty();

        isBroken = false;
        boxes.finish(task, new Note("again"));
        boxes.deliver();
        assertThat(logOf("ada")).containsExactly("throw");
    }

    @Test
    void aRefusedTaskReachesItsEntity() {
        run("ada", box -> box.start(new Job("job")));
        boxes.refuse(boxes.started().getFirst(), new Refusal("declined"));
        assertThat(logOf("ada")).containsExactly("no job");
        assertThat(boxes.started()).isEmpty();
    }

    @Test
    void onlyWhatWasStartedAfterADeletionReachesTheNewEntity() {
        run("ada", box -> box.start(new Job("old")));
        run(
                "ada",
                box -> {
                    box.delete();
                    box.start(new Job("new"));
                });
        List<EntityTester.Started> tasks = boxes.started();
        boxes.finish(tasks.getLast(), new Note("new"));
        assertThatThrownBy(() -> boxes.finish(tasks.getFirst(), new Note("old")))
                .hasMessageContaining("its sender was deleted");
        assertThat(logOf("ada")).containsExactly("new");
    }

    @Test
    void anOperatorCanPassTheResultOfADeletedEntityOn() {
        TestedLog log = new TestedLog(Entities.of(type).inMemory(), 1);
        script =
                box -> {
                    box.start(new Job("a"));
                    box.delete();
                };
        log.evaluate(EntityRequest.Call.of(type.type(), "ada", new Run(), null));
        log.outbox.finish(log.outbox.tasks().getFirst(), new Note("late"));
        String id = log.outbox.failing().getFirst().id();

        log.evaluate(
                new EntityRequest.Outbox(
                        "box", "ada", id, EntityRequest.Outbox.Action.RETRY, 0, Bytes.EMPTY));

        assertThat(log.outbox.deliverOne()).isTrue();
        assertThat(log.outbox.failing()).isEmpty();
        assertThat(log.machine.inspect("box", "ada", log.micros()).get(LOG, 1L)).contains("late");
    }

    @Test
    void whatCannotBeDeliveredIsRefusedWithItsCall() {
        Map<Consumer<EntityHandle<Long>>, EntityException.Kind> cases =
                Map.of(
                        box -> box.send("bax", "bob", new Note("")),
                        EntityException.Kind.UNKNOWN_TYPE,
                        box -> box.send("box", "bob", new Unknown()),
                        EntityException.Kind.UNKNOWN_MESSAGE,
                        box -> box.send("box", "bob", new Note("x".repeat(2 << 20))),
                        EntityException.Kind.TOO_LARGE,
                        box -> box.send("box", "\ud800", new Note("")),
                        EntityException.Kind.UNSTORABLE,
                        box -> box.start(new Thread()),
                        EntityException.Kind.UNSTORABLE,
                        box ->
                                IntStream.rangeClosed(0, EntityLimits.TARGETS)
                                        .forEach(key -> box.send("box", "k" + key, new Note(""))),
                        EntityException.Kind.TOO_LARGE);
        cases.forEach((mistake, kind) ->
                assertThatThrownBy(() -> run("ada", mistake.andThen(box -> box.set(1L))))
                        .isInstanceOfSatisfying(
                                EntityException.class,
                                error -> assertThat(error.kind()).isEqualTo(kind)));
        assertThat(boxes.sent()).isEmpty();
        assertThat(boxes.<Boolean>inspect("ada", EntityView::exists)).isFalse();
    }

    @Test
    void aFullOutboxRejectsWritesAndTimersButNotDeliveries() {
        Job large = new Job("x".repeat(1_000_000));
        run(
                "bob",
                box -> {
                    IntStream.range(0, 16).forEach(_ -> box.start(large));
                    box.start(new Job("x".repeat(EntityLimits.OUTBOX_BYTES - 16_005_000)));
                    box.wakeAt(box.time().plusSeconds(1));
                });
        assertThatThrownBy(() -> run("bob", box -> box.start(large)))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("is full");
        assertThatThrownBy(() -> boxes.advance(Duration.ofSeconds(1)))
                .hasMessageContaining("is full");
        assertThat(boxes.started()).hasSize(17);

        send("ada", "bob", Collections.nCopies(500, "answer").toArray(String[]::new));
        boxes.deliver();
        assertThat(logOf("ada")).hasSize(500);
    }

    @Test
    void anOutboxThatIsNeverEmptyHasRoomForWhatHasLeftIt() {
        run("ada", box -> box.start(new Job("stays")));
        Job large = new Job("x".repeat(1_000_000));

        for (int i = 0; i <= EntityLimits.OUTBOX_BYTES / 1_000_000; i++) {
            run("ada", box -> box.start(large));
            boxes.finish(boxes.started().getLast(), new Note("done"));
        }

        assertThat(boxes.started()).hasSize(1);
    }
}
