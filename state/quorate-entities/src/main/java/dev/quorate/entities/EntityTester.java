package dev.quorate.entities;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.entities.TestedOutbox;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.message.Message;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs the handlers of entities without a cluster, on the production machine with its rows on the
/// heap. So encoding, limits and rollback are those of a node. For unit tests; not thread-safe.
///
/// ```java
/// EntityTester<Long> counters = EntityTester.of(COUNTER);
/// assertEquals(2, counters.ask("visits", new Add(2)));
/// counters.advance(Duration.ofHours(1)); // fires the timers that are due
/// ```
///
/// Messages and tasks stay in their outboxes until the test calls [#deliver], [#run] or [#finish].
/// Delayed ones also wait for [#advance].
///
/// @param <S> the value of the entities
public final class EntityTester<S> {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    /// More transactions of one [#deliver] are taken for an endless exchange.
    private static final int DELIVERIES_MAX = 100_000;

    private final Entity<S> type;
    private final TestedLog log;

    /// A message that waits for its delivery.
    ///
    /// @param type of its target
    /// @param key of its target
    public record Sent(String type, String key, Object message) {}

    /// A task that has no result yet.
    ///
    /// @param type of the entity that has started it
    /// @param key of that entity
    public record Started(String type, String key, String id, Object task) {}

    /// A message or task that waits for its time.
    ///
    /// @param type of the message's target, or of the entity that has started the task
    /// @param key of that entity
    public record Delayed(String type, String key, String id, Object content, Instant time) {}

    private EntityTester(Entity<S> type, TestedLog log) {
        this.type = type;
        this.log = log;
    }

    /// Begins without entities, at the start of the year 2030.
    public static <S> EntityTester<S> of(Entity<S> type) {
        return of(type, Entities.of(type));
    }

    /// Creates a tester with further types, to which the tested type sends messages.
    ///
    /// @param all includes `type`
    public static <S> EntityTester<S> of(Entity<S> type, Entities all) {
        return new EntityTester<>(type, new TestedLog(all.inMemory(), LogTime.micros(START)));
    }

    /// The entities of another hosted type, with the same state and time.
    public <T> EntityTester<T> with(Entity<T> other) {
        return new EntityTester<>(other, log);
    }

    /// Continues with the next program on a copy of the same entities, after the checks of a node's
    /// start. Backfills wait for [#backfill].
    ///
    /// @throws EntityException if a node would refuse it
    public <T> EntityTester<T> deploy(Entity<T> next) {
        return deploy(next, Entities.of(next));
    }

    /// Deploys a program with several types.
    ///
    /// @param all includes `next`
    public <T> EntityTester<T> deploy(Entity<T> next, Entities all) {
        return new EntityTester<>(next, log.deploy(all.inMemory()));
    }

    /// Runs the backfills of the type on all its entities, in their order.
    ///
    /// @throws EntityException at the first entity on which one fails
    public void backfill() {
        log.failures.clear();
        log.backfill(type.type());
    }

    /// Checks a program against a backup of its cluster, without a node: the stored names, the
    /// backfills that it requires, and that it reads back every value, message and task.
    ///
    /// @param backup the directory of a backup that is not encrypted, or of several, of which the
    ///   latest is read
    /// @param tasks those that the program registers
    /// @throws EntityException with keys and paths, if it would misread anything
    public static void checkBackup(Path backup, Entities program, Tasks tasks) throws IOException {
        BackupCheck.run(backup, Keyring.NONE, program, tasks);
    }

    /// Checks a program against an encrypted backup.
    ///
    /// @param keys the file of its `--key-file`
    public static void checkBackup(Path backup, Path keys, Entities program, Tasks tasks)
            throws IOException {
        BackupCheck.run(backup, Keyring.read(keys), program, tasks);
    }

    /// Sends a message. A write takes a microsecond.
    ///
    /// @throws dev.quorate.message.Refusal if the handler throws it
    /// @throws EntityException as on a node, but with the handler's exception as its cause
    /// @throws dev.quorate.api.NotYet if a read would wait
    public <R extends @Nullable Object> R ask(String key, Message<R> message) {
        EntityCall<R> call = EntityCall.of(log.host, type, key, message, null);
        log.failures.clear();
        EntityResult result =
                call.handler().isWrite() ? log.evaluate(call.request()) : log.query(call.request());
        if (result instanceof EntityResult.Failed(EntityException error)
                && !log.failures.isEmpty()) {
            throw new EntityException(
                    error.kind(),
                    String.valueOf(error.getMessage()),
                    log.failures.getLast().getCause());
        }
        return call.reply(result);
    }

    /// Reads an entity as a handler does: `inspect("ada", EntityView::get)`.
    @SuppressWarnings("unchecked") // the view decodes values as S
    public <R extends @Nullable Object> R inspect(String key, Function<EntityView<S>, R> reader) {
        return reader.apply((EntityView<S>) log.machine.inspect(type.name(), key, log.micros()));
    }

    /// The present time of the log.
    public Instant time() {
        return LogTime.instant(log.micros());
    }

    /// Lets time pass, and fires each timer at its time.
    ///
    /// @throws EntityException if the handler of a timer has thrown. The timer is retried, as on a
    ///   node, which reports it in `health`
    public void advance(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("time cannot go back: " + duration);
        }
        requireNoFailure("a timer", () -> log.advanceTo(LogTime.micros(time().plus(duration))));
    }

    /// The messages of all entities that are not delivered yet, the oldest first.
    public List<Sent> sent() {
        return log.outbox.messages().stream()
                .map(one -> new Sent(one.type(), one.key(), one.content()))
                .toList();
    }

    /// The tasks of all entities that may run, or wait for a retry, the oldest first.
    public List<Started> started() {
        return log.outbox.tasks().stream().map(EntityTester::startedOf).toList();
    }

    /// The tasks that wait behind the first one of an entity's queue, in their order.
    public List<Started> queued(String key, String queue) {
        return log.outbox.queued().stream()
                .filter(one ->
                        one.type().equals(type.name())
                                && one.key().equals(key)
                                && one.queue().equals(queue))
                .map(EntityTester::startedOf)
                .toList();
    }

    private static Started startedOf(TestedOutbox.Item task) {
        return new Started(task.type(), task.key(), task.id(), task.content());
    }

    /// The messages and tasks of all entities that wait for their time, the earliest first.
    public List<Delayed> delayed() {
        return log.outbox.delayed().stream()
                .map(one ->
                        new Delayed(
                                one.type(),
                                one.key(),
                                one.id(),
                                one.content(),
                                LogTime.instant(one.dueMicros())))
                .toList();
    }

    /// Runs the tasks that are due and have one of these handlers, and those that they cause, on
    /// this thread and without a timeout. As on a node, one that fails follows its retry policy:
    /// see [#advance].
    ///
    /// @return the exceptions of the tasks that have failed
    /// @throws EntityException if the handler of a result or refusal has thrown, or an item is
    ///   parked or kept aside
    public List<Throwable> run(Tasks tasks) {
        List<Throwable> thrown = new ArrayList<>();
        UserCode code = UserCode.of((_, cause) -> thrown.add(cause));
        requireNoFailure(
                "the end of a task",
                item -> item.retryMicros() == Long.MAX_VALUE || item.isQueueOfMessages(),
                () -> {
                    for (int left = DELIVERIES_MAX; log.outbox.runOne(tasks, code); left--) {
                        if (left == 0) {
                            throw new IllegalStateException(
                                    "tasks start or retry each other without end");
                        }
                    }
                });
        return thrown;
    }

    /// Delivers all messages that are due, and those that they cause.
    ///
    /// @throws EntityException if a message has failed, or is kept aside. As on a node, one that
    ///   has failed is due again after a backoff: see [#advance]
    public void deliver() {
        requireNoFailure(
                "a message",
                () -> {
                    for (int left = DELIVERIES_MAX; log.outbox.deliverOne(); left--) {
                        if (left == 0) {
                            throw new IllegalStateException(
                                    "the entities send each other messages without end");
                        }
                    }
                });
    }

    /// Ends a task as if its handler had returned this result.
    ///
    /// @param result null for none
    /// @throws EntityException if its handler has thrown, or it is kept aside. As on a node, a
    ///   result that is not applied becomes a message
    public void finish(Started task, @Nullable Write<?> result) {
        requireNoFailure("the result of a task", () -> log.outbox.finish(itemOf(task), result));
    }

    /// Ends a task as if its handler had thrown this refusal.
    ///
    /// @throws EntityException if `onRefused` has thrown, or the task is kept aside
    public void refuse(Started task, Refusal refusal) {
        requireNoFailure("the refusal of a task", () -> log.outbox.refuse(itemOf(task), refusal));
    }

    private static TestedOutbox.Item itemOf(Started task) {
        return new TestedOutbox.Item(task.type(), task.key(), task.task(), task.id(), 0, "");
    }

    private void requireNoFailure(String what, Runnable step) {
        requireNoFailure(what, _ -> true, step);
    }

    /// @param isUnexpected tests the items that have failed in this step
    private void requireNoFailure(String what, Predicate<OutboxItem> isUnexpected, Runnable step) {
        log.failures.clear();
        List<OutboxItem> before = log.outbox.failing();
        step.run();
        if (!log.failures.isEmpty()) {
            throw new EntityException(
                    EntityException.Kind.HANDLER_FAILED,
                    what + " has failed: " + log.failures.getFirst().getMessage(),
                    log.failures.getFirst());
        }
        for (OutboxItem item : log.outbox.failing()) {
            if (isUnexpected.test(item)
                    && before.stream()
                            .noneMatch(one ->
                                    one.id().equals(item.id())
                                            && one.attempts() == item.attempts())) {
                throw new EntityException(
                        EntityException.Kind.HANDLER_FAILED,
                        "%s of entity %s, key %s: %s"
                                .formatted(item.what(), item.type(), item.key(), item.error()));
            }
        }
    }
}
