package dev.quorate.internal.entities;

import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.entities.OutboxLayout.Queue;
import dev.quorate.internal.entities.OutboxLayout.Usage;
import dev.quorate.internal.entities.TaskProgress.Phase;
import dev.quorate.internal.entity.wire.Deferral;
import dev.quorate.internal.entity.wire.TimerFailure;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.types.Bytes;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Changes the outboxes in a store. An *item* is a queue of messages, a task, or something that is
/// delayed or kept aside. No savepoint covers these rows, so each change follows its handler (rule
/// M1).
record OutboxRows(EntityStore store) {
    Usage usage(EntityName owner) {
        return Usage.in(store.head(OutboxLayout.usageOf(owner)));
    }

    private void put(EntityName row, EntityHead next) {
        store.replace(row, store.head(row), next);
    }

    /// @return the generation before
    private long count(EntityName owner, long items, long bytes, int deletions, long micros) {
        EntityName row = OutboxLayout.usageOf(owner);
        EntityHead head = store.head(row);
        Usage old = Usage.in(head);
        Usage next =
                new Usage(old.items() + items, old.bytes() + bytes, old.generation() + deletions);
        store.replace(row, head, next.head());
        if (old.isAlmostFull() || next.isAlmostFull()) {
            EntityName mark = owner.inOutbox(EntityName.FULL, "");
            if (!next.isAlmostFull()) {
                put(mark, EntityHead.ABSENT);
            } else if (items > 0 && store.head(mark).isAbsent()) {
                put(mark, OutboxLayout.headOf(micros, Bytes.EMPTY));
            }
        }
        return old.generation();
    }

    /// Whether the items of a call would exceed the limits of their outbox (rule M9).
    boolean isFull(EntityName owner, Outgoing sent) {
        Usage usage = usage(owner);
        return usage.items() + sent.items().size() - sent.cancelled().size()
                        > EntityLimits.OUTBOX_ITEMS
                || usage.bytes() + sent.bytes() - sent.cancelledBytes() > EntityLimits.OUTBOX_BYTES;
    }

    /// Stores what a call has sent, removes what it has cancelled, and counts its deletions.
    void add(EntityName owner, Outgoing sent, long micros) {
        for (EntityName item : sent.cancelled()) {
            removeFirst(item, Objects.requireNonNull(first(item)), micros);
        }
        if (!sent.items().isEmpty() || sent.deletions() > 0) {
            long generation =
                    count(owner, sent.items().size(), sent.bytes(), sent.deletions(), micros);
            for (Outgoing.Item item : sent.items()) {
                OutboxEntry one = item.entry();
                OutboxEntry entry = one.with(generation + one.generation(), null);
                if (item.dueMicros() == Outgoing.AT_ONCE) {
                    append(owner, entry, micros);
                } else {
                    store.replace(
                            OutboxLayout.delayedOf(owner, item.id()),
                            EntityHead.ABSENT,
                            OutboxLayout.headOf(item.dueMicros(), entry.encode()));
                }
            }
        }
    }

    /// An operator has removed the entity.
    void deleted(EntityName owner) {
        count(owner, 0, 0, 1, 0);
    }

    /// Stores one message or task, whatever the size of the outbox.
    void add(EntityName owner, OutboxEntry entry, long micros) {
        append(owner, entry, micros);
        count(owner, 1, entry.bytes(), 0, micros);
    }

    /// The time of a delayed item has come. From this change on, it cannot be cancelled (rule M15).
    void activate(EntityName delayed, long micros) {
        EntityName owner = delayed.owner();
        OutboxEntry entry = Objects.requireNonNull(first(delayed));
        if (EntityName.of(entry.target(), entry.key()).equals(owner) && isOrphan(owner, entry)) {
            removeFirst(delayed, entry, micros); // it would revive its deleted sender
        } else {
            put(delayed, EntityHead.ABSENT);
            append(owner, entry, micros);
        }
    }

    private void append(EntityName owner, OutboxEntry entry, long micros) {
        if (entry.isTask()) {
            if (entry.order().queue().isEmpty() || new TaskQueues(store).append(owner, entry)) {
                putDue(owner, entry, micros);
            }
            return;
        }
        EntityName name = OutboxLayout.queueOf(owner, EntityName.of(entry.target(), entry.key()));
        EntityHead head = store.head(name);
        Queue queue = Queue.in(head);
        store.replace(
                OutboxLayout.messageOf(name, queue.next()),
                EntityHead.ABSENT,
                OutboxLayout.headOf(Cell.NEVER, entry.encode()));
        store.replace(
                name,
                head,
                new Queue(queue.first(), queue.next() + 1, queue.failure())
                        .head(head.isAbsent() ? micros : head.timerMicros()));
    }

    private void putDue(EntityName owner, OutboxEntry task, long micros) {
        store.replace(
                OutboxLayout.taskOf(owner, task),
                EntityHead.ABSENT,
                OutboxLayout.headOf(micros, task.encode()));
    }

    /// The entry of an item, or the first one of a queue; null if there is none.
    @Nullable OutboxEntry first(EntityName item) {
        EntityHead head = store.head(item);
        return OutboxEntry.in(
                !head.isAbsent() && OutboxLayout.isQueue(item)
                        ? store.head(OutboxLayout.messageOf(item, Queue.in(head).first()))
                        : head);
    }

    /// Removes an entry that [#first] has returned. The rest of a queue is due after all older
    /// items. If the entry is the first task of a named queue, or its result, the next task is due.
    void removeFirst(EntityName item, OutboxEntry entry, long micros) {
        remove(item, entry, micros);
        String queue = entry.order().queue();
        if (!queue.isEmpty() && (OutboxLayout.isTask(item) || OutboxLayout.isQueue(item))) {
            OutboxEntry next = new TaskQueues(store).advance(item.owner(), queue);
            if (next != null) {
                putDue(item.owner(), next, micros);
            }
        }
    }

    /// Replaces a task by its result, for which the task's queue then waits (rules M7 and M14).
    void storeResult(EntityName item, OutboxEntry task, OutboxEntry result, long micros) {
        add(item.owner(), result.with(OutboxEntry.Order.of(task.order().queue(), 0)), micros);
        remove(item, task, micros);
    }

    private void remove(EntityName item, OutboxEntry entry, long micros) {
        EntityHead head = store.head(item);
        TimerFailure failure = entry.failure();
        if (OutboxLayout.isQueue(item)) {
            Queue queue = Queue.in(head);
            failure = queue.failure();
            put(OutboxLayout.messageOf(item, queue.first()), EntityHead.ABSENT);
            store.replace(
                    item,
                    head,
                    new Queue(queue.first() + 1, queue.next(), null).head(another(head, micros)));
        } else if (item.kind().equals(OutboxLayout.QUEUED)) {
            new TaskQueues(store).remove(item.owner(), entry);
        } else {
            store.replace(item, head, EntityHead.ABSENT);
        }
        if (failure != null) {
            put(OutboxLayout.markOf(item), EntityHead.ABSENT);
        }
        count(item.owner(), -1, -entry.bytes(), 0, micros);
    }

    /// Only another time ends a ticket.
    private static long another(EntityHead item, long micros) {
        return item.timerMicros() == micros && micros != Cell.NEVER ? micros + 1 : micros;
    }

    /// Records a failure of a queue or task that exists, and sets its next attempt (rule M6).
    void fail(EntityName item, String cause, long micros) {
        fail(item, cause, UnaryOperator.identity(), old -> old.failed(TaskProgress.NONE), micros);
    }

    /// Records a failure after which the item waits for an operator.
    void park(EntityName item, String cause, long micros) {
        fail(
                item,
                cause,
                failure -> failure.retriedAt(Cell.NEVER),
                old -> old.isIsolated() ? old.ended(Phase.PARKED) : old.failed(TaskProgress.NONE),
                micros);
    }

    /// Records a failure that no handler has caused.
    void defer(EntityName item, Deferral deferral, long micros) {
        long latestMicros = micros + deferral.backoffMicrosMax();
        fail(
                item,
                deferral.cause(),
                failure -> failure.retriedBy(latestMicros),
                old -> old.failed(TaskProgress.NONE),
                micros);
    }

    /// Records a failure of a task whose policy or handler has chosen the next attempt (rule M17).
    void reschedule(EntityName task, Reschedule next, long micros) {
        fail(
                task,
                next.cause(),
                failure -> failure.retriedAt(next.retryMicros(micros)),
                old -> old.failed(next.progress()),
                micros);
    }

    /// @param timing changes the default backoff
    /// @param progressOf gives the record of a task after the failure, from that before
    private void fail(
            EntityName item,
            String cause,
            UnaryOperator<TimerFailure> timing,
            UnaryOperator<TaskProgress> progressOf,
            long micros) {
        OutboxEntry entry = Objects.requireNonNull(first(item));
        Queue queue = OutboxLayout.isQueue(item) ? Queue.in(store.head(item)) : null;
        TimerFailure failure =
                timing.apply(
                        TimerFailure.after(
                                queue == null ? entry.failure() : queue.failure(),
                                entry.createdMicros(),
                                micros,
                                cause));
        long dueMicros = another(store.head(item), failure.retryMicros());
        TaskProgress progress = progressOf.apply(entry.progress());
        put(
                item,
                queue == null
                        ? OutboxLayout.headOf(
                                dueMicros,
                                entry.with(entry.generation(), failure).with(progress).encode())
                        : new Queue(queue.first(), queue.next(), failure).head(dueMicros));
        mark(item, entry);
    }

    /// Compares and sets the record of a task's attempts (rule M18). The task keeps its time, and
    /// so its ticket.
    ///
    /// @return whether the task has this record now
    boolean logAttempt(EntityName item, OutboxEntry task, TaskProgress next) {
        boolean follows = next.follows(task.progress());
        if (follows) {
            put(
                    item,
                    OutboxLayout.headOf(store.head(item).timerMicros(), task.with(next).encode()));
        }
        return follows || next.equals(task.progress());
    }

    private void mark(EntityName item, OutboxEntry entry) {
        put(OutboxLayout.markOf(item), OutboxLayout.headOf(entry.createdMicros(), Bytes.EMPTY));
    }

    /// Keeps an entry for an operator.
    ///
    /// @param micros no other call in the slot has this time
    void keepAside(EntityName owner, OutboxEntry entry, String cause, long micros) {
        EntityName item = owner.inOutbox(OutboxLayout.ASIDE, Long.toHexString(micros));
        TimerFailure failure = TimerFailure.after(null, entry.createdMicros(), micros, cause);
        // after a retry, a task joins its queue again, and has all of its attempts
        OutboxEntry kept =
                entry.with(entry.generation(), failure)
                        .with(TaskProgress.NONE)
                        .with(entry.isTask() ? entry.order() : OutboxEntry.Order.NONE);
        put(item, OutboxLayout.headOf(Cell.NEVER, kept.encode()));
        mark(item, kept);
        count(owner, 1, kept.bytes(), 0, micros);
    }

    /// Whether the sender was deleted since it sent an entry (rule M11).
    boolean isOrphan(EntityName owner, OutboxEntry entry) {
        return entry.generation() != usage(owner).generation();
    }

    /// Makes an item that exists due, unless it waits in a named queue.
    void retry(EntityName item, long micros) {
        EntityHead head = store.head(item);
        if (item.kind().equals(OutboxLayout.ASIDE)) {
            OutboxEntry entry = Objects.requireNonNull(first(item));
            add(item.owner(), entry.with(usage(item.owner()).generation(), null), micros);
            removeFirst(item, entry, micros);
        } else if (head.timerMicros() > micros && !item.kind().equals(OutboxLayout.QUEUED)) {
            put(item, head.withTimer(micros));
        }
    }
}
